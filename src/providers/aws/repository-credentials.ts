/** Gets credentials that reach only pgBackRest's repositories: the host's role assumes itself, with a session policy. */

import { posix } from 'node:path';
import { budget } from '../../lib/deadline.ts';
import type { CallContext } from '../../model/call.ts';
import { hasFault, ProviderError } from '../../model/errors.ts';
import { docPage } from '../../model/remedies.ts';
import type { Repository } from '../../model/repository.ts';
import type { CloudWatchDeps } from '../metrics/cloudwatch.ts';
import { regionFinder } from '../secrets/region.ts';
import { type Policy, policyFor } from './policy.ts';
import { send } from './send.ts';

export interface RepositoryCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken: string;
  /** Unix ms. */
  readonly expires: number;
}

const remedy = `let the host's role assume itself, or write instance_metadata: allow for PostgreSQL (${docPage('privileges')})`;

/** A session may do only what both this and the role's own policy allow. */
export const sessionPolicyFor = (repositories: readonly Repository[], region: string): Policy =>
  policyFor({
    cluster: { provider: 'static', name: '' },
    secrets: { provider: 'none', credentials: '' },
    roles: { provider: 'none', path: '', table: '' },
    region,
    buckets: repositories.flatMap(({ target, folder }) =>
      target.kind === 's3'
        ? [{ name: target.bucket, folders: [posix.join(target.prefix, folder)], removes: true }]
        : [],
    ),
  });

/** They last an hour, the most that AWS gives to a role that another role assumes. */
export const repositoryCredentials = async (
  deps: CloudWatchDeps,
  repositories: readonly Repository[],
  ctx: CallContext,
): Promise<RepositoryCredentials> => {
  const left = budget(ctx, () => deps.clock.now().mono);
  const source = deps.aws.source(deps.region ?? (await regionFinder('role', deps, "host's")(left())), left);
  const { sdk, client } = await source.clients.sts();
  const { Arn = '' } = await send(
    source,
    'sts:GetCallerIdentity',
    client,
    new sdk.GetCallerIdentityCommand(),
  );
  const [, partition, account, role] = /^arn:([^:]+):sts::(\d+):assumed-role\/([^/]+)\//.exec(Arn) ?? [];
  if (role === undefined) throw new ProviderError('invalid', `the agent is ${Arn}, which is no role`, remedy);
  const command = new sdk.AssumeRoleCommand({
    RoleArn: `arn:${partition}:iam::${account}:role/${role}`,
    RoleSessionName: 'hostkeel-backups',
    Policy: JSON.stringify(sessionPolicyFor(repositories, source.clients.region)),
  });
  const { Credentials: given } = await send(source, 'sts:AssumeRole', client, command).catch(
    (error: unknown) => {
      if (!hasFault(error, 'denied')) throw error;
      throw new ProviderError('denied', `the role ${role} may not assume itself`, remedy, { cause: error });
    },
  );
  const { AccessKeyId, SecretAccessKey, SessionToken, Expiration } = given ?? {};
  if (!AccessKeyId || !SecretAccessKey || !SessionToken || !Expiration)
    throw new ProviderError('invalid', `${source.where('sts:AssumeRole')} gave no credentials`, remedy);
  return {
    accessKeyId: AccessKeyId,
    secretAccessKey: SecretAccessKey,
    sessionToken: SessionToken,
    expires: Expiration.getTime(),
  };
};
