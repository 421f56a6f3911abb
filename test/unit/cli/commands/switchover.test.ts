/** `agent switchover` over the daemon's socket: each end has its exit code, and each step is told once. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { controlRoutes } from '../../../../src/daemon/http/routes.ts';
import { type SwitchoverReport, switchoverReport } from '../../../../src/operations/switchover/report.ts';
import { type TestHost, testHost } from '../../../support/builders/host.ts';
import { plan } from '../../../support/builders/switchover.ts';
import { controlSample, viewSample } from '../../../support/builders/view.ts';

let host: TestHost;
beforeEach(() => {
  host = testHost();
});
afterEach(() => host.remove());

type Begun = NonNullable<SwitchoverReport['begun']>;
const begun = (more: Partial<Begun>): SwitchoverReport =>
  switchoverReport(plan, { steps: [], elapsedMs: 1_200, ...more });

/** The first answer is that of the question; then one for each look, the last one again and again. */
const daemon = async (first: SwitchoverReport, ...then: readonly SwitchoverReport[]) => {
  const asked: string[] = [];
  const left = [...then];
  const ask = async (target: string | undefined, go: boolean) => {
    asked.push(`${target ?? 'any'} ${go ? 'go' : 'plan'}`);
    return first;
  };
  const progress = () => (left.length > 1 ? left.shift() : left[0]) ?? first;
  await host.daemon(controlRoutes(viewSample(), controlSample({ switchover: { ask, progress } })));
  return asked;
};

const planText =
  'the writes of epoch 1 move from i-1 (10.0.0.1) to i-2 (10.0.0.2):\n  1. first this\n  2. then that\n';

describe('agent switchover', () => {
  it('says what would happen and that nothing was done', async () => {
    const asked = await daemon(switchoverReport(plan));
    expect(await host.agent(['switchover', '--to', 'i-2'])).toEqual({
      code: 2,
      stdout: planText,
      stderr: 'nothing was done; run it with --yes\n',
    });
    expect(await host.agent(['switchover', '--dry-run', '--yes'])).toEqual({
      code: 0,
      stdout: planText,
      stderr: '',
    });
    expect(asked).toEqual(['i-2 plan', 'any plan']);
  });

  it.each([
    ['refuse', 4, 'no switchover now:'],
    ['unknown', 3, 'cannot determine now whether a switchover is safe:'],
  ] as const)('explains a refusal: %s', async (kind, code, title) => {
    const objection = { because: 'it is late', remedy: 'sleep' };
    await daemon(
      switchoverReport(kind === 'refuse' ? { kind, reasons: [objection] } : { kind, ...objection }),
    );
    const stdout = `${title}\n  it is late\n    remedy: sleep\n`;
    expect(await host.agent(['switchover', '--yes'])).toEqual({ code, stdout, stderr: '' });
    expect(await host.json(['switchover'])).toMatchObject({
      schema: 'hostkeel/switchover/1',
      decision: kind,
      reasons: [objection],
    });
  });

  it('--yes prints each step once with its time, and exits when the old primary replicates', async () => {
    const steps = ['claimed', 'opened', 'closed', 'follows'] as const;
    const asked = await daemon(
      begun({}),
      begun({ steps: steps.slice(0, 1), elapsedMs: 3_400 }),
      begun({ steps: steps.slice(0, 2), result: 'done', elapsedMs: 4_000 }),
      begun({ steps, result: 'done', elapsedMs: 12_500 }),
    );
    expect(await host.agent(['switchover', '--yes'])).toEqual({
      code: 0,
      stdout: 'i-2 is the primary\n',
      stderr: `${planText}   3.4 s  the agent of i-2 (10.0.0.2) has claimed the next epoch
   4.0 s  i-2 (10.0.0.2) is writable: it is the primary
  12.5 s  the agent of i-1 (10.0.0.1) reports its server read-only
  12.5 s  i-1 (10.0.0.1) replicates from i-2 (10.0.0.2)
`,
    });
    expect(asked).toEqual(['any go']);
  });

  const failed = { kind: 'failed', because: 'a lock', remedy: 'wait' } as const;
  it.each<[number, string, Partial<Begun>]>([
    [
      1,
      'the switchover failed, i-1 remains the primary of epoch 1: a lock\n  remedy: wait',
      { answer: failed, result: 'failed', steps: ['undone'] },
    ],
    [
      1,
      'the switchover failed, i-1 is not writable again yet; agent explain on that host shows why: a lock\n  remedy: wait',
      { answer: failed, result: 'failed' },
    ],
    [1, 'another host became the primary; see agent failovers', { result: 'overtaken' }],
    [75, 'the switchover continues in the background; see agent failovers', { steps: ['claimed'] }],
    [
      0,
      'i-2 is the primary; i-1 is not known to replicate from it yet',
      { result: 'done', steps: ['opened'] },
    ],
  ])('exits %i: %s', async (code, text, more) => {
    await daemon(begun({}), begun(more));
    const ran = await host.agent(['switchover', '--yes', '--timeout', '700ms']);
    expect([ran.code, ran.stdout]).toEqual([code, `${text}\n`]);
  });

  it('refuses an invalid timeout, before it asks', async () => {
    const asked = await daemon(switchoverReport(plan));
    expect((await host.agent(['switchover', '--yes', '--timeout', 'soon'])).code).toBe(64);
    expect(asked).toEqual([]);
  });
});
