/** A Pulsar cluster, or a part of one: its quorum, its bookies, its brokers, and what one more loss would do. Pure. */
import { quorumOf } from '../../membership/digest.ts';
import type { JsonObject } from '../../model/json.ts';
import type { AilingCheck } from '../../model/peer.ts';
import type { Host, Judged, OverviewInput } from './input.ts';

/** The hosts of one profile. */
interface Tier {
  readonly text: string;
  /** Undefined: that depends on hosts that are not heard. */
  readonly serves: boolean | undefined;
  /** Why the loss of one of its hosts would stop it; undefined when it would not. */
  readonly brittle: string | undefined;
}

interface Seat {
  readonly host: Host;
  readonly service: string;
  readonly told: JsonObject;
}

const seatsOf = ({ profiles }: OverviewInput, hosts: readonly Host[], profile: string): readonly Seat[] =>
  hosts.flatMap((host) =>
    Object.entries(host.services).flatMap(([service, told]) =>
      profiles[service] === profile ? [{ host, service, told }] : [],
    ),
  );

/** Undefined while its agent has not told of its checks. One of an earlier release tells only that all is well. */
const checksOf = ({ host: { status }, service }: Seat): readonly AilingCheck[] | undefined => {
  if (status?.about === undefined) return status?.governor?.well === true ? [] : undefined;
  return status.about.checkedMs === undefined
    ? undefined
    : status.about.checks.filter((c) => c.service === service);
};

/** None of its own checks fails, and the one that proves its work has passed. */
const works = (seat: Seat, proof: string): boolean =>
  checksOf(seat)?.every(
    ({ check, level, outcome }) => check !== proof && (level === 'quorum' || outcome !== 'fail'),
  ) === true;

const isUntold = (seat: Seat, proof: string): boolean =>
  checksOf(seat)?.some(({ check, outcome }) => check === proof && outcome === 'unknown') ?? true;

const enough = (up: number, untold: number, needed: number): boolean | undefined =>
  up >= needed || (up + untold >= needed ? undefined : false);

const zookeeperTier = (seats: readonly Seat[], strangers: number): Tier => {
  const sizes = seats.map(({ told }) =>
    typeof told['written'] === 'string' ? told['written'].split(' ').length : 0,
  );
  const size = Math.max(0, ...sizes) || seats.length;
  const heard = seats.filter(({ host }) => host.status !== undefined);
  const up = heard.filter(({ told }) => told['serving'] === true).length;
  return {
    text: `${up} of ${size} ZooKeeper servers serve`,
    serves: enough(up, seats.length - heard.length + strangers, quorumOf(size)),
    brittle: up > quorumOf(size) ? undefined : 'ZooKeeper would have no quorum',
  };
};

/** How many bookies a topic needs is the brokers' setting, and their check `storage` tells. */
const bookieTier = (seats: readonly Seat[], brokers: readonly Seat[], strangers: number): Tier => {
  const up = seats.filter((seat) => works(seat, 'state')).length;
  const untold = seats.filter((seat) => isUntold(seat, 'state')).length + strangers;
  const storage = brokers.flatMap((seat) => checksOf(seat) ?? []).filter(({ check }) => check === 'storage');
  return {
    text: `${up} of ${seats.length} bookies take writes`,
    serves: storage.some(({ outcome }) => outcome === 'fail') ? false : enough(up, untold, 1),
    brittle:
      up > 1 && storage.every(({ outcome }) => outcome === 'unknown')
        ? undefined
        : 'too few bookies would be left',
  };
};

const brokerTier = (seats: readonly Seat[], strangers: number): Tier => {
  const up = seats.filter((seat) => works(seat, 'health')).length;
  const untold = seats.filter((seat) => isUntold(seat, 'health')).length + strangers;
  return {
    text: `${up} of ${seats.length} brokers write and read a message`,
    serves: enough(up, untold, 1),
    brittle: up > 1 ? undefined : 'no broker would be left',
  };
};

export const pulsarProfiles = ['zookeeper', 'bookkeeper', 'broker'];

export const judgePulsar = (input: OverviewInput, hosts: readonly Host[]): Judged => {
  const [servers = [], bookies = [], brokers = []] = pulsarProfiles.map((profile) =>
    seatsOf(input, hosts, profile),
  );
  // Hosts that this agent never heard may run anything.
  const strangers = hosts.filter(
    ({ status, services }) => status === undefined && Object.keys(services).length === 0,
  ).length;
  const has = (profile: string): boolean => Object.values(input.profiles).includes(profile);
  const tiers = [
    ...(has('zookeeper') ? [zookeeperTier(servers, strangers)] : []),
    ...(has('bookkeeper') ? [bookieTier(bookies, brokers, strangers)] : []),
    ...(has('broker') ? [brokerTier(brokers, strangers)] : []),
  ];
  const counts = tiers.map(({ text }) => text).join(', ');
  const common = { rows: new Map(), problems: [] };
  if (tiers.some(({ serves }) => serves === false))
    return { ...common, serves: false, survives: false, sentence: `Clients are not served: ${counts}.` };
  if (tiers.some(({ serves }) => serves === undefined))
    return {
      ...common,
      serves: undefined,
      sentence: `Whether clients are served cannot be told from here: ${counts}.`,
    };
  const brittle = tiers.flatMap((tier) => tier.brittle ?? []);
  const loss =
    brittle.length === 0
      ? 'the loss of any one host would be survived'
      : `the loss of one host might NOT be survived: ${brittle.join(', and ')}`;
  return { ...common, serves: true, survives: brittle.length === 0, sentence: `${counts}; ${loss}.` };
};
