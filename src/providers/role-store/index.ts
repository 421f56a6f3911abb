/** Creates the role store that the configuration names. */
import type { Clock } from '../../host/clock/port.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { Aws } from '../aws/client.ts';
import type { CopyPlace } from '../copy-file.ts';
import { copying, type RecordCopy, recordCopy } from './copy.ts';
import { createDynamoStore } from './dynamodb.ts';
import { createFileStore } from './file.ts';
import { prefixOf } from './key.ts';
import { noStore } from './none.ts';
import type { RoleStore } from './port.ts';
import { createSsmStore } from './ssm.ts';

export interface RoleStoreDeps {
  readonly clock: Clock;
  readonly aws: Aws;
  /** From the identity; without one AWS_REGION decides. */
  readonly region?: string | undefined;
  readonly copy?: RecordCopy | undefined;
}

/** `/hostkeel` → table `hostkeel`: a table's name has no slashes. */
export const tableOf = (path: string): string => path.replace(/^\/+|\/+$/g, '').replaceAll('/', '-');

export const recordCopyOf = (
  { roles: { provider, path }, cluster }: AgentConfig,
  incarnation: string,
  place: CopyPlace,
  boot: string,
): RecordCopy | undefined =>
  provider === 'none' || provider === 'file'
    ? undefined
    : recordCopy(place, { prefix: prefixOf(path, cluster.name, incarnation), provider, boot });

/** `incarnation` from the member list: a destroyed cluster of the same name has another one. */
export const createRoleStore = (config: AgentConfig, incarnation: string, deps: RoleStoreDeps): RoleStore => {
  if (config.roles.provider === 'none') return noStore;
  const prefix = prefixOf(config.roles.path, config.cluster.name, incarnation);
  const options = { prefix, region: deps.region, aws: deps.aws, clock: deps.clock };
  if (config.roles.provider === 'file') return createFileStore(prefix);
  const store =
    config.roles.provider === 'dynamodb'
      ? createDynamoStore({ ...options, table: tableOf(config.roles.path) })
      : createSsmStore({ ...options, copy: deps.copy });
  return copying(store, deps.copy);
};
