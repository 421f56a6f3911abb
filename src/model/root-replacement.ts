/** The replacement of a host's root volume, as the host sees it (docs/patching.md). */
import { field } from './fields.ts';
import { declareNote } from './note.ts';

export const rootNote = declareNote('agent.root', 'The root volume is about to be replaced', {
  instance: field.text('whose state this is'),
  path: field.text(
    'of the saved state, which follows every change of this one; absent on a host without data',
  ),
  since: field.number('when the host was prepared, Unix ms'),
  until: field.number('when it takes part again if it still has this root, Unix ms'),
});

/** EC2 needs minutes. A host whose roll was killed must not stay outside the in-sync set. */
export const preparedForMs = 30 * 60_000;

/** Where a service keeps what must outlast the root volume. */
export interface DataPlaces {
  /** The first one also takes the saved state. */
  readonly directories: readonly string[];
  /** The file that shows that there is data, where a package may have left other files. */
  readonly marker?: string;
  /** A directory whose entries are links to more data. */
  readonly links?: string;
  /** The files with transactions that a failover has left out, and that the agent has saved for an operator. */
  readonly savedTransactions?: { readonly directory: string; readonly prefix: string };
}

/** Why a host's root volume must not be replaced. */
export interface RootObstacle {
  readonly kind: 'data' | 'transactions' | 'edit' | 'upgrade' | 'downtime' | 'primary' | 'needed' | 'backup';
  readonly because: string;
  readonly remedy: string;
}

/** Whether waiting is enough. An operator has to remove the other obstacles. */
export const endsByItself = ({ kind }: { readonly kind: string }): boolean =>
  kind === 'needed' || kind === 'backup';

export interface RootRequest {
  /** The described services whose data on the root volume may be lost. */
  readonly discards: readonly string[];
  /** Files of the configuration that were edited on this host may be lost. */
  readonly newConfiguration: boolean;
  /** Clients may go without a host that has no substitute. */
  readonly downtime: boolean;
  /** The cluster may be degraded by something that leaves it all its servers. */
  readonly degraded: boolean;
  /** The cluster's state does not count, as for the way back from a bad image. */
  readonly forced: boolean;
}

export interface RootReport {
  readonly schema: 'hostkeel/root/1';
  /** A digest of the configuration's files. */
  readonly configuration: string;
  readonly obstacles: readonly RootObstacle[];
  readonly prepared: boolean;
  /** Absent unless it is prepared, and on a host without data. */
  readonly savedIn?: string;
}
