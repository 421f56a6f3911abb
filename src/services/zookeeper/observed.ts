/** What one look at this host's server told. Everything that could not be seen is unknown with its reason. */
import type { Reading } from '../../model/reading.ts';
import type { UnitState } from '../../model/units.ts';
import type { ParsedMarker } from '../common/marker.ts';
import type { Ports } from './ports.ts';
import type { Conf, Mntr, Said, Srvr } from './words.ts';

export interface DataState {
  readonly marker: ParsedMarker;
  /** On the volume of the transaction log, where that is another one. */
  readonly logMarker: ParsedMarker;
  /** Entries of the data directory, and those of the log's where that is another one. */
  readonly entries: readonly string[];
  readonly logEntries: readonly string[];
  /** The number in `myid`; undefined when there is no such file. */
  readonly myid?: string;
  /** By the settings of an earlier pass; absent where there are none. */
  readonly ports?: Ports;
  /** The servers that those settings name, by slot. */
  readonly servers?: readonly number[];
  /** Of the last leader that this server followed or was. */
  readonly currentEpoch?: number;
  /** The smaller share of its volumes. */
  readonly freeBytes: number;
  readonly totalBytes: number;
}

export interface Observed {
  /** What of the distribution is missing, by path. */
  readonly missing: readonly string[];
  readonly unit: Reading<UnitState>;
  readonly data: Reading<DataState>;
  /** With which it runs, or is to run. */
  readonly ports: Ports;
  readonly srvr: Said<Srvr>;
  readonly mntr: Said<Mntr>;
  readonly conf: Said<Conf>;
  /**
   * The other servers of the record, by slot, as each says itself at this moment: what their agents tell may be a cycle old. Whom
   * this host does not reach is not in it.
   */
  readonly others: { readonly [slot: string]: Said<Mntr> };
}

/** Takes part in a quorum. */
export const isServing = ({ srvr }: Pick<Observed, 'srvr'>): boolean =>
  srvr.kind === 'said' && srvr.value.mode !== 'standalone';
