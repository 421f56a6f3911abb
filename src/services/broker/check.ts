/**
 * The broker's health checks: queries this host's broker, its ZooKeeper and the entries there, and evaluates the answers.
 */
import type { CallContext } from '../../model/call.ts';
import { lastKnown } from '../../model/reading.ts';
import { type Judgement, timed } from '../common/judgement.ts';
import { judgeProcess } from '../common/verdicts.ts';
import { judgeVersions } from '../common/versions.ts';
import type { BaseFacts, Check, ProfileInput, ServicePorts } from '../profile.ts';
import { judgeZookeeper } from '../zookeeper/verdict-reach.ts';
import { type Health, HealthProbe } from './health.ts';
import { observe, processOf, webUrl } from './observe.ts';
import { metadataOf, type Observed } from './observed.ts';
import { type BrokerOptions, clusterOf } from './options.ts';
import { unitName } from './places.ts';
import { agentToken, barredBecause, isBarred, showing } from './token.ts';
import { type AskedBroker, answersOf, brokerHosts, judgeMessages } from './verdict-messages.ts';
import { judgeHealth, judgeMetadata, judgeStorage } from './verdicts.ts';

type Input = ProfileInput<BrokerOptions>;

/** One instance for the whole process, because it remembers which probes are still running. */
const probe = new HealthProbe();

const healthOf = async (
  url: string,
  base: BaseFacts,
  { http }: ServicePorts,
  ctx: CallContext,
): Promise<Health> => {
  const health = await probe.ask(showing(agentToken(base), http), url, base.at, ctx);
  return health.kind === 'answer' && isBarred(health.status)
    ? { kind: 'barred', because: barredBecause(base) }
    : health;
};

const versionsOf = ({ service }: Input, base: BaseFacts, { version }: Observed): Judgement =>
  judgeVersions(service, base, lastKnown(version)?.value);

/** The verdicts on one observation. Pure. */
export const judgeAll = (
  input: Input,
  base: BaseFacts,
  observed: Observed,
  health: Health,
): readonly Judgement[] => {
  const { ensemble } = input.options;
  const metadata = metadataOf(observed.zookeeper, clusterOf(input));
  return [
    judgeProcess(observed.unit, unitName),
    judgeHealth(health, metadata, ensemble),
    judgeZookeeper(observed.zookeeper),
    judgeMetadata(metadata, clusterOf(input)),
    judgeStorage(metadata, ensemble),
    versionsOf(input, base, observed),
  ];
};

export const check: Check<BrokerOptions> = (input, base, ports, ctx) =>
  timed(input.service, async () => {
    const started = processOf(input, base, ports, ctx);
    const [observed, health] = await Promise.all([
      observe(input, base, ports, ctx, started),
      started.then(({ listens }) => healthOf(webUrl(listens, 'brokers/health'), base, ports, ctx)),
    ]);
    return judgeAll(input, base, observed, health);
  });

/** Probes every registered broker from this host. A broker that is healthy on its own host may still be unreachable. */
export const cluster: Check<BrokerOptions> = (input, base, ports, ctx) =>
  timed(input.service, async () => {
    const { service, options } = input;
    const observed = await observe(input, base, ports, ctx);
    const metadata = metadataOf(observed.zookeeper, clusterOf(input));
    const hosts = brokerHosts(service, base, observed);
    const asked = (metadata?.brokers ?? []).map(async (name): Promise<AskedBroker> => {
      const health = await healthOf(`http://${name}/admin/v2/brokers/health`, base, ports, ctx);
      return { name, health, answers: answersOf(hosts, name) };
    });
    const brokers = await Promise.all(asked);
    return [
      judgeZookeeper(observed.zookeeper),
      judgeMetadata(metadata, clusterOf(input)),
      judgeStorage(metadata, options.ensemble),
      judgeMessages(metadata && brokers, hosts),
      versionsOf(input, base, observed),
    ];
  });
