/** Observes this host's broker, its ZooKeeper and the bookies that are registered there. */
import type { CallContext } from '../../model/call.ts';
import { askItself, lookAtProcess, missingOf, type Started } from '../common/look.ts';
import { versionOf as installedVersion } from '../java/look.ts';
import type { BaseFacts, ProfileInput, ServicePorts } from '../profile.ts';
import { reach } from '../zookeeper/reach.ts';
import { serversIn, serversOf } from '../zookeeper/servers.ts';
import { type Observed, pathsFor } from './observed.ts';
import { type BrokerOptions, clusterOf } from './options.ts';
import { type Listens, listensNames, placesOf, unitName } from './places.ts';
import { agentToken, isBarred, showing } from './token.ts';

type Input = ProfileInput<BrokerOptions>;

/** Timeout, ms. Shorter than the profile's own, so that a hung broker does not hide the other observations. */
const answerMs = 900;

export const webUrl = ({ web_port }: Listens, path: string): string =>
  `http://127.0.0.1:${web_port}/admin/v2/${path}`;

export const processOf = (
  { service, options }: Input,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<Started<Listens>> => {
  const listens = { web_port: options.web_port };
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
  const url = webUrl(listens, 'brokers/version');
  const { status, body } = await showing(agentToken(base), http).request(
    { method: 'GET', url },
    { signal, deadlineMs: Math.min(answerMs, deadlineMs) },
  );
  if (isBarred(status))
    return (await installedVersion(files, placesOf(options), 'pulsar-broker')) ?? 'not told';
  if (status !== 200) throw new Error(`${url}: HTTP ${status}`);
  return body.trim();
};

/** Never throws, unless the caller aborts. `started`: lets a caller share its own look at the process. */
export const observe = async (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
  started = processOf(input, base, ports, ctx),
): Promise<Observed> => {
  const { options, config } = input;
  const { unit, settings, listens } = await started;
  const written = serversIn(settings);
  const { servers } = serversOf(options.zookeeper, config, base, written);
  const [missing, { said: version, silent }, zookeeper] = await Promise.all([
    missingOf(ports.files, [options.java, placesOf(options).libraries]),
    askItself(base.at, () => versionOf(input, listens, base, ports, ctx)),
    reach(ports.lines, servers, pathsFor(clusterOf(input)), ctx),
  ]);
  return { missing, unit, listens, written, version, ...(silent ? { silent } : {}), zookeeper };
};
