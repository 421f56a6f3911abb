/** Keeps the saved graph whole under `agent up`, where each plan has the stages of one service only. */
import type { AgentConfig } from '../model/config.ts';
import type { Plan } from '../model/plan.ts';
import type { AgentState, StageNode } from '../model/state.ts';

export const withStagesOf = (state: AgentState, { stages }: Plan, { services }: AgentConfig): AgentState => ({
  ...state,
  graph: Object.entries(services).flatMap(([service, { dependsOn, stage }]): readonly StageNode[] => {
    const known = stages.some((one) => one.service === service) ? stages : (state.graph ?? []);
    const parts = known.filter((one) => one.service === service && one.name !== service);
    return [
      { name: service, service, dependsOn, required: stage.required },
      ...parts.map(({ name, dependsOn, required }) => ({ name, service, dependsOn, required })),
    ];
  }),
});
