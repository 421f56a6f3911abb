/** Creates the secrets provider that the configuration names. */
import type { Clock } from '../../host/clock/port.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { Aws } from '../aws/client.ts';
import { createAwsSecrets } from './aws.ts';
import { createFileSecrets } from './file.ts';
import type { Secrets } from './port.ts';

export interface SecretsDeps {
  readonly clock: Clock;
  readonly aws: Aws;
  /** The keys that the configured services read. */
  readonly keys?: readonly string[] | undefined;
  /** From the identity; without one AWS_REGION decides. */
  readonly region?: string | undefined;
}

const noSecret: Secrets = { bundle: async () => ({ name: 'none', version: '0', credentials: {} }) };

export const createSecrets = (config: AgentConfig, deps: SecretsDeps): Secrets => {
  if (config.secrets.provider === 'none') return noSecret;
  return config.secrets.provider === 'file'
    ? createFileSecrets(config.secrets.credentials, deps.keys)
    : createAwsSecrets({
        secret: config.secrets.credentials,
        keys: deps.keys,
        region: deps.region,
        aws: deps.aws,
        clock: deps.clock,
      });
};
