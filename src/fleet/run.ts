/** `fleet run`: a program on hosts, batch after batch, with its output handed on whole and in order. */

import { mkdirSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { batches } from '../lib/batches.ts';
import { Slots } from '../lib/slots.ts';
import { ProviderError } from '../model/errors.ts';
import type { Host } from './hosts.ts';
import type { Fleet } from './port.ts';
import type { Miss } from './remote/dispatch.ts';
import { type Piece, type Result, runJob } from './remote/job.ts';
import type { Job } from './remote/job-script.ts';
import { safe } from './text.ts';

export interface HostRunResult {
  readonly instance: string;
  readonly host: string;
  /** `exited`: with a code other than 0. `skipped`: an earlier batch had too many failures. `denied`: by AWS, which ends the run. */
  readonly outcome: 'ok' | 'exited' | 'skipped' | 'denied' | Miss['kind'];
  readonly code?: number;
  readonly because?: string;
  readonly stdout?: string;
  readonly stderr?: string;
}

/** Consumes one host's output. Returns the fields to add to that host's result. */
export type Consume = (
  host: Host,
  result: Result,
) => Promise<Pick<HostRunResult, 'stdout' | 'stderr' | 'because'> | undefined>;

export interface FleetRunRequest {
  readonly job: Job;
  readonly batch: number;
  /** No further batch begins once so many hosts have failed. */
  readonly stopAfter: number;
  readonly consume: Consume;
  readonly onResult: (ran: HostRunResult) => void;
}

const ranOf = ({ id, label }: Host, { code, miss }: Result): HostRunResult => ({
  instance: id,
  host: label,
  outcome: miss?.kind ?? (code === 0 ? 'ok' : 'exited'),
  ...(code === undefined ? {} : { code }),
  ...(miss === undefined ? {} : { because: miss.because }),
});

export const runOn = async (
  fleet: Fleet,
  hosts: readonly Host[],
  request: FleetRunRequest,
): Promise<readonly HostRunResult[]> => {
  const results = new Map<string, HostRunResult>();
  const byId = new Map(hosts.map((host) => [host.id, host]));
  // One host at a time, so that its lines stand together.
  const turn = new Slots(1);
  let failures = 0;
  let isDenied = false;
  const take = async (host: Host, result: Result): Promise<void> => {
    const more = await request.consume(host, result);
    const ran: HostRunResult = {
      ...ranOf(host, result),
      ...more,
      ...(more?.because && { outcome: 'failed' }),
    };
    results.set(host.id, ran);
    if (ran.outcome !== 'ok') failures += 1;
    request.onResult(ran);
  };
  for (const batch of batches(hosts, request.batch)) {
    if (failures >= request.stopAfter || isDenied || fleet.signal.aborted) break;
    await runJob(
      fleet,
      batch.map(({ id }) => id),
      request.job,
      (id, result) => {
        const host = byId.get(id);
        return host && turn.run(() => take(host, result));
      },
    ).catch((error: unknown) => {
      if (!(error instanceof ProviderError) || error.fault !== 'denied') throw error;
      const because = safe(`${error.message}; ${error.remedy}`);
      for (const { id, label } of batch.filter((host) => !results.has(host.id)))
        results.set(id, { instance: id, host: label, outcome: 'denied', because });
      isDenied = true;
    });
  }
  return hosts.map(({ id, label }) => results.get(id) ?? { instance: id, host: label, outcome: 'skipped' });
};

/** Puts a prefix before each line of a stream of bytes. A line may be longer than any piece. */
export class Prefixer {
  readonly #prefix: string;
  readonly #decoder = new StringDecoder();
  #isInLine = false;
  /** A carriage return at the end of a piece may belong to a line end. */
  #held = '';

  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  write(bytes: Buffer): string {
    const text = this.#held + this.#decoder.write(bytes);
    this.#held = text.endsWith('\r') ? '\r' : '';
    return this.#lines(text.slice(0, text.length - this.#held.length));
  }

  end(): string {
    const text = this.#lines(this.#held + this.#decoder.end());
    return this.#isInLine ? `${text}\n` : text;
  }

  #lines(text: string): string {
    const lines = text.split(/\r?\n/);
    const shown = lines.map((line, at) => {
      const isLast = at === lines.length - 1;
      if (isLast && line === '') return '';
      const start = this.#isInLine ? '' : this.#prefix;
      this.#isInLine = isLast;
      return `${start}${safe(line)}${isLast ? '' : '\n'}`;
    });
    return shown.join('');
  }
}

interface Sink {
  write(text: string): unknown;
  room?(): Promise<void> | undefined;
}

/** `host | line`, on the stream that the program wrote to. */
export const printing =
  (sinks: { readonly [stream in Piece['stream']]: Sink }, width: number): Consume =>
  async ({ label }, { output }) => {
    let now: { readonly stream: Piece['stream']; readonly lines: Prefixer } | undefined;
    const flush = (): void => void (now && sinks[now.stream].write(now.lines.end()));
    for await (const { stream, bytes } of output()) {
      if (now?.stream !== stream) {
        flush();
        now = { stream, lines: new Prefixer(`${label.padEnd(width)} | `) };
      }
      sinks[stream].write(now.lines.write(bytes));
      await sinks[stream].room?.();
    }
    flush();
    return undefined;
  };

/** The bytes as they are, in `HOST/stdout` and `HOST/stderr`. */
export const saving =
  (folder: string): Consume =>
  async ({ label }, { output }) => {
    mkdirSync(join(folder, label), { recursive: true });
    await using stdout = await open(join(folder, label, 'stdout'), 'w', 0o600);
    await using stderr = await open(join(folder, label, 'stderr'), 'w', 0o600);
    for await (const { stream, bytes } of output())
      await (stream === 'stdout' ? stdout : stderr).writeFile(bytes);
    return undefined;
  };

export const describeRan = ({ outcome, code, because }: HostRunResult): string => {
  if (outcome === 'skipped') return 'not run';
  return [...(code === undefined ? [] : [`exit ${code}`]), ...(because === undefined ? [] : [because])].join(
    ', but ',
  );
};
