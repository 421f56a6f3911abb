/** The desired state of a bookie. It is level-triggered, and stops at the first thing that cannot be observed yet. Pure. */

import { leavingBecause } from '../../../cluster/lifecycle/leaving.ts';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import type { Identity } from '../../../model/membership.ts';
import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { SampleHost } from '../../../model/sample-host.ts';
import type { DesiredStage, FileWant, Want } from '../../../model/want.ts';
import { servedStages, untilServing } from '../../common/desired-canary.ts';
import { groundwork } from '../../common/desired-ground.ts';
import { type Hang, hangOf, hungStages, restartWhenHung } from '../../common/desired-hung.ts';
import { listensStages } from '../../common/desired-listens.ts';
import { onceWants } from '../../common/desired-once.ts';
import { refuse, waitFor } from '../../common/desired-steps.ts';
import { type Volumes, volumeOwnership, writeMarkers } from '../../common/desired-volumes.ts';
import type { Marker } from '../../common/marker.ts';
import type { Settings } from '../../common/options.ts';
import { baseOf } from '../java/desired-defaults.ts';
import { stageOf } from '../java/desired-stage.ts';
import { bookieReport } from '../reports.ts';
import { incomplete, sampleServers, serversOf } from '../zookeeper/servers.ts';
import { untilReached } from '../zookeeper/verdict-reach.ts';
import { ledgerViewOf } from './copies/view.ts';
import { cookieRefusal, cookieRepairs } from './desired-cookie.ts';
import { drainedBecause, drainWants, stayWants } from './desired-drain.ts';
import { renderFiles, shellCommand } from './desired-files.ts';
import { firewallPackage, firewallStages, withDefaultUsers } from './desired-firewall.ts';
import { lostStages } from './desired-lost.ts';
import { mountRefusal, mountStages } from './desired-mounts.ts';
import { rackStages } from './desired-rack.ts';
import { recoveryStages } from './desired-recovery.ts';
import { baseSettings } from './desired-settings.ts';
import { restartStages, unitWant } from './desired-unit.ts';
import { doubtStages, restartWhenDamaged } from './doubt/desired.ts';
import { holderWants, isHolding } from './holders.ts';
import { keptStages } from './kept/desired.ts';
import { type BookieVolume, bookieIdOf, bookieOn, type Observed } from './observed.ts';
import { type BookkeeperOptions, reservedBecause } from './options.ts';
import { placesOf, unitName, volumesOf } from './places.ts';
import { isRegistered, type Registry, registryOf } from './registry.ts';
import { holdingRecovery, rootHoldStages } from './restart-hold.ts';
import { usualStatsProvider } from './stats-provider.ts';

/** Whether a host has bookie data. Its agent knows if the data was moved away; without its report, the role record decides. */
const hasData = (service: string, { roles, peers }: Pick<Facts, 'roles' | 'peers'>, id: string): boolean =>
  bookieReport.anyAge(peerStatus({ peers }, id), service).holds ?? isHolding(service, roles, id);

/**
 * Decides whether BookKeeper's metadata may be initialised. It may not if bookies hold data from other metadata.
 * Called when ZooKeeper has no metadata. Undefined if this really is a new cluster.
 */
const metadataObjection = (
  service: string,
  facts: Pick<Facts, 'roles' | 'members' | 'peers'>,
  { instance }: Identity,
  volumes: readonly BookieVolume[],
): Want | undefined => {
  const own = volumes.filter(({ cookie }) => cookie !== undefined).map(({ path }) => path);
  if (own.length > 0)
    return refuse(
      `${own.join(', ')} has the data of a bookie, and ZooKeeper has no metadata of BookKeeper: it is another ensemble, or has lost its data`,
      "check that the option zookeeper names the right ensemble; lost data comes back only with ZooKeeper's own volumes; if the bookies' data is not needed, stop hostkeel-bookkeeper and move it away on each host",
    );
  // A new host in a group with a wrong option would be the first to begin.
  const others = (lastKnown(facts.members)?.value.members ?? [])
    .filter(({ id, lifecycle }) => id !== instance && lifecycle !== 'gone' && hasData(service, facts, id))
    .map(({ id }) => id);
  if (others.length === 0) return undefined;
  const because =
    'these hosts have bookie data whose metadata is not in this ZooKeeper: check that the option zookeeper names the right ensemble; if that data is not needed, move it away on these hosts too';
  return waitFor('barrier', 'the metadata of BookKeeper is in ZooKeeper', others, because);
};

type Input = ProfileInput<BookkeeperOptions>;

/** A blank directory that no cookie lists is new, not lost. */
const isNew = ({ path, cookie, marker }: BookieVolume, all: readonly BookieVolume[]): boolean =>
  cookie === undefined &&
  marker.kind === 'absent' &&
  !all.some((other) => other.cookie?.directories.includes(path) === true);

const volumesIn = (all: readonly BookieVolume[], main: BookieVolume): Volumes => {
  const used = all.some(({ cookie }) => cookie !== undefined);
  const others = all.filter((volume) => volume !== main && !(used && isNew(volume, all)));
  const remedy = (path: string): string => `mount the volume with that data at ${path}`;
  return { main, others, used, remedy };
};

interface Known {
  readonly self: Identity;
  readonly volumes: readonly BookieVolume[];
  readonly marker: Marker;
  readonly base: Settings;
}

/** After the start: waits until the bookie answers, is registered in ZooKeeper, and stores. */
const afterStart = (
  { state, listens, ended, canary }: Observed,
  id: string,
  registry: Registry,
): readonly Want[] => {
  if (state.kind === 'unknown') {
    const because = ended === undefined ? state.because : `the bookie exited: ${ended}`;
    return [waitFor('local', `the bookie answers on port ${listens.http_port}`, [unitName], because)];
  }
  if (isRegistered(id, registry)) return untilServing('the bookie stores an entry', unitName, canary);
  const because = 'it runs; after a crash its last registration has to expire first';
  return [waitFor('local', `${id} is registered in ZooKeeper`, [unitName], because)];
};

/** A bookie that is still registered in ZooKeeper serves its clients, so it is not hung even if its HTTP port does not answer. */
const hangIn = (input: Input, { unit, silent, volumes, zookeeper: { nodes } }: Observed): Hang => {
  const id = bookieOn(volumes);
  const isGone = nodes !== undefined && id !== undefined && !isRegistered(id, registryOf(nodes));
  return hangOf(input, unit, silent === true && isGone);
};

const metadataWants = (
  { service, options }: Input,
  facts: Facts,
  self: Identity,
  volumes: readonly BookieVolume[],
  { metadata, known }: Registry,
): readonly Want[] => {
  const objection = metadata === 'absent' ? metadataObjection(service, facts, self, volumes) : undefined;
  if (objection !== undefined) return [objection];
  if (metadata === 'half' && known.length > 0) {
    return [
      refuse(
        '/ledgers in ZooKeeper has lost its LAYOUT, and bookies have data that depends on it',
        'put the node back with the ZooKeeper shell, as another cluster of the same version has it',
      ),
    ];
  }
  const { user } = placesOf(options);
  const until = 'the metadata of BookKeeper is in ZooKeeper';
  // `initnewcluster` fails if metadata exists. Its last step creates a znode that every tool also creates if it is missing. So
  // `listledgers` completes an interrupted initialisation, and then has no ledgers to list.
  const command =
    metadata === 'half'
      ? { subject: 'complete-metadata', argv: shellCommand(options, 'listledgers') }
      : { subject: 'initnewcluster', argv: shellCommand(options, 'initnewcluster') };
  return onceWants({ service, until, ...command, user }, facts, self);
};

const withIdentity = (input: Input, facts: Facts, observed: Observed, at: Known): readonly Want[] => {
  const { service, options, config } = input;
  const { self, volumes, marker, base } = at;
  const found = serversOf(options.zookeeper, config, facts, observed.written);
  const unfinished = incomplete(found);
  if (unfinished !== undefined) return [unfinished];
  const { servers } = found;
  const id = bookieIdOf(marker);
  const seen = { ...facts, service, view: ledgerViewOf(input, facts, observed) };
  const { memoryBytes } = facts.host;
  const { user, libraries } = placesOf(options);
  const statsProvider = observed.statsProviders[libraries] ?? null;
  const files = renderFiles({
    options: withDefaultUsers(input, observed),
    base,
    memoryBytes,
    servers,
    bookieId: id,
    address: self.address,
    statsProvider,
  });
  const unit = unitWant(seen, id, volumes, files);
  const { nodes } = observed.zookeeper;
  const runs = observed.unit.kind === 'known' && observed.unit.value.active === 'active';
  if (nodes === undefined) {
    const because = 'without ZooKeeper a bookie cannot start, and a running bookie takes no new ledgers';
    const wait = untilReached(observed.zookeeper, because, runs);
    return [...files, ...(runs ? [unit] : []), wait];
  }
  const registry = registryOf(nodes, id);
  if (registry.metadata !== 'there')
    return [...files, ...metadataWants(input, facts, self, volumes, registry)];
  const repairs = runs ? [] : cookieRepairs(service, user, volumes, registry);
  if (repairs.length > 0) return repairs;
  const leaving = leavingBecause(facts, self);
  const drained = drainedBecause(facts, leaving, volumes, registry);
  if (drained !== undefined) return [...files, { ...unit, running: false, because: drained }];
  const refusal = runs ? undefined : cookieRefusal(id, volumes, registry);
  if (refusal !== undefined) return [refusal];
  const noted = holderWants(service, facts, self, id);
  if (noted.length > 0) return [...files, ...noted];
  const unmarked = volumes.filter((volume) => volume.marker.kind === 'absent').map(({ path }) => path);

  const mending = restartWhenDamaged(unit, input, facts, observed, registry);
  return [
    ...writeMarkers({ service, user }, unmarked, marker, 'a further directory of the same bookie'),
    ...files,
    leaving === undefined
      ? restartWhenHung(holdingRecovery(mending, input, facts, observed, id), hangIn(input, observed), facts)
      : { ...unit, restart: 'held', restartBecause: leaving },
    ...(leaving === undefined
      ? [...stayWants(input, facts, observed, id), ...afterStart(observed, id, registry)]
      : drainWants(input, facts, observed, id, leaving)),
  ];
};

const wantsOf = (input: Input, facts: Facts, observed: Observed): readonly Want[] => {
  const { service, options, config } = input;
  const places = placesOf(options);
  const self = lastKnown(facts.identity)?.value;
  const incarnation = lastKnown(facts.members)?.value.incarnation;
  if (self === undefined || incarnation === undefined)
    return [waitFor('barrier', 'this host knows its cluster', ['the member list'], 'it was never read')];
  if (observed.volumes.kind === 'unknown')
    return [
      waitFor('local', 'the data directories can be read', volumesOf(options), observed.volumes.because),
    ];
  const volumes = observed.volumes.value;
  const [main] = volumes;
  if (main === undefined) return [];
  const unmounted = mountRefusal(service, facts, volumes);
  if (unmounted !== undefined) return [unmounted];
  const owner = { service, cluster: config.cluster.name, incarnation, self, user: places.user, facts };
  const ownership = volumeOwnership(owner, volumesIn(volumes, main));
  const ground = [...groundwork(places, volumesOf(options)), ...firewallPackage(options)];
  if (ownership.kind === 'not') return [...ground, ...ownership.wants];
  const { first, ...installed } = baseOf(service, observed.settingsFiles, places, reservedBecause);
  const hasData = volumes.some(({ cookie }) => cookie !== undefined);
  const base = baseSettings(input, installed, hasData);
  return [
    ...ground,
    ...first,
    ...withIdentity(input, facts, observed, { self, volumes, marker: ownership.marker, base }),
  ];
};

/** `<service>` is ready when clients find its bookie, and it has stored an entry since its start. */
export const desired = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => [
  stageOf(input, facts, observed.missing, wantsOf(input, facts, observed)),
  ...hungStages(hangIn(input, observed), facts),
  ...listensStages(input.service, facts.state, observed.unit, observed.listens, observed.state),
  ...servedStages(input.service, observed.unit, observed.canary),
  ...restartStages(input, observed.unit),
  ...firewallStages(input, observed),
  ...doubtStages(input, facts, observed),
  ...recoveryStages(input, facts, observed),
  ...rootHoldStages(input, facts, observed),
  ...rackStages(input, facts, observed),
  ...lostStages(input, facts, observed),
  ...keptStages(input, facts, observed),
  ...mountStages(input.service, facts, observed.volumes),
];

/** Renders the bookie's files for a sample host. */
export const render = (
  { options, config }: Input,
  { host, identity, voters }: SampleHost,
): readonly FileWant[] =>
  renderFiles({
    options,
    base: baseSettings({ options, config }, {}, false),
    memoryBytes: host.memoryBytes,
    servers: sampleServers(options.zookeeper, config, voters),
    bookieId: bookieIdOf({ volume: 'placeholder' }),
    address: identity.address,
    statsProvider: usualStatsProvider,
  });
