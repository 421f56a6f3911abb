/** Creates the secrets provider that the configuration names. */
import type { Clock } from '../../host/clock/port.ts';
import type { Http } from '../../host/http/port.ts';
import { type AgentConfig, hasPeers } from '../../model/config.ts';
import type { Aws } from '../aws/client.ts';
import type { Environment } from '../aws/endpoint.ts';
import { createAwsSecrets } from './aws.ts';
import { createFileSecrets } from './file.ts';
import type { Secrets } from './port.ts';
import { regionFinder } from './region.ts';

export interface SecretsDeps {
  readonly clock: Clock;
  readonly aws: Aws;
  /** The keys that the configured services read. */
  readonly keys?: readonly string[] | undefined;
  /** From the identity; without one AWS_REGION decides. */
  readonly region?: string | undefined;
  /** For a host without a cluster, which may have to ask the instance metadata for its region. */
  readonly http?: Http;
  readonly env?: Environment;
}

const noSecret: Secrets = { bundle: async () => ({ name: 'none', version: '0', credentials: {} }) };

export const createSecrets = (config: AgentConfig, deps: SecretsDeps): Secrets => {
  if (config.secrets.provider === 'none') return noSecret;
  const { clock, aws, http, keys, env = process.env } = deps;
  const secret = config.secrets.credentials;
  const mayBeEmpty = !hasPeers(config);
  if (config.secrets.provider === 'file') return createFileSecrets(secret, keys, mayBeEmpty);
  const inRegion = (region: string | undefined) =>
    createAwsSecrets({ secret, keys, mayBeEmpty, region, aws, clock });
  if (config.cluster.provider !== 'alone' || http === undefined) return inRegion(deps.region);
  const region = regionFinder(secret, { clock, http, env });
  return { bundle: async (ctx) => inRegion(await region(ctx)).bundle(ctx) };
};
