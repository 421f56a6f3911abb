/** The agents' part in the in-sync set: as src/services/common/replication/in-sync.ts, with MySQL's locks. */
import { isDeepStrictEqual } from 'node:util';
import { lastKnown } from '../../../../../src/model/reading.ts';
import type { PrimaryState } from '../../../../../src/protocol/durability/in-sync/evidence.ts';
import { whyUnfit } from '../../../../../src/protocol/durability/in-sync/fitness.ts';
import { hasHeardSets, setToKeep } from '../../../../../src/protocol/durability/in-sync/follow.ts';
import { lastActivated } from '../../../../../src/protocol/record/epochs.ts';
import { type InSyncReport, mutedIn } from '../../../../../src/protocol/terms/in-sync-set.ts';
import type { RoleInput } from '../../../../../src/protocol/terms/types.ts';
import { addressOf } from '../../../builders/mysql.ts';
import { logOf, type Member } from './database.ts';
import type { Pass } from './look.ts';
import type { CommitWorld } from './world.ts';

export const isMuted = (input: RoleInput): boolean => {
  const record = lastKnown(input.roles)?.value;
  const inSync = input.durability?.inSync;
  const opened = record && lastActivated(record);
  if (inSync?.forgot) return true;
  if (inSync === undefined || opened?.lossless === undefined) return false;
  return mutedIn(setToKeep(input, inSync.set), opened.epoch).includes(input.self.instance);
};

export const inSyncReportOf = ({ input, up, db, isPrepared }: Pass): InSyncReport | undefined => {
  const { local, self } = input;
  const inSync = input.durability?.inSync;
  const isMute = !up || !(db.acknowledges || db.connection?.acknowledges);
  const streams = local.streams === true;
  const lagSeconds = streams && db.applies ? db.lagSeconds : undefined;
  const replica = { isMuted: isMuted(input), passive: undefined, streams, lagSeconds, room: undefined };
  const whyNot = isPrepared ? 'stopping' : whyUnfit(replica);
  const unfit = up && !local.open ? whyNot : undefined;
  return (
    inSync && {
      ...inSync,
      ...(isMute && inSync.set?.muted.includes(self.instance) && { mute: true }),
      ...(unfit && { unfit }),
    }
  );
};

const receiversOf = (world: CommitWorld, { index }: Member): readonly Member[] =>
  world.members.filter(
    ({ powered, server, db }) => powered && server.up && server.master === index && db.connection,
  );

export const primaryStateOf = (world: CommitWorld, member: Member): PrimaryState => {
  const receivers = receiversOf(world, member);
  return {
    shutOut: world.members
      .filter((one) => member.db.locked.includes(one.index) && !receivers.includes(one))
      .map(({ id }) => id),
    sendsTo: receivers.map(({ id }) => addressOf(id)),
    position: [...logOf(member)].join(','),
  };
};

const lock = (world: CommitWorld, member: Member, instances: readonly string[]): void => {
  member.db.locked = world.members.filter(({ id }) => instances.includes(id)).map(({ index }) => index);
  for (const { index, db } of receiversOf(world, member))
    if (member.db.locked.includes(index)) db.connection = undefined;
};

export const keepSet = (world: CommitWorld, member: Member, { input, record, up, primary }: Pass): void => {
  const { notes } = member.db;
  const inSync = input.durability?.inSync;
  const opened = record && lastActivated(record);
  if (inSync === undefined || opened === undefined) return;
  const start = `${input.acknowledged?.epoch} ${input.local.start}`;
  const decision = up
    ? world.commitRules.inSync(input, primary, notes.unfit?.start === start ? notes.unfit.since : {})
    : undefined;
  const known = setToKeep(input, inSync.set);
  const { lostIn } = member.disk;
  if (lostIn !== undefined && isDeepStrictEqual(known, inSync.set) && hasHeardSets(input, member.id, lostIn))
    member.disk.lostIn = undefined;
  if (!isDeepStrictEqual(known, inSync.set)) notes.inSync = known;
  else if (decision !== undefined)
    Object.assign(notes, { inSync: decision.next ?? known, unfit: { start, since: decision.unfitSince } });
  if (!up || !member.server.up) return;
  if (
    opened.lossless === undefined ||
    opened.holder.instance !== member.id ||
    input.durability?.released.includes(opened.epoch)
  )
    lock(world, member, []);
  else if (decision !== undefined)
    lock(
      world,
      member,
      decision.toLock.map(({ instance }) => instance),
    );
};
