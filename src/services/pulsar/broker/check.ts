/**
 * The broker's health checks: queries this host's broker, its ZooKeeper and the entries there, and evaluates the answers.
 */

import type { BaseFacts, Check, ProfileInput, ServicePorts } from '../../../engine/profile/profile.ts';
import type { CallContext } from '../../../model/call.ts';
import { lastKnown } from '../../../model/reading.ts';
import { CanaryRepeater, type TimedCanary } from '../../common/canary-repeater.ts';
import { type CheckVerdict, timed } from '../../common/check-verdict.ts';
import { unlessSlow, withDelay } from '../../common/verdict-delay.ts';
import { processStartVerdict } from '../../common/verdict-start.ts';
import { versionsVerdict } from '../../common/versions.ts';
import { type Stored, storeCanaries } from '../bookkeeper/canary.ts';
import { checkSettings } from '../java/settings.ts';
import { checkTenants } from '../tenants/check.ts';
import { readMore } from '../zookeeper/reach.ts';
import { evaluateZookeeper } from '../zookeeper/verdict-reach.ts';
import { evaluateAcknowledgements, gapsPremise, worstGaps } from './acknowledgements.ts';
import { keepPremises } from './announcing.ts';
import { messageCanary } from './canary.ts';
import { trialOf } from './canary-topics.ts';
import { checkExpiry } from './check-expiry.ts';
import { checkOwners } from './check-owners.ts';
import { checkOwnTopics, evaluateSurveys, surveyAll } from './check-topics.ts';
import { ensemblesIn, listNamespaces } from './namespaces.ts';
import { observeBroker, ownCanary } from './observe.ts';
import { brokerIn, brokerPath, metadataOf, type Observed } from './observed.ts';
import { type BrokerOptions, clusterOf } from './options.ts';
import { keysIn, placesOf, unitName } from './places.ts';
import { configuredPremises } from './premises.ts';
import { byOwnToken, deniedBecause } from './token.ts';
import { type AskedBroker, answersOf, brokerHosts, evaluateMessages } from './verdict-messages.ts';
import {
  type BrokerDependencies,
  dependencyFault,
  evaluateEnsembles,
  evaluateHealth,
  evaluateMetadata,
  evaluateNamespaces,
  evaluateStorage,
  mayBeSlow,
} from './verdicts.ts';

type Input = ProfileInput<BrokerOptions>;

const dependenciesOf = (input: Input, { zookeeper }: Observed, stored: Stored): BrokerDependencies => ({
  metadata: metadataOf(zookeeper, clusterOf(input)),
  stored,
  ensemble: input.options.ensemble,
});

const tryBookies = (
  input: Input,
  { at }: BaseFacts,
  { zookeeper }: Observed,
  { lines }: ServicePorts,
  ctx: CallContext,
): Promise<Stored> => {
  const writable = metadataOf(zookeeper, clusterOf(input))?.bookies.writable ?? [];
  return storeCanaries({ lines, read: readMore(lines, zookeeper, ctx) }, writable, at.wall, ctx);
};

const versionsOf = ({ service }: Input, base: BaseFacts, { version }: Observed): CheckVerdict =>
  versionsVerdict(service, base, lastKnown(version)?.value);

const readNamespaces = async (
  input: Input,
  base: BaseFacts,
  { zookeeper }: Observed,
  { files, lines }: ServicePorts,
  ctx: CallContext,
) => {
  const read = readMore(lines, zookeeper, ctx);
  const namespaces = await listNamespaces(read, zookeeper.nodes);
  const { stored, verdicts } = await checkTenants(input, base, { read, files }, { zookeeper, namespaces });
  return {
    orphaned: namespaces?.orphaned,
    inUse: namespaces?.used.filter((name) => !namespaces.orphaned.includes(name)),
    policies: stored,
    ensembles: stored && ensemblesIn(stored),
    tenants: verdicts,
  };
};

const repeater = new CanaryRepeater();

/** The verdicts on one observation. `orphaned` is absent if ZooKeeper did not list all namespaces. Pure. */
export const evaluateAll = (
  input: Input,
  base: BaseFacts,
  observed: Observed,
  canary: TimedCanary,
  stored: Stored = new Map(),
  orphaned?: readonly string[],
): readonly CheckVerdict[] => {
  const dependencies = dependenciesOf(input, observed, stored);
  return [
    processStartVerdict(observed.unit, unitName),
    withDelay(evaluateHealth(canary, dependencies, deniedBecause(base)), canary.delay),
    evaluateZookeeper(observed.zookeeper),
    evaluateMetadata(dependencies.metadata, clusterOf(input)),
    orphaned === undefined
      ? evaluateNamespaces(dependencies.metadata?.orphaned, 'public/default, if it has topics,')
      : evaluateNamespaces(orphaned, 'each namespace with topics'),
    withDelay(
      evaluateStorage(dependencies),
      canary.delay === 'late' && mayBeSlow(dependencies) ? 'late' : undefined,
    ),
    versionsOf(input, base, observed),
  ];
};

/** Checks this host's broker. The bookies are probed only to find the cause of a failed canary. */
export const check: Check<BrokerOptions> = (input, base, ports, ctx) =>
  timed(input.service, async () => {
    const observed = await observeBroker(input, base, ports, ctx);
    // Reading the jar takes this process's time, so it is done while the broker works.
    const [canary, { orphaned, inUse, policies, ensembles, tenants }, settings, topics, owners] =
      await Promise.all([
        repeater.ask(base.host.machineId, ports.lines, (lines) =>
          ownCanary(input, base, observed, { ...ports, lines }, ctx),
        ),
        readNamespaces(input, base, observed, ports, ctx),
        checkSettings(ports.files, placesOf(input.options), keysIn, input.options.settings),
        checkOwnTopics({ base, lines: ports.lines, ctx }, observed),
        checkOwners(input.service, { base, lines: ports.lines, ctx }, observed),
      ]);
    const isHeldUp = canary.kind === 'hangs' || canary.kind === 'refused';
    const stored = isHeldUp ? await tryBookies(input, base, observed, ports, ctx) : undefined;
    const gaps = gapsPremise(topics.gaps);
    // What ZooKeeper did not answer is not mended.
    if (policies !== undefined)
      keepPremises(base, [
        ...configuredPremises(input.options, policies),
        ...(gaps === undefined ? [] : [gaps]),
      ]);
    return [
      ...evaluateAll(input, base, observed, canary, stored, orphaned),
      evaluateEnsembles(dependenciesOf(input, observed, new Map()), ensembles),
      // On a broker that is slow or held up, any topic looks stuck.
      ...(isHeldUp || canary.delay !== undefined ? [] : topics.verdicts),
      ...evaluateAcknowledgements(topics.gaps),
      ...checkExpiry(input, base, ports.lines, observed, inUse),
      ...owners,
      ...settings,
      ...tenants,
    ];
  });

/** Tries every registered broker from this host. A broker that is healthy on its own host may still be unreachable. */
export const cluster: Check<BrokerOptions> = (input, base, ports, ctx) =>
  timed(input.service, async () => {
    const observed = await observeBroker(input, base, ports, ctx);
    const read = readMore(ports.lines, observed.zookeeper, ctx);
    const names = metadataOf(observed.zookeeper, clusterOf(input))?.brokers ?? [];
    const hosts = brokerHosts(input.service, base, observed);
    const nodes = await read({ data: names.map(brokerPath) });
    const asked = names.map(async (name): Promise<AskedBroker> => {
      const trial = trialOf(base, name, observed.zookeeper.nodes);
      const canary = await messageCanary(ports.lines, brokerIn(nodes, name), trial, ctx);
      return { name, canary: byOwnToken(input.options, canary), answers: answersOf(hosts, name) };
    });
    const [brokers, topics, stored, { orphaned, ensembles, tenants }] = await Promise.all([
      Promise.all(asked),
      surveyAll({ base, lines: ports.lines, ctx }, nodes, names),
      tryBookies(input, base, observed, ports, ctx),
      readNamespaces(input, base, observed, ports, ctx),
    ]);
    const dependencies = dependenciesOf(input, observed, stored);
    const hindrances = { denied: deniedBecause(base), cause: dependencyFault(dependencies) };
    const orSlow = (verdict: CheckVerdict, isLate: boolean): CheckVerdict =>
      isLate && verdict.outcome === 'fail' ? unlessSlow(base, withDelay(verdict, 'late')) : verdict;
    const hangs = brokers.some(({ canary }) => canary.kind === 'hangs');
    return [
      evaluateZookeeper(observed.zookeeper),
      evaluateMetadata(dependencies.metadata, clusterOf(input)),
      evaluateNamespaces(orphaned, 'each namespace with topics'),
      orSlow(evaluateStorage(dependencies), mayBeSlow(dependencies)),
      evaluateEnsembles(dependencies, ensembles),
      orSlow(evaluateMessages(dependencies.metadata && brokers, hosts, hindrances), hangs),
      ...evaluateSurveys(dependencies.metadata && topics, hindrances),
      ...evaluateAcknowledgements(worstGaps(topics.map(([, { gaps }]) => gaps))),
      ...tenants,
      versionsOf(input, base, observed),
    ];
  });
