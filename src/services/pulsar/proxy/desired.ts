/** The desired state of a proxy. It is level-triggered, and stops at the first thing that cannot be observed yet. Pure. */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { known, lastKnown } from '../../../model/reading.ts';
import type { SampleHost } from '../../../model/sample-host.ts';
import type { DesiredStage, FileWant, UnitWant, Want } from '../../../model/want.ts';
import type { Canary } from '../../common/canary.ts';
import { servedStages, untilServing } from '../../common/desired-canary.ts';
import { groundwork } from '../../common/desired-ground.ts';
import { listensStages } from '../../common/desired-listens.ts';
import { runningUnit } from '../../common/desired-stage.ts';
import type { Settings } from '../../common/options.ts';
import { waitFor } from '../../common/wants.ts';
import { baseOf } from '../java/desired-defaults.ts';
import { stageOf } from '../java/desired-stage.ts';
import { brokersMessageBytes, usualMessageBytes } from '../java/message-size.ts';
import { idleWait } from '../waits.ts';
import { incomplete, sampleServers, serversOf } from '../zookeeper/servers.ts';
import { renderFiles } from './desired-files.ts';
import type { Observed } from './observed.ts';
import { type ProxyOptions, reservedBecause } from './options.ts';
import { placesOf, unitName } from './places.ts';
import { noBroker } from './verdicts.ts';

type Input = ProfileInput<ProxyOptions>;

/** An idle wait, because the brokers may need a restart to come back, and get a turn only while this host is well. */
const untilBroker = (because: string): Want => idleWait('a broker serves', ['the brokers'], because);

/**
 * One broker is enough to prove the settings: another may be restarting. A proxy opens its web port some time after the
 * binary one, and clients that look topics up by HTTP need both.
 */
const canaryOf = ({ tried, webProblem }: Observed): Canary | undefined => {
  const all = tried?.routes.map(({ message }) => message) ?? [];
  const best = all.find(({ kind }) => kind === 'done') ?? all[0];
  return best === undefined || 'because' in best || webProblem === undefined
    ? best
    : { kind: 'refused', because: `its web port does not answer: ${webProblem}` };
};

const untilPassed = (observed: Observed): readonly Want[] => {
  const waits = untilServing('the proxy serves clients', unitName, canaryOf(observed));
  const { routes = [], direct = new Map<string, Canary>() } = observed.tried ?? {};
  const isHeldUp =
    routes.every(({ lookup }) => lookup.kind !== 'none') &&
    [...direct.values()].every((canary) => 'because' in canary);
  return waits.length > 0 && isHeldUp ? [untilBroker('none takes a message, also without the proxy')] : waits;
};

const messageSize = (config: Input['config']): Settings => {
  const bytes = brokersMessageBytes(config) ?? 0;
  return bytes > usualMessageBytes ? { maxMessageSize: bytes } : {};
};

const wantsOf = ({ service, options, config }: Input, facts: Facts, observed: Observed): readonly Want[] => {
  const self = lastKnown(facts.identity)?.value;
  if (self === undefined)
    return [waitFor('barrier', 'the identity of this host is known', ['identity'], 'it was never read')];
  const { first, defaults } = baseOf(service, observed.settingsFiles, placesOf(options), reservedBecause);
  const ground = [...groundwork(placesOf(options), []), ...first];
  const found = options.brokers ? undefined : serversOf(options.zookeeper, config, facts, observed.written);
  const unfinished = found && incomplete(found);
  if (unfinished !== undefined) return [...ground, unfinished];
  const { memoryBytes } = facts.host;
  const files = renderFiles({
    options,
    cluster: config.cluster.name,
    base: { ...defaults, ...messageSize(config) },
    memoryBytes,
    servers: found?.servers ?? [],
    address: self.address,
    hasBookies: Object.values(config.services).some(({ profile }) => profile === 'bookkeeper'),
  });
  const runs = observed.unit.kind === 'known' && observed.unit.value.active === 'active';
  const lack = noBroker(observed.brokers);
  const rule: Pick<UnitWant, 'restart' | 'restartBecause'> =
    lack === undefined
      ? {
          restart: 'governed',
          restartBecause: 'clients must reconnect, so proxies restart one host at a time',
        }
      : { restart: 'held', restartBecause: 'without a broker, its new settings could not be tried' };
  const unit = runningUnit(unitName, files, rule, 'the proxy');
  if (lack !== undefined) return [...ground, ...files, ...(runs ? [unit] : []), untilBroker(lack)];
  const started = waitFor('local', 'the proxy runs', [unitName], 'it was just started');
  return [...ground, ...files, unit, ...(runs ? untilPassed(observed) : [started])];
};

/** `<service>` is ready when a message has gone through its proxy since the start, and its web port has answered. */
export const desired = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const { service } = input;
  const canary = canaryOf(observed);
  const answers = canary !== undefined && canary.kind !== 'none';
  return [
    stageOf(input, facts, observed.missing, wantsOf(input, facts, observed)),
    ...(answers
      ? listensStages(service, facts.state, observed.unit, observed.listens, known(canary, facts.at))
      : []),
    ...servedStages(service, observed.unit, canary),
  ];
};

/** Renders the proxy's files for a sample host. */
export const render = (
  { options, config }: Input,
  { host, identity, voters }: SampleHost,
): readonly FileWant[] =>
  renderFiles({
    options,
    cluster: config.cluster.name,
    base: messageSize(config),
    memoryBytes: host.memoryBytes,
    servers: options.brokers ? [] : sampleServers(options.zookeeper, config, voters),
    address: identity.address,
  });
