/** `agent promote` over the daemon's socket: each end has its exit code, and each step is told once. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { controlRoutes } from '../../../../src/daemon/http/routes.ts';
import { type PromotionReport, promotionReport } from '../../../../src/operations/promotion/report.ts';
import { decidePromotion } from '../../../../src/protocol/succession/promotion/decide.ts';
import { type TestHost, testHost } from '../../../support/builders/host.ts';
import * as by from '../../../support/builders/mysql.ts';
import { type PromotionCase, promotionInput } from '../../../support/builders/promotion.ts';
import { controlSample, viewSample } from '../../../support/builders/view.ts';

let host: TestHost;
beforeEach(() => {
  host = testHost();
});
afterEach(() => host.remove());

const decided = (given: PromotionCase = {}) => decidePromotion(promotionInput(given), { givesUp: [] });

type Begun = NonNullable<PromotionReport['begun']>;
const begun = (more: Partial<Begun>, dropped: PromotionReport['reasons'] = []): PromotionReport =>
  promotionReport(decided(), { steps: [], elapsedMs: 300, ...more }, dropped);

/** The first answer is that of the question; then one for each look, the last one again and again. */
const daemon = async (first: PromotionReport, ...then: readonly PromotionReport[]) => {
  const asked: string[] = [];
  const left = [...then];
  const promotion = {
    ask: async (wish: object, go: boolean) => {
      asked.push(`${JSON.stringify(wish)} ${go ? 'go' : 'plan'}`);
      return first;
    },
    progress: () => (left.length > 1 ? left.shift() : left[0]) ?? first,
  };
  await host.daemon(controlRoutes(viewSample(), controlSample({ promotion })));
  return asked;
};

const planText = `i-2 (10.0.0.2) would be promoted, because the primary is gone:
  1. i-2 (10.0.0.2) applies what it received, and its agent claims epoch 2, which 2 of 3 voters have to acknowledge
  2. no lease is waited for: i-1 (10.0.0.1) is terminated
  3. i-2 (10.0.0.2) becomes writable: /primary is 200 there, and the other servers replicate from it
  4. commits that i-1 (10.0.0.1) acknowledged and no replica received are lost
`;

describe('agent promote', () => {
  it('requires --writer-gone before it asks the daemon', async () => {
    const asked = await daemon(promotionReport(decided()));
    const ran = await host.agent(['promote', '--yes']);
    expect(ran.code).toBe(64);
    expect(ran.stderr).toContain('agent switchover');
    expect((await host.agent(['promote', '--writer-gone', '--timeout', 'soon'])).code).toBe(64);
    expect(asked).toEqual([]);
  });

  it('says what would happen and that nothing was done', async () => {
    const asked = await daemon(promotionReport(decided()));
    expect(await host.agent(['promote', '--writer-gone'])).toEqual({
      code: 2,
      stdout: planText,
      stderr: 'nothing was done; run it with --yes\n',
    });
    const all = ['--to', 'i-2', '--dry-run', '--yes', '--give-up-transactions'];
    expect(await host.agent(['promote', '--writer-gone', ...all])).toEqual({
      code: 0,
      stdout: planText,
      stderr: '',
    });
    expect(asked).toEqual(['{"givesUp":[]} plan', '{"givesUp":"all","target":"i-2"} plan']);
  });

  it('names everything that is missing at once', async () => {
    const facts = { peers: [by.silent('i-1'), by.silent('i-3')] };
    await daemon(promotionReport(decided({ machine: 'running', facts, local: { executed: '' } })));
    expect(await host.agent(['promote', '--writer-gone', '--dry-run'])).toEqual({
      code: 4,
      stdout: `no promotion now:
  EC2 does not say that i-1 (10.0.0.1), which holds epoch 1, is stopped or terminated: it says "InService"
    remedy: stop it, and keep its data: aws autoscaling suspend-processes --auto-scaling-group-name orders --scaling-processes HealthCheck ReplaceUnhealthy && aws ec2 stop-instances --instance-ids i-1 # afterwards, see Stopping an instance in /usr/share/hostkeel/docs/failover.md
  1 of 3 voters confirm epoch 1 and report their positions, 2 are needed; missing: i-1 (10.0.0.1), i-3 (10.0.0.3)
    remedy: start their agents and servers; if they are terminated, see When the majority is lost in /usr/share/hostkeel/docs/failover.md
  this server lacks a, which epoch 1 began with
    remedy: promote a server that has them, or give them up for good with --give-up-transactions
`,
      stderr: '',
    });
    expect(await host.json(['promote', '--writer-gone'])).toMatchObject({
      schema: 'hostkeel/promotion/1',
      decision: 'refuse',
      reasons: [{}, {}, { because: 'this server lacks a, which epoch 1 began with' }],
    });
  });

  it('--yes prints each step once with its time', async () => {
    const steps = ['claimed', 'acknowledged', 'closed', 'opened'] as const;
    const asked = await daemon(
      begun({}),
      begun({ steps: steps.slice(0, 2), elapsedMs: 900 }),
      begun({ steps, result: 'done', elapsedMs: 1_400 }),
    );
    expect(await host.agent(['promote', '--writer-gone', '--yes'])).toEqual({
      code: 0,
      stdout: 'i-2 is the primary of epoch 2\n',
      stderr: `${planText}   0.9 s  i-2 (10.0.0.2) has claimed epoch 2
   0.9 s  a majority of the voters has acknowledged epoch 2
   1.4 s  every previous primary is fenced
   1.4 s  i-2 (10.0.0.2) is writable: it is the primary
`,
    });
    expect(asked).toEqual(['{"givesUp":[]} go']);
  });

  const unknown = { kind: 'unknown', because: 'the role store: throttled', remedy: 'wait' } as const;
  const held = { kind: 'held', epoch: 2, to: { instance: 'i-2', address: '10.0.0.2' } } as const;
  const back = { because: 'i-1 is back', remedy: 'leave it' };
  it.each<[number, string, PromotionReport]>([
    [
      3,
      'cannot determine now whether a promotion is safe:\n  the role store: throttled',
      promotionReport(unknown),
    ],
    [1, 'another host holds epoch 2, or a higher one; see agent failovers', begun({ result: 'overtaken' })],
    [
      4,
      'no epoch was claimed, because the promotion is now refused:\n  i-1 is back',
      begun({ result: 'dropped' }, [back]),
    ],
    [
      75,
      'the promotion continues in the background (applies); see agent failovers',
      begun({ steps: ['claimed'], waiting: 'applies' }),
    ],
    [
      0,
      'i-2 is the primary of epoch 2',
      promotionReport(held, { steps: ['opened'], elapsedMs: 0, result: 'done' }),
    ],
  ])('exits %i: %s', async (code, text, report) => {
    await daemon(report);
    const ran = await host.agent(['promote', '--writer-gone', '--yes', '--timeout', '300ms']);
    expect(ran.code).toBe(code);
    expect(ran.stdout).toContain(text);
  });

  it('run again has nothing to promote', async () => {
    await daemon(promotionReport(held));
    const ran = await host.agent(['promote', '--writer-gone']);
    expect(ran).toMatchObject({ code: 2, stdout: expect.stringContaining('holds epoch 2 already') });
  });
});
