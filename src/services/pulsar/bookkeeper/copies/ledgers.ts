/** Reads the metadata of all ledgers from ZooKeeper, in batches that bound the memory. */
import type { Lines } from '../../../../host/tcp/port.ts';
import { batches } from '../../../../lib/batches.ts';
import { zookeeperError } from '../../zookeeper/changes.ts';
import type { Server } from '../../zookeeper/servers.ts';
import { askZnodes, readZnodes, type ZnodePaths, type Znodes } from '../../zookeeper/znodes.ts';
import { type Ledger, parseLedger } from '../ledger.ts';
import { root } from '../registry.ts';

/** Rejects if the server does not return the znodes. */
export type ReadZnodes = (paths: Partial<ZnodePaths>) => Promise<Znodes>;

const maxBytes = 32 * 1024 * 1024;
const deadlineMs = 20_000;
/** For one session. A directory has at most 10,000 children. */
const most = { directories: 20, ledgers: 500 };

export const znodesAt =
  (lines: Lines, server: Server, signal: AbortSignal): ReadZnodes =>
  async (some) => {
    const paths = { data: [], children: [], ...some };
    const question = { ...server, ...askZnodes(paths), maxBytes };
    const answer = readZnodes(await lines.ask(question, { signal, deadlineMs }), paths);
    if (answer.kind === 'none') throw zookeeperError(server, answer.because);
    return answer.nodes;
  };

export const isLedger = (path: string): boolean => /\/L\d+$/.test(path);

/** The digits of its path are a ledger's number: 00/0012/L0345. */
export const ledgerAt = (path: string): bigint => BigInt(path.slice(root.length).replaceAll(/\D/g, ''));

/** The paths of those children that are ledgers, or directories of ledgers. */
export const below = (parent: string, names: readonly string[]): readonly string[] =>
  names
    .filter((name) => /^L?\d+$/.test(name))
    .toSorted()
    .map((name) => `${parent}/${name}`);

export interface StoredLedger {
  readonly id: bigint;
  readonly path: string;
  /** Of the znode. */
  readonly version: number;
  /** Undefined if the metadata has another format. */
  readonly ledger: Ledger | undefined;
  /** The size of an open ledger, if a bookie has told it. */
  readonly openBytes?: number | undefined;
}

/** A ledger that is deleted meanwhile is left out. One that is created meanwhile may be. */
export async function* eachLedger(
  read: ReadZnodes,
  directories: readonly string[] = [root],
): AsyncGenerator<StoredLedger> {
  for (const parents of batches(directories, most.directories)) {
    const { children } = await read({ children: parents });
    const paths = parents.flatMap((parent) => below(parent, children[parent] ?? []));
    for (const some of batches(paths.filter(isLedger), most.ledgers)) {
      const { data, versions } = await read({ data: some, binary: true, versions: true });
      for (const [path, metadata] of Object.entries(data))
        yield { id: ledgerAt(path), path, version: versions?.[path] ?? 0, ledger: parseLedger(metadata) };
    }
    yield* eachLedger(
      read,
      paths.filter((path) => !isLedger(path)),
    );
  }
}
