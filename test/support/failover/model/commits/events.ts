/** What befalls the commits of the model besides all that befalls its hosts, and how such a history is played. */

import { quorumOf } from '../../../../../src/protocol/record/digest.ts';
import { decidePromotion } from '../../../../../src/protocol/succession/promotion/decide.ts';
import { orderSwitchover } from '../election.ts';
import { befall, type Event } from '../events.ts';
import { PostgresqlWorld } from '../postgresql/world.ts';
import { befallRoot, isRootKind, type RootKind } from '../roots.ts';
import { stepMs } from '../world.ts';
import { afterPowerLoss, type Member, startReplication, stopReplication } from './database.ts';
import type { Failing } from './orchestrator.ts';
import { type CommitRules, CommitWorld, type Setting } from './world.ts';

export const commitKinds = [
  'applier is locked',
  'receiver is starved',
  /** By a person: STOP REPLICA, START REPLICA. */
  'replication is restarted',
  'durability is changed',
  'a person promotes',
  'a person promotes and gives up',
] as const;

export interface CommitEvent {
  readonly kind:
    | Event['kind']
    | 'the agents switch over'
    | RootKind
    | (typeof commitKinds)[number]
    | `Orchestrator ${Failing}`;
  /** `primary`: whoever the record names by then. */
  readonly who: number | 'primary';
  readonly other: number;
  readonly after: number;
}

export interface CommitHistory extends Setting {
  readonly events: readonly CommitEvent[];
}

const promote = (world: CommitWorld, member: Member, givesUp: 'all' | readonly []): void => {
  if (!member.powered || !member.agent.alive || !member.server.up) return;
  const role = world.roleOf(member);
  const plan = role && decidePromotion({ ...role, unproved: true }, { givesUp });
  if (plan?.kind !== 'plan') return;
  const promotion = { epoch: plan.epoch - 1, givesUp: plan.givesUp.map(({ set }) => set) };
  member.agent.ordered = { promotion, unproved: true };
};

const powerLosses: readonly CommitEvent['kind'][] = [
  'host reboots',
  'host loses power',
  'host is terminated',
];

export const befallCommits = (world: CommitWorld, { kind, who, other, after }: CommitEvent): void => {
  const holder = world.store.record.writers.at(-1)?.holder.instance;
  const member = who === 'primary' ? world.members.find(({ id }) => id === holder) : world.members[who];
  if (member === undefined || member.terminated) return;
  if (isRootKind(kind)) {
    befallRoot(world, member, kind);
    return;
  }
  switch (kind) {
    case 'applier is locked':
      member.db.lockedUntil = world.now + 40_000;
      break;
    case 'receiver is starved':
      member.db.starvedUntil = world.now + 40_000;
      break;
    case 'replication is restarted':
      if (!member.server.up) break;
      stopReplication(member);
      startReplication(member);
      break;
    case 'durability is changed':
      world.option = world.option === 'lossless' ? 'async' : 'lossless';
      break;
    case 'Orchestrator is silent':
    case 'Orchestrator does nothing':
    case 'Orchestrator never ends a recovery':
    case 'Orchestrator has unknown analyses':
      world.arbiter.failing = kind.replace('Orchestrator ', '') as Failing;
      break;
    case 'the agents switch over':
      orderSwitchover(world, member);
      break;
    case 'a person promotes':
      promote(world, member, []);
      break;
    case 'a person promotes and gives up':
      promote(world, member, 'all');
      break;
    default:
      befall(world, { kind, who: member.index, other, after });
      if (powerLosses.includes(kind) && !member.agent.alive && !member.server.up) afterPowerLoss(member);
  }
};

/** Runs until a client's commit succeeds on the primary of the highest epoch; false if none does in that time. */
export const commitsAgain = (world: CommitWorld, ms: number): boolean => {
  const since = world.now;
  const { books, store } = world;
  const isDone = (): boolean =>
    books.last !== undefined &&
    books.last.at > since &&
    books.last.epoch === store.record.writers.at(-1)?.epoch;
  while (!isDone() && world.now < since + ms && world.violations.length === 0) world.run(stepMs);
  return isDone();
};

/** Ends at the first violation. `prepare` is called before the first step. */
export const play = (
  history: CommitHistory,
  rules?: CommitRules,
  prepare: (world: CommitWorld) => void = () => undefined,
): CommitWorld => {
  const world =
    history.dialect === 'postgresql' ? new PostgresqlWorld(history) : new CommitWorld(history, rules);
  prepare(world);
  world.run(2_000);
  for (const event of history.events) {
    befallCommits(world, event);
    world.run(event.after);
  }
  return world;
};

/** Nothing is broken any more, but for what was terminated. No person touches Orchestrator. */
export const heal = (world: CommitWorld): void => {
  world.cut.clear();
  world.store.cut.clear();
  world.store.away = false;
  for (const member of world.members)
    Object.assign(member, { powered: !member.terminated, deaf: false, detached: false });
};

/** What the agents ask a person to do. */
export const refusals = (world: CommitWorld): readonly string[] =>
  world.members
    .filter(({ powered, server }) => powered && server.up)
    .flatMap((member) => world.refusalsOf(member));

const hasMajority = (voters: readonly Member[]): boolean =>
  voters.filter(({ terminated }) => !terminated).length >= quorumOf(voters.length);

/** An agent refuses with a remedy, or a majority is lost for good. */
export const needsPerson = (world: CommitWorld): boolean => {
  const { members, store, arbiter } = world;
  const listed = store.record.voters.at(-1)?.members.map(({ instance }) => instance) ?? [];
  return (
    refusals(world).length > 0 ||
    !hasMajority(members.filter(({ id }) => listed.includes(id))) ||
    !hasMajority(members.filter(({ index }) => arbiter.peers.has(index)))
  );
};

/** A person acknowledges all recoveries, and promotes the server with the most transactions whatever that gives up. */
export const lastResort = (world: CommitWorld): void => {
  for (const recovery of world.arbiter.recoveries) recovery.acknowledged = true;
  const [best] = world.members
    .filter(({ terminated, index }) => !terminated && world.arbiter.peers.has(index))
    .toSorted((a, b) => b.server.executed.size - a.server.executed.size);
  if (best !== undefined) promote(world, best, 'all');
};
