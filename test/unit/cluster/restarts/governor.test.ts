/** One host of the cluster restarts at a time, whoever coordinates, whatever is heard. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  type Coordination,
  type GovernorMemory,
  type GovernorView,
  govern,
  grantsFor,
} from '../../../../src/cluster/restarts/governor.ts';
import type { GovernorStatus, PeerAnswer } from '../../../../src/model/peer.ts';

const unit = 'db.service';
const led = (instance: string, steady = true): Coordination => ({
  kind: 'known',
  instance,
  steady,
  because: 'raft',
});

const answer = (instance: string, governor: GovernorStatus | undefined): PeerAnswer => ({
  instance,
  address: `10.0.0.${instance}`,
  status: {
    v: 1,
    instance,
    address: `10.0.0.${instance}`,
    cluster: 'orders',
    incarnation: 'x',
    digest: 'd',
    stableForMs: 0,
    record: 'read',
    acknowledged: 1,
    voters: 1,
    closedEpochs: [],
    services: {},
    ...(governor === undefined ? {} : { governor }),
  },
});

const well = (wants: readonly string[] = []): GovernorStatus => ({ well: true, wants });
const silent = (instance: string): PeerAnswer => ({ instance, address: 'x', because: 'timeout' });

const view = (more: Partial<GovernorView> = {}): GovernorView => ({
  now: 100_000,
  self: '1',
  own: well(),
  coordination: led('1'),
  peers: [answer('2', well([unit])), answer('3', well())],
  voters: ['1', '2', '3'],
  intervalMs: 60_000,
  ...more,
});

const old: GovernorMemory = { since: 0 };

describe('the coordinator', () => {
  it('gives a ticket to a host that wants one while all others are healthy', () => {
    expect(govern(view(), old)?.ticket).toEqual({ instance: '2', unit, given: 100_000 });
  });

  it('gives one to an unhealthy host, and to itself: a restart may fix it', () => {
    const ill = { well: false, wants: [unit] };
    const peers = [answer('2', ill), answer('3', well())];
    expect(govern(view({ peers }), old)?.ticket?.instance).toBe('2');
    const own = view({ own: ill, peers: [answer('2', well()), answer('3', well())] });
    expect(govern(own, old)?.ticket?.instance).toBe('1');
  });

  it('gives none in its first interval: the previous coordinator’s ticket may still be in use', () => {
    const fresh = govern(view(), undefined);
    expect(fresh).toEqual({ since: 100_000 });
    expect(govern(view({ now: 159_999 }), fresh)?.ticket).toBeUndefined();
    expect(govern(view({ now: 160_000 }), fresh)?.ticket).toBeDefined();
  });

  it.each([
    ['another voter is silent', { peers: [answer('2', well([unit])), silent('3')] }],
    [
      'another voter is not well',
      { peers: [answer('2', well([unit])), answer('3', { well: false, wants: [] })] },
    ],
    ['itself is not well', { own: { well: false, wants: [] } }],
    ['a recovery runs', { coordination: led('1', false) }],
    ['nobody wants one', { peers: [answer('2', well()), answer('3', well())] }],
    ['no list of voters is in force', { voters: [] }],
  ])('gives none while %s', (_why, more) => {
    expect(govern(view(more), old)?.ticket).toBeUndefined();
  });

  it('is served last', () => {
    const both = view({ own: well([unit]) });
    expect(govern(both, old)?.ticket?.instance).toBe('2');
    expect(
      govern(view({ own: well([unit]), peers: [answer('2', well()), answer('3', well())] }), old)?.ticket
        ?.instance,
    ).toBe('1');
  });

  it('takes a ticket back when its holder is healthy again without it, and rests before the next', () => {
    const out: GovernorMemory = { since: 0, ticket: { instance: '2', unit, given: 100_000 } };
    expect(govern(view({ now: 110_000 }), out)).toBe(out);
    const back = govern(view({ now: 120_000, peers: [answer('2', well()), answer('3', well([unit]))] }), out);
    expect(back).toEqual({ since: 0, ended: 120_000 });
    const next = view({ now: 179_999, peers: [answer('2', well()), answer('3', well([unit]))] });
    expect(govern(next, back)?.ticket).toBeUndefined();
    expect(govern({ ...next, now: 180_000 }, back)?.ticket?.instance).toBe('3');
  });

  it('takes a ticket back after ten minutes, and gives none while that host is not healthy', () => {
    const out: GovernorMemory = { since: 0, ticket: { instance: '2', unit, given: 100_000 } };
    const stuck = (now: number) =>
      view({ now, peers: [answer('2', { well: false, wants: [] }), answer('3', well([unit]))] });
    expect(govern(stuck(700_000), out)).toBe(out);
    const back = govern(stuck(700_001), out);
    expect(back).toEqual({ since: 0, ended: 700_001 });
    expect(govern(stuck(900_000), back)?.ticket).toBeUndefined();
  });

  it('forgets everything once another one leads', () => {
    expect(govern(view({ coordination: led('2') }), old)).toBeUndefined();
    expect(govern(view({ coordination: { kind: 'unknown', because: 'no leader' } }), old)).toBeUndefined();
  });
});

describe('a host', () => {
  const ticket = { instance: '1', unit };

  it('restarts only with a ticket from the coordinator that it sees', () => {
    const peers = [answer('2', { ...well(), ticket }), answer('3', well())];
    expect([...grantsFor({ self: '1', coordination: led('2'), peers }, undefined)]).toEqual([unit]);
    expect([...grantsFor({ self: '1', coordination: led('3'), peers }, undefined)]).toEqual([]);
    expect([...grantsFor({ self: '3', coordination: led('2'), peers }, undefined)]).toEqual([]);
    expect([...grantsFor({ self: '1', coordination: led('2'), peers: [silent('2')] }, undefined)]).toEqual(
      [],
    );
  });
});

/** Three hosts in ticks of 10 s; the leader changes, hosts fall silent, a restart takes up to three ticks. */
interface Event {
  readonly leader: number | undefined;
  readonly silent: number | undefined;
}

const ids = ['1', '2', '3'];

const simulate = (
  events: readonly Event[],
  took: readonly number[],
): { worst: number; left: readonly boolean[] } => {
  const wants = [true, true, true];
  const busy = [0, 0, 0];
  const memory: (GovernorMemory | undefined)[] = [undefined, undefined, undefined];
  let worst = 0;
  let leader = 0;
  const statusOf = (i: number): GovernorStatus => {
    const ticket = memory[i]?.ticket;
    const base = { well: busy[i] === 0, wants: wants[i] === true ? [unit] : [] };
    return ticket === undefined
      ? base
      : { ...base, ticket: { instance: ticket.instance, unit: ticket.unit } };
  };
  for (const [tick, event] of events.entries()) {
    leader = event.leader ?? leader;
    const statuses = ids.map((_, i) => statusOf(i));
    for (const [i, self] of ids.entries()) {
      if (event.silent === i || (busy[i] ?? 0) > 0) continue;
      const peers = ids.flatMap((id, j) =>
        j === i ? [] : [event.silent === j || (busy[j] ?? 0) > 0 ? silent(id) : answer(id, statuses[j])],
      );
      const own = { well: true, wants: wants[i] === true ? [unit] : [] };
      const seen = view({ now: tick * 10_000, self, own, peers, coordination: led(ids[leader] ?? '1') });
      memory[i] = govern(seen, memory[i]);
      if (wants[i] === true && grantsFor(seen, memory[i]).has(unit)) {
        busy[i] = took[i] ?? 1;
        wants[i] = false;
      }
    }
    worst = Math.max(worst, busy.filter((b) => b > 0).length);
    for (const i of busy.keys()) busy[i] = Math.max(0, (busy[i] ?? 0) - 1);
  }
  return { worst, left: wants };
};

const chance = (max: number) => fc.option(fc.nat({ max }), { nil: undefined, freq: 3 });
const events = fc.array(fc.record({ leader: chance(2), silent: chance(2) }), { maxLength: 60 });
const durations = fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 3, maxLength: 3 });

describe('over any history', () => {
  it('never two hosts restart at a time', async () => {
    await fc.assert(
      fc.property(events, durations, (history, took) => {
        expect(simulate(history, took).worst).toBeLessThanOrEqual(1);
      }),
      {
        numRuns: 500,
      },
    );
  });

  it('all get their turn once faults stop', async () => {
    const still: readonly Event[] = Array.from({ length: 60 }, () => ({
      leader: undefined,
      silent: undefined,
    }));
    await fc.assert(
      fc.property(events, durations, (history, took) => {
        expect(simulate([...history, ...still], took).left).toEqual([false, false, false]);
      }),
    );
  });
});
