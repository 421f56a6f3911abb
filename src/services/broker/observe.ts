/** Observes this host's broker, its ZooKeeper and the bookies that are registered there. */
import type { HttpRequest } from '../../host/http/port.ts';
import type { CallContext } from '../../model/call.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Canary } from '../common/canary.ts';
import { isUnproven, startCanaryMs } from '../common/desired-canary.ts';
import { askItself, lookAtProcess, missingOf, type Started } from '../common/look.ts';
import { versionOf as installedVersion } from '../java/look.ts';
import type { BaseFacts, ProfileInput, ServicePorts } from '../profile.ts';
import { givenIn } from '../security/given.ts';
import { type Accepts, acceptsOn } from '../security/posture.ts';
import { reach } from '../zookeeper/reach.ts';
import { serversIn, serversOf } from '../zookeeper/servers.ts';
import { messageCanary } from './canary.ts';
import { brokerIn, type Observed, pathsFor } from './observed.ts';
import { type BrokerOptions, clusterOf } from './options.ts';
import { type Listens, listensNames, placesOf, unitName } from './places.ts';
import { agentToken, byNewFiles, byOwnToken, isBarred, showing } from './token.ts';

type Input = ProfileInput<BrokerOptions>;

/** Timeout, ms. Shorter than the profile's own, so that a hung broker does not hide the other observations. */
const answerMs = 900;

const acceptsOf = (options: BrokerOptions): Accepts => acceptsOn(givenIn(options).posture, 'broker');

/** Where this host's broker is asked by HTTP: with TLS as soon as it has that. */
export const webPlace = (
  options: BrokerOptions,
  listens: Listens,
  path: string,
): Pick<HttpRequest, 'url' | 'trust'> =>
  acceptsOf(options) === 'plain'
    ? { url: `http://127.0.0.1:${listens.web_port}/admin/v2/${path}` }
    : {
        url: `https://127.0.0.1:${listens.tls_web_port}/admin/v2/${path}`,
        trust: { file: givenIn(options).trust, anyName: true },
      };

const processOf = (
  { service, options }: Input,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<Started<Listens>> => {
  const listens = { web_port: options.web_port, tls_web_port: options.tls_web_port };
  const path = placesOf(options).config;
  return lookAtProcess({ service, unitName, path, names: listensNames, listens }, base, ports, ctx);
};

const versionOf = async (
  { options }: Input,
  listens: Listens,
  base: BaseFacts,
  { http, files }: ServicePorts,
  { signal, deadlineMs }: CallContext,
): Promise<string> => {
  const place = webPlace(options, listens, 'brokers/version');
  const { status, body } = await showing(agentToken(base), http).request(
    { method: 'GET', ...place },
    { signal, deadlineMs: Math.min(answerMs, deadlineMs) },
  );
  if (isBarred(status))
    return (await installedVersion(files, placesOf(options), 'pulsar-broker')) ?? 'not told';
  if (status !== 200) throw new Error(`${place.url}: HTTP ${status}`);
  return body.trim();
};

const nameOf = (options: BrokerOptions, { identity }: BaseFacts, listens: Listens): string | undefined => {
  const address = lastKnown(identity)?.value.address;
  return address && `${address}:${acceptsOf(options) === 'secure' ? listens.tls_web_port : listens.web_port}`;
};

/** Clients that are connected go on without ZooKeeper, so the broker is then tried at this host's address. */
export const ownCanary = async (
  { options }: Input,
  base: BaseFacts,
  { zookeeper, listens }: Pick<Observed, 'zookeeper' | 'listens'>,
  { lines }: ServicePorts,
  ctx: CallContext,
): Promise<Canary> => {
  const [name, host] = [nameOf(options, base, listens), lastKnown(base.identity)?.value.address];
  if (name === undefined || host === undefined)
    return { kind: 'none', because: 'this host has no address yet' };
  const tlsPort = acceptsOf(options) === 'plain' ? undefined : options.tls_port;
  const broker = brokerIn(zookeeper.nodes, name) ?? { name, host, port: options.port, tlsPort };
  return byOwnToken(
    options,
    await messageCanary(lines, broker, { wall: base.at.wall, token: agentToken(base) }, ctx),
  );
};

/** Never throws, unless the caller aborts. */
export const look = async (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<Observed> => {
  const { options, config } = input;
  const { unit, settings, listens } = await processOf(input, base, ports, ctx);
  const written = serversIn(settings);
  const { servers } = serversOf(options.zookeeper, config, base, written);
  const [missing, { said: version, silent }, zookeeper] = await Promise.all([
    missingOf(ports.files, [options.java, placesOf(options).libraries]),
    askItself(base.at, () => versionOf(input, listens, base, ports, ctx)),
    reach(ports.lines, servers, pathsFor(clusterOf(input), nameOf(options, base, listens)), ctx),
  ]);
  return { missing, unit, listens, written, version, ...(silent ? { silent } : {}), zookeeper };
};

/** As `look`, and tries a process that has not passed its canary yet. */
export const observe = async (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<Observed> => {
  const seen = await look(input, base, ports, ctx);
  if (seen.version.kind === 'unknown' || !isUnproven(input.service, base.state, seen.unit)) return seen;
  const brief = { signal: ctx.signal, deadlineMs: Math.min(startCanaryMs, ctx.deadlineMs) };
  return { ...seen, canary: byNewFiles(input, base, await ownCanary(input, base, seen, ports, brief)) };
};
