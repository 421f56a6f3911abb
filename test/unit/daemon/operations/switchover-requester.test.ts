/** How each cause of a switchover is asked for, and how its tries are spaced. */
import { expect, it } from 'vitest';
import type { Cause } from '../../../../src/daemon/operations/switchover-causes.ts';
import { SwitchoverRequester } from '../../../../src/daemon/operations/switchover-requester.ts';
import { switchoverReport } from '../../../../src/operations/switchover/report.ts';
import { plan } from '../../../support/builders/switchover.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';

const started = switchoverReport(plan, { steps: [], elapsedMs: 0 });
const refused = switchoverReport({ kind: 'refuse', reasons: [{ because: 'all lag', remedy: 'wait' }] });

/** Requests each second for ten minutes. `occasionAt`: by second. */
const triesOf = async (cause: Cause, answer = started, occasionAt = (_second: number) => 1) => {
  const clock = new FakeClock();
  const tries: { second: number; to: string | undefined; how: object }[] = [];
  let second = 0;
  const start = async (to: string | undefined, how: object) => {
    tries.push({ second, to, how });
    return answer;
  };
  const requester = new SwitchoverRequester({ clock, log: { warn: () => undefined }, switchover: { start } });
  for (; second < 600; second++, clock.advance(1_000))
    await requester.request({ cause, occasion: occasionAt(second), because: '', successors: ['i-2', 'i-3'] });
  return tries;
};

it.each<[Cause, number, readonly number[], object]>([
  ['shutdown', 1, [0, 1, 2, 3], { force: true, takesBacklog: true, onlyFromHere: true }],
  ['spot', 4, [0, 4, 12, 28], { force: true, takesBacklog: true, onlyFromHere: true }],
  ['termination', 10, [0, 180, 540], { force: false, takesBacklog: true, onlyFromHere: true }],
  ['disk', 5, [0, 30, 90, 210], { force: false, takesBacklog: true, onlyFromHere: true }],
  ['upgrade', 5, [0, 60, 180, 420], { force: false, takesBacklog: false, onlyFromHere: false }],
  ['restart', 30, [0, 180, 360], { force: false, takesBacklog: false, onlyFromHere: true }],
])('%s: asks again %d s after a refusal, and starts at %j s', async (cause, afterRefusal, starts, how) => {
  expect((await triesOf(cause, refused)).slice(0, 3)).toEqual([
    { second: 0, to: 'i-2', how },
    { second: afterRefusal, to: 'i-3', how },
    { second: 2 * afterRefusal, to: 'i-2', how },
  ]);
  expect((await triesOf(cause)).slice(0, 4).map(({ second }) => second)).toEqual(starts);
});

it('forgets its delays when the cause occurs anew', async () => {
  const tries = await triesOf('termination', started, (second) => (second < 200 ? 1 : 2));
  expect(tries.map(({ second }) => second)).toEqual([0, 180, 200, 380]);
});
