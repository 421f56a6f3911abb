/**
 * Child processes that produce or consume a stream. A process that dies closes its output just like one that has finished,
 * and one that stops reading may still exit with 0. Neither counts as success here.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { type Readable, Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { OperatorError } from '../../model/errors.ts';
import { baseEnvironment, KILL_AFTER, killGroup, notStarted } from './child.ts';

/** Characters kept of the end of a process's stderr, which tells how it ended. */
const MAX_STDERR = 16_384;
const AHEAD = 2 * 1024 * 1024;

export interface StreamedOptions {
  readonly signal: AbortSignal;
  readonly env?: { readonly [key: string]: string };
  /** For errors, if the command begins with a wrapper. */
  readonly name?: string | undefined;
  /** How much of its output a process may write before it is read. Default 2 MiB. */
  readonly aheadBytes?: number;
}

export interface Produced {
  /** Ends after the process exits with 0; otherwise fails with the end of its stderr. Destroying it stops the process. */
  readonly output: Readable;
  /** The end of stderr; complete once the output has ended. */
  readonly stderr: () => string;
  /** Call this to stop reading early. Resolves once all processes have ended. */
  readonly end: () => Promise<void>;
}

/** `stdin` may be another process's output. That data then does not pass through this process. */
export const started = (
  argv: readonly string[],
  { env }: Pick<StreamedOptions, 'env'>,
  stdin: 'ignore' | 'pipe' | Readable,
): ChildProcess => {
  const [command = '', ...rest] = argv;
  const stdio = [stdin, stdin === 'pipe' ? 'ignore' : 'pipe', 'pipe'] as const;
  return spawn(command, rest, { env: { ...baseEnvironment, ...env }, stdio: [...stdio], detached: true });
};

export const stderrTail = (child: ChildProcess): (() => string) => {
  let stderrText = '';
  child.stderr?.on('data', (chunk: Buffer) => {
    stderrText = `${stderrText}${chunk.toString('utf8')}`.slice(-MAX_STDERR);
  });
  return () => stderrText;
};

export const stop = (child: ChildProcess): void => {
  if (child.exitCode !== null || child.signalCode !== null) return;
  killGroup(child, 'SIGTERM');
  const hard = setTimeout(() => killGroup(child, 'SIGKILL'), KILL_AFTER);
  child.once('exit', () => clearTimeout(hard));
};

/** Resolves when the child has ended: to its error, or to undefined after exit 0. */
export const exitErrorOf = (
  child: ChildProcess,
  name: string,
  stderrText: () => string,
): Promise<Error | undefined> => {
  const { promise, resolve } = Promise.withResolvers<Error | undefined>();
  child.on('error', (error) => resolve(notStarted(name, error)));
  child.once('close', (code, signal) => {
    if (code === 0) return resolve(undefined);
    const end = signal === null ? `exit code ${code}` : `ended by ${signal}`;
    const lastLines = stderrText().trim().split('\n').slice(-3).join('; ');
    const remedy = `correct what ${name} reports, and run the command again`;
    resolve(new OperatorError('failed', `${name}: ${end}: ${lastLines}`, remedy));
  });
  return promise;
};

interface Delivery extends Pick<StreamedOptions, 'aheadBytes'> {
  /** Resolves when all processes that feed the output have ended. */
  readonly exitError: Promise<Error | undefined>;
  readonly stopAll: () => void;
  readonly signal: AbortSignal;
}

/** A process's output as a stream that ends normally only on success. Destroying it, or an abort, stops the processes. */
export const deliver = (
  child: ChildProcess,
  { exitError, stopAll, signal, aheadBytes = AHEAD }: Delivery,
): Pick<Produced, 'output' | 'end'> => {
  const output = new Transform({
    // For each of its two sides.
    highWaterMark: aheadBytes / 2,
    transform: (chunk: Buffer, _encoding, done) => done(null, chunk),
    flush: (done) => void exitError.then((error) => done(error)),
    destroy: (error, done) => {
      stopAll();
      done(error);
    },
  });
  // Avoids an unhandled error. A consumer that starts reading later still gets the error.
  output.on('error', () => undefined);
  const abort = (): void => void output.destroy(new Error('it was stopped', { cause: signal.reason }));
  signal.addEventListener('abort', abort, { once: true });
  output.once('close', () => signal.removeEventListener('abort', abort));
  // A process that could not be started has no output that would end.
  void exitError.then((error) => error !== undefined && child.pid === undefined && output.destroy(error));
  child.stdout?.on('error', (error) => output.destroy(error)).pipe(output);
  const end = async (): Promise<void> => {
    output.destroy();
    await exitError;
  };
  return { output, end };
};

/** Starts a process and returns its output as a stream, with back-pressure. */
export const produce = (argv: readonly string[], options: StreamedOptions): Produced => {
  const { signal } = options;
  signal.throwIfAborted();
  const child = started(argv, options, 'ignore');
  const stderrText = stderrTail(child);
  const exitError = exitErrorOf(child, options.name ?? argv[0] ?? '', stderrText);
  return { ...deliver(child, { ...options, exitError, stopAll: () => stop(child) }), stderr: stderrText };
};

/** The error codes of a pipe whose reader has ended. */
export const brokenPipeCodes = new Set(['EPIPE', 'ECONNRESET', 'ERR_STREAM_PREMATURE_CLOSE']);

/** Feeds all of `input` to a process. Resolves to the end of its stderr if it read everything and exited with 0. */
export const consume = async (
  argv: readonly string[],
  input: Readable,
  options: StreamedOptions,
): Promise<string> => {
  options.signal.throwIfAborted();
  const child = started(argv, options, 'pipe');
  const stderrText = stderrTail(child);
  const exitError = exitErrorOf(child, options.name ?? argv[0] ?? '', stderrText);
  if (child.stdin === null) throw new Error('a child without input');
  const broken = await pipeline(input, child.stdin, { signal: options.signal }).then(
    () => undefined,
    (error: NodeJS.ErrnoException) => error,
  );
  // If the process closed the pipe, its own error says more than the broken pipe.
  const isLeft = brokenPipeCodes.has(broken?.code ?? '');
  if (broken !== undefined && !isLeft) stop(child);
  const complaint = await exitError;
  options.signal.throwIfAborted();
  const error = isLeft ? (complaint ?? broken) : (broken ?? complaint);
  if (error !== undefined) throw error;
  return stderrText();
};
