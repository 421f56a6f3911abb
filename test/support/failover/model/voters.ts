/**
 * Changes of the voters in the model: the agent beside raft's leader plans them with the code itself, from what it sees,
 * which may be old by now. Each new list is held to its rule with full knowledge of every disk.
 */
import * as fc from 'fast-check';
import type { VotersEntry } from '../../../../src/model/roles.ts';
import type { Instant } from '../../../../src/model/time.ts';
import { decideMembers, type MembersInput, nextList } from '../../../../src/operations/members/decide.ts';
import { quorumOf } from '../../../../src/protocol/record/digest.ts';
import { encode } from '../../../../src/protocol/record/entries.ts';
import type { MembershipChange } from '../../../../src/protocol/record/voters/change-view.ts';
import { newestVoters } from '../../../../src/protocol/record/voters/listed.ts';
import type { RoleInput } from '../../../../src/protocol/terms/types.ts';
import { addressOf } from '../../builders/mysql.ts';
import { create } from './act.ts';
import type { Event, History } from './events.ts';
import type { Host } from './host.ts';
import type { World } from './world.ts';

type Step = Extract<MembershipChange, { kind: 'add' | 'remove' }>;

export interface VotersRules {
  readonly next: (list: VotersEntry, change: Step, at: Instant, world: World) => VotersEntry;
  readonly decide: (input: MembersInput) => MembershipChange | undefined;
  /** Lists are held to their rule at once; else only what comes of them is looked at. */
  readonly judged: boolean;
}

export const votersRules: VotersRules = { next: nextList, decide: decideMembers, judged: true };

/** By disk; one that is terminated never answers again. */
const hasMajority = (world: World, { members, number }: VotersEntry): boolean => {
  const moved = members.filter(({ instance }) => {
    const host = world.hosts.find((h) => h.id === instance);
    return host?.terminated === true || (host?.disk.acknowledged?.voters ?? 0) >= number;
  });
  return moved.length >= quorumOf(members.length);
};

const judge = (world: World, made: VotersEntry): void => {
  const newest = world.store.record.voters.at(-2);
  if (newest === undefined) return;
  const lacks = (list: VotersEntry, other: VotersEntry): number =>
    other.members.filter((v) => !list.members.some(({ instance }) => instance === v.instance)).length;
  const changed = lacks(made, newest) + lacks(newest, made);
  if (changed !== 1) world.violations.push(`voters/${made.number} changes ${changed} members at once`);
  if (!hasMajority(world, newest))
    world.violations.push(`voters/${made.number} was made before voters/${newest.number} counted`);
};

const carryOut = (world: World, host: Host, list: VotersEntry, change: Step, at: Instant): void => {
  const index = world.hosts.findIndex((h) => h.id === change.voter.instance);
  if (change.where === 'raft' && change.kind === 'add') world.arbiter.peers.add(index);
  if (change.where === 'raft' && change.kind === 'remove') world.arbiter.peers.delete(index);
  if (change.where === 'raft') return;
  const next = world.rules.voters.next(list, change, at, world);
  const isMade = create(world, host, encode.voters(next));
  if (isMade && world.rules.voters.judged) judge(world, next);
};

export const changeVoters = (world: World, host: Host, input: RoleInput): void => {
  const { arbiter, roles, members, at, self } = input;
  if (world.arbiter.leader !== host.index || !world.arbiter.isSteady || arbiter?.kind !== 'known') return;
  const writer = arbiter.value.servers.find((s) => s.alive && !s.readOnly)?.address.host;
  const list = roles.kind === 'known' ? newestVoters(roles.value) : undefined;
  if (roles.kind === 'unknown' || members.kind === 'unknown' || writer === undefined || list === undefined)
    return;
  const change = world.rules.voters.decide({
    ...input,
    record: roles.value,
    members,
    expected: world.count,
    writer,
    self: { instance: self.instance, address: self.address },
    following: arbiter.value.servers.filter(({ alive }) => alive).map(({ address }) => address.host),
    raft: {
      service: 'orchestrator',
      peers: [...world.arbiter.peers].map((index) => addressOf(`i-${index + 1}`)),
    },
  });
  if (change?.kind === 'add' || change?.kind === 'remove') carryOut(world, host, list, change, at);
};

const later: readonly Event['kind'][] = [
  'host is terminated',
  'host is detached',
  'host loses the store',
  'host is cut off',
  'host loses power',
  'link breaks',
  'listener is deaf',
  'agent dies',
  'mysqld dies',
  'leader dies',
  'links are back',
  'store is back',
  'false death',
];

/** Members are replaced by spares while more befalls the hosts; the primary, host 0, is lost or cut off in the end. */
export const replacements = (): fc.Arbitrary<History> => {
  const who = fc.nat(4);
  const any = fc.record({ kind: fc.constantFrom(...later), who, other: who, after: fc.nat(15_000) });
  const leaving = (host: number) =>
    fc.record({
      kind: fc.constantFrom('host is terminated' as const, 'host is detached' as const),
      who: fc.constant(host),
      other: fc.constant(0),
      // Either in the middle of the change, or after it: EC2 is asked each 12 s.
      after: fc.oneof(fc.nat(8_000), { weight: 3, arbitrary: fc.integer({ min: 15_000, max: 24_000 }) }),
    });
  const loss = fc.record({
    kind: fc.constantFrom('host is cut off' as const, 'host loses power' as const, 'mysqld dies' as const),
    who: fc.constant(0),
    other: fc.constant(0),
    after: fc.nat(20_000),
  });
  return fc
    .tuple(
      fc.nat(),
      fc.array(any, { maxLength: 1 }),
      leaving(1),
      fc.array(any, { maxLength: 1 }),
      leaving(2),
      loss,
      fc.array(any, { maxLength: 3 }),
    )
    .map(([seed, before, first, between, second, lost, rest]) => ({
      count: 3,
      spares: 2,
      seed,
      events: [...before, first, ...between, second, lost, ...rest],
    }));
};

/**
 * The primary and a member that left and runs on hear only each other, and read no list that is new. What the others do
 * meanwhile must not make them a majority of anything.
 */
export const leftBehind = (): fc.Arbitrary<History> =>
  fc
    .tuple(fc.nat(), fc.constantFrom(1, 2), fc.integer({ min: 3_000, max: 40_000 }), fc.nat(3_000))
    .map(([seed, left, after, soon]) => {
      const other = 3 - left;
      const cuts = [other, 3, 4].flatMap((to) => [
        { kind: 'link breaks' as const, who: 0, other: to, after: 0 },
        { kind: 'link breaks' as const, who: left, other: to, after: 0 },
      ]);
      const event = { other: 0, after: 0 };
      return {
        count: 3,
        spares: 2,
        seed,
        events: [
          { ...event, kind: 'host is detached', who: left, after: soon },
          { ...event, kind: 'host loses the store', who: 0 },
          { ...event, kind: 'host loses the store', who: left, after },
          ...cuts,
        ],
      };
    });
