/** A host among three, its plan and its cycle, as the reports get them. */

import type { Facts } from '../../../../src/model/facts.ts';
import type { Member } from '../../../../src/model/membership.ts';
import type { PeerAnswer } from '../../../../src/model/peer.ts';
import type { Outcome, StageResult } from '../../../../src/model/plan.ts';
import { known } from '../../../../src/model/reading.ts';
import { emptyState } from '../../../../src/model/state.ts';
import type { Verdict } from '../../../../src/model/verdict.ts';
import { holderTerms } from '../../../../src/protocol/lease/terms.ts';
import type { CycleView } from '../../../../src/status/reports/status.ts';

/** 2026-01-02T03:04:05Z. */
export const at = { wall: Date.UTC(2026, 0, 2, 3, 4, 5), mono: 1_000_000 };
export const ago = (ms: number) => ({ wall: at.wall - ms, mono: at.mono - ms });

const member = (id: string, address: string): Member => ({
  id,
  address,
  lifecycle: 'active',
  because: 'InService, running',
  zone: 'eu-west-1a',
  tags: {},
});

export const heard = (instance: string, address: string, digest = 'd1'): PeerAnswer => ({
  instance,
  address,
  status: {
    v: 1,
    instance,
    address,
    cluster: 'orders',
    incarnation: 'abc',
    digest,
    stableForMs: 42_000,
    record: 'read',
    acknowledged: 2,
    voters: 1,
    closedEpochs: [],
    services: { mysql: { blank: false } },
  },
});

export const silent: PeerAnswer = {
  instance: 'i-0c',
  address: '10.77.0.13',
  because: 'no answer within 2 s',
};

const holder = { instance: 'i-0a', server: 'uuid-a' };

export const facts = (over: Partial<Facts> = {}): Facts => ({
  at,
  host: {
    machineId: 'm',
    bootId: 'b',
    hostname: 'db1',
    memoryBytes: 2 ** 31,
    cpus: 2,
    distribution: { id: 'debian', version: '12' },
  },
  identity: known(
    { instance: 'i-0a', address: '10.77.0.11', hostname: 'db1', zone: 'eu-west-1a', tags: {} },
    at,
  ),
  members: known(
    {
      group: 'orders-db',
      incarnation: 'abc',
      desired: 3,
      members: [
        member('i-0a', '10.77.0.11'),
        member('i-0b', '10.77.0.12'),
        { id: 'i-0c', lifecycle: 'joining', because: 'Pending', tags: {} },
      ],
    },
    ago(12_000),
  ),
  stability: { digest: 'd1', stableForMs: 42_000 },
  peers: [heard('i-0b', '10.77.0.12'), silent],
  secrets: known({ name: 'orders/mysql', version: 'v3', credentials: {} }, at),
  roles: known(
    {
      writers: [
        {
          v: 1,
          epoch: 2,
          holder,
          recoveryUid: null,
          recoveries: [],
          reason: 'first epoch',
          terms: holderTerms(),
          baseGtid: '',
          voters: 1,
          at: '2026-01-01T00:00:00Z',
        },
      ],
      opened: [{ v: 1, epoch: 2, previousClosed: 'none', at: '2026-01-01T00:00:01Z' }],
      voters: [
        {
          v: 1,
          number: 1,
          members: [
            { instance: 'i-0a', address: '10.77.0.11' },
            { instance: 'i-0b', address: '10.77.0.12' },
          ],
          at: '2026-01-01T00:00:00Z',
        },
      ],
      serverIds: [],
      foreign: [],
    },
    at,
  ),
  observed: { mysql: { hidden: 'what a profile observed stays out of reports' } },
  state: { ...emptyState, acknowledged: { incarnation: 'abc', epoch: 2, voters: 1 } },
  ...over,
});

export const result = (name: string, over: Partial<StageResult> = {}): StageResult => ({
  name,
  service: name.split('/')[0] ?? name,
  required: true,
  result: 'completed',
  reason: 'as desired',
  exit: 'ok',
  durationMs: 12,
  done: [],
  waitingFor: [],
  pending: [],
  ...over,
});

export const outcomeOf = (...stages: readonly StageResult[]): Outcome => ({
  stages,
  changed: stages.some((s) => s.done.length > 0),
});

export const waiting = result('mysql/role', {
  result: 'waiting',
  reason: '1 of 3 not heard',
  exit: 'tempfail',
  waitingFor: ['i-0c (10.77.0.13)'],
  waitingSince: ago(245_000).wall,
  waitedMs: 245_000,
});

export const failed = result('orchestrator', {
  result: 'failed',
  reason: 'port 3000 is taken by pid 7',
  remedy: 'stop that process',
  exit: 'unavailable',
  durationMs: 3200,
});

export const cycle = (outcome: Outcome, over: Partial<Facts> = {}): CycleView => ({
  at,
  facts: facts(over),
  outcome,
  durationMs: 500,
  converged: outcome.stages.every((s) => s.result === 'completed'),
});

export const verdict = (over: Partial<Verdict> = {}): Verdict => ({
  service: 'mysql',
  check: 'listen',
  level: 'listen',
  outcome: 'pass',
  expected: 'port 3306',
  found: 'port 3306',
  because: 'it accepts connections',
  doesNotProve: 'that it can serve',
  durationMs: 3,
  ...over,
});
