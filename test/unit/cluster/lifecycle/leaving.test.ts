/** What a host says to a group that waits for its word: wait longer, then go on; and only where it is waited for. */
import { expect, it } from 'vitest';
import { heartbeatMs, releasedMs } from '../../../../src/cluster/lifecycle/hook-wait.ts';
import { launchStages, leavingStages } from '../../../../src/cluster/lifecycle/leaving.ts';
import type { Member } from '../../../../src/model/membership.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import { emptyState } from '../../../../src/model/state.ts';
import type { DesiredStage } from '../../../../src/model/want.ts';
import { wordsOf } from '../../../support/builders/wants.ts';
import { identity, instant, list, member } from '../../../support/membership/build.ts';

const at = instant(0);
const leaves = member(1, { lifecycle: 'leaving', because: 'Terminating:Wait, running', held: true });
const comes = member(1, { lifecycle: 'joining', because: 'Pending:Wait, running', launching: true });
const readingOf = (self: Member) => known(list([self, member(2)]), at);
const asked = { terminationHook: 'goodbye', launchHook: 'hello' };
const factsOf = (self: Member) => ({
  at,
  identity: known({ ...identity(1), group: 'orders' }, at),
  members: readingOf(self),
  state: emptyState,
});
const facts = factsOf(leaves);
const nothing = () => undefined;
const open = () => ({ until: 'another host takes the writes', for: ['i-2'], because: 'this host has them' });

it('completes the hook once the cluster no longer needs the host', () => {
  const [stage] = leavingStages(asked, facts, nothing);
  expect(stage).toMatchObject({ required: false });
  expect(wordsOf(stage?.wants ?? [])).toEqual([
    'leaving/cloud.release/goodbye',
    'leaving/state.note/goodbye',
  ]);
  expect(stage?.wants[0]).toMatchObject({ step: { instance: 'i-1', group: 'orders', hook: 'goodbye' } });
});

it('completes the hook of a launch once the host can take the place of another', () => {
  const [stage] = launchStages(asked, factsOf(comes), nothing);
  expect(wordsOf(stage?.wants ?? [])).toEqual(['launch/cloud.release/hello', 'launch/state.note/hello']);
});

it('has no stage without a configured hook, or while the group does not wait', () => {
  expect(leavingStages({}, facts, nothing)).toEqual([]);
  expect(launchStages({}, factsOf(comes), nothing)).toEqual([]);
  const { held: _, ...goes } = leaves;
  for (const self of [member(1), goes, comes])
    expect(leavingStages(asked, factsOf(self), nothing)).toEqual([]);
  for (const self of [member(1), leaves]) expect(launchStages(asked, factsOf(self), nothing)).toEqual([]);
  const unread = { ...facts, members: unknown('throttled', facts.members) };
  expect(leavingStages(asked, unread, nothing)).toEqual([]);
});

/** The state after the stage's steps, and what is wanted so much later. */
const later = (stage: DesiredStage | undefined, ms: number) => {
  const notes = (stage?.wants ?? []).flatMap((want) =>
    want.kind === 'do' && want.step.kind === 'state.note' ? [want.step.notes ?? {}] : [],
  );
  return { ...facts, at: instant(ms), state: { ...emptyState, notes: Object.assign({}, ...notes) } };
};

it('completes a hook once, and again only when the group says long after that it still waits', () => {
  const [stage] = launchStages(asked, factsOf(comes), nothing);
  const readAt = (ms: number, now = ms + 30_000) => {
    const members = known(list([comes, member(2)]), instant(ms));
    return launchStages(asked, { ...later(stage, now), members }, nothing);
  };
  expect(readAt(0)).toEqual([]);
  expect(readAt(releasedMs - 1)).toEqual([]);
  expect(readAt(releasedMs)).toHaveLength(1);
  // The clock was set back by an hour.
  expect(readAt(-3_600_000)).toHaveLength(1);
  expect(leavingStages(asked, later(stage, 0), nothing)).toHaveLength(1);
});

it('treats a hook as completed while the group waits for another hook', () => {
  const toldAt = (stage: DesiredStage | undefined, ms: number, needed: typeof open | typeof nothing) => {
    const members = known(list([leaves, member(2)]), instant(ms));
    return leavingStages(asked, { ...later(stage, ms), members }, needed)[0];
  };
  const again = (stage: DesiredStage | undefined) =>
    stage?.wants.flatMap((want) => (want.kind === 'do' && 'again' in want.step ? [want.step.kind] : []));
  const [first] = leavingStages(asked, facts, nothing);
  expect(again(first)).toEqual([]);
  const second = toldAt(first, releasedMs, nothing);
  expect(again(second)).toEqual(['cloud.release']);
  const waits = toldAt(second, 2 * releasedMs, open);
  expect(again(waits)).toEqual(['cloud.prolong']);
  expect(again(toldAt(waits, 3 * releasedMs, nothing))).toEqual(['cloud.release']);
  // Another wait, a day later.
  expect(again(toldAt(first, 86_400_000, nothing))).toEqual([]);
});

it('sends a heartbeat every five minutes while it waits, and says for what', () => {
  const [first] = leavingStages(asked, facts, open);
  expect(wordsOf(first?.wants ?? [])).toEqual([
    'leaving/cloud.prolong/goodbye',
    'leaving/state.note/goodbye',
    'wait barrier: another host takes the writes',
  ]);
  const [soon] = leavingStages(asked, later(first, heartbeatMs - 1), open);
  expect(wordsOf(soon?.wants ?? [])).toEqual(['wait barrier: another host takes the writes']);
  const [due] = leavingStages(asked, later(first, heartbeatMs), open);
  expect(wordsOf(due?.wants ?? [])).toContain('leaving/cloud.prolong/goodbye');
});

it('gives up after four hours, and reports that the hook will time out', () => {
  let [stage] = leavingStages(asked, facts, open);
  let prolonged = 0;
  for (let ms = heartbeatMs; ms <= 4 * 3_600_000; ms += heartbeatMs) {
    [stage] = leavingStages(asked, later(stage, ms), open);
    if (wordsOf(stage?.wants ?? []).length === 3) prolonged++;
  }
  expect(prolonged).toBe(47);
  expect(stage?.wants).toMatchObject([
    {
      kind: 'wait',
      because:
        'gave up after 4h and with no copy advancing, so the lifecycle hook goodbye will time out: this host has them',
    },
  ]);
});

/** For how many hours heartbeats are sent, up to AWS's limit. `progress`: what the condition says at that hour. */
const hoursProlonged = (self: Member, progress: (hour: number) => object): number => {
  const stages = self === leaves ? leavingStages : launchStages;
  let state = emptyState;
  for (let ms = 0; ms < 48 * 3_600_000; ms += heartbeatMs) {
    const now = { ...factsOf(self), at: instant(ms), state };
    const [stage] = stages(asked, now, () => ({ ...open(), ...progress(ms / 3_600_000) }));
    if (!wordsOf(stage?.wants ?? []).some((word) => word.includes('cloud.prolong'))) return ms / 3_600_000;
    state = later(stage, ms).state;
  }
  return 48;
};

it.each([
  ['a new host', comes, 24],
  ['a leaving host', leaves, 4],
])('holds %s for as long as a copy advances, and an hour more', (_, self, patience) => {
  expect(hoursProlonged(self, () => ({ advances: true }))).toBe(48);
  expect(hoursProlonged(self, (hour) => ({ advances: hour <= 30 }))).toBe(31);
  expect(hoursProlonged(self, (hour) => ({ left: 100 - Math.min(hour, 30) }))).toBe(31);
  expect(hoursProlonged(self, () => ({ advances: false, left: 100 }))).toBe(patience);
});
