/**
 * Decides the next step of a service on each of its links. Servers first take both kinds of connection, then their clients
 * change, and then the servers drop the old kind. A service only ever moves towards its own goal: a host with other
 * options can hold the cluster up, but cannot open what is closed. Pure.
 */
import type { Goal } from './goal.ts';
import type { Party } from './parties.ts';
import { type Accepts, acceptsOn, type Link, type Posture } from './posture.ts';

/** What a step waits for. */
export interface Obstacle {
  readonly until: string;
  readonly whom: readonly string[];
}

export interface Step<T> {
  readonly next: T;
  readonly obstacles: readonly Obstacle[];
}

const step = <T>(wanted: T, meanwhile: T, until: string, whom: readonly string[]): Step<T> =>
  whom.length === 0 ? { next: wanted, obstacles: [] } : { next: meanwhile, obstacles: [{ until, whom }] };

/** The servers that take only this kind of connection, or may do so after a restart. */
const serversWithOnly = (parties: readonly Party[], link: Link, kind: Accepts): readonly string[] =>
  parties
    .filter(
      ({ serves, postures }) =>
        serves.includes(link) && postures.some((one) => acceptsOn(one, link) === kind),
    )
    .map(({ name }) => name);

const callersWith = (parties: readonly Party[], link: Link, isSecure: boolean): readonly string[] =>
  parties
    .filter(
      ({ calls, postures }) =>
        calls.includes(link) && postures.some((one) => one.speaks.includes(link) === isSecure),
    )
    .map(({ name }) => name);

const outsiders = (parties: readonly Party[], link: Link): readonly string[] =>
  parties
    .filter(({ serves }) => serves[0] === link)
    .flatMap(({ name, plainClients }) => plainClients.map((address) => `${address} at ${name}`));

const acceptsStep = (
  link: Link,
  goal: Accepts,
  runs: Posture | undefined,
  parties: readonly Party[],
): Step<Accepts> => {
  const from = runs && acceptsOn(runs, link);
  const done = { next: goal, obstacles: [] };
  if (goal === 'both' || goal === from || (from === undefined && goal === 'plain')) return done;
  if (from !== undefined && from !== 'both') return { ...done, next: 'both' };
  if (goal === 'plain') {
    const whom = [...serversWithOnly(parties, link, 'secure'), ...callersWith(parties, link, true)];
    return step(
      goal,
      'both',
      link === 'tokens' ? 'no broker needs a token' : `no service needs TLS to ${link}`,
      whom,
    );
  }
  // A new server does not open what others have closed. The first one has no clients to wait for.
  const isFirst = !parties.some(({ serves }) => serves.includes(link));
  if (from === undefined && (isFirst || serversWithOnly(parties, link, 'secure').length > 0)) return done;
  const whom = [
    ...serversWithOnly(parties, link, 'plain'),
    ...callersWith(parties, link, false),
    ...outsiders(parties, link),
  ];
  return step(
    goal,
    'both',
    link === 'tokens' ? 'every broker has a token' : `all connections to ${link} use TLS`,
    [...new Set(whom)],
  );
};

/** A broker that asks for tokens refuses a proxy without one, even while it lets anonymous clients in. So proxies have them longer. */
const afterProxies = (
  own: Link | undefined,
  runs: Posture | undefined,
  wanted: Step<Accepts>,
  parties: readonly Party[],
): Step<Accepts> => {
  const from = runs && acceptsOn(runs, 'tokens');
  const having = (link: Link, ...kinds: readonly Accepts[]): readonly string[] => {
    const servers = parties.filter(({ serves }) => serves.includes(link));
    return [...new Set(kinds.flatMap((kind) => serversWithOnly(servers, 'tokens', kind)))];
  };
  if (own === 'broker' && from === 'plain' && wanted.next !== 'plain')
    return step(wanted.next, from, 'every proxy has a token', having('pulsar-proxy', 'plain'));
  if (own === 'pulsar-proxy' && from === 'both' && wanted.next === 'plain')
    return step(wanted.next, from, 'no broker asks for tokens', having('broker', 'both', 'secure'));
  return wanted;
};

const speaksStep = (
  link: Link,
  goal: boolean,
  runs: Posture | undefined,
  parties: readonly Party[],
): Step<boolean> => {
  if (runs?.speaks.includes(link) === goal || (runs === undefined && !goal))
    return { next: goal, obstacles: [] };
  const until = `every ${link} takes connections ${goal ? 'with' : 'without'} TLS`;
  return step(goal, !goal, until, serversWithOnly(parties, link, goal ? 'plain' : 'secure'));
};

/** `runs` is undefined for a service that has no settings yet. `parties` include the service itself. */
export const nextLinks = (
  { serves, calls, shared, posture }: Goal,
  runs: Posture | undefined,
  parties: readonly Party[],
): Step<Pick<Posture, 'accepts' | 'speaks'>> => {
  const served = serves.map((link) => {
    const wanted = acceptsStep(link, acceptsOn(posture, link), runs, parties);
    return { link, ...(link === 'tokens' ? afterProxies(serves[0], runs, wanted, parties) : wanted) };
  });
  const called = calls.map((link) => ({
    link,
    ...speaksStep(link, posture.speaks.includes(link), runs, shared.includes(link) ? parties : []),
  }));
  return {
    next: {
      accepts: Object.fromEntries(
        served.flatMap(({ link, next }) => (next === 'plain' ? [] : [[link, next]])),
      ),
      speaks: called.filter(({ next }) => next).map(({ link }) => link),
    },
    obstacles: [...called, ...served].flatMap(({ obstacles }) => obstacles),
  };
};
