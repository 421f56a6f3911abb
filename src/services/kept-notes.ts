/**
 * The notes that outlast a root volume (the lost-state rule in docs/internals/protocol.md): what a voter has promised, and what is
 * known of the data and cannot be read from it. Any other note is found again, as on a new host. None of these is derived from a secret.
 */
import { arbiterRewoundNote, readyToRewindNote, rewoundNote } from '../cluster/reports/rewind.ts';
import { premisesNote } from './common/premises/note.ts';
import { delayNote } from './common/replication/delay.ts';
import { route53Note } from './common/replication/effects.ts';
import { inSyncNote } from './common/replication/in-sync.ts';
import { lostStateNote, openingNote, unattachedNote, witnessNote } from './common/replication/notes.ts';
import { returnNote } from './common/replication/returned.ts';
import { comparedNote, endedNote } from './mysql/comparison/standing.ts';
import { schedulerNote } from './mysql/contents/desired/events.ts';
import {
  catchUpNote,
  drainNote,
  fencedNote,
  joinedNote,
  logsNote,
  rebuildNote,
  rollbackNote,
} from './mysql/notes.ts';
import { tlsRequiredNote } from './mysql/tls/desired.ts';
import { repositoryNote } from './postgresql/notes.ts';
import { volumesNote } from './pulsar/bookkeeper/desired-mounts.ts';
import { doubtNote } from './pulsar/bookkeeper/doubt/doubt.ts';
import { originNote } from './pulsar/origin/origin.ts';

const promises = [inSyncNote, lostStateNote, witnessNote, drainNote, openingNote, fencedNote, unattachedNote];
const ofCluster = [
  rewoundNote,
  readyToRewindNote,
  arbiterRewoundNote,
  originNote,
  route53Note,
  repositoryNote,
];
const ofData = [premisesNote, returnNote, endedNote, comparedNote, doubtNote, volumesNote, delayNote];
const ofServer = [
  rebuildNote,
  catchUpNote,
  joinedNote,
  rollbackNote,
  logsNote,
  schedulerNote,
  tlsRequiredNote,
];

const keys = new Set<string>([...promises, ...ofCluster, ...ofData, ...ofServer].map(({ key }) => key));

/** `key`: as stored, with the name of its service. */
export const outlastsRoot = (key: string): boolean =>
  keys.has(key) || keys.has(key.replace(/^.*\./, '<service>.'));
