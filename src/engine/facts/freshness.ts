/** Decides how old a pass's readings of the cloud, the secret and the role store may be. Pure. */
import { discoveryIntervalMs } from '../../cluster/members/discovery.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { AgentState } from '../../model/state.ts';

/** Maximum age of each cached reading, ms. */
export interface Freshness {
  readonly membersMs: number;
  readonly secretsMs: number;
  readonly rolesMs: number;
}

export interface Standing {
  readonly converged: boolean;
  readonly urgent: boolean;
}

export const freshnessOf = (
  { timing }: AgentConfig,
  { members }: AgentState,
  { converged, urgent }: Standing,
): Freshness => {
  if (urgent) return { membersMs: 5_000, secretsMs: timing.discoveryMs, rolesMs: 700 };
  if (!converged) return { membersMs: 2_000, secretsMs: 5_000, rolesMs: 1_000 };
  return {
    membersMs: discoveryIntervalMs(timing.discoveryMs, members?.value.members ?? []),
    secretsMs: timing.discoveryMs,
    rolesMs: timing.cycleMs / 2,
  };
};
