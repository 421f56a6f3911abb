/**
 * Builds the cluster overview for operators from fresh answers of the peers. It keeps its own cache, and no decision of
 * the agent depends on it.
 */

import { type HostNames, hostsCalled, namesOf } from '../../cluster/members/names.ts';
import type { StatusBoard } from '../../engine/cycle/snapshot.ts';
import { errantOf } from '../../engine/profile/bind.ts';
import type { ServicePorts } from '../../engine/profile/profile.ts';
import type { StateHolder } from '../../host/state/holder.ts';
import { hasPeers } from '../../model/config.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Facts } from '../../model/facts.ts';
import type { Overview } from '../../model/overview.ts';
import type { PeerAnswer, PeerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import { replicatedIn } from '../../model/replicated.ts';
import type { Serving } from '../../model/verdict.ts';
import { overviewSamples } from '../../status/overview/health.ts';
import { overviewOf, startingOverview } from '../../status/overview/index.ts';
import { namedOf } from '../../status/overview/input.ts';
import { type KeysReport, keysReport } from '../../status/reports/keys.ts';
import type { RunningAgent } from '../agent.ts';
import type { View } from '../http/view-port.ts';
import { drillSettings } from '../operations/drill.ts';
import type { Parts } from '../parts.ts';
import { withServing } from './own-status.ts';
import { StoreProbe } from './store-probe.ts';
import { UnitStatusReader } from './units.ts';
import { type ViewDeps, viewOf } from './view.ts';

export interface OverviewReaderDeps
  extends Parts<'clock' | 'peers'>,
    Pick<ViewDeps, 'configured' | 'proofs'> {
  readonly board: Pick<StatusBoard, 'latest' | 'refused' | 'failure' | 'doing' | 'unfenced'>;
  readonly agent: Pick<RunningAgent, 'config' | 'facts' | 'assembled'>;
  readonly ownStatus: () => PeerStatus | undefined;
  readonly serving: () => Promise<Serving>;
  readonly probeProcesses?: () => Promise<void>;
  readonly wake: (because: string) => void;
  readonly state?: Pick<StateHolder, 'now'>;
  readonly service?: Pick<ServicePorts, 'units'>;
}

/** Timeout for a peer that answered last time, ms. A peer probes its server for at most half a second. */
const peerTimeoutMs = 1_000;
/** How long to wait for a peer that did not answer last time, ms. The request continues, and the next overview uses its answer. */
const unreachableWaitMs = 60;
/** Overviews within this time share their requests to peers, ms. */
const sharedMs = 400;
/** While the overview is being polled, all agents run their checks this often, ms. */
const wakeMs = 5_000;

export class OverviewReader {
  readonly units: UnitStatusReader;
  readonly #deps: OverviewReaderDeps;
  readonly #store: StoreProbe;
  readonly #answers = new Map<string, { readonly answer: PeerAnswer; readonly mono: number }>();
  readonly #asking = new Map<string, Promise<void>>();
  readonly #remembered = new Map<string, PeerStatus>();
  #woke = Number.NEGATIVE_INFINITY;

  constructor(deps: OverviewReaderDeps) {
    this.#deps = deps;
    this.units = new UnitStatusReader(deps.agent, deps.service?.units);
    this.#store = new StoreProbe(deps.clock, (incarnation) =>
      deps.agent.assembled?.ports?.store(incarnation),
    );
  }

  /** Queries the peers and the role store, and builds the overview. Never waits for a store that the last pass could not read. */
  async read(): Promise<Overview> {
    const { agent, serving, clock, wake } = this.#deps;
    const { facts } = agent;
    if (facts === undefined) return this.cached();
    const now = clock.now().mono;
    const wakes = now - Math.max(this.#woke, facts.at.mono) > wakeMs;
    if (wakes) {
      this.#woke = now;
      wake('the cluster status was requested');
    }
    const asked = this.#newest(facts).map((peer) => this.#queryPeer(peer, facts, wakes));
    const [own] = await Promise.all([
      serving(),
      this.units.read(),
      this.#deps.probeProcesses?.(),
      this.#store.probe(facts),
      ...asked,
    ]);
    return this.cached(own);
  }

  /** Builds the overview from cached answers, which are as old as the last cycle or status request. */
  cached(serving?: Serving): Overview {
    const { agent, board, clock } = this.#deps;
    const known = this.#known();
    const { doing, failure, refused, unfenced, latest } = board;
    const busy = doing === undefined ? {} : { doing };
    const { config } = agent;
    const now = clock.now().wall;
    const alone = !hasPeers(config);
    if (known === undefined)
      return { ...startingOverview(config.cluster.name, now, failure, alone), ...busy };
    const { own } = known;
    const services = agent.assembled?.services ?? [];
    const overview = overviewOf({
      ...known,
      own: serving === undefined ? own : withServing(own, serving),
      details: {
        stages: latest?.outcome.stages ?? [],
        verdicts: latest?.verdicts ?? [],
        configuration: this.#deps.configured?.details,
        ...(failure === undefined ? {} : { failure }),
        ...(unfenced === undefined ? {} : { unfenced }),
        ...(refused === undefined ? {} : { refused }),
      },
      sinceRenewalMs: clock.now().mono - this.#deps.proofs.last,
      records: this.#deps.state?.now().services ?? {},
      profiles: Object.fromEntries(
        Object.entries(agent.config.services).map(([name, s]) => [name, s.profile]),
      ),
      database: replicatedIn(config.services),
      configured: Object.values(agent.config.services),
      here: { services: this.units.services, now, alone, foreground: config.foreground !== undefined },
      failover: { errant: errantOf(services, known.facts), settings: drillSettings(services, known.facts) },
    });
    return { ...overview, ...(serving === undefined ? {} : { at: clock.now().wall }), ...busy };
  }

  /** Queries the peers for the keys that they have applied. Undefined before the first pass. */
  async keys(): Promise<KeysReport | undefined> {
    await this.read();
    const known = this.#known();
    const { assembled } = this.#deps.agent;
    return known && assembled && keysReport({ ...assembled, ...known, names: this.names() });
  }

  names(): HostNames {
    const known = this.#known();
    return known === undefined ? {} : namesOf(namedOf(known));
  }

  /**
   * Resolves a host name to its instance id. An unknown name is returned unchanged, so that the caller can refuse it and
   * list the hosts.
   */
  instanceOf(name: string): string {
    const known = this.#known();
    const [instance = name, ...others] = hostsCalled(known === undefined ? [] : namedOf(known), name);
    if (others.length === 0) return instance;
    const names = this.names();
    const choice = [instance, ...others].map((id) => names[id]).join(', ');
    throw new OperatorError(
      'usage',
      `${others.length + 1} hosts are called "${name}"`,
      `name one of ${choice}`,
    );
  }

  /** Caches the peers' statuses, so that a host that becomes unreachable keeps its name. Drops hosts that are no longer peers. */
  remember(peers: readonly PeerAnswer[]): void {
    for (const { instance, status } of peers)
      if (status !== undefined) this.#remembered.set(instance, status);
    for (const memory of [this.#remembered, this.#answers])
      for (const id of memory.keys()) if (!peers.some(({ instance }) => instance === id)) memory.delete(id);
  }

  #known() {
    const facts = this.#deps.agent.facts;
    const own = this.#deps.ownStatus();
    if (facts === undefined || own === undefined) return undefined;
    const peers = this.#newest(facts);
    this.remember(peers);
    return {
      facts: { ...facts, peers, roles: this.#store.amend(facts.roles) },
      own,
      remembered: this.#remembered,
    };
  }

  /** The newest answer of each peer. An answer to a status request has more detail, so it briefly outranks a cycle's newer one. */
  #newest({ peers, peersAsked = 0 }: Facts): readonly PeerAnswer[] {
    const since = Math.min(peersAsked, this.#deps.clock.now().mono - peerTimeoutMs - sharedMs);
    return peers.map((peer) => {
      const own = this.#answers.get(peer.instance);
      return own !== undefined && own.mono >= since ? own.answer : peer;
    });
  }

  #queryPeer({ instance, address, status }: PeerAnswer, facts: Facts, wake: boolean): Promise<unknown> {
    const { clock, peers, agent } = this.#deps;
    const key = lastKnown(facts.secrets)?.value;
    const age = clock.now().mono - (this.#answers.get(instance)?.mono ?? Number.NEGATIVE_INFINITY);
    if (key === undefined || age < sharedMs) return Promise.resolve();
    const ask = async (): Promise<void> => {
      const limits = { signal: new AbortController().signal, deadlineMs: peerTimeoutMs };
      const [answer] = await peers(agent.config).ask(
        [{ instance, address }],
        key,
        { wake, look: true },
        limits,
      );
      if (answer !== undefined) this.#answers.set(instance, { answer, mono: clock.now().mono });
    };
    const asking =
      this.#asking.get(instance) ??
      ask()
        .catch(() => undefined)
        .finally(() => this.#asking.delete(instance));
    this.#asking.set(instance, asking);
    return status === undefined ? this.#briefly(asking) : asking;
  }

  async #briefly(work: Promise<unknown>): Promise<void> {
    const over = new AbortController();
    await Promise.race([work, this.#deps.clock.sleep(unreachableWaitMs, over.signal).catch(() => undefined)]);
    over.abort();
  }
}

/** The URL of the status page. Browsers do not accept `0.0.0.0`. */
const pageAt = (listen: string): string => `http://${listen.replace(/^0\.0\.0\.0:/, '127.0.0.1:')}/`;

/** Adds the cluster overview to the view that the HTTP listeners read. */
export const overviewViewOf = (deps: ViewDeps & Pick<OverviewReaderDeps, 'peers' | 'state'>) => {
  const own = viewOf(deps);
  const overviews = new OverviewReader({ ...deps, ...own });
  const page = pageAt(deps.agent.config.api.listen);
  const view: View = {
    ...own,
    overview: async () => {
      deps.configured?.hurry();
      return { schema: 'hostkeel/overview/1', ...(await overviews.read()), page };
    },
    keys: () => overviews.keys(),
    names: () => overviews.names(),
    instanceOf: (name) => overviews.instanceOf(name),
    hasPeers: () => hasPeers(deps.agent.config),
    metrics: () => [...own.metrics(), ...overviewSamples(overviews.cached())],
  };
  return { view, overviews };
};
