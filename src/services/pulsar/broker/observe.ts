/** Observes this host's broker, its ZooKeeper and the bookies that are registered there. */

import type { BaseFacts, ProfileInput, ServicePorts } from '../../../engine/profile/profile.ts';
import { capped } from '../../../lib/deadline.ts';
import type { CallContext } from '../../../model/call.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Canary } from '../../common/canary.ts';
import { hasServed, needsCanary, startCanaryMs } from '../../common/desired-canary.ts';
import { missingOf, observeProcess, queryOwnState } from '../../common/observe.ts';
import { askFrameLimits } from '../bookkeeper/frame-limit.ts';
import { readSettingsFiles } from '../java/defaults.ts';
import { versionOf as installedVersion } from '../java/installed-version.ts';
import { frameFor, usualMessageBytes } from '../java/message-size.ts';
import { librariesOf } from '../java/places.ts';
import { type Purpose, reach } from '../zookeeper/reach.ts';
import { serversIn, serversOf } from '../zookeeper/servers.ts';
import { keptPremises } from './announcing.ts';
import { messageCanary } from './canary.ts';
import { trialOf } from './canary-topics.ts';
import { messageBytesIn } from './desired-settings.ts';
import { observeCauses } from './observe-causes.ts';
import { brokerIn, type Observed, pathsFor } from './observed.ts';
import { type BrokerOptions, clusterOf } from './options.ts';
import { acceptsOf, type Listens, listensNames, placesOf, unitName, webPlace } from './places.ts';
import { agentToken, byNewFiles, byOwnToken, getAsAgent, isAccessDenied } from './token.ts';

type Input = ProfileInput<BrokerOptions>;

/** Timeout, ms. Shorter than the profile's own, so that a hung broker does not hide the other observations. */
const answerMs = 900;

const versionOf = async (
  { options }: Input,
  listens: Listens,
  base: BaseFacts,
  { http, files }: ServicePorts,
  ctx: CallContext,
): Promise<string> => {
  const place = webPlace(options, listens, 'brokers/version');
  const { status, body } = await getAsAgent(base, http, place, capped(ctx, answerMs));
  if (isAccessDenied(status))
    return (await installedVersion(files, placesOf(options), 'pulsar-broker')) ?? 'not told';
  if (status !== 200) throw new Error(`${place.url}: HTTP ${status}`);
  return body.trim();
};

const nameOf = (options: BrokerOptions, { identity }: BaseFacts, listens: Listens): string | undefined => {
  const address = lastKnown(identity)?.value.address;
  return address && `${address}:${acceptsOf(options) === 'secure' ? listens.tls_web_port : listens.web_port}`;
};

/** Runs the canary on this host's broker. Connected clients keep working without ZooKeeper, so this host's address is then used. */
export const ownCanary = async (
  { options }: Input,
  base: BaseFacts,
  { zookeeper, listens }: Pick<Observed, 'zookeeper' | 'listens'>,
  { lines }: ServicePorts,
  ctx: CallContext,
): Promise<Canary> => {
  const name = nameOf(options, base, listens);
  const host = lastKnown(base.identity)?.value.address;
  if (name === undefined || host === undefined)
    return { kind: 'none', because: 'this host has no address yet' };
  const tlsPort = acceptsOf(options) === 'plain' ? undefined : options.tls_port;
  const broker = brokerIn(zookeeper.nodes, name) ?? { name, host, port: options.port, tlsPort };
  return byOwnToken(options, await messageCanary(lines, broker, trialOf(base, name, zookeeper.nodes), ctx));
};

/** Observes what both plans and checks need. Never throws, unless the caller aborts. */
export const observeBroker = async (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
  purpose: Purpose = 'check',
): Promise<Observed> => {
  const { service, options, config } = input;
  const wanted = { web_port: options.web_port, tls_web_port: options.tls_web_port };
  const server = { service, unitName, path: placesOf(options).config, names: listensNames, listens: wanted };
  const { unit, settings, listens } = await observeProcess(server, base, ports, ctx);
  const written = serversIn(settings);
  const { servers } = serversOf(options.zookeeper, config, base, written);
  const [missing, { said: version, silent }, zookeeper] = await Promise.all([
    missingOf(ports.files, [options.java, placesOf(options).libraries]),
    queryOwnState(base.at, () => versionOf(input, listens, base, ports, ctx)),
    reach(ports.lines, servers, pathsFor(clusterOf(input), nameOf(options, base, listens)), ctx, purpose),
  ]);
  return { missing, unit, listens, written, version, ...(silent ? { silent } : {}), zookeeper };
};

/** As `observeBroker`, plus what the broker's files depend on. Runs the canary on a process that has not passed it yet. */
export const observe = async (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<Observed> => {
  const seen = await observeBroker(input, base, ports, ctx, 'plan');
  const isOnTrial = seen.version.kind === 'known' && needsCanary(input.service, base.state, seen.unit);
  const brief = capped(ctx, startCanaryMs);
  const places = placesOf(input.options);
  const bytes = messageBytesIn(input.options.settings);
  // A bookie that restarts may come back with its old limit. A new broker cannot wait for it: large messages may be stored.
  const frame = { bytes: frameFor(bytes), withAbsent: hasServed(input.service, base.state) };
  const [settingsFiles, frames, canary, causes] = await Promise.all([
    readSettingsFiles(ports.files, places, librariesOf(input.options, places), base.at),
    bytes > usualMessageBytes ? askFrameLimits(ports.lines, seen.zookeeper, frame, brief) : {},
    isOnTrial ? ownCanary(input, base, seen, ports, brief) : undefined,
    observeCauses(input, base, seen, ports.lines, brief),
  ]);
  const token = agentToken(base);
  const admin = { ...webPlace(input.options, seen.listens, ''), ...(token && { bearer: [token] }) };
  return {
    ...seen,
    ...causes,
    admin,
    settingsFiles,
    frames,
    premises: keptPremises(base),
    ...(canary && { canary: byNewFiles(input, base, canary) }),
  };
};
