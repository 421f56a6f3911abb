/** What the configuration asks of a service: its links, and how each should end up. Pure. */
import { isFields } from '../../../lib/json.ts';
import type { AgentConfig } from '../../../model/config.ts';
import type { JsonObject } from '../../../model/json.ts';
import { type Certificates, clientTls, secretKeys, type Tls, type Tokens, tls, tokens } from './options.ts';
import type { Accepts, Link, Posture } from './posture.ts';

export interface ServiceLinks {
  readonly serves: readonly Link[];
  readonly calls: readonly Link[];
}

/** A bookie also calls other bookies, and a broker shows its token to others. Both follow from what they accept. */
const linksByProfile: { readonly [profile: string]: ServiceLinks } = {
  zookeeper: { serves: ['zookeeper'], calls: ['zookeeper'] },
  bookkeeper: { serves: ['bookkeeper'], calls: ['zookeeper'] },
  broker: { serves: ['broker', 'tokens'], calls: ['zookeeper', 'bookkeeper', 'broker'] },
  'pulsar-proxy': { serves: ['pulsar-proxy', 'tokens'], calls: ['zookeeper', 'broker'] },
  'pulsar-client': { serves: [], calls: ['broker'] },
};

/** The option that names the servers of another cluster. */
const naming: { readonly [link in Link]?: string } = { zookeeper: 'zookeeper', broker: 'brokers' };

const optionsOf = ({ services }: AgentConfig, profile: string): JsonObject | undefined =>
  Object.values(services).find((one) => one.profile === profile)?.options;

export const defaultLinks = (profile: string): ServiceLinks | undefined =>
  Object.hasOwn(linksByProfile, profile) ? linksByProfile[profile] : undefined;

/** The links of a profile. A proxy with the option `brokers` does not use ZooKeeper. */
const allLinks = (profile: string, options: JsonObject): ServiceLinks | undefined => {
  const part = defaultLinks(profile);
  return part && options['brokers'] !== undefined ? { ...part, calls: ['broker'] } : part;
};

/** An own certificate also names the hosts of a broker's listeners. */
const withListeners = (own: Tls | undefined, { listeners }: JsonObject): Tls | undefined => {
  if (own?.certificates !== 'own' || !isFields(listeners)) return own;
  const hosts = Object.values(listeners).flatMap((one) => (isFields(one) ? [String(one['host'])] : []));
  return { ...own, names: [...own.names, ...hosts] };
};

/** The links that a service shares with others of this cluster. Undefined for a profile that has none. */
export const sharedLinksOf = (config: AgentConfig, service: string): ServiceLinks | undefined => {
  const { profile = '', options = {} } = config.services[service] ?? {};
  const part = allLinks(profile, options);
  const isHere = (link: Link): boolean =>
    optionsOf(config, link) !== undefined && options[naming[link] ?? ''] === undefined;
  return part && { serves: part.serves, calls: part.calls.filter(isHere) };
};

export interface Goal {
  readonly profile: string;
  readonly serves: readonly Link[];
  readonly calls: readonly Link[];
  /** Those of `calls` whose servers are in this cluster. */
  readonly shared: readonly Link[];
  readonly posture: Posture;
  /** Absent without TLS. */
  readonly certificates: Certificates | undefined;
  readonly tls: Tls | undefined;
  readonly tokens: Tokens | undefined;
  /** The role for which a client's token is made. */
  readonly role: string | undefined;
  /** A proxy's option. One that was given another server's user cannot be confined. */
  readonly confined: boolean | undefined;
}

export const tlsOf = (config: AgentConfig, profile: string): Tls | undefined =>
  tls.safeParse(optionsOf(config, profile)?.['tls']).data;

const confinedIn = (config: AgentConfig, { confined, user }: JsonObject): boolean | undefined => {
  if (typeof user === 'string' && userSharer(config, user) !== undefined) return false;
  return typeof confined === 'boolean' ? confined : undefined;
};

export const goalOf = (config: AgentConfig, service: string): Goal => {
  const { profile = '', options = {} } = config.services[service] ?? {};
  const { serves = [], calls = [] } = allLinks(profile, options) ?? {};
  const shared = sharedLinksOf(config, service)?.calls ?? [];
  const isServer = serves.length > 0;
  const own = isServer ? tls.safeParse(options['tls']).data : undefined;
  const logins = tokens.safeParse(options['tokens']).data;
  const client = isServer
    ? undefined
    : (clientTls.safeParse(options['tls']).data ?? (shared.length > 0 ? tlsOf(config, 'broker') : undefined));
  const acceptsOf = (link: Link): Accepts => {
    if (link === 'tokens')
      return logins === undefined ? 'plain' : logins.anonymous === 'allowed' ? 'both' : 'secure';
    return own === undefined ? 'plain' : own.plain === 'open' ? 'both' : 'secure';
  };
  const isSecure = (link: Link): boolean => {
    if (shared.includes(link)) return tlsOf(config, link) !== undefined;
    return link === 'broker' ? (own ?? client) !== undefined : own?.to.some((one) => one === link) === true;
  };
  const accepts = serves.map((link) => [link, acceptsOf(link)]).filter(([, how]) => how !== 'plain');
  return {
    profile,
    serves,
    calls,
    shared,
    posture: { accepts: Object.fromEntries(accepts), speaks: calls.filter(isSecure) },
    certificates: (own ?? client)?.certificates,
    tls: withListeners(own, options),
    tokens: logins,
    role: typeof options['role'] === 'string' ? options['role'] : undefined,
    confined: confinedIn(config, options),
  };
};

export const signsTokens = ({ tokens, role }: Goal): boolean => tokens !== undefined || role !== undefined;

export const secretKeysOf = (goal: Goal): readonly string[] => [
  ...(goal.certificates === 'own' ? secretKeys.own : []),
  ...(goal.certificates === 'secret' ? secretKeys.secret.slice(0, goal.tls === undefined ? 1 : 3) : []),
  ...(signsTokens(goal) ? secretKeys.tokens : []),
];

/** The profile of another service of Pulsar that has the user which a proxy's options name. */
export const userSharer = (config: AgentConfig, user: string | undefined): string | undefined =>
  Object.values(config.services).find(
    ({ profile, options }) =>
      profile !== 'pulsar-proxy' &&
      defaultLinks(profile) !== undefined &&
      (options['user'] ?? 'pulsar') === user,
  )?.profile;
