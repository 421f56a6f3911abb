/** The stages as the saved state has them: `agent stages`. */
import type { AgentState, StageNode, StageRecord } from '../../model/state.ts';

export type StageState = StageRecord['result'] | 'running' | 'interrupted' | 'not run';

export interface ShownStage extends StageNode {
  readonly state: StageState;
  readonly reason: string;
  readonly remedy?: string;
  /** Since when it is in this state, as an ISO time. Absent if that is not known. */
  readonly since?: string;
  /** Of its last real work, or of the work so far. Absent if none is known. */
  readonly durationMs?: number;
  /** Failed attempts in a row. */
  readonly failures: number;
}

interface Acting {
  readonly pid: number;
  readonly command?: string;
  readonly config?: string;
}

export interface StagesReport {
  readonly schema: 'hostkeel/stages/1';
  /** The agent that acts on this host now. */
  readonly agent?: Acting;
  /** Each comes after those that it needs. */
  readonly stages: readonly ShownStage[];
}

/** Keeps the given order where the dependencies allow it. */
export const inOrder = <Node extends StageNode>(nodes: readonly Node[]): readonly Node[] => {
  const seen = new Set<string>();
  const visit = (node: Node): readonly Node[] => {
    if (seen.has(node.name)) return [];
    seen.add(node.name);
    return [...nodes.filter(({ name }) => node.dependsOn.includes(name)).flatMap(visit), node];
  };
  return nodes.flatMap(visit);
};

/** For a state that has the stages' records and no graph. */
const bareNode = (name: string): StageNode => ({
  name,
  service: name.split('/')[0] ?? name,
  dependsOn: [],
  required: true,
});

const shown = (node: StageNode, state: AgentState, isActing: boolean, now: number): ShownStage => {
  const record = state.stages[node.name];
  const work = state.work?.[node.name];
  const failures = record?.failures ?? 0;
  const goesOn = work?.running?.since ?? work?.waitsSince;
  const more = isActing && goesOn !== undefined ? Math.max(0, now - goesOn) : 0;
  const duration = work === undefined ? {} : { durationMs: work.ms + more };
  if (work?.running !== undefined) {
    const since = new Date(work.running.since).toISOString();
    const step = work.running.step.replace(`${node.name}/`, '');
    return isActing
      ? { ...node, state: 'running', reason: step, since, ...duration, failures }
      : { ...node, state: 'interrupted', reason: `at ${step}; the next run goes on there`, since, failures };
  }
  if (record === undefined) return { ...node, state: 'not run', reason: '', failures };
  const { result, reason, remedy, at } = record;
  // The write of a file makes a record without a time, for the rollback, before the stage has ended once.
  if (at === 0)
    return isActing
      ? { ...node, state: 'running', reason: 'it writes its files', failures }
      : { ...node, state: 'interrupted', reason: 'the next run goes on where it stopped', failures };
  const since = new Date(at).toISOString();
  return {
    ...node,
    state: result,
    reason,
    ...(remedy === undefined ? {} : { remedy }),
    since,
    ...duration,
    failures,
  };
};

/** `now`: ms since the Unix epoch. */
export const stagesReport = (state: AgentState, agent: Acting | undefined, now: number): StagesReport => ({
  schema: 'hostkeel/stages/1',
  ...(agent === undefined ? {} : { agent }),
  stages: inOrder(state.graph ?? Object.keys(state.stages).map(bareNode)).map((node) =>
    shown(node, state, agent !== undefined, now),
  ),
});
