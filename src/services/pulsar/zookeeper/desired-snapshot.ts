/**
 * Lets a server start whose first snapshot a power loss has torn. ZooKeeper does not sync that file, and refuses a log that has
 * no snapshot. The first snapshot is the empty tree, and is purged together with the first log, so the logs have all the data.
 * Pure.
 */
import { lastKnown } from '../../../model/reading.ts';
import type { Want } from '../../../model/want.ts';
import { textFile } from '../../common/desired-files.ts';
import type { Observed } from './observed.ts';
import { repairMark, replayDropIn } from './places.ts';

const text = '[Service]\nEnvironment=JDK_JAVA_OPTIONS=-Dzookeeper.snapshot.trust.empty=true\n';

/** The drop-in is none of the unit's settings, so neither its coming nor its going restarts a server. */
export const replayWants = ({ data }: Pick<Observed, 'data'>): readonly Want[] => {
  const { isFirstSnapshotTorn, hasReplayDropIn, entries } = lastKnown(data)?.value ?? {};
  if (isFirstSnapshotTorn && !entries?.includes(repairMark)) {
    const because = 'a power loss has left snapshot.0 empty, so the server replays its logs from the start';
    return [{ ...textFile(replayDropIn, text, because), lasting: true }];
  }
  return hasReplayDropIn ? [{ kind: 'absent', path: replayDropIn, because: 'no snapshot is torn' }] : [];
};
