/** Which saves of the state a pass waits for. */
import { expect, it } from 'vitest';
import type { Executors } from '../../../../src/engine/apply/executor.ts';
import { applyPlan } from '../../../../src/engine/apply/run.ts';
import { makePlan } from '../../../../src/engine/plan/make.ts';
import { stateHolder } from '../../../../src/host/state/holder.ts';
import type { Current } from '../../../../src/model/current.ts';
import { withNotes } from '../../../../src/model/note.ts';
import { type AgentState, emptyState } from '../../../../src/model/state.ts';
import type { Step, StepKind } from '../../../../src/model/step.ts';
import { stage } from '../../../support/engine/wants.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';

/** Applies one stage, and lists the statements, the ends of saves with what they had, and the end of the pass. */
const eventsOf = async (steps: readonly (readonly [StepKind, string])[], savesLater: boolean) => {
  const events: string[] = [];
  const clock: FakeClock = new FakeClock();
  const save = async ({ notes, stages }: AgentState): Promise<void> => {
    await new Promise((resolve) => setImmediate(resolve));
    events.push(
      `saved ${[...Object.keys(notes), ...(stages['role']?.result === 'completed' ? ['result'] : [])]}`,
    );
  };
  const state = stateHolder({ load: async () => emptyState, save }, emptyState);
  const executors = {
    'state.note': async ({ id }: Step) => ({
      changed: true,
      record: (before: AgentState) => withNotes(before, { [id]: {} }),
    }),
    'sql.run': async ({ id }: Step) => ({ changed: events.push(id) > 0 }),
  } as unknown as Executors;
  const wants = steps.map(([kind, id]) => ({ kind: 'do', step: { id, kind, because: '' } as Step }) as const);
  const current = { online: true, units: new Map(), files: new Map() } as unknown as Current;
  const plan = makePlan({ desired: [stage('role', wants)], current, state: emptyState, at: clock.now() });
  const { signal } = new AbortController();
  await applyPlan({ ...plan, ...(savesLater && { savesLater }) }, executors, {
    state,
    clock,
    signal,
    random: () => 0,
  });
  events.push('ended');
  if (savesLater) await state.update((before) => withNotes(before, { next: {} }));
  return events;
};

const steps = [
  ['state.note', 'a'],
  ['state.note', 'b'],
  ['sql.run', 'statement'],
  ['state.note', 'c'],
] as const;

it('notes that follow each other are saved once, before the next statement', async () => {
  expect(await eventsOf(steps, false)).toEqual([
    'saved a,b',
    'statement',
    'saved a,b,c',
    'saved a,b,c,result',
    'ended',
  ]);
});

it("a pass that clients wait for saves its notes, and leaves the stages' results to the next save", async () => {
  expect(await eventsOf(steps, true)).toEqual([
    'saved a,b',
    'statement',
    'saved a,b,c',
    'ended',
    'saved a,b,c,next,result',
  ]);
});
