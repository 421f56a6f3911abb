/** The check `durability` of a primary, from its server and its replicas' reports; and why replication stands still. */
import { describe, expect, it } from 'vitest';
import { lastKnown } from '../../../../../src/model/reading.ts';
import type { ReplicationState } from '../../../../../src/services/mysql/observed.ts';
import { haltOf } from '../../../../../src/services/mysql/replication/desired/broken.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { durabilityCheck as judged } from '../../../../support/overview/durability.ts';
import { empty, type State, stopped } from '../../../../support/overview/states.ts';

describe('the check of a lossless primary', () => {
  it('passes while one replica acknowledges', () => {
    expect(judged({ hosts: { 'i-2': stopped } }).line).toMatch(/^pass: 1 of 2 replicas acknowledge/);
  });

  it('fails by the reports of the replicas, while the idle server still counts them', () => {
    expect(judged({ hosts: { 'i-2': stopped, 'i-3': stopped } }).line).toMatch(
      /^fail: 0 of 2 .* commits wait \(i-2 .*: it does not acknowledge; i-3 /,
    );
  });

  it('goes by the server where agents are unreachable', () => {
    const silent = { hosts: { 'i-2': 'silent', 'i-3': 'silent' } } as const;
    expect(judged(silent).line).toMatch(/^degraded: .* commits may wait/);
    expect(judged(silent, { replicas: 0 }).line).toMatch(/^fail: .* commits wait/);
    expect(judged(silent, { waitingSeconds: 8 }).line).toMatch(/^fail: .* has waited for 8 s/);
    expect(judged({}, { waitingSeconds: 1 }).outcome).toBe('pass');
  });

  it('fails while a restored primary awaits its first replica', () => {
    expect(judged({ hosts: { 'i-2': empty, 'i-3': empty } }, {}, { readOnly: true }).line).toMatch(
      /^fail: .* until a replica has the data/,
    );
  });

  it.each([
    ['switched off', {}, { semiSyncSource: false }],
    ['given a time-out', { waitsForever: false }, {}],
    ['fallen back', { active: false }, {}],
  ])('fails when the waiting was %s', (_, semiSync, server) => {
    expect(judged({}, semiSync, server).line).toMatch(/^fail: .* rpl_semi_sync_\* was changed/);
  });

  it('reports and measures commits that had no acknowledgement', () => {
    expect(judged({}, { unacknowledged: 3 })).toMatchObject({
      outcome: 'pass',
      found: expect.stringContaining('unacknowledged commits since its start: 3'),
      measure: { name: 'unacknowledged_commits', value: 3 },
    });
  });

  it('blames clients only for commits that the agent has not freed itself since that start', () => {
    const start = lastKnown(by.observed('i-1').unit)?.value.invocation ?? '';
    const warning = (start: string, total: number) =>
      judged({}, { unacknowledged: 3 }, {}, { 'mysql.lost-ack': { start, total } }).warning;
    expect(warning(start, 3)).toBeUndefined();
    expect(warning(start, 2)).toBeDefined();
    expect(warning('an earlier start', 3)).toBeDefined();
  });
});

describe('the check of another primary', () => {
  it('reports that semi-sync has fallen back', () => {
    const fallen = (more: State) => judged({ durability: 'semi-sync', ...more }, { active: false }).line;
    expect(fallen({})).toMatch(/^degraded: semi-sync has fallen back/);
  });

  it('passes without replicas where commits never wait', () => {
    const state = { durability: 'async', hosts: { 'i-2': stopped, 'i-3': 'silent' } } as const;
    expect(judged(state, { replicas: 0 }, { semiSyncSource: false }).line).toMatch(/^pass: async/);
  });
});

it.each([
  [undefined, {}],
  [undefined, { io: 'connecting', error: 'error reconnecting' }],
  ['stopped', { io: 'stopped', sql: 'stopped' }],
  ['broken', { sql: 'stopped', applierError: "Can't find record in 't'" }],
  ['broken', { io: 'stopped', error: 'Got fatal error 1236: the source has purged binary logs' }],
] as const)('publishes that replication is %s with %o', (halted, more) => {
  const replication = { io: 'running', sql: 'running', error: '', applierError: '', ...more };
  expect(haltOf(by.server('i-2', { replication: replication as ReplicationState })).halted).toBe(halted);
});
