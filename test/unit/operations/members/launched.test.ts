/** When a new host may count as in service: it has the data, and a vote where one is free. */
import { describe, expect, it } from 'vitest';
import type { PeerStatus } from '../../../../src/model/peer.ts';
import { isCopyAdvancing, launchCondition } from '../../../../src/operations/members/launched.ts';
import { comes, type Given, leaves, seenBy } from '../../../support/builders/leaving.ts';
import { answer, list, member, members, status } from '../../../support/membership/build.ts';

const follows = { server: 's-4', readOnly: true, replicatesFrom: '10.0.0.1', lagSeconds: 0 };
const told = (server: object, more: Partial<PeerStatus> = {}): PeerStatus =>
  status(4, list(members(1, 2, 3, 4)), {
    acknowledged: 1,
    governor: { well: true, wants: [] },
    services: { mysql: { ...follows, ...server } },
    ...more,
  });
const cluster = { expected: 'auto' as const };
const open = (given: Given, own = told({})) =>
  launchCondition(seenBy({ self: 4, ...given, members: [comes(4), ...(given.members ?? [])] }), cluster, own)
    ?.until;

describe('a new host', () => {
  it('is ready beside a full list as soon as its server replicates from the primary', () => {
    expect(open({})).toBeUndefined();
  });

  it.each<[string, object]>([
    ['follows nobody', { replicatesFrom: null }],
    ['follows another replica', { replicatesFrom: '10.0.0.2' }],
    ['is 11 s behind', { lagSeconds: 11 }],
    ['has stopped to replicate', { lagSeconds: null }],
    ['is silent', { readOnly: undefined }],
  ])('is not while its server %s', (_, server) => {
    expect(open({}, told(server))).toBe("this host's server replicates from the primary");
  });

  it('is not before a primary is writable, nor before it knows of it', () => {
    expect(open({ opened: false })).toBe("this host's server replicates from the primary");
    expect(open({}, told({}, { acknowledged: 0 }))).toBe("this host's server replicates from the primary");
  });

  it.each<[string, Given]>([
    ['a voter is missing', { voters: [1, 2] }],
    ['a voter is gone', { members: [member(3, { lifecycle: 'gone' })] }],
    ['a voter leaves', { members: [leaves(3)] }],
  ])('waits for its vote when %s', (_, given) => {
    expect(open(given)).toBe('this host has a vote');
  });

  it('is ready with its vote once all that runs here is healthy', () => {
    expect(open({ voters: [1, 2, 4] })).toBeUndefined();
    const busy = told({}, { governor: { well: false, wants: [] } });
    expect(open({ voters: [1, 2, 4] }, busy)).toBe('everything on this host runs and is settled');
  });
});

it('the first primary of a new cluster is ready once it is writable', () => {
  const own = (readOnly: boolean) => told({ readOnly, replicatesFrom: null, lagSeconds: null });
  const first = { voters: [2, 3, 4], writer: 4 };
  expect(open(first, own(false))).toBeUndefined();
  expect(open(first, own(true))).toBe("this host's server replicates from the primary");
});

it.each<[string, object, number, boolean]>([
  ['is being filled', { readOnly: null }, 1e8, true],
  ['catches up', { lagSeconds: 600 }, 1e8, true],
  ['waits for data that does not come', { readOnly: null }, 1e3, false],
  ['replicates under load', {}, 1e8, false],
  ['is the primary', { readOnly: false }, 1e8, false],
])('whether a copy advances when a server %s', (_, server, diskBytesPerSecond, advances) => {
  expect(isCopyAdvancing({ published: told(server).services, diskBytesPerSecond, peers: [] })).toBe(advances);
  const peer = { ...answer(4, list(members(1, 2, 3, 4))), status: told({ ...server, diskBytesPerSecond }) };
  expect(isCopyAdvancing({ peers: [peer] })).toBe(advances);
});
