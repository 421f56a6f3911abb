/** Warns for a day of each change of primary that may have lost acknowledged commits. Pure. */

import { showDuration } from '../../lib/quantity.ts';
import type { Warning } from '../../model/overview.ts';
import { isAccepted } from '../../model/premise.ts';
import type { RoleRecord } from '../../model/roles.ts';
import { activationOf, isSwitchover } from '../../protocol/record/epochs.ts';
import { lossSummary, verdictOf } from '../../protocol/record/verdict.ts';
import type { Host } from './input.ts';

const shownMs = 86_400_000;
const mostShown = 3;

/** Leaves out a loss that is waived, and one that needs a cancelled commit which nobody has seen. */
export const recentLosses = (record: RoleRecord, hosts: readonly Host[], now: number): readonly Warning[] => {
  const nameOf = (instance: string): string =>
    hosts.find(({ member }) => member.id === instance)?.name ?? instance;
  const warnings = record.writers.slice(-10).flatMap((claim): readonly Warning[] => {
    const verdict = verdictOf(record, claim);
    const ageMs = now - Date.parse(activationOf(record, claim.epoch)?.at ?? '');
    if (verdict?.kind !== 'may-be-lost' || !(ageMs < shownMs)) return [];
    if (verdict.onlyIfCancelled !== undefined || verdict.broken?.every(isAccepted)) return [];
    const { saved } = verdict;
    const move = `the ${isSwitchover(claim) ? 'switchover' : 'failover'} to ${nameOf(claim.holder.instance)}`;
    return [
      {
        kind: 'loss',
        because: `after ${move} ${showDuration(Math.max(0, ageMs))} ago, ${lossSummary(verdict)}`,
        remedy: `agent failovers${saved ? ` # they are saved on ${nameOf(saved.instance)} in ${saved.file}` : ''}`,
      },
    ];
  });
  return warnings.slice(-mostShown);
};
