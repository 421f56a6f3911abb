/** Which in-sync set an agent keeps on its disk (the in-sync rule in docs/internals/protocol.md). Pure. */

import { lastKnown } from '../../../model/reading.ts';
import { clusterStatuses, highestClaim, lastActivated } from '../../record/epochs.ts';
import { newestVoters } from '../../record/voters/listed.ts';
import { type InSyncSet, keepsSet, newestSet } from '../../terms/in-sync-set.ts';
import { awaitedVoters, type Memory } from '../../terms/lost-state.ts';
import { serverReport } from '../../terms/server-report.ts';
import type { RoleInput } from '../../terms/types.ts';

type Input = Pick<RoleInput, 'peers' | 'service' | 'cluster' | 'incarnation' | 'roles'>;

/** The newest that any agent has. */
export const setToKeep = (input: Input, noted: InSyncSet | undefined): InSyncSet | undefined => {
  const heard = clusterStatuses(input.peers, input.cluster, input.incarnation).map(
    (status) => serverReport.anyAge(status, input.service).inSync?.set,
  );
  return newestSet([noted, ...heard]);
};

/**
 * Whether an agent that lost its state in epoch `lostIn` has now heard every set that it may have stored (the lost-state rule). The
 * primary issues them all, so its answer is enough.
 */
export const hasHeardSets = (input: Input, self: string, lostIn: number): boolean => {
  const record = lastKnown(input.roles)?.value;
  const list = record && newestVoters(record);
  const opened = record && lastActivated(record);
  if (record === undefined || list === undefined || opened === undefined) return false;
  if (opened.epoch > lostIn && opened.holder.instance === self) return true;
  const statuses = clusterStatuses(input.peers, input.cluster, input.incarnation);
  const memoryOf = (instance: string): Memory => {
    const report = serverReport.anyAge(
      statuses.find((status) => status.instance === instance),
      input.service,
    );
    if (keepsSet(report)) return 'remembers';
    return report.inSync === undefined ? 'silent' : 'forgot';
  };
  const isServing = highestClaim(record)?.epoch === opened.epoch;
  if (isServing && memoryOf(opened.holder.instance) === 'remembers') return true;
  return awaitedVoters(list, self, memoryOf).length === 0;
};
