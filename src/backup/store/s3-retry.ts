/** The retry policy for S3 requests. An upload that has taken hours is worth minutes of waiting. */
import { backoffMs } from '../../lib/backoff.ts';
import { nameOf } from '../../providers/aws/errors.ts';

export interface S3RetryPolicy {
  /** How long to retry while the server has never answered, ms. The address may be wrong. */
  readonly silentMs: number;
  /** How long to retry once the server has answered, even if only that it is busy. */
  readonly knownMs: number;
  /** The first pause, ms. Later pauses grow, and all are ten times as long when the server throttles. */
  readonly restMs: number;
}

export const usual: S3RetryPolicy = { silentMs: 5_000, knownMs: 180_000, restMs: 100 };

const longestRestMs = 10_000;

/** The SDK's retry token: the state of one call's attempts. */
const attempts = (count: number, restMs: number, failingSince?: number) => ({
  failingSince,
  getRetryCount: () => count,
  getRetryDelay: () => restMs,
});

interface Attempts {
  readonly failingSince?: number | undefined;
  getRetryCount(): number;
}

interface Failure {
  readonly errorType: string;
  readonly error?: unknown;
}

/** Whether the error is an HTTP response from the server. */
export const isAnswer = (error: unknown): boolean =>
  (error as { $metadata?: { httpStatusCode?: number } } | undefined)?.$metadata?.httpStatusCode !== undefined;

/**
 * Replaces the SDK's retry strategy, which counts attempts and shares one retry budget among all calls of a client. If one
 * call in four fails, that budget runs out and ends an upload of hours, although each part would get through.
 */
export const s3RetryStrategy = (
  { silentMs, knownMs, restMs }: S3RetryPolicy,
  now = () => performance.now(),
) => {
  let isKnown = false;
  let last: unknown;
  return {
    /** The last error, if no call has succeeded since. */
    last: () => last,
    acquireInitialRetryToken: async () => attempts(0, 0),
    /** If this rejects, the SDK throws the call's own error instead. */
    refreshRetryTokenForRetry: async (token: Attempts, { errorType, error }: Failure) => {
      isKnown ||= isAnswer(error);
      const since = token.failingSince ?? now();
      // A conditional write met another request for its key. Only a retry tells whether the key exists.
      const isConflict = nameOf(error) === 'ConditionalRequestConflict';
      const mayPass = isConflict || errorType === 'THROTTLING' || errorType === 'TRANSIENT';
      // An abort by the caller is not recorded.
      if (mayPass) last = error;
      if (!mayPass || now() - since >= (isKnown ? knownMs : silentMs)) throw new Error('asked often enough');
      const first = errorType === 'THROTTLING' ? 10 * restMs : restMs;
      const count = token.getRetryCount() + 1;
      const rest = backoffMs({ firstMs: first, capMs: longestRestMs }, count, Math.random());
      return attempts(count, rest, since);
    },
    recordSuccess: () => {
      isKnown = true;
      last = undefined;
    },
  };
};
