/** Asks a bookie for entries that the metadata says it has. BookKeeper's auditor does that once a week. */

import type { Lines } from '../../../host/tcp/port.ts';
import { capped } from '../../../lib/deadline.ts';
import type { CallContext } from '../../../model/call.ts';
import { canaryMs } from '../../common/canary.ts';
import type { Server } from '../zookeeper/servers.ts';
import { type Walk, walkAt } from '../zookeeper/walk.ts';
import { below, isLedger, ledgerAt } from './copies/ledgers.ts';
import { type Share, shareOf } from './ledger.ts';
import { asking, describeStatus, readRequest, responseOf, statuses } from './protocol.ts';
import { root } from './registry.ts';

export interface Sample {
  /** How many ledgers it was asked for, and answered about. */
  readonly asked: number;
  readonly lost: readonly { readonly path: string; readonly ledger: string; readonly because: string }[];
}

export interface Sampling {
  readonly lines: Lines;
  /** A server of ZooKeeper that serves. */
  readonly from: Server;
  readonly bookie: Server & { readonly id: string };
  /** The children of the ledgers' root. */
  readonly names: readonly string[];
  /** A different seed gives a different sample. */
  readonly seed: number;
  /** Paths of ledgers that are asked for first. */
  readonly again: readonly string[];
}

const most = { directories: 4, metadata: 48, reads: 6 };
/** An error is shorter than this, so a longer answer is an entry. */
const errorBytes = 64;

/** Up to `count`, evenly spread. */
const someOf = <T>(all: readonly T[], count: number, seed: number): readonly T[] => {
  const stride = Math.ceil(all.length / count);
  return all.filter((_, at) => (at + seed) % stride === 0);
};

/** The metadata of some ledgers, by their paths. */
function* someLedgers({ names, seed, again }: Sampling): Walk<ReadonlyMap<string, string>> {
  const ledgers: string[] = [];
  for (let paths = below(root, names); paths.length > 0;) {
    ledgers.push(...someOf(paths.filter(isLedger), most.metadata, seed));
    const children = someOf(
      paths.filter((path) => !isLedger(path)),
      most.directories,
      seed,
    );
    const nodes = yield { children };
    paths = children.flatMap((path) => below(path, nodes.children[path] ?? []));
  }
  const paths = [...new Set([...again, ...ledgers])];
  const { data } = yield { data: paths, binary: true };
  return new Map(paths.map((path) => [path, data[path] ?? '']));
}

/** Reads one entry, and returns the bookie's status. Undefined if the answer is inconclusive. */
const statusOf = async (
  { lines, bookie: { host, port } }: Sampling,
  path: string,
  { entry }: Share,
  ctx: CallContext,
): Promise<number | undefined> => {
  const read = asking(readRequest({ ledger: ledgerAt(path), entry }));
  const answer = await lines.ask({ host, port, ...read, maxBytes: errorBytes }, capped(ctx, canaryMs));
  if (answer.kind !== 'answer') return answer.kind === 'too-long' ? statuses.ok : undefined;
  try {
    const { status } = responseOf(answer);
    return [statuses.ok, statuses.noLedger, statuses.noEntry, statuses.io].some((known) => known === status)
      ? status
      : undefined;
  } catch {
    return undefined;
  }
};

/** Samples the bookie's ledgers. Undefined if they cannot be read from ZooKeeper, or if no answer is conclusive. */
export const takeSample = async (sampling: Sampling, ctx: CallContext): Promise<Sample | undefined> => {
  const { lines, from, bookie, seed, again } = sampling;
  const found = await walkAt(lines, from, someLedgers(sampling), capped(ctx, canaryMs));
  if (found === undefined) return undefined;
  const own = [...found].flatMap(([path, metadata]) => {
    const share = shareOf(metadata, bookie.id);
    return share === undefined ? [] : [{ path, share }];
  });
  const others = own.filter(({ path }) => !again.includes(path));
  const chosen = [
    ...own.filter(({ path }) => again.includes(path)),
    ...someOf(others, most.reads, seed),
  ].slice(0, most.reads);
  const answers = await Promise.all(
    chosen.map(async (one) => ({ ...one, status: await statusOf(sampling, one.path, one.share, ctx) })),
  );
  const asked = answers.filter(({ status }) => status !== undefined).length;
  const lost = answers.flatMap(({ path, share, status = statuses.ok }) =>
    status === statuses.io || (status !== statuses.ok && share.isWritten)
      ? [{ path, ledger: String(ledgerAt(path)), because: describeStatus(status) }]
      : [],
  );
  return asked === 0 && chosen.length > 0 ? undefined : { asked, lost };
};

/** A sample takes a session of ZooKeeper and reads from the bookie's disks, so a good one is kept for this long, ms. */
const keptMs = 300_000;

/** Caches the last sample. Lost ledgers are read again, so that a finding lasts until it is fixed. */
export class Sampler {
  readonly #last = new Map<
    string,
    { readonly key: string; readonly mono: number; readonly sample: Sample }
  >();

  /** A sample is not kept when `key` has changed. */
  async take(
    key: string,
    mono: number,
    sampling: Omit<Sampling, 'again'>,
    ctx: CallContext,
  ): Promise<Sample | undefined> {
    const { id } = sampling.bookie;
    const last = this.#last.get(id);
    const again = last?.sample.lost.map(({ path }) => path) ?? [];
    if (last?.key === key && again.length === 0 && mono - last.mono < keptMs) return last.sample;
    const sample = await takeSample({ ...sampling, again }, ctx);
    if (sample !== undefined) this.#last.set(id, { key, mono, sample });
    return sample;
  }
}
