/** Finds the origin for a group that has none yet: from its first members, or from the ZooKeeper that it joins. */

import type { BaseFacts, ServicePorts } from '../../../engine/profile/profile.ts';
import type { Lines } from '../../../host/tcp/port.ts';
import { capped } from '../../../lib/deadline.ts';
import type { CallContext } from '../../../model/call.ts';
import type { AgentConfig } from '../../../model/config.ts';
import { pulsarFactsOf } from '../../../model/formed.ts';
import { lastKnown } from '../../../model/reading.ts';
import { hasService, isUnobserved } from '../../../model/report.ts';
import type { PulsarOrigin, VotersEntry } from '../../../model/roles.ts';
import type { RefuseWant, WaitWant } from '../../../model/want.ts';
import { refuse, waitFor } from '../../common/wants.ts';
import { root } from '../bookkeeper/registry.ts';
import { brokerIn, brokerPath, brokersPath } from '../broker/observed.ts';
import { versionOf } from '../java/installed-version.ts';
import { goalOf } from '../security/goal.ts';
import { configuredMaterial } from '../security/sources.ts';
import { commandRequest } from '../zookeeper/four-letter-commands.ts';
import { reach, readMore } from '../zookeeper/reach.ts';
import { nameOfServer, type Server } from '../zookeeper/servers.ts';
import {
  addedPorts,
  configObstacle,
  isOptedOut,
  takesDefault,
  versionObstacle,
  withDefaultTls,
} from './default-options.ts';
import { type Change, markedIn, newOrigin, originPath, originReport, unrecorded } from './origin.ts';

export type Finding = PulsarOrigin | WaitWant | RefuseWant;

export interface Subject {
  readonly service: string;
  readonly config: AgentConfig;
  readonly libraries: string | undefined;
  readonly base: BaseFacts;
  readonly ports: ServicePorts;
  readonly ctx: CallContext;
}

const answerMs = 900;

/** A security group that was written for plain brokers drops what goes to their TLS ports. An open port refuses, or answers. */
const portObstacle = async ({ config, base, ports, ctx }: Subject): Promise<string | undefined> => {
  const others = base.peers.filter(({ status }) => status !== undefined).slice(0, 2);
  const isOpen = async (host: string, port: number): Promise<boolean> =>
    ['refused', 'answer'].includes(
      (await ports.lines.ask({ host, port, line: '', until: '' }, capped(ctx, answerMs))).kind,
    );
  const found = addedPorts(config).map(async ({ port, plain }) => {
    if (plain === undefined || others.length === 0) return undefined;
    const pairs = others.map(({ address }) => Promise.all([isOpen(address, port), isOpen(address, plain)]));
    const isShut = (await Promise.all(pairs)).every(([secure, usual]) => usual && !secure);
    return isShut ? `port ${port} was closed between its hosts` : undefined;
  });
  return (await Promise.all(found)).find(Boolean);
};

/** False if the options say of each server whether it has TLS. */
const usesDefault = (config: AgentConfig): boolean => Object.values(config.services).some(takesDefault);

/** Why the servers cannot have TLS by default. */
export const obstacleOf = async (subject: Subject): Promise<string | undefined> => {
  const { config, libraries, ports } = subject;
  if (!usesDefault(config) && !isOptedOut(config)) return undefined;
  const version =
    libraries && (await versionOf(ports.files, { libraries }, 'pulsar-broker').catch(() => undefined));
  return configObstacle(config) ?? versionObstacle(version) ?? (await portObstacle(subject));
};

export const materialOf = ({ service, config, base, ports }: Subject) =>
  configuredMaterial({ ...goalOf(withDefaultTls(config), service), tokens: undefined }, base, ports.files);

const untilSecret = ({ config, base }: Subject): WaitWant | undefined =>
  config.secrets.provider === 'none' || isOptedOut(config) || lastKnown(base.secrets) !== undefined
    ? undefined
    : waitFor('barrier', 'the secret is read', ['the secret'], 'certificates are derived from it');

/** A host whose server has run already. */
const hasBegunHost = (service: string, peers: BaseFacts['peers']): boolean =>
  peers.some(
    ({ status }) =>
      status !== undefined &&
      hasService(status, service) &&
      !isUnobserved(status, service) &&
      !originReport.anyAge(status, service).forming,
  );

/** A new cluster is plain only if its options say so. */
const unlessPlain = (config: AgentConfig, obstacle: string | undefined): Finding =>
  obstacle === undefined || isOptedOut(config)
    ? newOrigin(obstacle)
    : {
        ...refuse(
          `a new cluster has TLS, and this one cannot: ${obstacle}`,
          'change that; or give each server the option tls, where off lets anybody do everything',
        ),
        exit: 'config',
      };

/** For an ensemble that is about to form. It needs all its first members anyway. */
export const founding = async (subject: Subject, { members }: VotersEntry): Promise<Finding> => {
  const { service, config, base } = subject;
  const silent = base.peers
    .filter(({ instance }) => members.some((one) => one.instance === instance))
    .filter(({ status }) => status === undefined || isUnobserved(status, service))
    .map(({ instance }) => instance);
  if (silent.length > 0)
    return waitFor('barrier', 'each slot has a server', silent, 'their agents have not reported yet');
  if (hasBegunHost(service, base.peers)) return unrecorded;
  const lack = async () => (usesDefault(config) ? (await materialOf(subject)).problem?.because : undefined);
  return untilSecret(subject) ?? unlessPlain(config, (await obstacleOf(subject)) ?? (await lack()));
};

/** Undefined without a certificate. */
const overTls = async (subject: Subject): Promise<Lines | undefined> => {
  const { authorities, certificates } = (await materialOf(subject)).material;
  const [own] = certificates;
  const trust = authorities.map(({ pem }) => pem).join('');
  return (
    own && { ask: (question, ctx) => subject.ports.lines.ask({ ...question, tls: { trust, own } }, ctx) }
  );
};

/** Undefined if the server has neither answered nor refused. */
const takesTls = async (lines: Lines | undefined, server: Server, ctx: CallContext) => {
  const answer = await lines?.ask({ ...server, ...commandRequest('srvr') }, capped(ctx, answerMs));
  if (answer === undefined || answer.kind === 'closed' || 'atTls' in answer) return false;
  return answer.kind === 'answer' || undefined;
};

/** `isShut`: it answers only with TLS. */
const readEnsemble = async (subject: Subject, servers: readonly Server[]) => {
  const { ports, ctx } = subject;
  const paths = { data: [originPath], children: [root, brokersPath] };
  const [plain, secure] = await Promise.all([reach(ports.lines, servers, paths, ctx), overTls(subject)]);
  if (plain.nodes !== undefined || secure === undefined)
    return { ...plain, lines: ports.lines, secure, isShut: false };
  const reached = await reach(secure, servers, paths, ctx);
  return {
    ...reached,
    problems: [...new Set([...plain.problems, ...reached.problems])],
    lines: secure,
    secure,
    isShut: true,
  };
};

const untilServing = (whom: readonly string[]): WaitWant =>
  waitFor(
    'barrier',
    'a ZooKeeper server serves',
    whom,
    'it tells whether the cluster has TLS; one that takes only TLS answers no group with another secret',
  );

/** Whether the cluster's bookies and brokers have TLS; undefined while it has none of them. */
type Tiers = { readonly [profile: string]: boolean | undefined };

/** A plain server is of no use among those of its kind that have TLS: their clients would ask it for TLS too. */
const following = (
  config: AgentConfig,
  tiers: Tiers,
  obstacle: string | undefined,
  defaults: number | undefined,
  isShut: boolean,
): Finding => {
  const isNeeded = Object.values(config.services).some((one) => takesDefault(one) && tiers[one.profile]);
  if (obstacle !== undefined && isNeeded && !isOptedOut(config))
    return refuse(
      `the cluster has TLS, and this group cannot follow: ${obstacle}`,
      "change that, and use the cluster's secret; or set tls: off in all groups, the brokers first",
    );
  const isPlain =
    tiers['bookkeeper'] === false || (tiers['broker'] === false && addedPorts(config).length > 0);
  const origin = newOrigin(
    obstacle ?? (isPlain ? 'the cluster that it joined had none' : undefined),
    defaults,
  );
  if (pulsarFactsOf(origin.defaults).wasSecured) return isPlain ? origin : unlessPlain(config, obstacle);
  // None of its servers has run, so it has nothing to wait for.
  const changes: readonly Change[] = isShut ? ['settings', 'servers'] : ['settings'];
  return { ...origin, changes };
};

/** For a group whose option `zookeeper` names the servers. */
export const joining = async (subject: Subject, servers: readonly Server[]): Promise<Finding> => {
  const { service, config, base, ctx } = subject;
  const has = (profile: string) => Object.values(config.services).some((one) => one.profile === profile);
  const [{ nodes, from, problems, lines, secure, isShut }, obstacle] = await Promise.all([
    readEnsemble(subject, servers),
    obstacleOf(subject),
  ]);
  if (nodes === undefined || from === undefined) return untilServing(problems);
  const hasBegun = hasBegunHost(service, base.peers);
  const isUnmarked = markedIn(nodes) === undefined && nodes.children[root] !== undefined;
  if (isUnmarked && (hasBegun || !isShut)) return unrecorded;
  // A change-over leaves no mark, but ZooKeeper closes only once all servers have TLS.
  const mark = isUnmarked ? newOrigin(undefined, 1) : markedIn(nodes);
  if (mark === undefined && !has('bookkeeper'))
    return waitFor('barrier', 'BookKeeper has its metadata', ['the bookies'], 'the bookies create it');
  const names = nodes.children[brokersPath]?.slice(0, 1) ?? [];
  if (names.length === 0 && !has('bookkeeper') && !has('broker'))
    return waitFor('barrier', 'a broker is registered', ['the brokers'], 'it tells whether they have TLS');
  const [isTaken, brokers] = await Promise.all([
    takesTls(secure, from, ctx),
    readMore(lines, { from }, ctx)({ data: names.map(brokerPath) }),
  ]);
  if (isTaken === undefined || brokers === undefined) return untilServing([nameOfServer(from)]);
  const [broker] = names.map((name) => brokerIn(brokers, name));
  if (hasBegun) return newOrigin('one of its hosts began without it', 1);
  const refused = isTaken || !usesDefault(config) ? undefined : 'ZooKeeper did not accept its certificate';
  const tiers = { bookkeeper: mark?.tls, broker: broker && broker.tlsPort !== undefined };
  return untilSecret(subject) ?? following(config, tiers, obstacle ?? refused, mark?.defaults, isShut);
};
