/** `agent orchestrator` changes something at raft's leader, unless that is unsafe, and believes only what it reads back. */
import { describe, expect, it } from 'vitest';
import type { ServicePorts } from '../../../../src/engine/profile/profile.ts';
import type { UnblockRequest } from '../../../../src/model/arbiter.ts';
import type { OperatorError } from '../../../../src/model/errors.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import { known } from '../../../../src/model/reading.ts';
import { unblock } from '../../../../src/services/orchestrator/unblock.ts';
import {
  checkActive,
  checkBlocked,
  checkEnabled,
  checkLast,
} from '../../../../src/services/orchestrator/verdicts.ts';
import { writerEntry } from '../../../support/builders/mysql.ts';
import { key, lost, recovery, type Told, topologyServer } from '../../../support/builders/topology.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../support/fakes/files.ts';
import { FakeHttp } from '../../../support/fakes/http.ts';
import { record, voters } from '../../../support/membership/build.ts';
import { facts, input, raftStatus } from '../../../support/membership/orchestrator.ts';

const { at } = facts();
const ago = (seconds: number): string => new Date(at.wall - seconds * 1_000).toISOString();
const recorded = (more: object) => ({ roles: known({ ...record(voters([1, 2, 3])), ...more }, at) });

interface Given {
  readonly told?: Told;
  /** What differs of host 2. */
  readonly server?: object;
  readonly facts?: Partial<Facts>;
  readonly ignores?: true;
  readonly leader?: string;
}

/** How many changes were sent, and the answer. */
const ran = async (action: UnblockRequest['action'], subject: string, given: Given = {}): Promise<string> => {
  const http = new FakeHttp();
  let sent = 0;
  const isDone = () => sent > 0 && !given.ignores;
  const on = (path: string, body: () => unknown, host = '10.0.0.2') =>
    http.on(`GET http://${host}:3000/api/${path}`, () => ({ body: JSON.stringify(body()) }));
  on('raft-status', () => raftStatus({ Leader: given.leader ?? '10.0.0.2:10008' }), '127.0.0.1');
  on('audit-recovery', () => [
    recovery({ start: ago(300), end: ago(290), acknowledged: isDone(), ...given.told }),
  ]);
  on('all-instances', () => [topologyServer(2, 1, { IsDowntimed: !isDone(), ...given.server })]);
  on('check-global-recoveries', () => ({ Details: isDone() ? 'enabled' : 'disabled' }));
  for (const path of ['ack-recovery/uid/u-1', 'enable-global-recoveries', 'end-downtime/10.0.0.2/3306'])
    on(path, () => sent++);
  const ports = { http, files: new FakeFiles(new FakeClock()) } as unknown as ServicePorts;
  const ctx = { signal: new AbortController().signal, deadlineMs: 1_000 };
  return unblock(input(), facts(given.facts), { action, subject }, ports, ctx).then(
    ({ changed }) => `${sent} ${changed ? 'changed' : 'unchanged'}`,
    ({ exit, message, remedy }: OperatorError) => `${sent} ${exit}: ${message}; ${remedy}`,
  );
};

describe.each([
  ['acknowledge', 'u-1'],
  ['enable-recoveries', ''],
  ['end-downtime', 'i-2'],
  ['end-downtime', '10.0.0.2'],
] as const)('%s %s', (action, subject) => {
  it('is sent to the leader, and read back', async () => {
    expect(await ran(action, subject)).toBe('1 changed');
    expect(await ran(action, subject, { ignores: true })).toMatch(/^1 failed: .*shows no change/);
    expect(await ran(action, subject, { leader: '' })).toMatch(/^0 unavailable/);
  });
});

it.each<[string, Given, RegExp]>([
  ['has just begun', { told: { start: ago(20), end: '', successor: 0 } }, /^0 refused.*running.*in 40 s/],
  ['has no readable age', { told: { start: '', end: '' } }, /^0 refused/],
  ['is stuck', { told: { start: ago(61), end: '', successor: 0 } }, /^1 changed/],
  ['has just named a successor', { told: { end: ago(5) } }, /^0 refused.*in 55 s/],
  ['has just found none', { told: { start: ago(2), end: ago(1), successor: 0 } }, /^1 changed/],
  ['left a writable successor', { server: { ReadOnly: false } }, /^0 refused.*is writable without an epoch/],
  [
    'named the primary',
    { server: { ReadOnly: false }, facts: recorded({ writers: [writerEntry(2, 'i-2')] }) },
    /^1 changed/,
  ],
  ['is acknowledged', { told: { end: ago(1), acknowledged: true } }, /^0 unchanged/],
  ['is unknown', { told: { uid: 'u-2' } }, /^0 usage.*name one of u-2/],
])('acknowledging a recovery that %s', async (_, given, expected) => {
  expect(await ran('acknowledge', 'u-1', given)).toMatch(expected);
});

it('recoveries stay disabled during a pause', async () => {
  const pauses = [{ number: 1, by: 'ada', reason: 'disks', instance: 'i-2', at: ago(1), until: ago(-60) }];
  expect(await ran('enable-recoveries', '', { facts: recorded({ pauses }) })).toMatch(
    /^0 refused.*agent resume --cluster$/,
  );
});

it('no downtime is ended of an unknown server, or of one that is still lost', async () => {
  expect(await ran('end-downtime', 'nobody')).toMatch(/^0 usage/);
  expect(await ran('end-downtime', 'i-2', { server: { ...lost, IsLastCheckValid: false } })).toMatch(
    /^0 refused/,
  );
});

it('the checks print the command', () => {
  const blocked = [{ FailedInstanceKey: key(2), Analysis: 'DeadMaster', BlockingRecoveryId: 7 }];
  for (const { remedy } of [
    checkActive(known([recovery({ end: '' })], at)),
    checkLast(known([{ ...recovery(), IsSuccessful: false }], at), known([topologyServer(1)], at)),
    checkBlocked(known(blocked, at), [recovery({ uid: 'u-2' }), { ...recovery(), Id: 7 }]),
  ])
    expect(remedy).toMatch(/^agent orchestrator acknowledge u-1( #|$)/);
  expect(checkEnabled(known(false, at)).remedy).toBe('agent orchestrator enable-recoveries');
  expect(checkEnabled(known(false, at), 'paused').remedy).toBe('agent resume --cluster');
});
