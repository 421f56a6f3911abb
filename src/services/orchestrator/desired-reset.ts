/** Deletes Orchestrator's database and raft log, where they are obsolete or keep it from starting. Pure. */

import { raftReport } from '../../cluster/reports/raft.ts';
import { arbiterRewoundNote } from '../../cluster/reports/rewind.ts';
import type { Facts } from '../../model/facts.ts';
import { field } from '../../model/fields.ts';
import { declareNote } from '../../model/note.ts';
import type { Rewind, VotersEntry } from '../../model/roles.ts';
import type { Want } from '../../model/want.ts';
import { quorumOf } from '../../protocol/record/digest.ts';
import { note } from '../common/replication/steps.ts';
import { stopUnit, waitFor } from '../common/wants.ts';
import type { Observed } from './observe.ts';
import { paths } from './paths.ts';

const deleteState = (service: string, because: string): Want => {
  const database = ['', '-wal', '-shm', '-journal'].map((end) => `${paths.database}${end}`);
  const argv = ['/bin/rm', '-rf', '--', paths.raft, ...database];
  return {
    kind: 'do',
    step: {
      id: `${service}/command.run/forget`,
      kind: 'command.run',
      argv,
      timeoutMs: 60_000,
      because,
      logged: true,
    },
  };
};

/** In a rewind, they hold the previous incarnation's servers and recoveries. */
export const rewindWants = (
  service: string,
  facts: Facts,
  { unit }: Observed,
  rewind: Rewind,
): readonly Want[] => {
  const because = 'the cluster is rewound';
  if (arbiterRewoundNote().whole(facts.state)?.incarnation === rewind.incarnation)
    return [waitFor('barrier', 'the cluster has begun again', ['the database'], because)];
  const seen = waitFor('local', `${paths.unit} is seen stopped`, [paths.unit], because);
  if (unit.kind === 'unknown') return [seen];
  if (!['inactive', 'failed'].includes(unit.value.active))
    return [stopUnit(service, paths.unit, because), seen];
  return [
    deleteState(service, because),
    note(service, 'rewound', { notes: arbiterRewoundNote().write(rewind) }, because),
    seen,
  ];
};

export const raftResetNote = declareNote(
  '<service>.raft-reset',
  "Orchestrator's database and raft log were deleted, because it did not start",
  { boot: field.text('the boot of this host in which they were') },
);

const failedStarts = 5;

/**
 * Orchestrator does not sync its snapshots, and exits if it can load none, as after a power loss. A blank follower gets all back from
 * the leader, but a blank majority would lead (both recorded). So the others must be a quorum by themselves. A failure before it
 * has been in the quorum again has another cause, so it is not repeated in that boot.
 */
export const repairWants = (
  service: string,
  facts: Facts,
  { unit }: Observed,
  { members }: VotersEntry,
): readonly Want[] => {
  const noted = raftResetNote(service);
  const boot = facts.host.bootId;
  const isBack = raftReport.own(facts, service).raft?.quorum === true;
  if (isBack && noted.read(facts.state).boot !== undefined)
    return [note(service, noted.key, { notes: noted.clear() }, 'Orchestrator is in the quorum again')];
  const keepsFailing =
    unit.kind === 'known' && unit.value.active === 'failed' && unit.value.restarts >= failedStarts;
  if (!keepsFailing || noted.read(facts.state).boot === boot) return [];
  const inQuorum = facts.peers.filter(
    ({ instance, status }) =>
      members.some((voter) => voter.instance === instance) &&
      raftReport.fresh(status, service).raft?.quorum === true,
  );
  if (inQuorum.length < quorumOf(members.length)) return [];
  const because =
    "Orchestrator fails at each start, so its database and raft log are deleted: raft's leader has them";
  return [
    deleteState(service, because),
    note(service, noted.key, { notes: noted.write({ boot }) }, because),
    waitFor('local', `${paths.raft} is made anew`, [paths.unit], because),
  ];
};
