/** The listeners see the newest facts, the true serving, and a key only once there is one. */

import { describe, expect, it } from 'vitest';
import type { Assembled, RunningAgent } from '../../../../src/daemon/agent.ts';
import { type ViewDeps, viewOf } from '../../../../src/daemon/status/view.ts';
import { peerKeyOf } from '../../../../src/daemon/wiring/open.ts';
import { StatusBoard } from '../../../../src/engine/cycle/snapshot.ts';
import type { BoundService } from '../../../../src/engine/profile/bind.ts';
import type { ServicePorts } from '../../../../src/engine/profile/profile.ts';
import { Wakeups } from '../../../../src/host/clock/wakeups.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import { emptyState } from '../../../../src/model/state.ts';
import { RenewalsGranted } from '../../../../src/protocol/lease/renewals-granted.ts';
import { metricsText } from '../../../../src/status/reports/metrics.ts';
import { agentConfig, boundService, snapshotOf } from '../../../support/builders/daemon.ts';
import { bundle } from '../../../support/builders/view.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { collecting } from '../../../support/fakes/collector.ts';
import { guardIn } from '../../../support/fakes/guard.ts';
import { fakeStatus } from '../../../support/fakes/peers.ts';
import { ago, at, facts, failed, outcomeOf, result, verdict, waiting } from '../../status/reports/sample.ts';

const setUp = (
  services: readonly BoundService[],
  now?: Facts,
  guard?: ViewDeps['guard'],
  state?: ViewDeps['state'],
) => {
  const clock = new FakeClock();
  const board = new StatusBoard(clock.now());
  const wakeups = new Wakeups(clock);
  const proofs = new RenewalsGranted(clock.now().mono);
  const assembled = {
    config: agentConfig(),
    services,
    collector: collecting().collector,
  } as unknown as Assembled;
  const peerStatus = fakeStatus('i-1', '10.0.0.1');
  const agent: Partial<RunningAgent> = { assembled, facts: now, latest: now, peerStatus };
  const service = {} as ServicePorts;
  const view = viewOf({
    clock,
    board,
    wakeups,
    agent: agent as RunningAgent,
    service,
    keyOf: peerKeyOf,
    proofs,
    ...(guard === undefined ? {} : { guard }),
    ...(state === undefined ? {} : { state }),
  });
  return { clock, board, wakeups, proofs, view };
};

it('a probe uses the current notes, not those that the running pass has read', async () => {
  const notes = { 'mysql.drain': { epoch: 1 } };
  const seen: unknown[] = [];
  const service = boundService('mysql', { probeRole: async ({ state }) => void seen.push(state.notes) });
  await setUp([service], facts(), undefined, { now: () => ({ ...emptyState, notes }) }).view.serving();
  expect(seen).toEqual([notes]);
});

describe('the status for peers', () => {
  const ageAfter = (ms: number, now?: Facts, isResting = false, guard?: ViewDeps['guard']) => {
    const { view, clock, wakeups } = setUp([], now, guard);
    if (isResting) Object.defineProperty(wakeups, 'busySince', { value: undefined });
    clock.advance(ms);
    return view.ownStatus()?.ageMs;
  };

  it('names the peers that do not answer', () => {
    const peers = [
      { instance: 'i-2', address: '10.0.0.2', status: fakeStatus('i-2', '10.0.0.2') },
      { instance: 'i-3', address: '10.0.0.3', because: 'no answer' },
    ];
    expect(setUp([], { ...facts(), peers }).view.ownStatus()?.about?.misses).toEqual(['i-3']);
  });

  it('has the time since this agent renewed the lease of an older epoch, rounded down', () => {
    const { view, clock, proofs } = setUp([]);
    const { mono } = clock.now();
    view.proved(3);
    expect(proofs.lastBelow(4)).toBe(mono);
    clock.advance(2_000.7);
    expect(view.ownStatus()?.lastProofMs).toBe(2_000);
  });

  it('is as old as the running cycle, or its newest reading', () => {
    expect(ageAfter(12_000)).toBe(12_000);
    const { mono } = new FakeClock().now();
    expect(ageAfter(12_000, { ...facts(), at: { wall: 0, mono: mono + 4_000 } })).toBe(8_000);
    expect(ageAfter(12_000, { ...facts(), at: { wall: 0, mono: mono - 4_000 } })).toBe(12_000);
  });

  it('is no older than a poll of the guard that confirmed it', () => {
    const { mono } = new FakeClock().now();
    const writability = { mysql: { open: true, since: 0 } };
    const pass = { ...facts(), at: { wall: 0, mono }, writability };
    const age = (open: boolean) => {
      const lastPoll = { service: 'mysql', open, since: 0, mono: mono + 11_500 };
      const { guard } = guardIn({ watch: { run: async () => undefined, lastPoll } });
      return ageAfter(12_000, pass, false, guard);
    };
    expect([age(true), age(false)]).toEqual([500, 12_000]);
  });

  it('has age 0 between cycles, however old the last reading is', () => {
    expect(ageAfter(30_000, facts(), true)).toBe(0);
  });

  it('grows older while cycles fail, at rest as well, until one comes to its end', () => {
    const { board, clock, view, wakeups } = setUp([], { ...facts(), at: new FakeClock().now() });
    const ages = () =>
      [undefined, clock.now().mono].map((value) => {
        Object.defineProperty(wakeups, 'busySince', { value, configurable: true });
        return view.ownStatus()?.ageMs;
      });
    board.failed(clock.now(), new Error('the disk is full'));
    clock.advance(30_000);
    expect(ages()).toEqual([30_000, 30_000]);
    board.post(snapshotOf());
    expect(ages()).toEqual([0, 0]);
  });
});

describe('what is served', () => {
  const primary = { primary: true, replica: false, because: 'open' };
  const open = boundService('mysql', { probeRole: async () => primary });

  it('is nothing before there are facts', async () => {
    expect(await setUp([open]).view.serving()).toEqual({
      primary: false,
      replica: false,
      because: 'no service here has a primary',
    });
  });

  it('is what the first service says that knows a primary, whatever comes after', async () => {
    const broken = boundService('other', { probeRole: () => Promise.reject(new Error('never asked')) });
    expect(await setUp([boundService('orchestrator'), open, broken], facts()).view.serving()).toEqual(
      primary,
    );
  });

  it('is not primary without a lease, which is checked for each answer', async () => {
    const { guard, clock } = guardIn();
    const { view } = setUp([open], facts(), guard);
    guard.checkLease();
    expect(await view.serving()).toEqual(primary);
    clock.advance(5_000);
    expect(await view.serving()).toMatchObject({
      primary: false,
      because: expect.stringMatching(/^it has no lease: /),
    });
  });

  it('is nothing when the service could not be asked', async () => {
    const broken = boundService('mysql', { probeRole: () => Promise.reject(new Error('refused')) });
    expect(await setUp([broken], facts()).view.serving()).toMatchObject({
      primary: false,
      because: 'refused',
    });
  });
});

describe('the key for peers', () => {
  it('is that of the newest secret, also when it could not be read this time', () => {
    expect(setUp([]).view.peerKey()).toBeUndefined();
    expect(setUp([], facts({ secrets: unknown('denied') })).view.peerKey()).toBeUndefined();
    const read = known(bundle, at);
    for (const secrets of [read, unknown('denied', read)])
      expect(setUp([], facts({ secrets })).view.peerKey()?.copyKeys()).toHaveLength(1);
  });

  it('is none in a secret without its entry', () => {
    const secrets = known({ ...bundle, credentials: {} }, at);
    expect(setUp([], facts({ secrets })).view.peerKey()).toBeUndefined();
  });
});

it('a wake reaches the loop with its reason', async () => {
  const { view, wakeups } = setUp([]);
  view.wake('a peer has a new status');
  expect(await wakeups.wait(1_000, new AbortController().signal)).toEqual(['a peer has a new status']);
});

describe('metrics', () => {
  const text = (snapshot?: Parameters<StatusBoard['post']>[0]): string => {
    const { board, view } = setUp([]);
    if (snapshot !== undefined) board.post(snapshot);
    return metricsText(view.metrics());
  };

  it('before the first cycle say when the agent started', () => {
    expect(text()).toBe(
      [
        '# HELP hostkeel_start_timestamp_seconds Unix time at which this agent started.',
        '# TYPE hostkeel_start_timestamp_seconds gauge',
        'hostkeel_start_timestamp_seconds 1800000000',
        '# HELP hostkeel_cycles_total Number of cycles completed since this agent started.',
        '# TYPE hostkeel_cycles_total counter',
        'hostkeel_cycles_total 0',
        '# HELP hostkeel_configuration_refused 1 while the configuration on disk is refused and an older one is in force.',
        '# TYPE hostkeel_configuration_refused gauge',
        'hostkeel_configuration_refused 0',
        '',
      ].join('\n'),
    );
  });

  it('say what the last cycle found', () => {
    const pending = result('mysql', { pending: [{ subject: 'mysqld', because: 'not its turn' }] });
    const outcome = outcomeOf(pending, waiting, failed, result('x', { result: 'skipped' }));
    const paused = { ...emptyState, pause: { reason: 'r', by: 'ada', since: 1 } };
    const shown = text(snapshotOf(outcome, { facts: facts({ state: paused }), verdicts: [verdict()] }));
    for (const line of [
      'hostkeel_cycles_total 1',
      'hostkeel_last_cycle_timestamp_seconds 1767323045',
      'hostkeel_last_cycle_duration_seconds 0.5',
      'hostkeel_converged 0',
      'hostkeel_pending_changes 1',
      'hostkeel_members 3',
      'hostkeel_peers_heard 1',
      'hostkeel_paused 1',
      'hostkeel_stage_state{stage="mysql"} 0',
      'hostkeel_stage_state{stage="mysql/role"} 2',
      'hostkeel_stage_state{stage="orchestrator"} 3',
      'hostkeel_stage_state{stage="x"} 1',
      'hostkeel_check_outcome{service="mysql",check="listen",level="listen"} 0',
    ])
      expect(shown.split('\n')).toContain(line);
  });

  it('say that the cluster is paused, by whom and until when', () => {
    const { clock, board, view } = setUp([]);
    const now = clock.now().wall;
    const word = { number: 1, by: 'ada', reason: 'r', instance: 'i-0b', at: new Date(now).toISOString() };
    const pauses = [{ ...word, until: new Date(now + 60_000).toISOString() }];
    const { roles } = facts();
    if (roles.kind === 'unknown') throw new Error('the sample has a record');
    board.post(
      snapshotOf(undefined, { facts: facts({ roles: { ...roles, value: { ...roles.value, pauses } } }) }),
    );
    const shown = () => metricsText(view.metrics());
    expect(shown()).toContain('hostkeel_cluster_paused{by="ada"} 1\n');
    expect(shown()).toContain(`hostkeel_cluster_pause_end_timestamp_seconds ${now / 1_000 + 60}\n`);
    clock.advance(60_000);
    expect(shown()).toContain('hostkeel_cluster_paused 0\n');
    expect(shown()).not.toContain('pause_end');
  });

  it('measure the age of a reading on the monotonic clock, and -1 for none', () => {
    const { clock, board, view } = setUp([]);
    const { mono } = clock.now();
    const members = facts().members;
    if (members.kind !== 'known') throw new Error('the sample has members');
    const old = { ...members, at: { wall: ago(0).wall, mono: mono - 12_000 } };
    board.post(
      snapshotOf(undefined, { facts: facts({ members: unknown('throttled', old), roles: unknown('x') }) }),
    );
    clock.setWall(0);
    const shown = metricsText(view.metrics());
    expect(shown).toContain('hostkeel_reading_age_seconds{reading="members"} 12\n');
    expect(shown).toContain('hostkeel_reading_age_seconds{reading="roles"} -1\n');
    expect(shown).toContain('hostkeel_converged 1\n');
    expect(shown).toContain('hostkeel_paused 0\n');
  });
});
