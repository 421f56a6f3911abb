/** How long a bucket is asked again: what took hours is worth minutes of waiting. */

export interface Patience {
  /** While no answer of any kind came, ms: the address may be wrong. */
  readonly silentMs: number;
  /** Once the server has answered, if only that it is busy. */
  readonly knownMs: number;
  /** The first pause, ms. The next ones grow, and all are ten times as long where the server asks for fewer requests. */
  readonly restMs: number;
}

export const usual: Patience = { silentMs: 5_000, knownMs: 180_000, restMs: 100 };

const longestRestMs = 10_000;

/** One call's attempts, as the SDK carries them from one to the next. */
class Attempts {
  readonly count: number;
  readonly restMs: number;
  readonly failingSince: number | undefined;

  constructor(count: number, restMs: number, failingSince: number | undefined) {
    this.count = count;
    this.restMs = restMs;
    this.failingSince = failingSince;
  }

  getRetryCount(): number {
    return this.count;
  }

  getRetryDelay(): number {
    return this.restMs;
  }
}

interface Failure {
  readonly errorType: string;
  readonly error?: unknown;
}

/** Whether the server itself said something, be it only an error. */
export const isAnswer = (error: unknown): boolean =>
  (error as { $metadata?: { httpStatusCode?: number } } | undefined)?.$metadata?.httpStatusCode !== undefined;

/**
 * In place of the SDK's own strategy, which counts attempts, and has all calls of a client share a stock of them: one in four that
 * fails uses it up, and ends an upload of hours though each part would get through.
 */
export const patientRetries = ({ silentMs, knownMs, restMs }: Patience, now = () => performance.now()) => {
  let isKnown = false;
  let last: unknown;
  return {
    /** What a call failed with, if none has got through since. */
    last: () => last,
    acquireInitialRetryToken: async () => new Attempts(0, 0, undefined),
    /** Whatever it rejects with, the SDK then throws the call's own error. */
    refreshRetryTokenForRetry: async (token: object, { errorType, error }: Failure) => {
      if (!(token instanceof Attempts)) throw new Error('these attempts are of another strategy');
      isKnown ||= isAnswer(error);
      const since = token.failingSince ?? now();
      const mayPass = errorType === 'THROTTLING' || errorType === 'TRANSIENT';
      // Not that the caller gave up.
      if (mayPass) last = error;
      if (!mayPass || now() - since >= (isKnown ? knownMs : silentMs)) throw new Error('asked often enough');
      const first = errorType === 'THROTTLING' ? 10 * restMs : restMs;
      const rest = Math.min(first * 2 ** token.count, longestRestMs) * (0.5 + Math.random() / 2);
      return new Attempts(token.count + 1, rest, since);
    },
    recordSuccess: () => {
      isKnown = true;
      last = undefined;
    },
  };
};
