/** `agent drill` over the daemon's socket: each outcome has its exit code, and is told in words and as JSON. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { againstLoss } from '../../../../src/cli/commands/drill-steps.ts';
import { controlRoutes } from '../../../../src/daemon/http/routes.ts';
import type { Drill, DrillDecision } from '../../../../src/model/drill.ts';
import { drillReport } from '../../../../src/operations/drill/report.ts';
import { type TestHost, testHost } from '../../../support/builders/host.ts';
import { place } from '../../../support/builders/switchover.ts';
import { controlSample, viewSample } from '../../../support/builders/view.ts';

let host: TestHost;
beforeEach(() => {
  host = testHost();
});
afterEach(() => host.remove());

const daemon = async (decision: DrillDecision) => {
  const asked: unknown[] = [];
  const drill = async (of: unknown) => {
    asked.push(of);
    return drillReport(decision);
  };
  await host.daemon(controlRoutes(viewSample(), controlSample({ drill })));
  return asked;
};

const lost = { instance: 'i-1', address: '10.0.0.1' };
const objection = { because: 'the store is silent', remedy: 'agent doctor' };
const ended: Drill = {
  kind: 'drill',
  what: 'loss',
  of: lost,
  writer: lost,
  epoch: 1,
  lossless: true,
  blocks: [],
  concerns: [objection],
  cases: [
    {
      successor: place('i-2'),
      ends: true,
      epoch: 2,
      writer: place('i-2'),
      fence: { waitMs: 12_007, previousClosed: 'lease', unproved: ['i-1 (10.0.0.1)'] },
      hooks: [{ phase: 'post', says: 'on 10.0.0.3: DeadMaster', invalid: [], veto: 'anna: disks' }],
      hosts: [
        { ...lost, part: 'lost', steps: [] },
        { ...place('i-2'), part: 'acts', steps: [{ afterMs: 0, kind: 'create', says: 'creates writer/2' }] },
      ],
      tags: [{ instance: 'i-2', value: 'writer' }],
      actions: [{ name: 'dns', argv: ['/bin/dns', 'x'], user: 'dns' }],
      blocks: [],
    },
  ],
};

const text = `simulated, nothing was changed: the loss of i-1 (10.0.0.1), the primary of epoch 1
when Orchestrator names i-2 (10.0.0.2):
  hook post  on 10.0.0.3: DeadMaster; stopped: anna: disks
  i-1 (10.0.0.1): lost
  i-2 (10.0.0.2)
    +0.0 s  creates writer/2
  fence wait: 12.0 s, until the old primary's lease has expired and it has fenced itself; nothing proves that i-1 (10.0.0.1) is fenced
  tag hostkeel:role of i-2: writer
  action dns: /bin/dns x (as dns)
  in the end i-2 (10.0.0.2) is the only primary, in epoch 2
also:
  the store is silent
    remedy: agent doctor
the drill ends with one primary
`;

it('shows what each host would do', async () => {
  const asked = await daemon(ended);
  expect(await host.agent(['drill', '--lose', 'i-1'])).toEqual({ code: 0, stdout: text, stderr: '' });
  expect(await host.json(['drill', '--graceful', '--to', 'i-2'])).toMatchObject({
    schema: 'hostkeel/drill/1',
    outcome: 'one-writer',
  });
  expect(asked).toEqual([
    { lose: 'i-1', graceful: false },
    { to: 'i-2', graceful: true },
  ]);
});

it.each<[string, DrillDecision, number, string]>([
  ['blocked', { ...ended, cases: [], blocks: [objection], concerns: [] }, 1, 'blocked now:'],
  ['unknown', { kind: 'unknown', ...objection }, 3, 'the outcome cannot be predicted now:'],
  ['refuse', { kind: 'refuse', reasons: [objection] }, 4, 'nothing can be simulated here:'],
])('says why not: %s', async (_, decision, code, words) => {
  await daemon(decision);
  const ran = await host.agent(['drill']);
  expect([ran.code, ran.stdout]).toEqual([code, expect.stringContaining(words)]);
  expect(ran.stdout).toContain('the store is silent\n');
});

it('refuses conflicting options', async () => {
  await daemon(ended);
  expect((await host.agent(['drill', '--to', 'i-2'])).code).toBe(64);
});

it.each([
  [['--cut', '30s'], 'only for --live'],
  [['--live', '--cut', '30'], '--cut "30": expected a duration from 1s to 5m'],
  [['--live', '--cut', '6m', '--yes'], '--cut "6m": expected a duration from 1s to 5m'],
])('refuses the cut of %j before it asks anybody', async (args, words) => {
  expect(await host.agent(['drill', ...args])).toMatchObject({
    code: 64,
    stderr: expect.stringContaining(words),
  });
});

it('a live drill kills and cuts only where the loss would be survived, and lose nothing', () => {
  expect(againstLoss(drillReport(ended))).toEqual([]);
  expect(againstLoss(drillReport({ ...ended, blocks: [objection] }))).toEqual([objection]);
  expect(againstLoss(drillReport({ ...ended, lossless: false }))).toMatchObject([
    { remedy: 'set durability: lossless' },
  ]);
});
