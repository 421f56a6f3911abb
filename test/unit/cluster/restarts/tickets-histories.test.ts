/** Turns by tickets over any history: one at a time, and none lost for ever. The world also notices a broken rule. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decideTicket, type TicketView } from '../../../../src/cluster/restarts/tickets.ts';
import type { RoleRecord } from '../../../../src/model/roles.ts';
import { answer, list, members } from '../../../support/membership/build.ts';
import { type Happening, TicketWorld } from '../../../support/membership/ticket-world.ts';
import { outcomeOf } from '../../../support/outcome.ts';

const well = { well: true, wants: [] };
const three = list(members(1, 2, 3));

const happenings = fc.array(
  fc.record<Happening>({
    host: fc.nat({ max: 4 }),
    kind: fc.constantFrom('pass', 'pass', 'pass', 'pass', 'pass', 'pass', 'die', 'end', 'want', 'isolate'),
    after: fc.constantFrom(0, 200, 1_000, 4_000),
    lag: fc.constantFrom<Happening['lag']>(0, 500, 2_000, 'cached', 'cached', 'none'),
    takes: fc.constantFrom(1_000, 6_000, 60_000),
  }),
  { minLength: 20, maxLength: 120 },
);

/** Whether one history, lived through in calm first so that tickets are out, keeps every rule. */
const keepsRules = (world: TicketWorld, history: readonly Happening[]): boolean => {
  for (let i = 0; i < 3 * world.hosts.length; i += 1) {
    world.happen({ host: i, kind: 'pass', after: 1_000, lag: 0, takes: 6_000 });
  }
  for (const event of history) {
    world.happen(event);
    const out = world.holders.filter((h) => h?.gone === false).length;
    if (world.down > 1 || out > 1 || world.unlicensed > 0 || world.wronglyVoid) return false;
  }
  return true;
};

describe('over any history of crashes, outages and old readings', () => {
  const sizes = fc.constantFrom(3, 5, 7);

  it('never two tickets are out, never two hosts down, and no living holder loses its own', async () => {
    let restarts = 0;
    await fc.assert(
      fc.property(sizes, happenings, (size, history) => {
        const world = new TicketWorld(size);
        expect(keepsRules(world, history)).toBe(true);
        restarts += world.restarts;
      }),
      { numRuns: 500 },
    );
    expect(restarts).toBeGreaterThan(100);
  });

  it('all that live get their turn once faults stop', async () => {
    await fc.assert(
      fc.property(happenings, (history) => {
        const world = new TicketWorld(5);
        keepsRules(world, history);
        world.settle();
        expect(world.hosts.filter((h) => !h.gone && h.wants)).toEqual([]);
        expect(world.holders).toEqual([]);
      }),
      { numRuns: 200 },
    );
  });

  const readOf = (v: TicketView, change: (r: RoleRecord) => RoleRecord): TicketView =>
    v.roles.kind === 'unknown' ? v : { ...v, roles: { ...v.roles, value: change(v.roles.value) } };
  const silentOnes = (v: TicketView) => v.peers.flatMap((p) => (p.status === undefined ? [p.instance] : []));
  const broken: readonly (readonly [string, typeof decideTicket])[] = [
    [
      'a silent holder counted as gone',
      (v, m) => {
        const mute = silentOnes(v);
        if (v.members.kind === 'unknown') return decideTicket(v, m);
        const seen = v.members.value.members.map((x) =>
          mute.includes(x.id) ? { ...x, lifecycle: 'gone' as const } : x,
        );
        return decideTicket(
          { ...v, members: { ...v.members, value: { ...v.members.value, members: seen } } },
          m,
        );
      },
    ],
    [
      'a ticket that is out were overlooked',
      (v, m) =>
        decideTicket(
          readOf(v, (r) => ({
            ...r,
            tickets: (r.tickets ?? []).map((t) => (t.instance === v.self ? t : { ...t, ended: 'done' })),
          })),
          m,
        ),
    ],
    [
      'an unwell host counted as well',
      (v, m) =>
        decideTicket(
          {
            ...v,
            peers: v.peers.map((p) => answer(Number(p.instance.slice(2)), three, { governor: well })),
            own: v.own && { ...v.own, well: true },
          },
          m,
        ),
    ],
  ];
  it.each(broken)('the model would notice if %s', async (_what, turn) => {
    const outcome = await outcomeOf(
      fc.property(sizes, happenings, (size, history) => keepsRules(new TicketWorld(size, turn), history)),
      { numRuns: 1_000 },
    );
    expect(outcome.failed).toBe(true);
  });

  /** Host 1 ends its ticket, wants another one, and goes on with an old reading of the store. */
  const withOldReading = (turn: typeof decideTicket): number => {
    const world = new TicketWorld(3, turn);
    const pass = (host: number, lag: Happening['lag'] = 0) =>
      world.happen({ host, kind: 'pass', after: 500, lag, takes: 600 });
    for (let i = 0; i < 99 && !world.store.has('ticket-done/1'); i += 1) pass(i % 3);
    world.happen({ host: 0, kind: 'want', after: 0, lag: 0, takes: 0 });
    pass(0, 2_000);
    for (let i = 0; i < 6; i += 1) pass(i % 3, i % 3 === 0 ? 'cached' : 0);
    return world.unlicensed;
  };

  it('an old reading gives no turn twice, and without that rule it would', () => {
    expect(withOldReading(decideTicket)).toBe(0);
    expect(withOldReading((v, m) => decideTicket({ ...v, written: new Set() }, m))).toBe(1);
  });
});
