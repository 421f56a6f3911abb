/**
 * Decides when a change of dialect, data directory or socket may take effect. A running server keeps its old ones, and no
 * configuration change abandons the recorded primary's data. Pure.
 */

import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { WaitWant } from '../../../model/want.ts';
import { highestClaim, sameHolder } from '../../../protocol/record/epochs.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import type { Parsed } from '../../common/marker-file.ts';
import { waitFor } from '../../common/wants.ts';
import type { Marker } from '../datadir/marker.ts';
import { dialects } from '../dialect/index.ts';
import type { DialectName } from '../observed.ts';

export interface Place {
  readonly dialect: DialectName;
  readonly datadir: string;
  readonly socket: string;
}

const parts = ['datadir', 'socket', 'dialect'] as const;

const differences = (a: Place, b: Place) => parts.filter((part) => a[part] !== b[part]);

export const isSamePlace = (a: Place, b: Place): boolean => differences(a, b).length === 0;

export interface PlaceInput {
  /** What the existing server uses. */
  readonly place: Place;
  /** What the configuration says. */
  readonly wanted: Place;
  readonly runs: boolean;
  /** The markers of the current data directory and of the configured one. */
  readonly marker: Parsed<Marker>;
  readonly next: Parsed<Marker>;
  readonly base: BaseFacts;
}

/** `none`: the cluster has had no primary yet. */
type Claim = 'primary' | 'other' | 'none' | 'unknown';

/** The role that the record gives to the data that would be abandoned. */
const claimOn = ({ marker, base }: PlaceInput): Claim => {
  const record = lastKnown(base.roles)?.value;
  const instance = lastKnown(base.identity)?.value.instance;
  if (record?.writers.length === 0) return 'none';
  const top = record && highestClaim(record);
  if (top === undefined || instance === undefined || marker.kind !== 'ok') return 'unknown';
  return sameHolder(top.holder, { instance, server: marker.value.server }) ? 'primary' : 'other';
};

/** Whether a peer reports a writable server, from which a blank server can copy everything. */
const isPrimaryWritable = ({ peers }: BaseFacts): boolean =>
  peers.some(({ status }) =>
    serverReport.ofEach(status?.services).some(({ readOnly }) => readOnly === false),
  );

const isMoved = ({ marker, next }: PlaceInput): boolean =>
  marker.kind === 'ok' && next.kind === 'ok' && next.value.server === marker.value.server;

/** Whether the change loses nothing: the data stays, was moved, or another server has all of it. */
const mayLeave = (input: PlaceInput): boolean => {
  const { place, wanted, marker, base } = input;
  if (place.datadir === wanted.datadir || marker.kind === 'absent' || isMoved(input)) return true;
  const claim = claimOn(input);
  return claim === 'none' || (claim === 'other' && isPrimaryWritable(base));
};

const afterwards = (input: PlaceInput): string => {
  const { place, wanted } = input;
  if (place.datadir === wanted.datadir) return 'then its agent starts it again';
  if (isMoved(input)) return `then it starts with the data in ${wanted.datadir}`;
  const copies = claimOn(input) === 'none' ? '' : ' and copies everything from the primary';
  return `then a blank server starts in ${wanted.datadir}${copies}, and ${place.datadir} stays as it is`;
};

/** The wait before a changed dialect, data directory or socket applies; undefined when it may apply now. */
export const waitForPlace = (input: PlaceInput): WaitWant | undefined => {
  const { place, wanted, runs } = input;
  if (!runs && mayLeave(input)) return undefined;
  const { unit } = dialects[place.dialect];
  const list = (of: Place) =>
    differences(place, wanted)
      .map((part) => `${part} ${of[part]}`)
      .join(', ');
  const isLeft = place.datadir !== wanted.datadir && !isMoved(input);
  const mustMove = isLeft && ['primary', 'unknown'].includes(claimOn(input));
  const [until, how] = mustMove
    ? ['another host is the primary and ', 'agent switchover --yes, and afterwards ']
    : ['', 'one host at a time, '];
  const because = `the server uses ${list(place)}, but the configuration has ${list(wanted)}: ${how}systemctl stop ${unit}; ${afterwards(input)}`;
  return { ...waitFor('barrier', `${until}${unit} is stopped`, [unit], because), idle: true };
};
