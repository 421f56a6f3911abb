/** Random histories for the commits of the model. */
import * as fc from 'fast-check';
import { kinds } from '../events.ts';
import { type CommitEvent, type CommitHistory, commitKinds } from './events.ts';
import type { Setting } from './world.ts';

type Kind = CommitEvent['kind'];
type Events = fc.Arbitrary<readonly CommitEvent[]>;

const pause = fc.oneof(fc.nat(1_500), fc.nat(12_000));

/** One event of these kinds. */
export const one = (
  among: readonly Kind[],
  who: fc.Arbitrary<CommitEvent['who']>,
  after = pause,
  other: fc.Arbitrary<number> = fc.constant(0),
): Events => fc.record({ kind: fc.constantFrom(...among), who, other, after }).map((event) => [event]);

const upTo = (maxLength: number, events: Events): Events =>
  fc.array(events, { maxLength }).map((found) => found.flat());

export const historiesOf = (
  setting: Partial<Setting>,
  ...parts: readonly Events[]
): fc.Arbitrary<CommitHistory> =>
  fc
    .record({
      seed: fc.nat(),
      dialect: fc.constantFrom('mariadb' as const, 'mysql' as const),
      picks: fc.constantFrom('executed' as const, 'any' as const),
      roleStore: fc.constantFrom('dynamodb' as const, 'ssm' as const),
      events: fc.tuple(...parts).map((found) => found.flat()),
    })
    .map((drawn) => ({
      count: 3,
      spares: 0,
      durability: 'lossless',
      elects: 'backstop',
      ...drawn,
      ...setting,
    }));

export const primary = fc.constant('primary' as const);

const hostLosses: readonly Kind[] = ['host loses power', 'host is terminated', 'host is cut off'];
const moves: readonly Kind[] = [...hostLosses, 'host reboots', 'mysqld dies', 'false death', 'takeover'];
const lags: readonly Kind[] = ['applier is locked', 'receiver is starved'];

const replicaOf = (count: number) => fc.integer({ min: 1, max: count - 1 });

/** A settled cluster, in which replicas may lag, loses one host: mostly its primary. */
export const singleLosses = (setting: Partial<Setting> & Pick<Setting, 'count'>) =>
  historiesOf(
    setting,
    upTo(2, one(lags, replicaOf(setting.count))),
    one(
      [...hostLosses, 'host reboots', 'mysqld dies'],
      fc.oneof({ weight: 4, arbitrary: primary }, replicaOf(setting.count)),
      fc.constant(0),
    ),
  );

/** The primary moves, or seems to, once or twice, while anything else befalls any host. */
export const troubles = (setting: Partial<Setting> & Pick<Setting, 'count'>) => {
  const host = fc.nat(setting.count + (setting.spares ?? 0) - 1);
  const among = [...kinds.filter((kind) => kind !== 'recoveries are acknowledged'), ...commitKinds, ...lags];
  const any = one(among, host, pause, host);
  const move = one(moves, primary, fc.oneof(pause, fc.nat(30_000)));
  return historiesOf(setting, upTo(3, any), move, upTo(3, any), upTo(1, move), upTo(2, any));
};

const at = (kind: Kind, who: CommitEvent['who'], after: fc.Arbitrary<number> = fc.constant(0)): Events =>
  one([kind], fc.constant(who), after);

const between = (min: number, max: number): fc.Arbitrary<number> => fc.integer({ min, max });

const loss = one(hostLosses, primary, fc.nat(600));

/** For some seconds only host 1 receives and acknowledges, and it applies nothing. */
const onlyInRelayLog = [at('applier is locked', 1), at('receiver is starved', 2, between(2_000, 8_000))];

/** The primary is lost while one relay log has the only other copy of some commits. */
export const unapplied = (setting: Partial<Setting> = {}) => historiesOf(setting, ...onlyInRelayLog, loss);

/** That replica is lost too, or its relay log is. */
export const secondLosses = (among: readonly Kind[]) =>
  historiesOf({}, ...onlyInRelayLog, one(among, fc.constant(1), fc.constant(0)), at('host loses power', 0));

/** Orchestrator does nothing, and a person promotes the replica that has less. */
export const hastyPromotions = () =>
  historiesOf(
    {},
    at('Orchestrator forgets', 0),
    ...onlyInRelayLog,
    at('host is terminated', 0, between(1_000, 14_000)),
    at('a person promotes', 2),
  );

/** Only one of five hosts receives. It is lost and leaves the voters; then the primary is lost. */
export const departures = (how: Events = at('host is terminated', 4, between(14_000, 24_000))) =>
  historiesOf(
    { count: 5 },
    at('receiver is starved', 1),
    at('receiver is starved', 2),
    at('receiver is starved', 3, between(2_000, 6_000)),
    how,
    loss,
  );

/** Only a host that is no voter receives. */
export const bystanders = () =>
  historiesOf(
    { spares: 1 },
    at('receiver is starved', 1),
    at('receiver is starved', 2, between(4_000, 9_000)),
    loss,
  );

/** Voters leave, some of them running on, and spares take their places while more befalls the hosts. */
export const replacements = (setting: Pick<Setting, 'count'>) => {
  const replica = replicaOf(setting.count + 2);
  const among = [
    ...lags,
    ...lags,
    'host loses the store',
    'agent dies',
    'mysqld dies',
    'link breaks',
  ] as const;
  const any = one(among, replica, pause, fc.nat(setting.count + 1));
  const leaving = one(['host is terminated', 'host is detached'], replicaOf(setting.count), fc.nat(30_000));
  return historiesOf(
    { ...setting, spares: 2 },
    upTo(2, any),
    leaving,
    upTo(4, any),
    one(moves, primary),
    upTo(1, any),
  );
};

/** Raft's leader changes while the hook holds its recovery. */
export const lostLeaders = () =>
  historiesOf({}, ...onlyInRelayLog, at('host loses power', 0, between(1_000, 12_000)), at('leader dies', 1));

/** A voter is detached and runs on, and its agent does not learn that it has lost its vote. */
export const unawareVoters = () =>
  historiesOf(
    { count: 5 },
    one(['host loses the store', 'agent dies'], fc.constant(4), fc.constant(0)),
    at('host is detached', 4, between(20_000, 40_000)),
    at('receiver is starved', 1),
    at('receiver is starved', 2),
    at('receiver is starved', 3, between(2_000, 6_000)),
    loss,
  );

/** A vetoed takeover has put one replica below the other. The primary is lost after the agents have had a few passes. */
export const chains = (setting: Partial<Setting>) =>
  historiesOf(setting, at('takeover', 0, between(4_000, 8_000)), loss);

/** The primary is gone for good. The only replica with its last commits says so, and loses its relay log before it applied them. */
export const lostAfterDraining = () =>
  historiesOf(
    {},
    ...onlyInRelayLog,
    at('host is terminated', 0, between(6_000, 20_000)),
    at('host reboots', 1),
  );

/** One primary after the other is lost, often before the last one has rejoined or a replica has its timeline. */
export const successions = (setting: Partial<Setting> & Pick<Setting, 'count'>) => {
  const round = [
    upTo(2, one([...lags, 'host reboots', 'mysqld dies'], fc.nat(setting.count - 1), fc.nat(1_500))),
    one(
      ['host is cut off', 'host is cut off', 'host reboots', 'mysqld dies', 'takeover'],
      primary,
      between(2_000, 20_000),
    ),
    at('links are back', 0, pause),
  ];
  return historiesOf(setting, ...round, ...round, ...round, ...round);
};

/** The primary restarts, and is then lost. Only a replica that receives nothing has heard of its new timeline. */
export const deadEnds = () =>
  historiesOf(
    {},
    at('receiver is starved', 1, between(2_000, 4_000)),
    at('host is cut off', 2),
    at('mysqld dies', 0, between(5_000, 30_000)),
    at('host loses power', 0),
    at('links are back', 1),
  );

/** The successor's server is lost just as the old primary comes back with commits that it never acknowledged. */
export const returns = () =>
  historiesOf(
    {},
    at('host is cut off', 0, between(12_000, 20_000)),
    upTo(1, one([...lags, 'host reboots'], replicaOf(3), fc.nat(1_500))),
    one(['mysqld dies', 'host reboots'], primary, fc.nat(3_000)),
    at('links are back', 0, pause),
  );

const outages: readonly Kind[] = ['host loses power', 'host is cut off', 'host reboots', 'mysqld dies'];

/** Of five hosts one is lost, and then another: mostly the primary. */
export const twoLosses = (setting: Partial<Setting>, apart: fc.Arbitrary<number>, first = fc.nat(4)) => {
  const kinds = ['host loses power', 'host is cut off'] as const;
  return historiesOf(
    { count: 5, ...setting },
    one(kinds, first, apart),
    one(kinds, fc.oneof(primary, primary, fc.nat(4)), fc.constant(0)),
  );
};

/** Of five hosts the primary is cut off. Around its successor's first write more befalls the others, and then the successor is lost. */
export const lostSuccessors = (setting: Partial<Setting> = {}) => {
  const among = [...lags, 'agent dies', 'link breaks', 'links are back', 'store stands still'] as const;
  return historiesOf(
    { count: 5, ...setting },
    at('host is cut off', 0, between(6_000, 12_000)),
    upTo(4, one(among, fc.nat(4), fc.nat(1_000), fc.nat(4))),
    one(['host loses power', 'host is cut off'], primary, fc.nat(3_000)),
    upTo(1, at('links are back', 0)),
  );
};

/** A replica has left the in-sync set, and is back without its relay log when commits already wait for want of the other. */
export const neededReturns = () =>
  historiesOf(
    {},
    at('host is cut off', 2, between(12_000, 20_000)),
    at('mysqld dies', 2),
    at('links are back', 1),
    at('host loses power', 1, fc.constant(1_000)),
  );

/** A replica is away for a while, and returns without its relay log just as the primary is lost. */
export const lateReturns = (setting: Partial<Setting> = {}) =>
  historiesOf(
    setting,
    at('host is cut off', 2, between(12_000, 20_000)),
    at('host reboots', 2),
    at('host loses power', 0, fc.nat(3_000)),
    at('links are back', 1),
  );

/** Replicas leave the in-sync set and return, while others receive little and agents change their release. Then hosts are lost. */
export const comingsAndGoings = (
  setting: Partial<Setting> & Pick<Setting, 'count'>,
  more: readonly Kind[] = [],
) => {
  const replica = replicaOf(setting.count);
  const round = [
    upTo(2, one([...lags, ...more], replica, fc.nat(1_500))),
    one(
      ['host is cut off', 'host is cut off', 'host reboots', 'mysqld dies', 'agent dies'],
      replica,
      between(2_000, 12_000),
    ),
    upTo(
      1,
      one(
        ['listener is deaf', 'receiver is starved', 'link breaks', ...more],
        replica,
        fc.nat(1_500),
        fc.nat(setting.count - 1),
      ),
    ),
    at('links are back', 0, fc.nat(5_000)),
  ];
  return historiesOf(
    setting,
    ...round,
    ...round,
    upTo(1, one(outages, replica, fc.nat(600))),
    one(outages, primary, fc.nat(600)),
  );
};

const starved = [1, 2, 3].map((who) => at('receiver is starved', who));

/** Only one of five hosts receives. It is cut off, and later the primary is lost. */
export const soleReceivers = () =>
  historiesOf(
    { count: 5 },
    ...starved,
    at('applier is locked', 1, between(2_000, 4_000)),
    at('host is cut off', 4, between(8_000, 12_000)),
    loss,
  );

/** A replica that has left the set is back with its agent dead, and alone receives. Then it is lost with the primary. */
export const unnoticedReturns = () =>
  historiesOf(
    { count: 5 },
    at('listener is deaf', 4),
    at('host is cut off', 4, between(10_000, 14_000)),
    ...starved,
    at('agent dies', 4),
    at('links are back', 0, between(1_000, 3_000)),
    at('host loses power', 4),
    loss,
  );

/** The agents are ordered to switch over just before each event, a takeover included. */
export const amidSwitchovers = (all: fc.Arbitrary<CommitHistory>): fc.Arbitrary<CommitHistory> =>
  all.map((history) => ({
    ...history,
    events: history.events.flatMap((event) => [
      { ...event, kind: 'the agents switch over' as const, after: event.after % 1_200 },
      event,
    ]),
  }));
