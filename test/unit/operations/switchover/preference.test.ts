/** A switchover goes to a host that stays, and that clients reach. Without a reason it would go to i-2. */
import { describe, expect, it } from 'vitest';
import { mergeReading } from '../../../../src/cluster/members/reading.ts';
import type { Member, MemberList } from '../../../../src/model/membership.ts';
import type { Notice } from '../../../../src/model/notice.ts';
import { known, lastKnown } from '../../../../src/model/reading.ts';
import { decideMembers } from '../../../../src/operations/members/decide.ts';
import { goneMeanwhile } from '../../../../src/operations/switchover/blockers.ts';
import { decideSwitchover } from '../../../../src/operations/switchover/decide.ts';
import * as by from '../../../support/builders/mysql.ts';
import {
  following,
  plan,
  type SwitchoverCase,
  switchoverInput,
} from '../../../support/builders/switchover.ts';

const targetOf = (given: SwitchoverCase): string => {
  const decision = decideSwitchover(switchoverInput(given));
  return decision.kind === 'plan' ? decision.to.instance : decision.kind;
};
const lostIn = (minutes: number, kind: Notice['kind'] = 'event') => ({
  status: { notice: { kind, time: by.now.wall + minutes * 60_000 } },
});
/** What differs of each member, from i-1 on. */
const listOf = (changes: readonly Partial<Member>[], more: Partial<MemberList> = {}) => {
  const members = changes.map((change, i): Member => {
    const id = `i-${i + 1}`;
    return {
      id,
      address: by.addressOf(id),
      lifecycle: 'active',
      because: '',
      tags: {},
      launched: i,
      ...change,
    };
  });
  return known({ ...by.members(), members, ...more }, by.now);
};
const held = { lifecycle: 'leaving', held: true } as const;

describe('a named host whose restart is pending', () => {
  it.each([{ wants: ['mariadb.service'] }, { wants: [], scheduled: true }] as const)(
    'is refused while another has none: %o',
    (governor) => {
      const pending = { status: { governor: { well: true, ...governor } } };
      expect(decideSwitchover(switchoverInput({ target: 'i-2', told: { 'i-2': pending } }))).toMatchObject({
        kind: 'refuse',
        reasons: [
          {
            because: expect.stringContaining('a restart is pending'),
            remedy: expect.stringContaining('--to i-3'),
          },
        ],
      });
      expect(targetOf({ target: 'i-2', told: { 'i-2': pending, 'i-3': pending } })).toBe('i-2');
    },
  );
});

describe('a host with a notice', () => {
  it.each<[string, SwitchoverCase, string]>([
    [
      'comes after one that lags',
      { told: { 'i-2': lostIn(9_000), 'i-3': { server: { lagSeconds: 5 } } } },
      'i-3',
    ],
    ['comes after one with a later notice', { told: { 'i-2': lostIn(60), 'i-3': lostIn(90) } }, 'i-3'],
    ['may be named long before', { target: 'i-2', told: { 'i-2': lostIn(60) } }, 'i-2'],
    [
      'is refused when it would hand the writes back',
      { target: 'i-2', told: { 'i-2': lostIn(10) } },
      'refuse',
    ],
    [
      'is better than a primary that goes sooner',
      { told: { 'i-1': lostIn(2), 'i-2': lostIn(2), 'i-3': lostIn(10) } },
      'i-3',
    ],
    [
      'gains nothing if all go together',
      { told: { 'i-1': lostIn(15), 'i-2': lostIn(15.1), 'i-3': lostIn(14) } },
      'refuse',
    ],
    [
      'never takes over while it shuts down',
      { target: 'i-2', told: { 'i-1': lostIn(-9), 'i-2': lostIn(0, 'shutdown') } },
      'refuse',
    ],
  ])('%s', (_, given, expected) => expect(targetOf(given)).toBe(expected));

  it('stops a switchover that was planned before it began to shut down', () => {
    const cases = [{}, lostIn(0, 'shutdown'), undefined];
    const found = cases.map((told) => goneMeanwhile(plan, switchoverInput({ told: { 'i-2': told } }).facts));
    expect(found.map(([first]) => first?.because)).toEqual([
      undefined,
      'i-2 is shutting down',
      'i-2 has stopped answering',
    ]);
  });
});

describe('in an instance refresh', () => {
  it('the newest host takes the writes', () => {
    expect(targetOf({ facts: { members: listOf([held, {}, {}]) } })).toBe('i-3');
    expect(targetOf({ facts: { members: listOf([{}, {}, {}]) } })).toBe('i-2');
  });

  it('but not while a load balancer may not check it yet', () => {
    const launching = listOf([held, {}, { lifecycle: 'joining', launching: true }], { balanced: true });
    const inService = listOf([held, {}, {}], { balanced: true });
    const members = mergeReading(lastKnown(mergeReading(launching, inService, 0)), inService, 0);
    expect(targetOf({ facts: { members: launching } })).toBe('i-2');
    expect(targetOf({ facts: { members } })).toBe('i-2');
    expect(targetOf({ facts: { members, at: { ...by.now, wall: by.now.wall + 300_000 } } })).toBe('i-3');
  });

  /** As the primary's agent decides it. */
  const changeOf = (members: ReturnType<typeof listOf>, heard = ['i-2', 'i-3', 'i-4']) => {
    const { cluster, incarnation } = by.peerStatus('i-1');
    const place = (instance: string) => ({ instance, address: by.addressOf(instance) });
    const change = decideMembers({
      cluster,
      incarnation,
      members,
      at: by.now,
      self: place('i-1'),
      expected: 3,
      acknowledged: { epoch: 1, voters: 1 },
      peers: heard.map((id) => ({
        ...place(id),
        status: by.peerStatus(id, { acknowledged: 1, voters: 1 }, following),
      })),
      record: by.record({ writers: [by.writerEntry(1, 'i-1')], opened: [by.openedEntry(1)] }),
      writer: by.addressOf('i-1'),
      following: ['i-1', ...heard].map(by.addressOf),
    });
    return change && 'voter' in change ? `${change.kind} ${change.voter.instance}` : change?.kind;
  };

  it("the primary's replacement gets a fourth vote, only while a hook holds the primary and all voters answer", () => {
    expect(changeOf(listOf([held, {}, {}, {}]))).toBe('add i-4');
    expect(changeOf(listOf([{}, {}, {}, {}]))).toBe('none');
    expect(changeOf(listOf([{ lifecycle: 'leaving', draining: true }, {}, {}, {}]))).toBe('none');
    expect(changeOf(listOf([held, {}, {}, {}]), ['i-2', 'i-4'])).toBe('none');
    expect(changeOf(listOf([held, {}, {}, {}], { balanced: true }))).toBe('none');
  });

  it('a replica that the group retains gives up its vote', () => {
    expect(changeOf(listOf([{}, {}, { lifecycle: 'leaving', retained: true }, {}]), ['i-2', 'i-4'])).toBe(
      'remove i-3',
    );
  });
});
