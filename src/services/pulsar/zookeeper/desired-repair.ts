/**
 * Repairs a server that cannot load its data: moves all its snapshots and logs aside, so that the leader fills it again. With
 * only the torn file gone, it would vote with less than it has acknowledged. Without any, it has no vote until it is filled. Pure.
 */

import { shellWord } from '../../../lib/shell.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import { growDisk } from '../../../model/remedies.ts';
import type { Want } from '../../../model/want.ts';
import { quorumOf } from '../../../protocol/record/digest.ts';
import { refuse, waitFor, write } from '../../common/desired-steps.ts';
import { absentIn, stopped, syncedIn } from './desired-unit.ts';
import type { Ensemble } from './members.ts';
import { type DataState, isServing, type Observed } from './observed.ts';
import { type Places, repairMark, replayDropIn, unitName } from './places.ts';

/**
 * Arguments: the mark, the new name, and the directories. The snapshots go first, because ZooKeeper refuses logs without one,
 * whereas it would accept a snapshot without its logs.
 */
const moveAside = [
  'mark=$1 kept=$2',
  'shift 2',
  '[ -e "$mark" ] || exit 0',
  'for dir do rm -f "$dir/initialize"',
  '[ ! -e "$dir/version-2" ] || mv -T --backup=numbered "$dir/version-2" "$dir/$kept"',
  'sync "$dir"',
  'done',
  'rm "$mark"',
  'sync "$1"',
].join('; ');

/** Whether the others are a quorum by themselves, with a leader that has enough of them in sync. */
const isCarried = (facts: Facts, observed: Observed, ensemble: Ensemble): boolean => {
  const serving = ensemble.members.length - 1 - absentIn(facts, observed, ensemble).length;
  const synced = syncedIn(observed, ensemble);
  return synced !== undefined && Math.min(serving, synced + 1) >= quorumOf(ensemble.size);
};

/** On a full disk the new files would be torn too. */
const hasRoom = ({ freeBytes, totalBytes }: DataState): boolean =>
  freeBytes >= Math.min(totalBytes / 50, 1024 ** 3);

const isFull = ({ freeBytes, totalBytes }: DataState): boolean =>
  freeBytes < Math.min(totalBytes / 1000, 65_536);

/** ZooKeeper outlives a failed write. Given room, it would append behind the torn record, where no start finds what it acknowledged. */
const untilRoom = (path: string): readonly Want[] => {
  const because = `${path} is full, so ZooKeeper stays stopped until there is room for its log`;
  return [{ ...stopped, restartBecause: because, because }, refuse(because, growDisk)];
};

/** A log that ends within its header of 16 bytes has no transaction. */
const dropEmptyLogs = ({ log }: Places): string =>
  `find ${shellWord(`${log}/version-2`)} -name 'log.*' -size -16c -exec mv -t ${shellWord(log)} {} + && systemctl reset-failed ${unitName}`;

const withoutQuorum = (cause: string, absent: readonly string[], places: Places): Want =>
  refuse(
    `${cause}, and no quorum of other servers has the data${absent.length === 0 ? '' : `; not serving: ${absent.join(', ')}`}`,
    `bring a quorum of the others back, and the agent repairs this server. If there can be none, restore a snapshot of the volume, or move aside the logs that hold nothing: ${dropEmptyLogs(places)}`,
  );

/** Takes the place of the unit's start. Empty if no repair is due. */
export const repairWants = (
  service: string,
  facts: Facts,
  observed: Observed,
  ensemble: Ensemble,
  places: Places,
): readonly Want[] => {
  const data = lastKnown(observed.data)?.value;
  if (data === undefined) return [];
  if (isFull(data) && !isServing(observed)) return untilRoom(data.fullest ?? places.data);
  // A torn first snapshot loses nothing, so the logs are replayed first.
  const error = data.isFirstSnapshotTorn && !data.hasReplayDropIn ? undefined : observed.loadError;
  if (error === undefined && !data.entries.includes(repairMark)) return [];
  const directories = [...new Set([places.data, places.log])];
  const cause = `ZooKeeper cannot load its damaged data in ${directories.join(' and ')} (${error ?? 'its repair was interrupted'})`;
  if (!hasRoom(data))
    return [refuse(`${cause}, and ${data.fullest ?? places.data} is too full for a repair`, growDisk)];
  if (!isCarried(facts, observed, ensemble))
    return [withoutQuorum(cause, absentIn(facts, observed, ensemble), places)];
  const kept = `damaged-${new Date(facts.at.wall).toISOString().replaceAll(/[-:]|\.\d+/g, '')}`;
  const mark = `${places.data}/${repairMark}`;
  const because = `${cause}: the old files are kept there in ${kept}, and the leader sends new ones`;
  // The command of an agent that was killed may still run.
  const argv = [
    '/usr/bin/flock',
    places.data,
    '/bin/sh',
    '-ec',
    moveAside,
    'repair',
    mark,
    kept,
    ...directories,
  ];
  return [
    write(service, mark, places.user, '', 'no server may start on a part of its files'),
    { kind: 'absent', path: replayDropIn, because: 'logs without a snapshot must be refused' },
    { ...stopped, restartBecause: cause, because: cause },
    {
      kind: 'do',
      step: {
        id: `${service}/command.run/move-aside`,
        kind: 'command.run',
        argv,
        user: places.user,
        timeoutMs: 60_000,
        logged: true,
        event: `ZooKeeper's damaged files were moved to ${kept} in its directories; delete them when they are of no more use`,
        because,
      },
    },
    waitFor('local', 'its damaged files are moved aside', [unitName], 'the next pass checks the result'),
  ];
};
