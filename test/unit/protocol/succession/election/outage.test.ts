/** When one agent votes that the primary is lost, from what it sees pass after pass. */
import { describe, expect, it } from 'vitest';
import type { ArbiterView } from '../../../../../src/model/arbiter.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import type { PeerAnswer } from '../../../../../src/model/peer.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import type { RoleRecord } from '../../../../../src/model/roles.ts';
import { holderTerms } from '../../../../../src/protocol/lease/terms.ts';
import {
  ballotOf,
  type Tracked,
  trackElection,
} from '../../../../../src/protocol/succession/election/outage.ts';
import type { ElectionInput } from '../../../../../src/protocol/terms/election-input.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { arbiter, seen } from '../../../../support/builders/role.ts';

const recordOf = (more: Partial<RoleRecord> = {}): RoleRecord =>
  by.record({
    voters: [by.votersEntry(['i-1', 'i-2', 'i-3'])],
    writers: [by.writerEntry(1, 'i-1', { terms: holderTerms(), lossless: { acks: 1 } })],
    opened: [by.openedEntry(1)],
    ...more,
  });

const replica = { elects: 'first', blank: false, readOnly: true, replicatesFrom: by.addressOf('i-1') };

const telling = (report: JsonObject, lost?: number): PeerAnswer => {
  const status = by.peerStatus('i-1', lost === undefined ? {} : { ballot: { lost } });
  const services = { mysql: { server: by.serverOf('i-1'), ...report } };
  return { instance: 'i-1', address: by.addressOf('i-1'), status: { ...status, services } };
};

/** The second, counted from the primary's last request for its lease, in which i-2 votes; undefined if not within two minutes. */
const votesAt = (
  primary: PeerAnswer,
  more: (second: number) => Partial<ElectionInput> = () => ({}),
  first = telling({ readOnly: false }),
): number | undefined => {
  let tracked: Tracked | undefined;
  for (let second = 0; second <= 120; second += 1) {
    const at = { wall: by.now.wall + second * 1_000, mono: second * 1_000 };
    const peers = [second === 0 ? first : primary];
    const look = {
      at,
      self: 'i-2',
      service: 'mysql',
      own: replica,
      peers,
      roles: known(recordOf(), at),
      askedAt: 0,
    };
    tracked = trackElection(tracked, { ...look, ...more(second) });
    if (tracked !== undefined && ballotOf(tracked.election).lost === 1) return second;
  }
  return undefined;
};

const streaming = { own: { ...replica, streams: true } };

it('does not date a loss from minutes in which the server went on sending', () => {
  let tracked: Tracked | undefined;
  for (let mono = 0; mono <= 180_000; mono += 1_000) {
    const at = { wall: by.now.wall + mono, mono };
    const look = { at, self: 'i-2', service: 'mysql', roles: known(recordOf(), at), askedAt: mono };
    tracked = trackElection(tracked, { ...look, ...streaming, peers: [telling({})] });
  }
  expect(tracked?.election.outage).toMatchObject({ cause: 'hung', since: 173_000 });
});

it('says when its vote is due, until it has voted', () => {
  let tracked: Tracked | undefined;
  const outages = [0, 1_000, 2_999, 3_000].map((mono) => {
    const at = { wall: by.now.wall + mono, mono };
    const look = { at, self: 'i-2', service: 'mysql', roles: known(recordOf(), at), askedAt: 0 };
    const peers = [mono === 0 ? telling({ readOnly: false }) : by.silent('i-1')];
    tracked = trackElection(tracked, { ...look, own: replica, peers });
    return tracked?.election.outage;
  });
  expect(outages.map((outage) => outage?.voteDue)).toEqual([undefined, 3_000, 3_000, undefined]);
  expect(outages.at(-1)?.votedAt).toBe(3_000);
});

it('nobody votes while commits have yet to become lossless', () => {
  expect(
    votesAt(telling({ down: true }), () => ({ own: { ...replica, awaitsLossless: true } })),
  ).toBeUndefined();
});

it.each([
  ['dead', { alive: false }, undefined],
  ['alive and writable', { readOnly: false }, undefined],
  ['alive and read-only', { readOnly: true }, 3],
])(
  'with orchestrator-only, a silent primary that Orchestrator sees %s gets a vote: %j, %s',
  (_, server, second) => {
    const own = { ...replica, elects: 'backstop', castsNoVote: true };
    const view = arbiter([], [seen('i-1', undefined, server)]);
    expect(votesAt(by.silent('i-1'), () => ({ own, arbiter: view }))).toBe(second);
  },
);

describe('a replica votes against the primary', () => {
  it.each<[string, PeerAnswer, number]>([
    ['at once when its server is down', telling({ down: true }), 1],
    ['at once when it has resigned', telling({ resigned: 1 }), 1],
    [
      'five seconds later if that server is starting with little to replay',
      telling({ down: true, starts: true }),
      6,
    ],
    ['at once when its instance has other data', telling({ server: 'other', readOnly: true }), 1],
    ['a lease after its last sign of life', by.silent('i-1'), 3],
    ['when its server has not answered for seven seconds', telling({}), 8],
    ['when it has stayed read-only for 15 s', telling({ readOnly: true }), 16],
    ['sooner if it votes against itself', telling({ readOnly: true }, 1), 4],
  ])('%s', (_, primary, second) => expect(votesAt(primary)).toBe(second));

  it('as soon as a start turns out to have much to replay', () => {
    const peers = (second: number) =>
      second === 0 ? {} : { peers: [telling({ down: true, starts: second < 3 })] };
    expect(votesAt(by.silent('i-1'), peers)).toBe(3);
  });

  it('and keeps its vote when a silent primary turns out to be starting', () => {
    const primaries = [telling({ readOnly: false }), by.silent('i-1'), telling({ down: true, starts: true })];
    let tracked: Tracked | undefined;
    const votes = [0, 3_000, 3_500].map((mono, pass) => {
      const at = { wall: by.now.wall + mono, mono };
      const look = {
        at,
        self: 'i-2',
        service: 'mysql',
        own: replica,
        roles: known(recordOf(), at),
        askedAt: 0,
      };
      tracked = trackElection(tracked, { ...look, peers: primaries.slice(pass, pass + 1) });
      return tracked && ballotOf(tracked.election).lost;
    });
    expect(votes).toEqual([undefined, 1, 1]);
  });

  it('whose server still sends its log only when that server is certainly read-only', () => {
    expect(votesAt(by.silent('i-1'), () => streaming)).toBe(7);
  });

  it('whose host does not answer, before the receiver has noticed that', () => {
    expect(votesAt({ ...by.silent('i-1'), unreachable: true }, () => streaming)).toBe(3);
  });

  it('of an async epoch that it has never seen writable only after a minute: that host may still be booting', () => {
    const roles = known(recordOf({ writers: [by.writerEntry(1, 'i-1')] }), by.now);
    expect(votesAt(by.silent('i-1'), () => ({ roles }), by.silent('i-1'))).toBe(60);
    expect(votesAt(by.silent('i-1'), () => ({ roles }))).toBe(3);
  });

  it('after a power cut of all hosts only once Orchestrator has had its time to start', () => {
    const starting = () => ({ arbiter: unknown<ArbiterView>('no leader') });
    const down = telling({ down: true });
    const hadPrimary = { ...down, status: { ...down.status, ballot: {} } } as PeerAnswer;
    expect(votesAt(down, starting, down)).toBe(30);
    expect(votesAt(hadPrimary, starting, hadPrimary)).toBe(0);
    expect(votesAt(down, starting)).toBe(1);
  });
});

describe('it never votes against a primary', () => {
  it.each<[string, PeerAnswer, (second: number) => Partial<ElectionInput>]>([
    ['that a person has made read-only', telling({ readOnly: true, held: true }), () => ({})],
    ['that is too busy for its agent, and sends its log', telling({}), () => streaming],
    ['that has no connection left, and sends its log', telling({ full: true }), () => streaming],
    [
      'that it cannot ask, while that one asks and sends',
      by.silent('i-1'),
      (s) => ({ ...streaming, askedAt: s * 1_000 }),
    ],
    [
      'that waits until this replica has the data',
      telling({ readOnly: true }, 1),
      () => ({ own: { elects: 'first' } }),
    ],
    [
      'that stays read-only for the first copy of a replica',
      telling({ readOnly: true, awaitsReplica: true }),
      () => ({}),
    ],
  ])('%s', (_, primary, more) => expect(votesAt(primary, more)).toBeUndefined());

  it('whose network pauses for two seconds again and again', () => {
    const more = (second: number): Partial<ElectionInput> => ({
      askedAt: (second - (second % 3)) * 1_000,
      ...(second % 3 === 0 ? { peers: [telling({ readOnly: false })] } : {}),
    });
    expect(votesAt(by.silent('i-1'), more)).toBeUndefined();
  });
});

describe('an operator’s ban on failover holds the vote back', () => {
  const view = (more: Partial<ArbiterView>) =>
    known({ asked: by.now, leader: '', recoveries: [], servers: [], enabled: true, ...more }, by.now);

  it('until the pause of the cluster ends, and the wait begins only then', () => {
    const until = new Date(by.now.wall + 30_000).toISOString();
    const pauses = [{ number: 1, by: 'ann', reason: 'disks', instance: 'i-3', at: until, until }];
    expect(votesAt(by.silent('i-1'), () => ({ roles: known(recordOf({ pauses }), by.now) }))).toBe(32);
  });

  it('but not beyond a pause that Orchestrator has not lived to end, nor beyond its removal', () => {
    const until = new Date(by.now.wall + 5_000).toISOString();
    const pauses = [{ number: 1, by: 'ann', reason: 'disks', instance: 'i-3', at: until, until }];
    const disabled = { arbiter: view({ enabled: false }) };
    const paused = (second: number) => ({
      roles: known(recordOf({ pauses }), by.now),
      ...(second < 2 ? disabled : { arbiter: unknown<ArbiterView>('no leader') }),
    });
    expect(votesAt(by.silent('i-1'), paused)).toBe(7);
    expect(votesAt(by.silent('i-1'), (second) => (second < 2 ? disabled : {}))).toBe(4);
  });

  it.each<[string, Partial<ArbiterView>]>([
    ['disabled recoveries', { enabled: false }],
    [
      'a downtime of the primary',
      { servers: [seen('i-1', undefined, { spared: { because: 'the primary is in downtime' } })] },
    ],
  ])('%s, also when Orchestrator has stopped answering', (_, order) => {
    const more = (second: number) => ({
      arbiter: second < 2 ? view(order) : unknown<ArbiterView>('no leader'),
    });
    expect(votesAt(by.silent('i-1'), more)).toBeUndefined();
    expect(votesAt(by.silent('i-1'), () => ({ arbiter: view({}) }))).toBe(3);
  });

  it('a downtime only until its end, though no Orchestrator answers any more', () => {
    const spared = { because: 'the primary is in downtime', until: by.now.wall + 5_000 };
    const inDowntime = view({ servers: [seen('i-1', undefined, { spared })] });
    const more = (second: number) => ({
      arbiter: second < 2 ? inDowntime : unknown<ArbiterView>('no leader'),
    });
    expect(votesAt(by.silent('i-1'), more)).toBe(7);
  });

  it.each<[string, number, object, number | undefined]>([
    ['a downtime, until another agent has read its end', 1_500, {}, 4],
    ['a downtime, if the other agent has not read Orchestrator since', -1_000, {}, undefined],
    ['what only another agent has read', 1_500, { disabled: true }, undefined],
    ['no downtime of another primary', 1_500, { spared: { address: '10.9.9.9', because: 'downtime' } }, 4],
  ])('%s', (_, afterMs, order, second) => {
    const inDowntime = view({
      servers: [seen('i-1', undefined, { spared: { because: 'the primary is in downtime' } })],
    });
    const ballot = { orders: { at: by.now.wall + afterMs, ...order } };
    const other = { instance: 'i-3', address: by.addressOf('i-3'), status: by.peerStatus('i-3', { ballot }) };
    const more = (now: number) =>
      now < 2
        ? { arbiter: inDowntime }
        : { arbiter: unknown<ArbiterView>('it is stopped'), peers: [by.silent('i-1'), other] };
    expect(votesAt(by.silent('i-1'), more)).toBe(second);
  });
});

it('an outage remembers that the server was down, when that is back read-only', () => {
  const hasFailedAfter = (...reports: readonly JsonObject[]) => {
    let tracked: Tracked | undefined;
    for (const report of reports) {
      const look = { at: by.now, self: 'i-2', service: 'mysql', own: replica, askedAt: 0 };
      tracked = trackElection(tracked, {
        ...look,
        peers: [telling(report)],
        roles: known(recordOf(), by.now),
      });
    }
    return tracked?.election.outage?.hasFailed;
  };
  expect(hasFailedAfter({ down: true }, {}, { readOnly: true })).toBe(true);
  expect(hasFailedAfter({ readOnly: false }, {}, { readOnly: true })).toBeUndefined();
  expect(hasFailedAfter({ down: true }, { readOnly: false }, { readOnly: true })).toBeUndefined();
});

describe('where the agents go first, Orchestrator', () => {
  const goesFirst = { elects: 'backstop', goesFirst: true };
  const lossy = recordOf({ writers: [by.writerEntry(1, 'i-1', { terms: holderTerms() })] });
  const third = (report: JsonObject): PeerAnswer => {
    const services = { mysql: { server: by.serverOf('i-3'), readOnly: true, ...report } };
    return { instance: 'i-3', address: by.addressOf('i-3'), status: { ...by.peerStatus('i-3'), services } };
  };
  const isSkipped = (peers: readonly PeerAnswer[], record = recordOf(), own: JsonObject = goesFirst) => {
    const look = {
      at: by.now,
      self: 'i-2',
      service: 'mysql',
      peers,
      roles: known(record, by.now),
      askedAt: 0,
    };
    const { outage } = trackElection(undefined, { ...look, own: { ...replica, ...own } })?.election ?? {};
    expect(outage).toBeDefined();
    return outage?.skipsArbiter === true;
  };
  const lost = [by.silent('i-1'), third(goesFirst)];

  it('has no head start after the loss of a host, or a crash whose server is kept down', () => {
    expect(isSkipped(lost)).toBe(true);
    expect(isSkipped([telling({ ...goesFirst, down: true, givesWay: true }), third(goesFirst)])).toBe(true);
  });

  it('keeps it for a server that restarts or hangs, and in an async epoch', () => {
    expect(isSkipped([telling({ ...goesFirst, down: true }), third(goesFirst)])).toBe(false);
    expect(isSkipped([telling(goesFirst), third(goesFirst)])).toBe(false);
    expect(isSkipped(lost, lossy)).toBe(false);
  });

  it('keeps it while another voter is away', () => {
    expect(isSkipped([by.silent('i-1'), by.silent('i-3')])).toBe(false);
    expect(isSkipped([by.silent('i-1'), third({ ...goesFirst, readOnly: null, down: true })])).toBe(false);
  });

  it('keeps it while one voter wants that', () => {
    expect(isSkipped([by.silent('i-1'), third({ elects: 'backstop' })])).toBe(false);
    expect(isSkipped(lost, recordOf(), { elects: 'backstop' })).toBe(false);
  });
});

it('an outage begins with the last renewal of the lease, if a keeper has stood in for the agent', () => {
  let tracked: Tracked | undefined;
  for (let second = 0; second <= 20; second += 1) {
    const at = { wall: by.now.wall + second * 1_000, mono: second * 1_000 };
    tracked = trackElection(tracked, {
      at,
      self: 'i-2',
      service: 'mysql',
      own: replica,
      peers: [second === 0 ? telling({ readOnly: false }) : by.silent('i-1')],
      roles: known(recordOf(), at),
      askedAt: Math.min(at.mono, 12_000),
    });
  }
  expect(tracked?.election.outage).toMatchObject({ since: 12_000, votedAt: 15_000 });
});
