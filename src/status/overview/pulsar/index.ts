/** A Pulsar cluster, or a part of one: its quorum, its bookies, its brokers, and what one more loss would do. Pure. */

import { defaultCopies } from '../../../cluster/reports/ledgers.ts';
import { isCheck, type PulsarCheck } from '../../../cluster/reports/pulsar-checks.ts';
import { isFreshStatus } from '../../../model/report.ts';
import { quorumOf } from '../../../protocol/record/digest.ts';
import type { ClusterEvaluation, Host, OverviewInput, ZoneRisk } from '../input.ts';
import { arePlaced, crowded } from '../zones.ts';
import { copiesIn, openLedgersIn, riskToCopies, unreadableText } from './copies.ts';
import { inCausalOrder, sharedCauses } from './order.ts';
import { premisesOf } from './premises.ts';
import { restartsOf, rollOf } from './restarts.ts';
import { outdatedServers, strandedClients, untoldServers } from './server-lists.ts';
import {
  answersLate,
  checksOf,
  hasExited,
  isBroken,
  isDelayed,
  nouns,
  type PulsarServer,
  pulsarProfiles,
  pulsarServersOf,
  works,
} from './servers.ts';

const mostNamed = 3;

/** The namespaces in which a check has this outcome, if any. */
const namespacesWith = (
  brokers: readonly PulsarServer[],
  check: PulsarCheck,
  outcome: string,
): string | undefined => {
  const found = brokers
    .flatMap((server) => checksOf(server) ?? [])
    .filter((one) => isCheck(one, check) && one.outcome === outcome);
  if (found.length === 0) return undefined;
  const names = [...new Set(found.flatMap(({ parts = [] }) => parts))].toSorted();
  return `${names.slice(0, mostNamed).join(', ') || 'a namespace'}${names.length > mostNamed ? ' and more' : ''}`;
};

const losses = new Map<PulsarCheck, string>([
  ['namespaces', 'lost policies'],
  ['ensembles', 'too few bookies'],
  ['topics', 'stuck topics'],
  ['quotas', 'a full backlog quota'],
]);

/** Names the namespaces whose clients fail while others are served: a sentence with a trailing space, or nothing. */
const lostParts = (brokers: readonly PulsarServer[]): string => {
  const lost = [...losses].flatMap(([check, words]) => {
    const names = namespacesWith(brokers, check, 'fail');
    return names === undefined ? [] : [`${names} (${words})`];
  });
  return lost.length === 0 ? '' : `Clients fail in ${lost.join(' and in ')}. `;
};

/** Names the dead brokers that ZooKeeper still lists: a sentence with a trailing space, or nothing. */
const deadOwners = (brokers: readonly PulsarServer[]): string => {
  const names = namespacesWith(brokers, 'owners', 'degraded');
  return names === undefined
    ? ''
    : `Topics still belong to a broker that does not answer (${names}), and their clients wait. `;
};

/** One thing that the loss of a host puts to the test. */
interface Redundancy {
  /** It would survive. Undefined: that depends on what an agent has yet to report. */
  readonly survives: boolean | undefined;
  /** Why it would not. */
  readonly brittle: string;
  /** What has yet to be reported. */
  readonly unreported: string;
}

/** The hosts of one profile. */
interface Tier extends Redundancy {
  readonly profile: string;
  readonly text: string;
  /** Undefined: that depends on unreachable hosts. */
  readonly serves: boolean | undefined;
}

/** Hosts that may run anything, because this agent never got their status. */
interface UnknownHosts {
  readonly all: number;
  /** Those whose agents answer, and are in their first cycle. */
  readonly starting: number;
}

const isStarting = ({ status }: Host): boolean =>
  status?.about !== undefined && status.about.checkedMs === undefined;

const enough = (up: number, unreported: number, needed: number): boolean | undefined =>
  up >= needed || (up + unreported >= needed ? undefined : false);

const lateText = (allServers: readonly PulsarServer[]): string => {
  const late = allServers.filter((server) => answersLate(server) && !isBroken(server)).length;
  return late === 0 ? '' : ` (${late} slow)`;
};

/** `isUsed`: a broker delivers. A server that is only late then counts as serving, unless another says that there is no quorum. */
const zookeeperTier = (
  allServers: readonly PulsarServer[],
  unknownHosts: UnknownHosts,
  isUsed: boolean,
): Tier => {
  const sizes = allServers.map(({ published }) => published.written?.split(' ').length ?? 0);
  const size = Math.max(0, ...sizes) || allServers.length;
  const reachable = allServers.filter(({ host }) => host.status !== undefined);
  const away = reachable.filter((server) => server.published.serving !== true || hasExited(server));
  const up = reachable.length - away.length;
  const starting = away.filter(({ host }) => isStarting(host)).length + unknownHosts.starting;
  const isDenied = up === 0 && away.some(({ published }) => published.quorum === false);
  const late = isDenied ? 0 : away.filter(({ published }) => published.late).length;
  const unreported = allServers.length - reachable.length + unknownHosts.all + away.filter(hasExited).length;
  const survives = enough(up, starting + late, quorumOf(size) + 1);
  const outdated = survives === false ? [] : outdatedServers(allServers).map(({ host }) => host.name);
  const untold = survives === true ? untoldServers(allServers).map(({ host }) => host.name) : [];
  return {
    profile: 'zookeeper',
    text: `${up} of ${size} ZooKeeper servers serve${late === 0 ? '' : ` (${late} more slow)`}`,
    serves: (isUsed && up + late >= quorumOf(size)) || enough(up, unreported + late, quorumOf(size)),
    survives: outdated.length === 0 && survives && (untold.length === 0 || undefined),
    brittle:
      outdated.length === 0
        ? 'ZooKeeper would have no quorum'
        : `ZooKeeper has an old list of servers on ${outdated.join(', ')}`,
    unreported:
      untold.length === 0
        ? 'whether enough ZooKeeper servers serve'
        : `which list of servers ZooKeeper has on ${untold.join(', ')}`,
  };
};

/** `late`: servers without a result whose agents answer, so that they are no loss. */
const countOf = (
  allServers: readonly PulsarServer[],
  writeCheck: 'store' | 'health',
  unknownHosts: UnknownHosts,
) => {
  const unreported = allServers.filter((server) => works(server, writeCheck) === undefined);
  return {
    up: allServers.filter((server) => works(server, writeCheck)).length,
    unreported: unreported.length + unknownHosts.all,
    late:
      unreported.filter((server) => server.host.status !== undefined && !hasExited(server)).length +
      unknownHosts.starting,
  };
};

/** How many bookies a topic needs. The brokers of other groups are not known. */
const ensembleOf = ({ configured = [] }: OverviewInput): number =>
  Math.max(
    1,
    ...configured.flatMap(({ profile, options }) =>
      profile === 'broker' ? [Number(options['ensemble'] ?? defaultCopies)] : [],
    ),
  );

/** The brokers' check `storage` reports missing bookies. It passes in a cluster that has just `ensemble` of them. */
const bookieTier = (
  allServers: readonly PulsarServer[],
  brokers: readonly PulsarServer[],
  unknownHosts: UnknownHosts,
  ensemble: number,
): Tier => {
  const { up, unreported, late } = countOf(allServers, 'store', unknownHosts);
  const storage = brokers
    .flatMap((server) => checksOf(server) ?? [])
    .filter((one) => isCheck(one, 'storage') && !isDelayed(one));
  // Brokers count the bookies that ZooKeeper lists, and those that store nothing are among them.
  const isStalled = allServers.some(
    (server) =>
      hasExited(server) || checksOf(server)?.some((one) => isCheck(one, 'store') && one.outcome === 'fail'),
  );
  const spare =
    !isStalled && storage.every(({ outcome }) => outcome === 'unknown') && enough(up, late, ensemble + 1);
  const wide =
    namespacesWith(brokers, 'ensembles', 'degraded') ?? namespacesWith(brokers, 'ensembles', 'fail');
  const isUncounted = (server: PulsarServer): boolean =>
    checksOf(server)?.some((one) => isCheck(one, 'storage', 'ensembles') && one.outcome === 'unknown') ??
    true;
  const uncounted = brokers.length > 0 && brokers.every(isUncounted);
  return {
    profile: 'bookkeeper',
    text: `${up} of ${allServers.length} bookies take writes${lateText(allServers)}`,
    serves: storage.some(({ outcome }) => outcome === 'fail') ? false : enough(up, unreported, 1),
    survives: wide === undefined && (spare === true && uncounted ? undefined : spare),
    brittle: `too few bookies would be left${spare === false ? '' : ` for ${wide}`}`,
    unreported: 'whether a bookie can be spared',
  };
};

const brokerTier = (allServers: readonly PulsarServer[], unknownHosts: UnknownHosts): Tier => {
  const { up, unreported, late } = countOf(allServers, 'health', unknownHosts);
  return {
    profile: 'broker',
    text: `${up} of ${allServers.length} brokers write and read a message${lateText(allServers)}`,
    serves: enough(up, unreported, 1),
    survives: enough(up, late, 2),
    brittle: 'no broker would be left',
    unreported: 'whether a second broker works',
  };
};

const ledgerRedundancy = (bookies: readonly PulsarServer[]): Redundancy => {
  const risk = riskToCopies(bookies);
  return {
    survives: risk === undefined ? undefined : risk === false,
    brittle: risk || '',
    unreported: 'whether every ledger has its copies',
  };
};

/** For a ZooKeeper that has a server to spare. */
const clientRedundancy = (servers: readonly PulsarServer[], clients: readonly PulsarServer[]): Redundancy => {
  const stranded = strandedClients(servers, clients).map(
    ({ host, profile }) => `the ${nouns[profile]} on ${host.name}`,
  );
  return {
    survives: stranded.length === 0,
    brittle: `at most one living ZooKeeper server is known to ${stranded.join(', ')}`,
    unreported: '',
  };
};

/** For a cluster that has a bookie to spare by the policies of its namespaces. A topic may have its own. */
const topicRedundancy = (bookies: readonly PulsarServer[]): Redundancy => {
  const wide = openLedgersIn(bookies, 'wide');
  return {
    survives: wide === undefined,
    brittle: `too few bookies would be left for ${wide?.topic ?? 'an open ledger'}`,
    unreported: '',
  };
};

/** What a busy or hung agent has reported may be long past. */
const reportRedundancy = (allServers: readonly PulsarServer[]): Redundancy => {
  const stale = allServers.filter(({ host }) => !isFreshStatus(host.status)).map(({ host }) => host.name);
  return {
    survives: stale.length === 0 || undefined,
    brittle: '',
    unreported: `the present state of ${[...new Set(stale)].join(', ')}`,
  };
};

/** Whether a serving cluster would survive the loss of one host. */
const lossOf = (
  tiers: readonly Redundancy[],
  counts: string,
): Pick<ClusterEvaluation, 'survives' | 'sentence' | 'problems'> => {
  const brittle = tiers.flatMap((tier) => (tier.survives === false ? [tier.brittle] : []));
  if (brittle.length > 0) {
    const sentence = `${counts}; the loss of one host might NOT be survived: ${brittle.join(', and ')}.`;
    return { survives: false, sentence, problems: [] };
  }
  const unreported = tiers.flatMap((tier) => (tier.survives === undefined ? [tier.unreported] : []));
  if (unreported.length === 0)
    return {
      survives: true,
      sentence: `${counts}; the loss of any one host would be survived.`,
      problems: [],
    };
  return {
    sentence: `${counts}; whether the loss of one host would be survived is not known yet.`,
    problems: [
      {
        severity: 'unknown',
        because: `the agents have not yet reported ${unreported.join(', nor ')}`,
        remedy: 'agent status --watch # they report it in their next cycle',
      },
    ],
  };
};

const zoneRisksOf = (input: OverviewInput, hosts: readonly Host[]): readonly ZoneRisk[] | undefined => {
  const hasUnknownHost = hosts.some(({ services }) => Object.keys(services).length === 0);
  if (hosts.length < 2 || !arePlaced(hosts) || hasUnknownHost) return undefined;
  const running = (profile: string) => pulsarServersOf(input, hosts, profile).map(({ host }) => host);
  const option = (of: string, name: string) =>
    input.configured?.find(({ profile }) => profile === of)?.options[name];
  const servers = running('zookeeper');
  const bookies = running('bookkeeper');
  const tooFew = crowded(bookies, Number(option('broker', 'ensemble') ?? defaultCopies), 'bookies');
  // Without racks, a zone with as many bookies as a message has copies may hold them all.
  const copies = Number(option('broker', 'write_quorum') ?? defaultCopies);
  const isBlind =
    option('bookkeeper', 'racks') === 'off' || option('bookkeeper', 'layout') === 'apache' || copies < 2;
  const together = crowded(isBlind ? bookies : [], bookies.length - copies + 1, 'bookies').map((risk) => ({
    ...risk,
    because: `${risk.because}, which may hold all copies of a message`,
    remedy:
      copies < 2
        ? 'set write_quorum of the broker to 2 or more'
        : 'set racks: zone in the options of bookkeeper',
  }));
  return [
    ...crowded(servers, quorumOf(servers.length), 'ZooKeeper servers'),
    ...(tooFew.length > 0 ? tooFew : together),
    ...crowded(running('broker'), 1, 'brokers').map(({ zone }) => ({
      zone,
      because: `no broker runs outside ${zone}`,
      remedy: 'run a broker in another zone',
    })),
  ];
};

const serviceOf = (
  tiers: readonly Tier[],
  others: readonly Redundancy[],
  brokers: readonly PulsarServer[],
): Pick<ClusterEvaluation, 'serves' | 'survives' | 'sentence' | 'problems'> => {
  const counts = tiers.map(({ text }) => text).join(', ');
  if (tiers.some(({ serves }) => serves === false))
    return { serves: false, survives: false, sentence: `Clients are not served: ${counts}.`, problems: [] };
  if (tiers.some(({ serves }) => serves === undefined))
    return {
      serves: undefined,
      sentence: `Whether clients are served is unknown to this host: ${counts}.`,
      problems: [],
    };
  return {
    serves: true,
    ...lossOf([...tiers, ...others], `${deadOwners(brokers)}${lostParts(brokers)}${counts}`),
  };
};

export const evaluatePulsar = (input: OverviewInput, hosts: readonly Host[]): ClusterEvaluation => {
  const [servers = [], bookies = [], brokers = []] = pulsarProfiles.map((profile) =>
    pulsarServersOf(input, hosts, profile),
  );
  const blank = hosts.filter(({ services }) => Object.keys(services).length === 0);
  const starting = blank.filter(isStarting).length;
  const unknownHosts = {
    starting,
    all: starting + blank.filter(({ status }) => status === undefined).length,
  };
  const has = (profile: string): boolean => Object.values(input.profiles).includes(profile);
  const isUsed = brokers.some((server) => works(server, 'health'));
  const tiers = [
    ...(has('zookeeper') ? [zookeeperTier(servers, unknownHosts, isUsed)] : []),
    ...(has('bookkeeper') ? [bookieTier(bookies, brokers, unknownHosts, ensembleOf(input))] : []),
    ...(has('broker') ? [brokerTier(brokers, unknownHosts)] : []),
  ];
  const allServers = [...servers, ...bookies, ...brokers];
  const hasSpare = (profile: string): boolean =>
    tiers.some((tier) => tier.profile === profile && tier.survives === true);
  const { broken, warnings } = premisesOf(bookies, brokers);
  const others = [
    ledgerRedundancy(bookies),
    ...(hasSpare('zookeeper') ? [clientRedundancy(servers, [...bookies, ...brokers])] : []),
    ...(hasSpare('bookkeeper') ? [topicRedundancy(bookies)] : []),
    ...broken.map((brittle) => ({ survives: false, brittle, unreported: '' })),
    reportRedundancy(allServers),
  ];
  const service = serviceOf(tiers, others, brokers);
  const restarts = restartsOf(input, allServers);
  const copies = copiesIn(bookies);
  const lost = tiers.find(({ serves }) => serves === false)?.profile;
  return {
    ...service,
    sentence: `${unreadableText(copies)}${service.sentence}${rollOf(input, allServers)}`,
    problems: [...restarts.problems, ...sharedCauses(allServers), ...service.problems],
    remarks: restarts.remarks,
    warnings,
    rows: new Map(),
    writerless: true,
    zoneRisks: zoneRisksOf(input, hosts),
    arrange: (findings) => inCausalOrder(input, { allServers, lost }, findings),
  };
};
