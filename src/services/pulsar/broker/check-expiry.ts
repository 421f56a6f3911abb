/** The check `expiry`. The agent of one broker has the idle topics of all loaded, beside its cycles. */

import type { BaseFacts, ProfileInput } from '../../../engine/profile/profile.ts';
import type { Lines } from '../../../host/tcp/port.ts';
import { messageOf } from '../../../lib/message.ts';
import { Refreshed } from '../../../lib/refreshed.ts';
import { counted } from '../../../lib/style.ts';
import { pauseInForce } from '../../../model/state.ts';
import { clusterPause } from '../../../protocol/record/pause.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { definePulsarCheck } from '../define-check.ts';
import { factsIn } from '../origin/given.ts';
import { readMore } from '../zookeeper/reach.ts';
import { adminOf } from './check-topics.ts';
import { type Brokers, type Sweep, sweepIdleTopics } from './idle-topics.ts';
import { brokerIn, brokerPath, metadataOf, type Observed, registeredAt } from './observed.ts';
import { type BrokerOptions, clusterOf } from './options.ts';
import { agentToken } from './token.ts';

/** Clients reconnect first. A command ends sooner, so only the daemon loads topics. ms. */
const settleMs = 30_000;
/** A broker gathers its statistics once a minute, ms. */
const everyMs = 60_000;
/** For each request, unless it has a shorter one, ms. */
const deadlineMs = 20_000;

const say = definePulsarCheck(
  'expiry',
  'self',
  'idle topics are loaded, so that their messages expire',
  'that a namespace has a ttl or a retention',
);

/** Loading a topic also lets its broker delete it as inactive, so a cluster that formed without that has to ask for that. */
const notLoaded: CheckVerdict = {
  ...say('pass', 'idle topics are left unloaded', 'the cluster formed without loading them'),
  warning: {
    kind: 'limits',
    because: 'after a restart or an unload, messages do not expire in topics that have no client',
    remedy: "set the broker's option load_idle_topics: true, which restarts nothing; false ends this warning",
  },
};

interface Outcome extends Sweep {
  /** Why the sweep ended early. */
  readonly problem?: string;
  /** The sweep before had a failure too. A single one may have met a restart. */
  readonly isRepeated: boolean;
}

const hasFailed = (outcome: Omit<Outcome, 'isRepeated'> | undefined): boolean =>
  outcome !== undefined && (outcome.problem !== undefined || outcome.failed.size > 0);

/** It always passes: no client is waiting for these topics. */
const verdictOf = (outcome: Outcome): CheckVerdict => {
  const { loaded, left, failed, problem, isRepeated } = outcome;
  const found = `${counted(loaded, 'idle topic')} loaded${left === 0 ? '' : `, ${left} left`}`;
  if (!hasFailed(outcome)) return say('pass', found, "compared with the brokers' statistics");
  const reasons = [...failed].slice(0, 3).map(([topic, why]) => `${topic}: ${why}`);
  const because = `messages do not expire in idle topics that cannot be loaded: ${problem ?? reasons.join('; ')}`;
  const remedy = 'pulsar-admin topics stats TOPIC # it loads the topic, or says why not';
  return {
    ...say('pass', found, because),
    ...(isRepeated && { warning: { kind: 'limits', because, remedy } }),
  };
};

interface Sweeper {
  /** The registered brokers, and since when they are the same, ms since boot. */
  readonly brokers: string;
  readonly since: number;
  readonly sweeps: Refreshed<Outcome>;
  last?: Outcome | undefined;
}

/** By machine. */
const sweepers = new Map<string, Sweeper>();

const sweep = async (
  base: BaseFacts,
  lines: Lines,
  { zookeeper }: Observed,
  names: readonly string[],
  namespaces: readonly string[],
): Promise<Sweep> => {
  const ctx = { signal: new AbortController().signal, deadlineMs };
  const read = readMore(lines, zookeeper, ctx);
  const nodes = await read({ data: names.map(brokerPath) });
  const admins = names.flatMap((name) => {
    const admin = adminOf(lines, { nodes, name }, agentToken(base), ctx);
    const place = registeredAt(nodes, name, 'webServiceUrl');
    return admin === undefined || place === undefined ? [] : [{ admin, ...place }];
  });
  const brokers: Brokers = {
    all: admins.map(({ admin }) => admin),
    at: (url) =>
      admins.find(
        ({ host, port, tlsPort }) =>
          url.hostname.replaceAll(/[[\]]/g, '') === host && [port, tlsPort].includes(Number(url.port)),
      )?.admin,
  };
  return sweepIdleTopics(read, brokers, namespaces, base.at.wall);
};

/** `namespaces`: those that have had a topic. There is a verdict only on the first broker's host, once a sweep has ended. */
export const checkExpiry = (
  input: ProfileInput<BrokerOptions>,
  base: BaseFacts,
  lines: Lines,
  observed: Observed,
  namespaces: readonly string[] | undefined,
): readonly CheckVerdict[] => {
  const { at, host, state, roles } = base;
  const metadata = metadataOf(observed.zookeeper, clusterOf(input));
  if (metadata === undefined || namespaces === undefined) return [];
  const { load_idle_topics: option } = input.options;
  if (option === false) return [];
  if (option === undefined && !factsIn(input.options).loadsIdleTopics) return [notLoaded];
  const brokers = metadata.brokers.join();
  const before = sweepers.get(host.machineId);
  const sweeper: Sweeper =
    before?.brokers === brokers
      ? before
      : { brokers, since: at.mono, sweeps: before?.sweeps ?? new Refreshed() };
  sweepers.set(host.machineId, sweeper);
  // An observation has the registration of its own broker only.
  const isFirst = brokerIn(observed.zookeeper.nodes, metadata.brokers[0] ?? '') !== undefined;
  const isPaused = pauseInForce(state.pause, at) !== undefined || clusterPause(roles, at) !== undefined;
  const lacksBookies = metadata.bookies.writable.length < input.options.ensemble;
  if (!isFirst || isPaused || lacksBookies || at.mono - sweeper.since < settleMs) return [];
  sweeper.last = sweeper.sweeps.get(at.mono, everyMs, async () => {
    const isRepeated = hasFailed(sweeper.last);
    const result = await sweep(base, lines, observed, metadata.brokers, namespaces).catch((error) => ({
      loaded: 0,
      left: 0,
      failed: new Map<string, string>(),
      problem: messageOf(error),
    }));
    return { ...result, isRepeated };
  });
  return sweeper.last === undefined ? [] : [verdictOf(sweeper.last)];
};
