/** Runs the rollout of a stored configuration beside the daemon's cycles, and says which configuration this host has. */

import { raftReport } from '../../cluster/reports/raft.ts';
import { type RolloutPeer, ranks } from '../../cluster/rollout/turn.ts';
import { partDigests } from '../../config/part-digests.ts';
import { readCopy, saveCopy } from '../../config/stored-copy.ts';
import type { Wakeups } from '../../host/clock/wakeups.ts';
import { repeat } from '../../lib/poll.ts';
import type { Paths } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import type { ByName } from '../../model/in-force.ts';
import { lastKnown } from '../../model/reading.ts';
import {
  type ConfigurationDetails,
  isSameVersion,
  type RolloutStatus,
  type VersionName,
} from '../../model/stored-config.ts';
import { highestClaim } from '../../protocol/record/epochs.ts';
import { clusterPause } from '../../protocol/record/pause.ts';
import type { Loaded, RunningAgent } from '../agent.ts';
import { askPeers, type Parts } from '../parts.ts';
import { Rollout, type RolloutDeps, type RolloutMember } from './rollout.ts';

export interface ConfigurationWatchDeps
  extends Parts<'clock' | 'log' | 'board' | 'peers'>,
    Pick<RolloutDeps, 'reload' | 'announce'> {
  readonly paths: Paths;
  readonly agent: RunningAgent;
  readonly wakeups: Wakeups;
  /** Connects to the store that the host's files name. */
  readonly stored?: () => Promise<
    Pick<RolloutDeps, 'instance' | 'store' | 'trials' | 'validate'> | undefined
  >;
}

const stepMs = 2_000;
/** A rollout in which nothing has changed for so long waits for a window or a person, and is looked at once a cycle. */
const hurryMs = 10 * 60_000;
/** The least time between two readings of the store, and between two cycles for the rollout's sake. */
const soonestMs = 4_000;

const hindranceOf = (facts: Facts | undefined, { status }: RunningAgent): string | undefined => {
  if (facts === undefined) return 'its agent is starting';
  if (status?.paused) return 'it is paused';
  if (clusterPause(facts.roles, facts.at) !== undefined) return 'the cluster is paused';
  const own = lastKnown(facts.members)?.value.members.find(({ id }) => id === status?.instance);
  return own === undefined || ['leaving', 'reserve'].includes(own.lifecycle)
    ? 'it is not in service'
    : undefined;
};

const memberOf = (agent: RunningAgent): RolloutMember => {
  const { facts, status, assembled, config } = agent;
  const record = facts && lastKnown(facts.roles)?.value;
  const holder = (record && highestClaim(record))?.holder.instance;
  const leads = raftReport.ofEach(status?.services).some(({ raft }) => raft?.state === 'Leader');
  const members = facts?.members.kind === 'known' ? facts.members.value.members : undefined;
  return {
    role: holder !== undefined && holder === status?.instance ? 'primary' : leads ? 'leader' : 'replica',
    hindrance: hindranceOf(facts, agent),
    hasJoined: holder !== undefined && facts?.peers.some((peer) => peer.status !== undefined) === true,
    isWhole:
      facts?.peers.every(
        (peer) => peer.status !== undefined && peer.status.rollout?.rank !== ranks.newcomer,
      ) === true,
    database: assembled?.services.find(({ guards }) => guards)?.name,
    restartIntervalMs: config.timing.restartIntervalMs,
    isGone: (instance) =>
      members?.every(({ id, lifecycle }) => id !== instance || lifecycle === 'gone') === true,
  };
};

export class ConfigurationWatch {
  readonly #deps: ConfigurationWatchDeps;
  readonly #digests = new WeakMap<Loaded, ByName>();
  #store: string | undefined;
  rollout: Rollout | undefined;
  #isAsked = false;
  #progress = '';
  /** ms since boot. */
  readonly #last = { read: Number.NEGATIVE_INFINITY, step: 0, progress: 0 };

  constructor(deps: ConfigurationWatchDeps) {
    this.#deps = deps;
  }

  get details(): ConfigurationDetails {
    const { loaded } = this.#deps.agent;
    const digests = this.#digests.getOrInsertComputed(loaded, ({ raw = {} }) => partDigests(raw));
    const verdict = this.#deps.board.latest?.verdicts.find(({ unapplied }) => unapplied !== undefined);
    const unapplied = verdict?.unapplied && { state: verdict.unapplied, because: verdict.found };
    return { digests, unapplied, ...this.rollout?.details };
  }

  /** Reads the store soon, because somebody looks at the status, and may just have stored a version. */
  hurry(): void {
    this.#isAsked = true;
  }

  run(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    return repeat({ everyMs: stepMs, clock, signal }, () =>
      this.#step(signal).catch(
        (err: unknown) => signal.aborted || log.warn({ err }, 'the stored configuration cannot be followed'),
      ),
    );
  }

  async #askPeers(signal: AbortSignal): Promise<readonly RolloutPeer[]> {
    const { agent } = this.#deps;
    const known = agent.facts?.peers ?? [];
    const newest = this.rollout?.status.newest;
    const ofSameStore = (rollout: RolloutStatus | undefined) =>
      (rollout?.newest ?? rollout?.loaded)?.store === newest?.store ? rollout : undefined;
    const wake = known
      .flatMap(({ status }) => ofSameStore(status?.rollout) ?? [])
      .some((rollout) => rollout.rank !== undefined && !isSameVersion(rollout.newest, newest));
    const answers =
      (await askPeers(this.#deps, agent.facts, { wake }, { signal, deadlineMs: 5_000 })) ?? known;
    return answers.map(({ instance, status }) => ({
      instance,
      answers: status !== undefined,
      rollout: ofSameStore(status?.rollout),
    }));
  }

  async #open(signal: AbortSignal): Promise<Rollout | undefined> {
    const { agent, paths, stored, reload, wakeups } = this.#deps;
    const ports = await stored?.();
    if (ports === undefined) return undefined;
    const deps: RolloutDeps = {
      ...this.#deps,
      ...ports,
      member: () => memberOf(agent),
      askPeers: () => this.#askPeers(signal),
      save: (copy) => saveCopy(paths.config, copy),
      reload: () => reload().then(() => wakeups.wake('another version of the configuration')),
      loaded: () => agent.loaded.stored,
    };
    return new Rollout(deps, await readCopy(paths.config));
  }

  #peerHasNewer(own: VersionName | undefined): boolean {
    return (this.#deps.agent.facts?.peers ?? []).some(({ status }) => {
      const { newest } = status?.rollout ?? {};
      return own !== undefined && newest?.store === own.store && newest.at > own.at;
    });
  }

  async #step(signal: AbortSignal): Promise<void> {
    const { agent, clock, board, wakeups } = this.#deps;
    // An agent that has just started has a lease to look after.
    if (agent.facts === undefined && board.failure === undefined) return;
    const store = agent.loaded.config.configuration?.store;
    if (store !== this.#store) {
      this.rollout = await this.#open(signal);
      this.#store = store;
      this.#last.read = Number.NEGATIVE_INFINITY;
    }
    const { rollout } = this;
    const { timing } = agent.config;
    const now = clock.now().mono;
    const last = this.#last;
    if (rollout === undefined) return;
    const expectsNews = this.#isAsked || this.#peerHasNewer(rollout.status.newest);
    const reads = now - last.read >= (expectsNews ? soonestMs : timing.discoveryMs);
    const hurries = now - last.progress < hurryMs;
    if (!reads && !(rollout.isBusy && (hurries || now - last.step >= timing.cycleMs))) return;
    if (reads) {
      last.read = now;
      this.#isAsked = false;
    }
    last.step = now;
    await rollout.step(reads);
    const { state, target } = rollout.status;
    const progress = JSON.stringify([state, target]);
    if (progress !== this.#progress) {
      this.#progress = progress;
      last.progress = now;
    }
    const isRested = wakeups.busySince === undefined && now - (board.latest?.at.mono ?? 0) >= soonestMs;
    if (hurries && isRested && ['trying', 'blocked'].includes(state))
      wakeups.wake('a configuration is on trial');
  }
}
