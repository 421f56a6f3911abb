/** What hastens the agents, for how long, and what they tell each other of it. */
import { describe, expect, it } from 'vitest';
import {
  calm,
  hasNewCause,
  hookMs,
  patienceMs,
  trackUrgency,
  type Urgency,
} from '../../../../src/engine/roles/urgency.ts';
import type { SeenRecovery } from '../../../../src/model/arbiter.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import { emptyState } from '../../../../src/model/state.ts';
import {
  openedEntry,
  peer,
  record,
  silent,
  votersEntry,
  writerEntry,
} from '../../../support/builders/mysql.ts';
import { arbiter, recovery } from '../../../support/builders/role.ts';
import { instant } from '../../../support/membership/build.ts';

type Look = Parameters<typeof trackUrgency>[1];

const settled = record({
  writers: [writerEntry(1, 'i-1', { recoveryUid: 'u-1', recoveries: ['u-0'] })],
  opened: [openedEntry(1)],
});
const look = (more: Partial<Look> = {}, mono = 1_000): Look => ({
  at: instant(mono),
  roles: known(settled, instant(mono)),
  arbiter: arbiter(),
  peers: [peer('i-2', { voters: 1 }), silent('i-3')],
  state: emptyState,
  ...more,
});
const looking = (more: Partial<Look>, before: Urgency = calm, mono?: number) =>
  trackUrgency(before, look(more, mono));
const causesOf = (more: Partial<Look>) => looking(more).causes.map(({ what }) => what);
const told = (...recoveries: readonly SeenRecovery[]) => causesOf({ arbiter: arbiter(recoveries) });

describe('cycles are not urgent', () => {
  it('when the newest epoch is active, and every recovery is settled', () => {
    expect(looking({})).toEqual(calm);
    expect(
      trackUrgency(calm, { at: instant(0), roles: unknown('throttled'), peers: [], state: emptyState }),
    ).toEqual(calm);
    expect(told(recovery('u-0', 'i-3', 'i-2'), recovery('u-1', 'i-2', 'i-1'))).toEqual([]);
  });

  it('for a recovery that is acknowledged, found nobody, or moves nothing', () => {
    expect(told(recovery('u-2', 'i-1', 'i-2', { acknowledged: true }))).toEqual([]);
    expect(told(recovery('u-2', 'i-1', undefined, { endedAt: 'today' }))).toEqual([]);
    expect(told(recovery('u-2', 'i-1', 'i-2', { kind: 'other' }))).toEqual([]);
  });
});

describe('cycles are urgent', () => {
  it('while the newest epoch is not active, even by the last good reading', () => {
    const claimed = record({ ...settled, writers: [...settled.writers, writerEntry(2, 'i-2')] });
    const seen = looking({ roles: known(claimed, instant(0)) });
    expect(seen).toEqual({
      causes: [{ kind: 'epoch', what: 'epoch 2 is not active', since: 1_000 }],
      urgent: true,
    });
    expect(looking({ roles: unknown('throttled', known(claimed, instant(0))) })).toEqual(seen);
  });

  it('while a recovery runs, and until an epoch is from the successor that it named', () => {
    expect(told(recovery('u-2', 'i-1'))).toEqual(['recovery u-2 runs']);
    expect(told(recovery('u-2', 'i-1', 'i-2'))).toEqual(['recovery u-2 names 10.0.0.2']);
    expect(looking({ arbiter: arbiter([recovery('u-2', 'i-1')]) }).urgent).toBe(true);
  });

  it('while a person wants this host promoted', () => {
    expect(looking({ promotion: { epoch: 1, givesUp: [] } }).urgent).toBe(true);
  });

  it('for a minute after a hook', () => {
    const hooked = (mono: number) => trackUrgency(calm, look({}, mono), 5_000).urgent;
    expect(hooked(5_000)).toBe(true);
    expect(hooked(5_000 + hookMs - 1)).toBe(true);
    expect(hooked(5_000 + hookMs)).toBe(false);
  });

  it('while the arbiter is unreachable, until it reports that all is settled', () => {
    const running = looking({ arbiter: arbiter([recovery('u-2', 'i-1')]) });
    expect(looking({ arbiter: unknown('no leader') }, running, 2_000)).toEqual(running);
    expect(looking({}, running, 2_000)).toEqual(calm);
  });

  it('for ten minutes for each cause, from when it was first seen', () => {
    const runs = { arbiter: arbiter([recovery('u-2', 'i-1')]) };
    const first = looking(runs);
    expect(looking(runs, first, 1_000 + patienceMs - 1).urgent).toBe(true);
    const late = looking(runs, first, 1_000 + patienceMs);
    expect(late.urgent).toBe(false);
    expect(
      looking({ arbiter: arbiter([recovery('u-2', 'i-1', 'i-2')]) }, late, 2_000 + patienceMs).urgent,
    ).toBe(true);
  });
});

it('each new cause wakes the peers once', () => {
  const runs = looking({ arbiter: arbiter([recovery('u-2', 'i-1')]) });
  const named = looking({ arbiter: arbiter([recovery('u-2', 'i-1', 'i-2')]) }, runs);
  expect([
    hasNewCause(calm, runs),
    hasNewCause(runs, runs),
    hasNewCause(runs, named),
    hasNewCause(named, calm),
  ]).toEqual([true, false, true, false]);
});

describe('a new list of voters', () => {
  const lists = [votersEntry(), { ...votersEntry(), number: 2 }];
  const roles = known({ ...settled, voters: lists }, instant(0));
  const state = { ...emptyState, acknowledged: { incarnation: 'inc-1', epoch: 1, voters: 2 } };
  const hastens = ['voters/2 is not known to all'];

  it('makes cycles urgent until all reachable peers have acknowledged it', () => {
    expect(causesOf({ roles, state })).toEqual(hastens);
    expect(causesOf({ roles, state, peers: [peer('i-2', { voters: 2 }), silent('i-3')] })).toEqual([]);
  });

  it('makes cycles urgent on a host that sees it in a peer status first', () => {
    expect(causesOf({ peers: [peer('i-2', { voters: 2 })] })).toEqual(hastens);
  });
});
