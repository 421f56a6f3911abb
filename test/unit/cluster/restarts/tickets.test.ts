/** Turns by tickets in the store: when one is taken, acted on, ended, and found void. */
import { describe, expect, it } from 'vitest';
import {
  decideTicket,
  describeTicketHolder,
  type TicketView,
} from '../../../../src/cluster/restarts/tickets.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import type { RoleRecord, Ticket } from '../../../../src/model/roles.ts';
import { decodeRecord } from '../../../../src/protocol/record/entries.ts';
import {
  answer,
  instant,
  list,
  member,
  members,
  record,
  silent,
  voters,
} from '../../../support/membership/build.ts';

const unit = 'db.service';
const three = list(members(1, 2, 3));
const well = { well: true, wants: [] };
const hears = (...numbers: readonly number[]) => numbers.map((n) => answer(n, three, { governor: well }));
const ticket = (number: number, host: number, ended?: Ticket['ended']): Ticket => ({
  number,
  instance: `i-${host}`,
  unit,
  ...(ended && { ended }),
});
const read = (tickets: readonly Ticket[], more: Partial<RoleRecord> = {}) =>
  known({ ...record(voters([1, 2, 3])), tickets, ...more }, instant(0));

const view = (more: Partial<TicketView> = {}): TicketView => ({
  now: 100_000,
  self: 'i-1',
  own: { well: true, wants: [unit] },
  roles: read([]),
  members: known(three, instant(0)),
  peers: hears(2, 3),
  written: new Set(),
  intervalMs: 60_000,
  ...more,
});
const quiet = { last: 0, since: 40_000 };
const keyOf = (given: TicketView, before = quiet) => decideTicket(given, before).entry?.key;

describe('a ticket is taken', () => {
  it('with the next number, once it was quiet for the interval', () => {
    const { entry, grants } = decideTicket(view(), quiet);
    expect(entry).toMatchObject({
      key: 'ticket/1',
      value: JSON.stringify({ v: 1, number: 1, instance: 'i-1', unit }),
    });
    expect([...grants]).toEqual([]);
    const later = view({ roles: read([ticket(1, 2, 'done'), ticket(2, 3, 'void')]) });
    expect(keyOf(later, { last: 2, since: 40_000 })).toBe('ticket/3');
  });

  it.each([
    ['it was not quiet for long enough', view({ now: 99_999 })],
    ['this agent has not looked yet', view({ own: undefined })],
    ['nothing waits', view({ own: well })],
    ['another one has just ended', view({ roles: read([ticket(1, 2, 'done')]) })],
    ['one is out', view({ roles: read([ticket(1, 2)]) })],
    ['an earlier one is out', view({ roles: read([ticket(1, 2), ticket(2, 3, 'done')]) })],
    ['the store is silent', view({ roles: unknown('throttled', read([])) })],
    ['the members are not known', view({ members: unknown('503', known(three, instant(0))) })],
    ['a member is silent', view({ peers: [...hears(2), silent(3)] })],
    ['a member was not asked', view({ peers: hears(2) })],
    [
      'a member is not well',
      view({ peers: [...hears(2), answer(3, three, { governor: { ...well, well: false } })] }),
    ],
    ['a member has not looked yet', view({ peers: [...hears(2), answer(3, three)] })],
    ['a newer version wrote one', view({ roles: read([], { foreign: ['ticket/1'] }) })],
    ['a newer version ended one', view({ roles: read([], { foreign: ['ticket-done/1'] }) })],
    ['the reading lacks what this host wrote', view({ written: new Set(['ticket/1']) })],
    ['a new member is not well', view({ members: known(list(members(1, 2, 3, 4)), instant(0)) })],
    [
      'the others are no quorum',
      view({
        members: known(list([...members(1, 2), member(3, { lifecycle: 'gone' })]), instant(0)),
        peers: hears(2),
      }),
    ],
  ])('but not while %s', (_why, given) => {
    expect(keyOf(given)).toBeUndefined();
  });

  it('without a voter that is gone for good, while the others are still a quorum', () => {
    const seen = list([...members(1, 2, 3, 4), member(5, { lifecycle: 'gone' })], 5);
    const five = view({
      roles: known({ ...record(voters([1, 2, 3, 4, 5])), tickets: [] }, instant(0)),
      members: known(seen, instant(0)),
      peers: hears(2, 3, 4),
    });
    expect(keyOf(five)).toBe('ticket/1');
  });

  it('as soon as the reading has all that this host wrote', () => {
    const roles = read([ticket(1, 1, 'done')]);
    const written = new Set(['ticket/1', 'ticket-done/1']);
    expect(keyOf(view({ roles, written }), { last: 1, since: 40_000 })).toBe('ticket/2');
  });

  it('by a server that is alone as soon as it was quiet', () => {
    const alone = view({
      roles: known({ ...record(voters([1])), tickets: [] }, instant(0)),
      members: known(list(members(1), 1), instant(0)),
      peers: [],
    });
    expect(keyOf(alone)).toBe('ticket/1');
  });

  it('without a quorum where nobody votes, as long as all others are healthy', () => {
    const two = { roles: known(record(), instant(0)), members: known(list(members(1, 2)), instant(0)) };
    expect(keyOf(view({ ...two, peers: hears(2) }))).toBe('ticket/1');
    expect(keyOf(view({ ...two, peers: [silent(2)] }))).toBeUndefined();
  });

  it('by the lowest id first, the others a little later', () => {
    const both = {
      self: 'i-2',
      peers: [answer(1, three, { governor: { well: true, wants: [unit] } }), ...hears(3)],
    };
    expect(keyOf(view(both))).toBeUndefined();
    expect(keyOf(view({ ...both, now: 105_000 }))).toBe('ticket/1');
    expect(keyOf(view({ self: 'i-2', peers: hears(1, 3) }))).toBe('ticket/1');
    const waits = (n: number) => answer(n, three, { governor: { well: true, wants: [unit] } });
    expect(keyOf(view({ self: 'i-2', peers: [...hears(1), waits(3)] }))).toBe('ticket/1');
    const last = { self: 'i-3', peers: [waits(1), waits(2)] };
    expect(keyOf(view({ ...last, now: 109_999 }))).toBeUndefined();
    expect(keyOf(view({ ...last, now: 110_000 }))).toBe('ticket/1');
  });

  it('never sooner than the store may be old, whatever interval is configured', () => {
    expect(keyOf(view({ intervalMs: 1, now: 44_999 }))).toBeUndefined();
    expect(keyOf(view({ intervalMs: 1, now: 45_000 }))).toBe('ticket/1');
  });

  it('after an interval of this process', () => {
    const first = decideTicket(view(), undefined);
    expect(first).toMatchObject({ memory: { last: 0, since: 100_000 } });
    expect(first.entry).toBeUndefined();
  });
});

describe('the holder', () => {
  const mine = read([ticket(1, 3, 'done'), ticket(2, 1)]);

  it('may restart while all others are healthy', () => {
    expect([...decideTicket(view({ roles: mine }), undefined).grants]).toEqual([unit]);
  });

  it.each([
    ['another is not well', view({ roles: mine, peers: hears(2) })],
    ['the store is silent', view({ roles: unknown('throttled', mine) })],
    [
      'it has ended the ticket and the reading is old',
      view({ roles: mine, written: new Set(['ticket-done/2']) }),
    ],
    ['the ticket has ended', view({ roles: read([ticket(2, 1, 'done')]) })],
    ['an earlier one is out', view({ roles: read([ticket(1, 3), ticket(2, 1)]) })],
  ])('but not when %s', (_why, given) => {
    expect([...decideTicket(given, quiet).grants]).toEqual([]);
  });

  it('ends it when it is healthy and wants no more, and not before', () => {
    const ended = (own: TicketView['own']) => keyOf(view({ roles: mine, own }));
    expect(ended(well)).toBe('ticket-done/2');
    expect(ended({ well: false, wants: [] })).toBeUndefined();
    expect(ended({ well: true, wants: [unit] })).toBeUndefined();
    expect(ended(undefined)).toBeUndefined();
  });
});

describe("another's ticket", () => {
  const its = (lifecycle: 'gone' | 'unknown' | 'leaving') =>
    view({
      roles: read([ticket(1, 3)]),
      members: known(list([...members(1, 2), member(3, { lifecycle })]), instant(0)),
    });

  it('is void once its holder is gone for good', () => {
    expect(decideTicket(its('gone'), quiet).entry).toMatchObject({
      key: 'ticket-done/1',
      value: JSON.stringify({ v: 1, number: 1, result: 'void' }),
    });
  });

  it.each([
    ['is leaving', its('leaving')],
    ['is in an unknown state', its('unknown')],
    ['was gone by an old reading', { ...its('gone'), members: unknown('503', its('gone').members as never) }],
    ['is silent', view({ roles: read([ticket(1, 3)]), peers: [...hears(2), silent(3)] })],
    [
      'is there and another one is gone',
      view({
        roles: read([ticket(1, 3)]),
        members: known(list([...members(1, 3), member(2, { lifecycle: 'gone' })]), instant(0)),
      }),
    ],
    ['was never listed', view({ roles: read([ticket(1, 9)]) })],
  ])('holds while it %s', (_why, given) => {
    expect(decideTicket(given as TicketView, quiet)).toMatchObject({ memory: undefined, grants: new Set() });
    expect(keyOf(given as TicketView)).toBeUndefined();
  });
});

describe('tickets in the store', () => {
  const entry = (key: string, value: object) => ({ key, value: JSON.stringify(value) });
  const first = entry('ticket/1', { v: 1, number: 1, instance: 'i-1', unit });

  it('are read with their ends, by number', () => {
    const entries = [
      entry('ticket/10', { v: 1, number: 10, instance: 'i-2', unit }),
      entry('ticket-done/1', { v: 1, number: 1, result: 'void' }),
      first,
    ];
    expect(decodeRecord(entries).tickets).toEqual([ticket(1, 1, 'void'), ticket(10, 2)]);
    expect(decodeRecord([]).tickets).toBeUndefined();
  });

  it.each([
    ['a broken one', entry('ticket/1', { v: 1, number: 1 })],
    ['one under another number', entry('ticket/2', { v: 1, number: 1, instance: 'i-1', unit })],
    ['an end of no kind', entry('ticket-done/1', { v: 1, number: 1, result: 'maybe' })],
  ])('%s is overlooked and keeps no server read-only', (_what, value) => {
    expect(decodeRecord([value])).toMatchObject({ foreign: [] });
    expect(decodeRecord([value]).tickets).toBeUndefined();
  });

  it('of a newer version are named', () => {
    expect(decodeRecord([first, entry('ticket-done/1', { v: 2 })]).foreign).toEqual(['ticket-done/1']);
  });
});

it('reports which host has the ticket, and whether that host is healthy again', () => {
  const told = (peers: TicketView['peers'], tickets = [ticket(1, 3, 'done'), ticket(2, 2)]) =>
    describeTicketHolder({ roles: read(tickets), peers }, 'i-1');
  const ailing = answer(2, three, { governor: { ...well, well: false } });
  expect(told([ailing])).toBe('i-2 has it for db.service, and it is not healthy yet');
  expect(told([silent(2)])).toBe('i-2 has it for db.service, and its agent does not answer');
  expect(told(hears(2))).toBe('i-2 has it for db.service');
  expect(told(hears(2), [ticket(1, 1)])).toBe('this host has it for db.service');
  expect(told(hears(2), [ticket(1, 3, 'done')])).toBeUndefined();
});

describe('an urgent restart', () => {
  const zookeeper = 'zookeeper.service';
  const own = { well: false, wants: [unit, zookeeper], urgentUnits: [zookeeper] };
  const urgent = (number: number, host: number): Ticket => ({
    ...ticket(number, host),
    unit: zookeeper,
    urgent: true,
  });
  const ailing = [...hears(2), answer(3, three, { governor: { ...well, well: false } })];

  it('waits neither for the interval, nor for other services, nor for their ticket', () => {
    const { entry } = decideTicket(view({ own, peers: ailing, roles: read([ticket(1, 3)]) }), undefined);
    expect(decodeRecord(entry ? [entry] : []).tickets).toEqual([urgent(2, 1)]);
    const roles = read([ticket(1, 3), urgent(2, 1)]);
    expect([...decideTicket(view({ own, peers: ailing, roles }), undefined).grants]).toEqual([zookeeper]);
  });

  it.each([urgent(1, 2), { ...ticket(1, 2), unit: zookeeper }])(
    'waits for a ticket of its unit: %j',
    (open) => {
      expect(decideTicket(view({ own, roles: read([open]) }), quiet)).toEqual({ grants: new Set() });
    },
  );

  it('is over once its own service is healthy', () => {
    const keyWith = (...wellUnits: string[]) =>
      keyOf(view({ own: { well: false, wants: [unit], wellUnits }, roles: read([urgent(1, 1)]) }));
    expect([keyWith(unit), keyWith(zookeeper)]).toEqual([undefined, 'ticket-done/1']);
  });

  it('keeps others from taking a turn, and from using one', () => {
    const peers = [...hears(2), answer(3, three, { governor: { ...well, urgent: true } })];
    expect(keyOf(view({ peers }))).toBeUndefined();
    expect(keyOf(view({ peers, roles: read([ticket(1, 1)]) }))).toBe('ticket-done/1');
    expect(decideTicket(view({ roles: read([ticket(1, 1), urgent(2, 3)]) }), quiet).grants.size).toBe(0);
  });
});
