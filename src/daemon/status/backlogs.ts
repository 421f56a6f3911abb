/** Measures how fast this host's server applies its backlog, from one pass to the next. Only `agent status` uses the result. */

import type { PeerStatus } from '../../model/peer.ts';
import type { ServerReport } from '../../protocol/terms/server-report.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';

interface Sample {
  /** When this number of remaining transactions was first seen, ms since boot. */
  readonly mono: number;
  readonly left: number;
}

/** The window over which the rate is measured, ms. It is short, so that a past lock wait does not distort the rate. */
const windowMs = 15_000;
/** The shortest window that gives a rate, ms. */
const leastMs = 1_000;
/** After this long without progress there is no estimate, ms. */
const stillMs = 5_000;

/** Adds a sample. If the backlog has grown, the measurement starts again. */
const sampled = (before: readonly Sample[], now: Sample): readonly Sample[] => {
  const last = before.at(-1);
  if (last?.left === now.left) return before;
  if (last === undefined || now.left > last.left) return [now];
  return [...before.slice(0, -1).filter(({ mono }) => now.mono - mono <= windowMs), last, now];
};

const paceOf = (samples: readonly Sample[], now: Sample): NonNullable<ServerReport['backlog']> => {
  const first = samples[0] ?? now;
  const last = samples.at(-1) ?? now;
  if (now.mono - last.mono >= stillMs) return { stillSeconds: Math.floor((now.mono - last.mono) / 1_000) };
  const ms = now.mono - first.mono;
  const applied = first.left - now.left;
  return ms < leastMs || applied <= 0 ? {} : { secondsLeft: Math.ceil((now.left * ms) / applied / 1_000) };
};

export class Backlogs {
  readonly #samples = new Map<string, readonly Sample[]>();

  /** Adds `secondsLeft` or `stillSeconds` to each backlog in a pass's status. `mono`: when the pass read the server. */
  measured(status: PeerStatus, mono: number): PeerStatus {
    const services = Object.entries(status.services).map(([name, published]) => [
      name,
      this.#of(name, published, mono),
    ]);
    return { ...status, services: Object.fromEntries(services) };
  }

  #of(service: string, published: object, mono: number): object {
    const { backlog } = serverReport.decode(published);
    const left = backlog?.transactionsLeft;
    if (left === undefined) {
      this.#samples.delete(service);
      return published;
    }
    const samples = sampled(this.#samples.get(service) ?? [], { mono, left });
    this.#samples.set(service, samples);
    return {
      ...published,
      ...serverReport.write({ backlog: { ...backlog, ...paceOf(samples, { mono, left }) } }),
    };
  }
}
