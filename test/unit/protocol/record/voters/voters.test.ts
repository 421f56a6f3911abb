/** The bootstrap barrier, case by case: for whom it waits, what it claims, what it refuses. */
import { describe, expect, it } from 'vitest';
import { decideVoters } from '../../../../../src/protocol/record/voters/voters.ts';
import {
  answer,
  config,
  facts,
  list,
  member,
  members,
  silent,
  withoutAddress,
} from '../../../../support/membership/build.ts';

const three = list(members(1, 2, 3));

describe('a group with read replicas', () => {
  const five = { ...list(['a', 'a', 'b', 'b', 'c'].map((zone, i) => member(i + 1, { zone }))), desired: 5 };
  const withReaders = {
    ...config(),
    cluster: { ...config().cluster, expected: 3, readReplicas: true as const },
  };

  it('gets its voters from different zones', () => {
    const decision = decideVoters(facts(1, five), withReaders);
    expect(decision.kind === 'claim' && decision.value.match(/i-\d/g)).toEqual(['i-1', 'i-3', 'i-5']);
  });

  it('waits for every agent', () => {
    const peers = [answer(2, five), answer(3, five), silent(4), answer(5, five)];
    expect(decideVoters({ ...facts(1, five), peers }, withReaders).kind).toBe('wait');
  });
});

describe('a group that is complete, settled and seen alike', () => {
  it('has its exact list claimed as voters/1 by the lowest id', () => {
    const decision = decideVoters(facts(1, three), config());
    expect(decision).toMatchObject({
      kind: 'claim',
      key: 'voters/1',
      because: expect.stringMatching(/^3 of 3 agents report digest [0-9a-f]{16}, stable for 30 s$/),
    });
    expect(decision.kind === 'claim' && JSON.parse(decision.value)).toEqual({
      v: 1,
      number: 1,
      members: [
        { instance: 'i-1', address: '10.0.0.1' },
        { instance: 'i-2', address: '10.0.0.2' },
        { instance: 'i-3', address: '10.0.0.3' },
      ],
      at: '2027-01-15T08:01:00.000Z',
    });
  });

  it('lists them by id, whatever the order of the answer', () => {
    const turned = list(members(3, 1, 2));
    const straight = decideVoters(facts(1, three), config());
    const other = decideVoters(facts(1, turned), config());
    expect(other).toEqual(straight);
  });

  it('lets the lowest of those that agree go first, then the next ones in turn', () => {
    const settled = (self: number, stableForMs: number) =>
      decideVoters(
        facts(self, three, { stability: { ...facts(self, three).stability, stableForMs } }),
        config(),
      );
    expect(settled(1, 10_000).kind).toBe('claim');
    expect(settled(2, 10_000)).toEqual({
      kind: 'wait',
      until: 'voters/1 is claimed',
      for: ['i-1 (10.0.0.1): it is first in line'],
      because: 'all is ready',
    });
    expect(settled(2, 15_000).kind).toBe('claim');
    expect(settled(3, 15_000).kind).toBe('wait');
    expect(settled(3, 20_000).kind).toBe('claim');
  });

  it('does not wait for the turn of a host whose agent is unreachable', () => {
    const peers = [silent(1), answer(3, three)];
    const stability = { ...facts(2, three).stability, stableForMs: 10_000 };
    expect(decideVoters(facts(2, three, { peers, stability }), config()).kind).toBe('claim');
  });

  it('forms from two of three when one never boots, with all three on the list', () => {
    const decision = decideVoters(facts(1, three, { peers: [answer(2, three), silent(3)] }), config());
    expect(decision.kind === 'claim' && JSON.parse(decision.value).members).toHaveLength(3);
  });
});

describe('a group that is not complete', () => {
  it('waits for the member that is not there', () => {
    const two = list(members(1, 2), 3);
    expect(decideVoters(facts(1, two), config())).toEqual({
      kind: 'wait',
      until: '3 members have addresses',
      for: ['1 more member of group orders'],
      because: '3 members are expected and 2 are there: i-1 (10.0.0.1), i-2 (10.0.0.2)',
    });
  });

  it('waits for the member that has no address yet, and says its state', () => {
    const pending = list([...members(1, 2), withoutAddress(3)]);
    expect(decideVoters(facts(1, pending), config())).toEqual({
      kind: 'wait',
      until: '3 members have addresses',
      for: ['i-3: no address yet (Pending, pending)'],
      because: '1 of 3 members have no address',
    });
  });

  it.each(['leaving', 'gone', 'reserve', 'unknown'] as const)(
    'does not count a member that is %s',
    (lifecycle) => {
      const seen = list([...members(1, 2), member(3, { lifecycle })]);
      expect(decideVoters(facts(1, seen), config())).toMatchObject({
        kind: 'wait',
        for: ['1 more member of group orders'],
      });
    },
  );

  it('waits while there are more members than expected, because one of them will go', () => {
    const four = list(members(1, 2, 3, 4));
    expect(decideVoters(facts(1, four), config())).toMatchObject({
      kind: 'wait',
      until: 'exactly 3 members have addresses',
      because: '4 members are there and 3 are expected: a list made now would be wrong soon',
    });
  });

  it('is refused with a remedy where the group itself wants more members than are expected', () => {
    const five = list(members(1, 2, 3, 4, 5), 5);
    expect(decideVoters(facts(1, five), config({ expected: 3 }))).toEqual({
      kind: 'refuse',
      exit: 'refused',
      because: '5 members are there and 3 are expected, while the group wants 5',
      remedy: expect.stringContaining('set cluster.expected to the size of the group'),
    });
  });

  it('waits when the list does not have this host', () => {
    const others = list(members(2, 3, 4));
    expect(decideVoters(facts(1, others), config())).toEqual({
      kind: 'wait',
      until: 'the group lists this host',
      for: ['group orders'],
      because: 'this host, i-1 (10.0.0.1), is not in it',
    });
  });

  it('waits when the list has this host under another address', () => {
    const moved = list([member(1, { address: '10.0.0.9' }), ...members(2, 3)]);
    expect(decideVoters(facts(1, moved), config())).toMatchObject({
      because: 'this host, i-1 (10.0.0.1), is there as 10.0.0.9, InService, running',
    });
  });

  it('waits when two members have one address', () => {
    const twice = list([...members(1, 2), member(3, { address: '10.0.0.2' })]);
    expect(decideVoters(facts(1, twice), config())).toEqual({
      kind: 'wait',
      until: 'each member has an address of its own',
      for: ['i-2 (10.0.0.2)', 'i-3 (10.0.0.2)'],
      because: '10.0.0.2 is listed for 2 members',
    });
  });

  it.each(['db-3.internal', 'fd00::3', '10.0.0.256', '10.0.0', '10.0.0.3.'])(
    'refuses the address %s',
    (address) => {
      const named = list([...members(1, 2), member(3, { address })]);
      expect(decideVoters(facts(1, named), config())).toEqual({
        kind: 'refuse',
        because: `the address of i-3 (${address}) is not an IPv4 address`,
        remedy: 'give each member its private IPv4 address: raft resolves names only once and knows no IPv6',
        exit: 'config',
      });
    },
  );
});

describe('a group that is not settled or not seen alike', () => {
  it('waits out the settle time from the last change', () => {
    const stability = { ...facts(1, three).stability, stableForMs: 4_900 };
    expect(decideVoters(facts(1, three, { stability }), config())).toMatchObject({
      kind: 'wait',
      until: 'the member list has not changed for 10 s',
      because: 'it changed 4 s ago',
    });
  });

  it('does not take the stability of another list for its own', () => {
    const stability = { digest: 'of-an-earlier-list', stableForMs: 3_600_000 };
    expect(decideVoters(facts(1, three, { stability }), config())).toMatchObject({
      because: 'it changed 0 s ago',
    });
  });

  it('names each agent that does not agree, with the reason', () => {
    const five = list(members(1, 2, 3, 4, 5), 5);
    const peers = [
      silent(2, 'timed out after 1 s'),
      answer(3, five, { digest: '0123456789abcdef' }),
      answer(4, five, { digest: '' }),
    ];
    const decision = decideVoters(facts(1, five, { peers }), config());
    expect(decision).toMatchObject({ kind: 'wait', until: '3 agents report the same member list' });
    expect(decision.kind === 'wait' && decision.for).toEqual([
      'i-2 (10.0.0.2): its agent has not answered (timed out after 1 s)',
      expect.stringMatching(
        /^i-3 \(10\.0\.0\.3\): sees another list \(digest 0123456789abcdef, here [0-9a-f]{16}\)$/,
      ),
      'i-4 (10.0.0.4): has no member list yet',
      'i-5 (10.0.0.5): its agent has not answered (not asked yet)',
    ]);
  });

  it('does not count an agent of another cluster, another incarnation or another instance', () => {
    const asked = (extra: object) =>
      decideVoters(facts(1, three, { peers: [answer(2, three, extra), silent(3)] }), config());
    const reason = (extra: object) => {
      const decision = asked(extra);
      return decision.kind === 'wait' ? decision.for[0] : decision.kind;
    };
    expect(reason({ cluster: 'billing' })).toBe('i-2 (10.0.0.2): belongs to billing/inc-1, not orders/inc-1');
    expect(reason({ incarnation: 'inc-0' })).toBe(
      'i-2 (10.0.0.2): belongs to orders/inc-0, not orders/inc-1',
    );
    expect(reason({ instance: 'i-9' })).toBe('i-2 (10.0.0.2): answered as i-9');
    expect(reason({})).toBe('claim');
  });
});

describe('what is expected', () => {
  const refusal = (expected: 'auto' | number, desired: number) => {
    const numbers = Array.from({ length: desired }, (_, i) => i + 1);
    const decision = decideVoters(facts(1, list(members(...numbers), desired)), config({ expected }));
    return decision.kind === 'refuse' ? `${decision.exit}: ${decision.because}` : decision.kind;
  };

  it('is 3, 5 or 7, and 1 only when written explicitly', () => {
    expect([3, 5, 7].map((n) => refusal('auto', n))).toEqual(['claim', 'claim', 'claim']);
    expect(refusal(1, 1)).toBe('claim');
    expect(refusal('auto', 1)).toBe(
      'refused: the group wants 1 members: a single member has no quorum, and is accepted only if cluster.expected is 1',
    );
  });

  it('is never even', () => {
    expect([2, 4, 6].map((n) => refusal('auto', n)[0])).toEqual(['r', 'r', 'r']);
    expect(refusal(4, 4)).toBe(
      'refused: cluster.expected is 4: an even number survives no more losses than one less, and can split into halves without quorum',
    );
    expect(refusal('auto', 0)).toContain('the group wants 0 members');
  });

  it('is not more than 7', () => {
    expect(refusal(9, 9)).toBe('refused: cluster.expected is 9: a cluster needs 3, 5 or 7 voters');
  });
});
