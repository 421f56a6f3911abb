/** How a row of the truth tables in docs/internals/pulsar-checks.md is tied to a state of real hosts. */
import type { Host } from '../../../lab/bed/index.ts';
import { type Service, srvr, type Undo } from './breaking.ts';

/** The first two have a broker. The others are the same hosts, by their place in ZooKeeper before the state is forced. */
export type Cast = Readonly<Record<'first' | 'second' | 'third' | 'leader' | 'follower', Host>>;

export interface BrokenRow {
  readonly table: Service | 'cluster' | 'clients';
  /** Its first cell. */
  readonly row: string;
  readonly host: keyof Cast;
  /** The beginning of what the host lacks, as a regular expression. */
  readonly withAgent: string;
  /** `ready`: why the state is no fault where no agent runs. */
  readonly without: string | { readonly ready: string };
}

export interface BrokenState {
  readonly name: string;
  readonly force: (cast: Cast) => Promise<Undo>;
  readonly rows: readonly BrokenRow[];
  /** A bookie's copies stay in doubt until an agent that is not paused has verified them. */
  readonly leavesDoubt?: true;
}

const rowOf =
  (table: BrokenRow['table']) =>
  (
    row: string,
    host: keyof Cast,
    withAgent: string,
    without: BrokenRow['without'] = withAgent,
  ): BrokenRow => ({ table, row, host, withAgent, without });
export const zookeeper = rowOf('zookeeper');
export const bookie = rowOf('bookkeeper');
export const broker = rowOf('broker');
export const cluster = rowOf('cluster');
export const clients = rowOf('clients');

/** A state that one row describes. */
export const only = (row: BrokenRow, force: BrokenState['force']): BrokenState => ({
  name: `${row.table}: ${row.row}`,
  force,
  rows: [row],
});

export const castOf = async (hosts: readonly Host[]): Promise<Cast> => {
  const said = await Promise.all(hosts.map(srvr));
  const [leader, follower] = ['leader', 'follower'].map((mode) =>
    hosts.findLast((_, n) => said[n]?.includes(`Mode: ${mode}`)),
  );
  const [first, second, third] = hosts;
  if (!(first && second && third && leader && follower))
    throw new Error(`no whole ensemble: ${said.join('; ')}`);
  return { first, second, third, leader, follower };
};
