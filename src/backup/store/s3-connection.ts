/** Creates the S3 client for one bucket. It retries through network failures, and is loaded only when a backup needs it. */
import { reveal } from '../../host/reveal.ts';
import { isFields } from '../../lib/json.ts';
import type { BackupTarget } from '../../model/backup.ts';
import { OperatorError, ProviderError } from '../../model/errors.ts';
import type { Credential } from '../../model/secret.ts';
import type { IamAction } from '../../providers/aws/actions.ts';
import { credentialDefaultProvider } from '../../providers/aws/credentials.ts';
import { type Environment, endpointOf } from '../../providers/aws/endpoint.ts';
import { isTransient, toProviderError } from '../../providers/aws/errors.ts';
import { agentsFor } from '../../providers/aws/proxy.ts';
import { isAnswer, type S3RetryPolicy, s3RetryStrategy, usual } from './s3-retry.ts';

export interface S3Options {
  readonly target: Extract<BackupTarget, { readonly kind: 's3' }>;
  /** The host's region; the bucket may be in another. */
  readonly region: string | undefined;
  readonly env: Environment;
  readonly patience?: S3RetryPolicy;
  readonly login?: Credential | undefined;
}

const silent = { trace() {}, debug() {}, info() {}, warn() {}, error() {} };

/** ms. An upload has only an idle timeout. S3 can take long to assemble many parts. */
const timeouts = { connectionTimeout: 5_000, socketTimeout: 120_000 } as const;

const isLate = ({ reason }: AbortSignal): boolean =>
  reason instanceof Error && reason.name === 'TimeoutError';

const errorFor = (error: unknown, action: IamAction, endpoint: string): ProviderError => {
  const failure = toProviderError(error, { action, endpoint });
  if (!isAnswer(error) || !isTransient(error)) return failure;
  const remedy = 'try again later: the S3 server reports a temporary failure';
  return new ProviderError(failure.fault, failure.message, remedy);
};

/**
 * Leaves a part's payload unsigned. Its checksum is signed with the headers, and the manifest has the whole file's SHA-256.
 * A payload signature would hash all data once more, here and on the server.
 */
const signByChecksum = (request: unknown): void => {
  if (!isFields(request) || !isFields(request['headers'])) return;
  const { headers } = request;
  if ('x-amz-checksum-crc32' in headers)
    Object.assign(headers, { 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD' });
};

export const connect = async ({ target, region, env, login, patience = usual }: S3Options) => {
  const sdk = await import('../../providers/aws/clients/s3.ts');
  const found = region ?? env.AWS_REGION ?? env.AWS_DEFAULT_REGION ?? 'us-east-1';
  const other = target.endpoint ?? env.AWS_ENDPOINT_URL_S3 ?? env.AWS_ENDPOINT_URL;
  const retries = s3RetryStrategy(patience);
  const client = new sdk.S3Client({
    region: found,
    followRegionRedirects: true,
    credentialDefaultProvider,
    ...(login && { credentials: { accessKeyId: login.username, secretAccessKey: reveal([login.password]) } }),
    retryStrategy: retries,
    logger: silent,
    requestHandler: { ...timeouts, ...agentsFor(env), logger: silent },
    // Other S3 servers have no DNS name for each bucket.
    ...(other === undefined ? {} : { endpoint: other, forcePathStyle: true }),
  });
  client.middlewareStack.add(
    (next, { commandName }) =>
      (call) => {
        if (commandName === 'UploadPartCommand') signByChecksum(call.request);
        return next(call);
      },
    { step: 'build', priority: 'low' },
  );
  /**
   * Rejects with an OperatorError that names the action and the bucket's address, or with the caller's abort reason. After a
   * timeout, the error is the last one that the server gave.
   */
  const call = async <T>(action: IamAction, signal: AbortSignal, run: () => Promise<T>): Promise<T> => {
    signal.throwIfAborted();
    try {
      return await run();
    } catch (error) {
      const lastError = isLate(signal) ? retries.last() : undefined;
      if (lastError === undefined) signal.throwIfAborted();
      if (error instanceof OperatorError) throw error;
      throw errorFor(
        lastError ?? error,
        action,
        `${other ?? endpointOf(action, found, env)}/${target.bucket}`,
      );
    }
  };
  return { sdk, client, call };
};
