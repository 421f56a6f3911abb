/** Divides the stages between the roles' loop and the cycle. Each learns only the results of the other's. Pure. */
import type { StageEnding } from '../../model/plan.ts';
import type { AgentState } from '../../model/state.ts';
import type { DesiredStage } from '../../model/want.ts';

export const isRoleStage = ({ movesRoles }: DesiredStage): boolean => movesRoles === true;

/** The cycle's stages on which a role stage depends. */
export const neededBy = (all: readonly DesiredStage[]): readonly DesiredStage[] =>
  all.filter(
    (stage) =>
      !isRoleStage(stage) && all.some((one) => isRoleStage(one) && one.dependsOn.includes(stage.name)),
  );

/** How the cycle has last ended such a stage. One that has completed, and now has work or an objection, counts as waiting. */
export const lastEnding = (
  { name, wants, prerequisites }: DesiredStage,
  { stages }: AgentState,
): StageEnding => {
  const result = stages[name]?.result ?? 'waiting';
  const hasWork =
    prerequisites.length > 0 ||
    wants.some(({ kind }) => kind === 'do' || kind === 'wait' || kind === 'refuse');
  return { result: result === 'completed' && hasWork ? 'waiting' : result };
};
