/** Tells which of Orchestrator's recoveries are over although they have no end time. Pure. */

import { keyOf, type Recovery } from './api.ts';

const failedOf = ({ AnalysisEntry }: Recovery): string => keyOf(AnalysisEntry.AnalyzedInstanceKey);

/**
 * A recovery that a hook stopped never gets an end time, and a node that replays raft's log may miss its acknowledgement. Orchestrator
 * begins another recovery of the same server only when the first is no longer active. So the first is then over, and had no effect
 * (recorded). The list is newest first.
 */
export const withoutReplaced = (recoveries: readonly Recovery[]): readonly Recovery[] =>
  recoveries.filter(
    (recovery, i) =>
      recovery.RecoveryEndTimestamp !== '' ||
      !recoveries.slice(0, i).some((newer) => failedOf(newer) === failedOf(recovery)),
  );
