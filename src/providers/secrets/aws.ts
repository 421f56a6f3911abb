/** Credentials from AWS Secrets Manager. */

import type { Clock } from '../../host/clock/port.ts';
import { budget } from '../../lib/deadline.ts';
import type { CallContext } from '../../model/call.ts';
import { ProviderError } from '../../model/errors.ts';
import type { SecretBundle } from '../../model/secret.ts';
import type { Aws, AwsSource } from '../aws/client.ts';
import { send } from '../aws/send.ts';
import { parseBundle } from './parse.ts';
import type { Secrets } from './port.ts';

export interface AwsSecretsOptions {
  /** Name or ARN of the secret. */
  readonly secret: string;
  /** The keys that the configured services read. */
  readonly keys?: readonly string[] | undefined;
  readonly mayBeEmpty?: boolean;
  readonly region: string | undefined;
  readonly aws: Aws;
  readonly clock: Clock;
}

const action = 'secretsmanager:GetSecretValue';

export const readSecret = async (secret: string, source: AwsSource) => {
  const { sdk, client } = await source.clients.secretsManager();
  // Always name the stage: without it, the call may return an older version.
  const command = new sdk.GetSecretValueCommand({ SecretId: secret, VersionStage: 'AWSCURRENT' });
  const answer = await send(source, action, client, command);
  const text =
    answer.SecretString ?? (answer.SecretBinary && Buffer.from(answer.SecretBinary).toString('utf8'));
  if (text === undefined || answer.VersionId === undefined)
    throw new ProviderError(
      'invalid',
      `${source.where(action)}: the secret ${secret} came without a value or a version`,
      'give the secret a value with the stage AWSCURRENT',
    );
  return { text, version: answer.VersionId };
};

const read = async (options: AwsSecretsOptions, ctx: CallContext): Promise<SecretBundle> => {
  const source = options.aws.source(
    options.region,
    budget(ctx, () => options.clock.now().mono),
  );
  const { text, version } = await readSecret(options.secret, source);
  return parseBundle(text, options.secret, version, options.keys, options.mayBeEmpty);
};

export const createAwsSecrets = (options: AwsSecretsOptions): Secrets => ({
  bundle: (ctx) => read(options, ctx),
});
