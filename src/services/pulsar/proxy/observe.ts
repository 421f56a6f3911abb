/** Observes this host's proxy and the brokers behind it. */

import type { BaseFacts, ProfileInput, ServicePorts } from '../../../engine/profile/profile.ts';
import type { HttpRequest } from '../../../host/http/port.ts';
import { capped } from '../../../lib/deadline.ts';
import { parseJson } from '../../../lib/json.ts';
import { messageOf } from '../../../lib/message.ts';
import type { CallContext } from '../../../model/call.ts';
import { lastKnown } from '../../../model/reading.ts';
import { canaryMs } from '../../common/canary.ts';
import { needsCanary, startCanaryMs } from '../../common/desired-canary.ts';
import { missingOf, observeProcess } from '../../common/observe.ts';
import { type Broker, messageCanary } from '../broker/canary.ts';
import { brokerIn, brokerPath, brokersPath } from '../broker/observed.ts';
import { webPlaceAt } from '../broker/places.ts';
import { agentToken, getAsAgent, isAccessDenied } from '../broker/token.ts';
import { readSettingsFiles } from '../java/defaults.ts';
import { versionOf } from '../java/installed-version.ts';
import { librariesOf } from '../java/places.ts';
import { givenIn } from '../security/given.ts';
import { acceptsOn } from '../security/posture.ts';
import { type Purpose, reach, readMore } from '../zookeeper/reach.ts';
import { type Server, serversIn, serversOf } from '../zookeeper/servers.ts';
import { type Caller, type Entrance, routeThrough } from './canary.ts';
import {
  type Listed,
  type Observed,
  type OpenPorts,
  openPortsOf,
  type Route,
  type Tried,
} from './observed.ts';
import type { ProxyOptions } from './options.ts';
import { keysIn, listensNames, placesOf, unitName } from './places.ts';

/** What each step of an observation needs. */
export interface ProxyContext {
  readonly input: ProfileInput<ProxyOptions>;
  readonly base: BaseFacts;
  readonly ports: ServicePorts;
  readonly ctx: CallContext;
}

/** Timeout, ms. It leaves time for the canary of a new process. */
const listMs = 700;

const callerOf = (base: BaseFacts): Caller => ({ wall: base.at.wall, token: agentToken(base) });

const speaksTls = (options: ProxyOptions): boolean => givenIn(options).posture.speaks.includes('broker');

/** Asks this host's proxy. Returns the HTTP status, or why there is none. */
export const askWeb = (
  { input, base, ports, ctx }: ProxyContext,
  { listens, accepts }: Observed,
  path: string,
): Promise<number | string> => {
  const place = webPlaceAt(input.options, { ...listens, host: '127.0.0.1' }, accepts !== 'plain', path);
  return getAsAgent(base, ports.http, place, capped(ctx, canaryMs)).then(({ status }) => status, messageOf);
};

const askNamed = async (
  { base, ports, ctx }: ProxyContext,
  place: Pick<HttpRequest, 'url' | 'trust'>,
): Promise<Listed> => {
  try {
    const { status, body } = await getAsAgent(base, ports.http, place, capped(ctx, listMs));
    if (isAccessDenied(status)) return { kind: 'barred' };
    const names = status === 200 ? parseJson(body) : undefined;
    return Array.isArray(names)
      ? { kind: 'listed', names: names.map(String).toSorted() }
      : { kind: 'unknown', because: `${place.url} lists no brokers: HTTP ${status}` };
  } catch (error) {
    return { kind: 'unknown', because: messageOf(error) };
  }
};

const findBrokers = async (
  context: ProxyContext,
  written: readonly Server[],
  purpose: Purpose,
): Promise<Pick<Observed, 'brokers' | 'zookeeper'>> => {
  const { input, base, ports, ctx } = context;
  const named = input.options.brokers;
  if (named !== undefined) {
    const place = webPlaceAt(input.options, named, speaksTls(input.options), '/admin/v2/brokers');
    return { brokers: await askNamed(context, place) };
  }
  const { servers } = serversOf(input.options.zookeeper, input.config, base, written);
  const zookeeper = await reach(ports.lines, servers, { data: [], children: [brokersPath] }, ctx, purpose);
  const brokers: Listed =
    zookeeper.nodes === undefined
      ? { kind: 'unknown', because: ['ZooKeeper does not serve', ...zookeeper.problems].join('; ') }
      : { kind: 'listed', names: (zookeeper.nodes.children[brokersPath] ?? []).toSorted() };
  return { zookeeper, brokers };
};

/** Observes what both plans and checks need. Never throws, unless the caller aborts. */
export const observeProxy = async (context: ProxyContext, purpose: Purpose = 'check'): Promise<Observed> => {
  const { input, base, ports, ctx } = context;
  const { service, options } = input;
  const places = placesOf(options);
  const { port, web_port, tls_port, tls_web_port } = options;
  const wanted = { port, web_port, tls_port, tls_web_port };
  const process = { service, unitName, path: places.config, names: listensNames, listens: wanted };
  const { unit, settings, listens } = await observeProcess(process, base, ports, ctx);
  const written = serversIn(settings);
  const [missing, version, found] = await Promise.all([
    missingOf(ports.files, [options.java, places.libraries]),
    versionOf(ports.files, places, keysIn.jar).catch(() => undefined),
    findBrokers(context, written, purpose),
  ]);
  const accepts = acceptsOn(givenIn(options).posture, 'pulsar-proxy');
  return { missing, unit, listens, accepts, written, version, ...found };
};

const namesIn = ({ brokers }: Observed): readonly string[] =>
  brokers.kind === 'listed' ? brokers.names : [];

/** Tests the route to each broker through each open port, since ports fail independently. The worse result for a broker counts. */
export const routesThrough = (
  { base, ports, ctx }: ProxyContext,
  observed: Observed,
  host: string,
  { port, tlsPort }: OpenPorts,
): Promise<readonly Route[]> => {
  const entrances: readonly Entrance[] = [
    ...(port === undefined ? [] : [{ host, port, tlsPort: undefined }]),
    ...(tlsPort === undefined ? [] : [{ host, port: tlsPort, tlsPort }]),
  ];
  const routeTo = async (name: string): Promise<Route> => {
    const all = await Promise.all(
      entrances.map((one) => routeThrough(ports.lines, one, name, callerOf(base), ctx)),
    );
    return all.reduce((worse, route) => (worse.message.kind === 'done' ? route : worse));
  };
  return Promise.all(namesIn(observed).map(routeTo));
};

/** At the address that clients use. */
export const ownRoutes = async (context: ProxyContext, observed: Observed): Promise<readonly Route[]> => {
  const host = lastKnown(context.base.identity)?.value.address ?? '127.0.0.1';
  return routesThrough(context, observed, host, openPortsOf(observed));
};

export const tryDirectly = async (
  { input, base, ports, ctx }: ProxyContext,
  observed: Observed,
): Promise<Tried['direct']> => {
  const names = namesIn(observed);
  const named = input.options.brokers;
  const nodes =
    observed.zookeeper &&
    (await readMore(ports.lines, observed.zookeeper, ctx)({ data: names.map(brokerPath) }));
  const placeOf = (name: string): Broker | undefined =>
    named === undefined
      ? brokerIn(nodes, name)
      : {
          name,
          host: name.replace(/:\d+$/, ''),
          port: named.port,
          tlsPort: speaksTls(input.options) ? named.tls_port : undefined,
        };
  const asked = names.map(
    async (name) => [name, await messageCanary(ports.lines, placeOf(name), callerOf(base), ctx)] as const,
  );
  return new Map(await Promise.all(asked));
};

/**
 * As `observeProxy`, and runs the canary on a process that has not passed it yet: through the proxy and directly, in
 * parallel to save time.
 */
export const observe = async (context: ProxyContext): Promise<Observed> => {
  const { input, base, ports, ctx } = context;
  const places = placesOf(input.options);
  const settingsFiles = await readSettingsFiles(
    ports.files,
    places,
    librariesOf(input.options, places),
    base.at,
  );
  const seen = { ...(await observeProxy(context, 'plan')), settingsFiles };
  if (!needsCanary(input.service, base.state, seen.unit)) return seen;
  const brief = { ...context, ctx: capped(ctx, startCanaryMs) };
  const [routes, direct, web] = await Promise.all([
    ownRoutes(brief, seen),
    tryDirectly(brief, seen),
    // The proxy answers this path itself, without a broker.
    askWeb(brief, seen, '/status.html'),
  ]);
  return { ...seen, tried: { routes, direct }, ...(typeof web === 'string' && { webProblem: web }) };
};
