/** The result of observing this host's ZooKeeper server. Anything that could not be read is unknown, with the reason. */
import type { Reading } from '../../../model/reading.ts';
import type { UnitState } from '../../../model/units.ts';
import type { ParsedMarker } from '../../common/marker.ts';
import type { CommandReply, Conf, Mntr, Srvr } from './four-letter-commands.ts';
import type { Ports } from './ports.ts';

export interface DataState {
  readonly marker: ParsedMarker;
  /** The marker on the transaction log's volume, if that is separate. */
  readonly logMarker: ParsedMarker;
  /** The entries of the data directory, and of the log directory if that is separate. */
  readonly entries: readonly string[];
  readonly logEntries: readonly string[];
  /** The number in `myid`; undefined when there is no such file. */
  readonly myid?: string;
  /** From the configuration that an earlier pass wrote; absent if there is none. */
  readonly ports?: Ports;
  /** The slots of the servers in that configuration. */
  readonly servers?: readonly number[];
  /** The epoch of the last leader that this server followed or was. */
  readonly currentEpoch?: number;
  readonly isFirstSnapshotTorn?: true;
  readonly hasReplayDropIn?: true;
  /** The space on whichever of its volumes has the smaller free share. */
  readonly freeBytes: number;
  readonly totalBytes: number;
  /** The directory that these two are of, if it is not that of the data. */
  readonly fullest?: string;
}

export interface Observed {
  /** The paths of the distribution that are missing. */
  readonly missing: readonly string[];
  readonly unit: Reading<UnitState>;
  readonly data: Reading<DataState>;
  /** The error with which the server has just failed to load its snapshots and logs. */
  readonly loadError?: string;
  /** The ports that the server uses or will use. */
  readonly ports: Ports;
  readonly srvr: CommandReply<Srvr>;
  readonly mntr: CommandReply<Mntr>;
  readonly conf: CommandReply<Conf>;
  /**
   * The current answers of the other recorded servers, by slot. Their agents' reports may be a cycle old. Servers that this
   * host cannot reach are left out.
   */
  readonly others: { readonly [slot: string]: CommandReply<Mntr> };
}

/** Whether the server is in a quorum. */
export const isServing = ({ srvr }: Pick<Observed, 'srvr'>): boolean =>
  srvr.kind === 'said' && srvr.value.mode !== 'standalone';
