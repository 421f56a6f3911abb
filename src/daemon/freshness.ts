/** Decides how old a cached reading may be in a pass. */
import type { Freshness } from '../facts/collect.ts';
import { discoveryIntervalMs } from '../membership/discovery.ts';
import type { AgentConfig } from '../model/config.ts';
import type { Member } from '../model/membership.ts';

/** `members`: the last known list. While the primary moves, the role store is read in each pass. */
export const freshnessOf = (
  config: AgentConfig,
  {
    converged,
    urgent,
    members,
  }: { readonly converged: boolean; readonly urgent: boolean; readonly members: readonly Member[] },
): Freshness => {
  if (urgent) return { membersMs: 5_000, secretsMs: config.timing.discoveryMs, rolesMs: 0 };
  return converged
    ? {
        membersMs: discoveryIntervalMs(config.timing.discoveryMs, members),
        secretsMs: config.timing.discoveryMs,
        rolesMs: config.timing.cycleMs / 2,
      }
    : { membersMs: 2_000, secretsMs: 5_000, rolesMs: 1_000 };
};
