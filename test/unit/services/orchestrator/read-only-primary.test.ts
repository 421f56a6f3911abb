/**
 * A writer that stays closed while its server lives is taken over from, once; then a person is told (the fencing rule in
 * docs/internals/protocol.md).
 */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../src/model/facts.ts';
import { known } from '../../../../src/model/reading.ts';
import { staleAfterMs } from '../../../../src/model/report.ts';
import { type EffectRecord, emptyState } from '../../../../src/model/state.ts';
import { reachableMs, unreachableMs } from '../../../../src/services/orchestrator/desired-takeover.ts';
import {
  at,
  callsOf,
  epoch,
  type Given,
  leaderStage,
  openedEntry,
} from '../../../support/builders/leader.ts';
import { recovery, topologyServer } from '../../../support/builders/topology.ts';
import { answer, list, members, record, silent, voters } from '../../../support/membership/build.ts';
import { raftStatus } from '../../../support/membership/orchestrator.ts';

const three = list(members(1, 2, 3));
const closed = [topologyServer(2), topologyServer(1, 2), topologyServer(3, 2)];
const asked = 'graceful-master-takeover-auto/orders';

const stateOf = (effect: EffectRecord): Facts['state'] => ({
  ...emptyState,
  effects: { incarnation: 'inc-1', epochs: { 2: { takeover: effect } } },
});

/** As seen since then. */
const closedFor = (forMs: number, epochNow = 2): Partial<Facts> => ({
  servers: { epoch: epochNow, by: { '10.0.0.2': { open: false, since: at.mono - forMs } } },
});

/** Host 1 leads; host 2 holds epoch 2, and its agent is silent. */
const stageOf = (given: Partial<Facts> = {}, more: Given = {}) =>
  leaderStage('takeover', {
    servers: closed,
    recoveries: [],
    facts: { at, ...closedFor(unreachableMs), peers: [silent(2), answer(3, three)], ...given },
    ...more,
    seen: { recoveriesEnabled: known(true, at), ...more.seen },
  });
const calls = (...args: Parameters<typeof stageOf>) => callsOf(stageOf(...args));
const hearing = (more = {}) => ({ peers: [answer(2, three, more), answer(3, three)] });

describe('a primary that is alive but read-only', () => {
  it('is replaced by a takeover once its agent is unreachable for longer than a restart', () => {
    const { wants } = stageOf();
    expect(calls()).toEqual([asked]);
    expect(wants).toMatchObject(
      [
        {
          step: {
            effect: { incarnation: 'inc-1', epoch: 2, name: 'takeover' },
            because:
              /^the primary i-2 .* of epoch 2 has been alive but read-only for 20 s; its agent does not answer$/,
            timeoutMs: 1_000,
            outlasts: true,
          },
        },
      ].map(({ step }) => ({ step: { ...step, because: expect.stringMatching(step.because) } })),
    );
    expect(calls(closedFor(unreachableMs - 1))).toEqual([]);
  });

  it('is replaced without a dead replica, which Orchestrator would wait for', () => {
    const dead = topologyServer(4, 2, { IsLastCheckValid: false });
    const downtimed = topologyServer(5, 2, { IsLastCheckValid: false, IsDowntimed: true });
    expect(calls({}, { servers: [...closed, dead, downtimed] })).toEqual([
      'begin-downtime/10.0.0.4/3306/hostkeel/left-out-of-a-takeover/3m',
      asked,
    ]);
  });

  it('whose agent answers has the time in which it may become writable again', () => {
    expect(calls(hearing())).toEqual([]);
    expect(calls({ ...hearing(), ...closedFor(reachableMs - 1) })).toEqual([]);
    expect(calls({ ...hearing(), ...closedFor(reachableMs) })).toEqual([asked]);
  });

  it('whose agent hangs is as one whose agent is unreachable', () => {
    expect(calls(hearing({ ageMs: staleAfterMs + 1 }))).toEqual([asked]);
    expect(calls(hearing({ ageMs: staleAfterMs }))).toEqual([]);
  });

  it.each([
    ['failed', 'no replica', /takeover failed: no replica$/],
    ['done', undefined, /takeover had no effect$/],
  ] as const)('gets one takeover per epoch; then the operator is alerted: %s', (result, detail, why) => {
    const effect = { at: at.wall - 60_000, result, ...(detail === undefined ? {} : { detail }) };
    const { wants } = stageOf({ state: stateOf(effect) });
    expect(wants).toMatchObject([{ kind: 'refuse', exit: 'refused' }]);
    expect(wants[0]?.kind === 'refuse' && wants[0].because).toMatch(why);
  });
});

describe('nothing is taken over', () => {
  const open = [topologyServer(2, 0, { ReadOnly: false }), topologyServer(1, 2), topologyServer(3, 2)];
  const paused: Partial<Facts> = {
    roles: known(
      {
        ...record(voters([1, 2, 3])),
        writers: [epoch(2, 2)],
        opened: [openedEntry(2)],
        pauses: [
          {
            number: 1,
            by: 'root',
            reason: 'work',
            instance: 'i-1',
            at: new Date(at.wall).toISOString(),
            until: new Date(at.wall + 60_000).toISOString(),
          },
        ],
      },
      at,
    ),
  };
  it.each([
    ['from an open writer', {}, { servers: open }],
    [
      'from one that Orchestrator does not reach',
      {},
      { servers: [topologyServer(2, 0, { IsLastCheckValid: false }), ...closed.slice(1)] },
    ],
    [
      'from one that follows another',
      {},
      { servers: [topologyServer(2, 3), topologyServer(1, 3), topologyServer(3)] },
    ],
    [
      'while another server is open',
      {},
      { servers: [...closed.slice(0, 2), topologyServer(3, 2, { ReadOnly: false })] },
    ],
    ['while another server follows nobody', {}, { servers: [...closed.slice(0, 2), topologyServer(3)] }],
    [
      'from one that is in downtime',
      {},
      { servers: [topologyServer(2, 0, { IsDowntimed: true }), ...closed.slice(1)] },
    ],
    ['while the cluster is paused', paused, {}],
    ['where nobody could follow', {}, { servers: closed.slice(0, 1) }],
    ['while a recovery runs', {}, { recoveries: [recovery({ end: '' })] }],
    ['while recoveries are switched off', {}, { seen: { recoveriesEnabled: known(false, at) } }],
    ['before the epoch was opened', {}, { opened: [1] }],
    ['while its agent is paused', hearing({ paused: true, ageMs: 60_000 }), {}],
    ['from one that was closed before its epoch was opened', closedFor(unreachableMs, 1), {}],
    ['from one that was not seen before', { servers: { epoch: 2, by: {} } }, {}],
  ] as const)('%s', (_, given, more) => {
    expect(calls(given as Partial<Facts>, more as Given)).not.toContain(asked);
  });

  it("from this agent's own host before it had its time to become writable", () => {
    const own = { writers: [epoch(2, 1)], opened: [2], servers: [topologyServer(1), topologyServer(2, 1)] };
    const seenFor = (ms: number): Partial<Facts> => ({
      servers: { epoch: 2, by: { '10.0.0.1': { open: false, since: at.mono - ms } } },
    });
    expect(calls(seenFor(reachableMs - 1), own)).toEqual([]);
    expect(calls(seenFor(reachableMs), own)).toEqual([asked]);
  });

  it('by a host that does not lead raft', () => {
    const seen = { raft: known(raftStatus({ Leader: '10.0.0.3:10008' }), at) };
    expect(stageOf({}, { seen })).toMatchObject({ shouldRun: { run: false }, wants: [] });
  });
});

describe('after a switchover by the agents, Orchestrator', () => {
  const writers = [epoch(1, 1), epoch(2, 2, { elected: 'switchover' })];
  const reporting = (number: number, mysql: object) =>
    answer(number, three, { services: { mysql: { server: `s-${number}`, ...mysql } } });
  const peers = [
    reporting(2, { readOnly: false }),
    reporting(3, { readOnly: true, replicatesFrom: '10.0.0.2' }),
  ];
  const told = (servers: Given['servers'] & {}, facts = {}) =>
    callsOf(leaderStage('takeover', { writers, servers, recoveries: [], facts: { peers, ...facts } }));
  const before = [topologyServer(1, 0, { ReadOnly: false }), topologyServer(2, 1), topologyServer(3, 1)];

  it('is told of each server that has taken its new place, once', () => {
    expect(told(before)).toEqual(['discover/10.0.0.2/3306', 'discover/10.0.0.3/3306']);
    const epochs = { 2: { 'discover 10.0.0.2': { at: at.wall, result: 'done' } } };
    const state = { ...emptyState, effects: { incarnation: 'inc-1', epochs } };
    expect(told(before, { state })).toEqual(['discover/10.0.0.3/3306']);
  });

  it('is told nothing that it has seen by itself', () => {
    expect(told([topologyServer(2, 0, { ReadOnly: false }), topologyServer(3, 2)])).toEqual([]);
  });
});
