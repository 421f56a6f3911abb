/** The desired state of a broker. It is level-triggered, and stops at the first thing that cannot be observed yet. Pure. */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import type { Identity } from '../../../model/membership.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { SampleHost } from '../../../model/sample-host.ts';
import type { DesiredStage, FileWant, UnitWant, Want } from '../../../model/want.ts';
import { hasServed, servedStages, untilServing } from '../../common/desired-canary.ts';
import { groundwork } from '../../common/desired-ground.ts';
import { type Hang, hangOf, hungStages, restartWhenHung } from '../../common/desired-hung.ts';
import { listensStages } from '../../common/desired-listens.ts';
import { onceWants } from '../../common/desired-once.ts';
import { runningUnit, sideStage } from '../../common/desired-stage.ts';
import { waitFor } from '../../common/wants.ts';
import type { Registry } from '../bookkeeper/registry.ts';
import { baseOf } from '../java/desired-defaults.ts';
import { stageOf } from '../java/desired-stage.ts';
import { givenIn } from '../security/given.ts';
import { idleWait } from '../waits.ts';
import { incomplete, type Server, sampleServers, serversOf } from '../zookeeper/servers.ts';
import { untilReached } from '../zookeeper/verdict-reach.ts';
import { announceRedelivery } from './announcing.ts';
import { canaryNamespace, canaryPolicies, lacksCanaryNamespace } from './canary-topics.ts';
import { adminCall } from './desired-call.ts';
import { initialiseCommand, renderFiles } from './desired-files.ts';
import { mendingStages } from './desired-mending.ts';
import { needsRollback, refusalStages, whileWithdrawn } from './desired-refusal.ts';
import { baseSettings, messageSizeStages, saferSettings, withinFrames } from './desired-settings.ts';
import { type Metadata, metadataOf, type Observed } from './observed.ts';
import { type BrokerOptions, clusterOf, reservedBecause } from './options.ts';
import { placesOf, unitName } from './places.ts';
import { isAt } from './verdict-messages.ts';

type Input = ProfileInput<BrokerOptions>;

const timeoutMs = 30_000;

/**
 * Whether to create the canary's namespace. Without it the canary uses the heartbeat topic, which shows only that the agent
 * has access.
 */
const needsNamespace = ({ service }: Input, { state }: Facts, { zookeeper, canary }: Observed): boolean =>
  lacksCanaryNamespace(zookeeper.nodes) &&
  (canary === undefined ? hasServed(service, state) : canary.kind === 'done' || 'why' in canary);

const untilPassed = (input: Input, facts: Facts, observed: Observed): readonly Want[] =>
  observed.canary !== undefined && needsNamespace(input, facts, observed)
    ? [
        waitFor(
          'local',
          `the namespace ${canaryNamespace} exists`,
          [`${input.service}/canary`],
          'the broker is tested on a topic there',
        ),
      ]
    : untilServing(
        'the broker takes and delivers a message',
        unitName,
        observed.canary,
        needsRollback(input.service, facts, observed),
      );

/** The stage has timed out, and this start has still not taken a message. */
const hasFailedCanary = ({ service }: Input, { state }: Facts, { canary }: Observed): boolean =>
  canary !== undefined && 'because' in canary && (state.stages[service]?.failures ?? 0) > 0;

/** Creates the namespace of the canary, and decides when a broker's start has passed. */
const canaryStages = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const { service } = input;
  const { admin, version, zookeeper } = observed;
  if (!needsNamespace(input, facts, observed)) return servedStages(service, observed.unit, observed.canary);
  const cluster = clusterOf(input);
  if (admin === undefined || version.kind === 'unknown' || !metadataOf(zookeeper, cluster)?.initialised)
    return [];
  const name = `${service}/canary`;
  const creation = adminCall(admin, {
    id: `${name}/api.call/namespace`,
    method: 'PUT',
    path: `namespaces/${canaryNamespace}`,
    body: canaryPolicies(cluster),
    timeoutMs,
    // Another host was first.
    accept: [409],
    because: 'brokers are tested on the topics of this namespace',
  });
  return [sideStage({ service, name, timeoutMs }, [creation])];
};

/**
 * Holds restarts while ZooKeeper or bookies are missing: a restart would fix nothing, and lose the broker's memory state.
 */
const restartRule = (
  { ensemble }: BrokerOptions,
  metadata: Metadata | undefined,
  hasFailed: boolean,
): Pick<UnitWant, 'restart' | 'restartBecause' | 'inUse'> => {
  const held = (restartBecause: string) => ({ restart: 'held', restartBecause }) as const;
  if (metadata === undefined) return held('ZooKeeper does not serve, and the broker cannot start without it');
  if (metadata.bookies.writable.length < ensemble) return held('too few bookies take writes');
  // If two brokers have the same bad setting, neither would get a turn for the correction.
  if (hasFailed)
    return { restart: 'free', inUse: true, restartBecause: 'it has taken no message since its start' };
  return {
    restart: 'governed',
    restartBecause: 'topics move to other brokers, so brokers restart one host at a time',
  };
};

/** A broker that is still registered in ZooKeeper is alive. If its port does not answer, it may be waiting for other services. */
const hangIn = (input: Input, { identity }: Facts, { unit, silent, zookeeper }: Observed): Hang => {
  const address = lastKnown(identity)?.value.address;
  const brokers = metadataOf(zookeeper, clusterOf(input))?.brokers;
  const isGone =
    address !== undefined && brokers !== undefined && !brokers.some((name) => isAt(name, address));
  return hangOf(input, unit, silent === true && isGone);
};

const untilBookies = (ensemble: number, { writable, readOnly, known }: Registry): readonly Want[] => {
  if (writable.length >= ensemble) return [];
  const away = known.filter((name) => !writable.includes(name));
  const more = `${ensemble - writable.length} more bookies`;
  const whom = away.length === 0 ? [more] : away;
  const because = `${writable.length} do, ${readOnly.length} are read-only, and a topic is spread over ${ensemble}`;
  // Idle wait: bookies apply the settings that fix full disks in turns, and would otherwise wait for this host to be well.
  return [idleWait(`${ensemble} bookies take writes`, whom, because)];
};

/** What must be there before the first start. */
const beforeStart = (
  input: Input,
  facts: Facts,
  self: Identity,
  servers: readonly Server[],
  { bookies, initialised }: Metadata,
): readonly Want[] => {
  const { service, options } = input;
  if (bookies.metadata !== 'there')
    return [waitFor('barrier', 'BookKeeper has its metadata', ['the bookies'], 'the bookies create it')];
  if (initialised) return untilBookies(options.ensemble, bookies);
  const cluster = clusterOf(input);
  const once = {
    service,
    until: `the metadata of ${cluster} is in ZooKeeper`,
    subject: 'initialize-cluster-metadata',
    argv: initialiseCommand({ options, cluster, servers, address: self.address }),
    user: placesOf(options).user,
  };
  return onceWants(once, facts, self);
};

const wantsOf = (input: Input, facts: Facts, observed: Observed): readonly Want[] => {
  const { options, config } = input;
  const self = lastKnown(facts.identity)?.value;
  if (self === undefined)
    return [waitFor('barrier', 'the identity of this host is known', ['identity'], 'it was never read')];
  const found = serversOf(options.zookeeper, config, facts, observed.written);
  const ground = groundwork(placesOf(options), []);
  const unfinished = incomplete(found);
  if (unfinished !== undefined) return [...ground, unfinished];
  const { servers } = found;
  const { memoryBytes } = facts.host;
  const cluster = clusterOf(input);
  const { first, ...installed } = baseOf(
    input.service,
    observed.settingsFiles,
    placesOf(options),
    reservedBecause,
  );
  const files = renderFiles({
    options: withinFrames(options, observed),
    base: { ...baseSettings(options, installed), ...saferSettings(options) },
    cluster,
    memoryBytes,
    servers,
    address: self.address,
  });
  const metadata = metadataOf(observed.zookeeper, cluster);
  const runs = observed.unit.kind === 'known' && observed.unit.value.active === 'active';
  const hasFailed = hasFailedCanary(input, facts, observed) || needsRollback(input.service, facts, observed);
  const rule = restartRule(options, metadata, hasFailed);
  const beforeRestart = announceRedelivery(input.service, facts, observed.premises, 'the broker restarts');
  const wanted = {
    ...runningUnit(unitName, files, rule, 'the broker'),
    ...(beforeRestart.length > 0 && { beforeRestart }),
  };
  const withdrawn = whileWithdrawn(wanted, input.service, facts, observed);
  if (withdrawn !== undefined) return [...ground, ...withdrawn];
  const unit = restartWhenHung(wanted, hangIn(input, facts, observed), facts);
  const base = [...ground, ...first, ...files, ...(runs ? [unit] : [])];
  if (metadata === undefined) {
    const because =
      'without ZooKeeper a broker cannot start, and a running broker serves only the topics it has loaded';
    return [...base, untilReached(observed.zookeeper, because, runs)];
  }
  const before = beforeStart(input, facts, self, servers, metadata);
  if (before.length > 0) return [...base, ...before];
  const { version, listens } = observed;
  const hasTls = givenIn(options).posture.accepts.broker !== undefined;
  const until = `the broker answers on port ${hasTls ? listens.tls_web_port : listens.web_port}`;
  return [
    ...base,
    ...(runs ? [] : [unit]),
    ...(version.kind === 'known' ? [] : [waitFor('local', until, [unitName], version.because)]),
    ...untilPassed(input, facts, observed),
  ];
};

/** `<service>` is ready when its broker answers, has enough writable bookies, and has delivered a message since its start. */
export const desired = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const wants = wantsOf(input, facts, observed);
  return [
    stageOf(input, facts, observed.missing, wants),
    ...refusalStages(wants, input.service, facts, observed),
    ...mendingStages(input.service, facts, observed),
    ...hungStages(hangIn(input, facts, observed), facts),
    ...listensStages(input.service, facts.state, observed.unit, observed.listens, observed.version),
    ...canaryStages(input, facts, observed),
    ...messageSizeStages(input, observed),
  ];
};

/** Renders the broker's files for a sample host. */
export const render = (input: Input, { host, identity, voters }: SampleHost): readonly FileWant[] =>
  renderFiles({
    options: input.options,
    cluster: clusterOf(input),
    memoryBytes: host.memoryBytes,
    servers: sampleServers(input.options.zookeeper, input.config, voters),
    address: identity.address,
  });
