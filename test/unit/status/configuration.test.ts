/** What status says about the hosts' configurations. */
import { expect, it } from 'vitest';
import type { ByName } from '../../../src/model/in-force.ts';
import type { RolloutStatus } from '../../../src/model/stored-config.ts';
import { evaluateConfiguration } from '../../../src/status/overview/configuration.ts';
import type { Host } from '../../../src/status/overview/input.ts';

const [one, two] = [1, 2].map((n) => ({ store: 'ssm:/c', id: String(n), at: n }));

const evaluated = (...all: readonly { rollout?: RolloutStatus; digests?: ByName; unapplied?: object }[]) => {
  const hosts = all.map(({ rollout, digests = {}, unapplied }, n) => ({
    name: `db${n}`,
    member: { id: `i-${n}`, lifecycle: 'active' },
    status: { rollout, reasons: { configuration: { digests, unapplied } } },
  }));
  return evaluateConfiguration({ details: { stages: [], verdicts: [] } }, hosts as unknown as Host[]);
};

const waiting = { loaded: one, newest: two, target: two, state: 'waiting' } as const;
const outcome = (result: 'passed' | 'failed') => ({ result, instance: 'i-1' });

it.each<[string, Partial<RolloutStatus>]>([
  ['rolling', { loaded: two, state: 'taken', outcome: outcome('passed') }],
  ['scheduled', { loaded: two, state: 'scheduled' }],
  ['rolling-back', { state: 'rejected' }],
  ['rolling-back', { loaded: two, target: one, outcome: outcome('failed') }],
  ['failed', { target: one, state: 'taken', outcome: outcome('failed') }],
  ['failed', { state: 'rejected', outcome: outcome('passed') }],
])('a rollout is %s where one host waits, and the other says %j', (state, other) => {
  const { rollout, warnings } = evaluated({ rollout: waiting }, { rollout: { ...waiting, ...other } });
  expect([rollout?.state, warnings.length]).toEqual([state, state === 'failed' ? 1 : 0]);
});

it('names the host whose files differ, and not one that only has another service', () => {
  const digests = { 'services.db': 'a' };
  const others = [{ digests }, { digests }, { digests: { ...digests, 'services.web': 'w' } }];
  expect(evaluated({ digests: { 'services.db': 'b' } }, ...others).remarks).toEqual([
    expect.stringContaining('the configuration of db0 differs from that of db1, db2 in services.db:'),
  ]);
});

it('a version is not in force while a server that has taken it runs with a higher limit', () => {
  const rollout = { ...waiting, loaded: two, state: 'taken' } as const;
  const unapplied = { state: 'waiting', because: 'higher than configured: max_connections' };
  expect(evaluated({ rollout }, { rollout }).rollout?.state).toBe('done');
  expect(evaluated({ rollout }, { rollout, unapplied }).rollout?.state).toBe('rolling');
});
