/** Root volumes that are replaced, with a saved state or without one (the lost-state rule in docs/internals/protocol.md). */

import { outlastsRoot } from '../../../../src/services/kept-notes.ts';
import { afterPowerLoss, type DiskNotes, type Member } from './commits/database.ts';
import type { CommitWorld } from './commits/world.ts';
import { powerOff } from './events.ts';
import type { Disk } from './host.ts';
import type { Node } from './postgresql/server.ts';

export const rootKinds = ['host is prepared', 'root is replaced', 'root is lost'] as const;
export type RootKind = (typeof rootKinds)[number];

export const isRootKind = (kind: string): kind is RootKind => rootKinds.some((one) => one === kind);

interface Saved {
  readonly disk: Disk;
  readonly notes: DiskNotes;
  readonly stored: Node['pg']['notes'];
}

/** As src/services/kept-notes.ts. */
const savedOf = (member: Member): Saved => {
  const { witness, drain, fenced, unattached = false, inSync } = member.db.notes;
  const stored = Object.entries((member as Partial<Node>).pg?.notes ?? {});
  return {
    disk: { ...member.disk, isPrepared: false },
    notes: { witness, drain, fenced, unattached, inSync },
    stored: Object.fromEntries(stored.filter(([key]) => outlastsRoot(key))),
  };
};

const nothing: Saved = {
  disk: { acknowledged: undefined, note: undefined, closed: [], isPrepared: false, lostIn: undefined },
  notes: {},
  stored: {},
};

/** What each host had when it was prepared. */
const snapshots = new WeakMap<Member, Saved>();

export const befallRoot = (world: CommitWorld, member: Member, kind: RootKind): void => {
  if (kind === 'host is prepared') {
    member.disk.isPrepared = true;
    snapshots.set(member, savedOf(member));
    return;
  }
  const copy = world.commitRules.renewsSavedState ? savedOf(member) : snapshots.get(member);
  const { disk, notes, stored } = (kind === 'root is replaced' && member.disk.isPrepared && copy) || nothing;
  powerOff(world, member.index, 2_000);
  afterPowerLoss(member);
  Object.assign(member.disk, disk);
  member.db.notes = { ...notes };
  Object.assign((member as Partial<Node>).pg ?? {}, { notes: stored });
  // Its listener answers before its first pass, with what is on its disk.
  const { epoch = 0, voters = 0 } = disk.acknowledged ?? {};
  const record = epoch === 0 ? 'new' : 'read';
  const status = {
    ...member.agent.published,
    acknowledged: epoch,
    voters,
    record,
    closedEpochs: disk.closed,
  } as const;
  member.agent.published = { ...status, services: { mysql: {} } };
};
