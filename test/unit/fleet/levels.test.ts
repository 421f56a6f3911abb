/** How far a host has come by its answers, and whose turn it is in a roll. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { stateOf } from '../../../src/fleet/aws/run-command.ts';
import { type HostReadiness, hostReadinessOf, reached } from '../../../src/fleet/readiness/levels.ts';
import { type Answer, parseAnswers } from '../../../src/fleet/readiness/probe.ts';
import { hasFailed, strays } from '../../../src/fleet/readiness/wait.ts';
import { endOf, missingOf } from '../../../src/fleet/readiness/wait-text.ts';
import { nextStep } from '../../../src/fleet/rolling.ts';
import { instance } from '../../support/fleet/sample.ts';

const said = (stdout: unknown, code = 0, stderr = ''): Answer => ({
  code,
  stdout: typeof stdout === 'string' ? stdout : JSON.stringify(stdout),
  stderr,
});
const checks = (outcome: string, level = 'member') =>
  said({ verdicts: [{ service: 'broker', check: 'x', level, outcome, because: 'why' }] });
const status = (more: object = {}) =>
  said({ converged: true, sentence: 'waiting', members: {}, stages: [], pending: [], ...more });
const well = { agent: said('active\n'), check: checks('pass'), cluster: checks('pass'), status: status() };
const judged = (answers: Readonly<Record<string, Answer>>, tags = {}) =>
  hostReadinessOf(instance(1, tags), new Map(Object.entries(answers)), new Map());
const refusedStage = {
  name: 'mysql',
  required: true,
  result: 'failed',
  reason: 'foreign data',
  exit: 'refused',
};
const edited = { converged: false, configuration: { because: 'a.yaml differs', remedy: 'agent once' } };

describe('a host with an agent', () => {
  it.each([
    ['all is well', {}, 'converged', /^$/, false],
    ['it has no cluster', { cluster: said('', 4) }, 'converged', /^$/, false],
    [
      'a restart is pending',
      { status: status({ pending: [{ subject: 'a.service' }] }) },
      'healthy',
      /pending: a.service/,
      false,
    ],
    [
      'its files are not in force',
      { status: status(edited) },
      'healthy',
      /^a.yaml differs \(agent once\)$/,
      false,
    ],
    [
      'its files may mend a stage',
      { status: status({ ...edited, stages: [refusedStage] }) },
      'healthy',
      /a.yaml/,
      false,
    ],
    ['its files are in force', { status: status({ configuration: {} }) }, 'converged', /^$/, false],
    ['a check is degraded', { check: checks('degraded') }, 'active', /degraded broker\/x: why/, false],
    ['the cluster is unknown', { cluster: checks('unknown') }, 'active', /unknown broker\/x/, false],
    [
      'the cluster was not checked in time',
      { cluster: said('', 124) },
      'active',
      /--cluster: no answer in time/,
      false,
    ],
    ['a unit is down', { check: checks('fail', 'process') }, 'online', /fail broker\/x/, false],
    ['its agent is dead', { agent: said('failed\n', 3) }, 'online', /hostkeel.service is failed/, false],
    [
      'its configuration is wrong',
      { check: said('', 78, 'agent: bad key\n') },
      'online',
      /agent check: bad key/,
      true,
    ],
    [
      'a stage is refused',
      { check: checks('fail'), status: status({ stages: [refusedStage] }) },
      'active',
      /foreign data/,
      true,
    ],
  ])('where %s', (_, answers, level, missing, isFailed) => {
    const standing = judged({ ...well, ...answers });
    expect([reached(standing, 'converged'), hasFailed(standing, 'converged')]).toEqual([level, isFailed]);
    expect(missingOf(standing, 'converged').join('\n')).toMatch(missing);
  });

  it('is healthy with a warning while its files are not in force', () => {
    const standings = [judged({ ...well, status: status(edited) })];
    const lines = endOf({ outcome: 'ready', standings, missing: [], elapsedMs: 0 }, 'healthy');
    expect(lines.join('\n')).toMatch(/^READY.*\nwarning: .*a.yaml differs/);
  });

  it('is not healthy by an answer that cannot be read', async () => {
    await fc.assert(
      fc.property(
        fc.oneof(fc.string(), fc.json()),
        fc.string({ unit: fc.constantFrom('\0', 'agent', 'check', '0', '{}') }),
        (check, noise) => {
          expect(reached(judged({ ...well, check: said(check) }), 'healthy')).toBe('online');
          expect(reached(hostReadinessOf(instance(1), parseAnswers(noise), new Map()), 'healthy')).toBe(
            'online',
          );
        },
      ),
    );
  });
});

it('a standalone ZooKeeper is right only where there is no other', () => {
  const answers = {
    'unit zookeeper': said('active zookeeper'),
    'zookeeper/serving': said('Mode: standalone\n'),
  };
  const one = judged(answers, { component: 'zookeeper' });
  expect([strays([one]).length, strays([one, one]).length]).toEqual([0, 2]);
});

it('a roll takes one role and zone at a time, then the leader, and the primary last', () => {
  const roles = [
    ['primary', 'a', 'primary'],
    ['replica', 'b'],
    ['replica', 'a'],
    ['replica', 'a', 'leader'],
    ['replica', 'a'],
    ['broker', 'a'],
  ] as const;
  const all = roles.map(
    ([role, zone, rank], n): HostReadiness => ({
      host: instance(n, {}, zone),
      components: [],
      lacks: [],
      role,
      ...(rank && { rank }),
    }),
  );
  const steps: string[] = [];
  for (let left = all.map(({ host }) => host.id); left.length > 0;) {
    const step = nextStep(all, left, 5).map(({ host }) => host);
    steps.push(step.map(({ label }) => label).join(' '));
    left = left.filter((id) => !step.some((host) => host.id === id));
  }
  expect(steps).toEqual(['host-5', 'host-2 host-4', 'host-1', 'host-3', 'host-0']);
});

it.each([
  ['TimedOut', 'DeliveryTimedOut', 'lost'],
  ['TimedOut', 'Delivery Timed Out', 'lost'],
  ['Failed', 'Undeliverable', 'undelivered'],
  ['TimedOut', 'ExecutionTimedOut', 'timed-out'],
  ['InProgress', 'Delayed', 'pending'],
  ['Cancelling', 'Cancelling', 'running'],
  ['Unheard', 'Unheard', 'running'],
])("SSM's %s with %s is %s", (word, detail, state) => expect(stateOf(word, detail)).toBe(state));
