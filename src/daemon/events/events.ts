/** Collects this host's events, saves them and exchanges them with the peers. It runs beside the cycles, and none waits for it. */

import { randomUUID } from 'node:crypto';
import type { EventEmitter } from 'node:events';
import { rm } from 'node:fs/promises';
import { eventPlaces, readEvents, readSpool } from '../../host/events/spool.ts';
import { saveInBackground } from '../../host/files/background.ts';
import { repeat } from '../../lib/poll.ts';
import type { Paths } from '../../model/config.ts';
import type { ClusterEvent, eventKinds, KnownEvents } from '../../model/event.ts';
import type { Facts } from '../../model/facts.ts';
import type { PeerAnswer } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Alert } from '../../status/alerts/log.ts';
import { alertEvents, recordEvents, rejectionEvents } from '../../status/events/derived.ts';
import { allHostsLost } from '../../status/events/restarts.ts';
import type { RunningAgent } from '../agent.ts';
import type { View } from '../http/view-port.ts';
import { askPeers, type Parts } from '../parts.ts';
import { EventLog } from './log.ts';
import { Starts, type StartsDeps } from './starts.ts';

export interface EventsDeps extends Parts<'clock' | 'log' | 'peers'>, StartsDeps {
  readonly paths: Pick<Paths, 'state' | 'runtime'>;
  readonly agent: Pick<RunningAgent, 'config' | 'facts' | 'status'>;
  readonly alerts: () => readonly Alert[] | undefined;
  /** Emits `repair` with the summary of each one that a cycle has made. */
  readonly repairs?: EventEmitter;
}

/** With an `id`, it is one event however many hosts record it. */
export interface NewEvent extends Pick<ClusterEvent, 'summary' | 'by'> {
  readonly kind: (typeof eventKinds)[number];
  readonly id?: string;
}

const stepMs = 2_000;
const askMs = 1_500;

export class Events {
  readonly #deps: EventsDeps;
  readonly #limits: { readonly signal: AbortSignal; readonly deadlineMs: number };
  readonly #places: ReturnType<typeof eventPlaces>;
  readonly #log = new EventLog();
  /** Recorded since the last step, or before the host knew its own id. */
  readonly #waiting: ClusterEvent[] = [];
  #hasLastingSpool = true;
  #savedDigest: string | undefined;
  #saving: Promise<void> | undefined;
  #observed: { readonly facts?: Facts; readonly alerts?: readonly Alert[] | undefined } = {};
  readonly #starts: Starts;
  /** By peer, the log's count of news when it was last asked with success. */
  readonly #exchanged = new Map<string, number>();

  constructor(deps: EventsDeps, signal: AbortSignal) {
    this.#deps = deps;
    this.#limits = { signal, deadlineMs: askMs };
    this.#places = eventPlaces(deps.paths);
    this.#starts = new Starts(deps, signal);
    deps.repairs?.on('repair', (summary: string) => this.record({ kind: 'repair', summary }));
  }

  /** Records that something has just happened on this host. */
  record(event: NewEvent): void {
    this.#waiting.push({ id: randomUUID(), at: this.#deps.clock.now().wall, ...event });
  }

  run(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    return repeat({ everyMs: stepMs, clock, signal }, () =>
      this.step().catch((err: unknown) => signal.aborted || log.error({ err }, 'events were not recorded')),
    );
  }

  async step(): Promise<void> {
    this.#collect();
    await this.#collectStarts();
    const answering = this.#deps.agent.facts?.peers.filter(({ status }) => status !== undefined) ?? [];
    // A peer that was away may have news of which it could tell nobody.
    for (const id of this.#exchanged.keys())
      if (!answering.some(({ instance }) => instance === id)) this.#exchanged.delete(id);
    await this.#exchange(
      answering.filter(({ instance }) => this.#exchanged.get(instance) !== this.#log.news),
    );
  }

  /** For `agent events`. Undefined until the host knows who it is. */
  async report(): Promise<KnownEvents | undefined> {
    const { facts, status } = this.#deps.agent;
    if (facts === undefined || status === undefined) return undefined;
    this.#collect();
    const unanswered = await this.#exchange(facts.peers);
    return { events: this.#log.events, unanswered };
  }

  /** A command that has just ended here is in the answer. */
  async answer(digest: string): Promise<unknown> {
    this.#collect();
    return this.#log.answer(digest);
  }

  extend(view: View): View {
    return { ...view, events: () => this.report(), eventsForPeer: (digest) => this.answer(digest) };
  }

  /** Only in a step: it reads the journal, for which no peer and no command should wait. */
  async #collectStarts(): Promise<void> {
    const { facts, status } = this.#deps.agent;
    if (facts === undefined || status === undefined) return;
    this.#log.add(await this.#starts.take(facts.state, status.instance, (id) => this.#log.has(id)));
    const hosts = [status, ...facts.peers].map(({ instance }) => instance);
    this.#log.add(allHostsLost(this.#log.events, hosts).filter(({ id }) => !this.#log.has(id)));
    this.#collect();
  }

  #collect(): void {
    const { facts, status } = this.#deps.agent;
    if (facts === undefined || status === undefined) return;
    const { instance, incarnation } = status;
    if (this.#savedDigest === undefined) {
      this.#log.add(readEvents(this.#places.log));
      this.#savedDigest = this.#log.digest;
    }
    const finalFiles = this.#takeOwn(facts, instance);
    const alerts = this.#deps.alerts();
    if (facts !== this.#observed.facts || alerts !== this.#observed.alerts) {
      this.#observed = { facts, alerts };
      const record = lastKnown(facts.roles)?.value;
      this.#log.add([
        ...(record === undefined ? [] : recordEvents(record, incarnation)),
        ...alertEvents(alerts ?? []),
        ...rejectionEvents(facts.state, instance),
      ]);
    }
    // Is not waited for, because the disk may be full or stalled. The peers get the events anyway, and a later step tries again.
    this.#saving ??= this.#save(finalFiles)
      .catch((err: unknown) => this.#deps.log.debug({ err }, 'the events could not be saved'))
      .finally(() => {
        this.#saving = undefined;
      });
  }

  /** Takes in what commands and the daemon have recorded. Returns the spool's files that will not change again. */
  #takeOwn({ members }: Facts, self: string): readonly string[] {
    const lasting = this.#hasLastingSpool ? readSpool(this.#places.lastingSpool) : [];
    this.#hasLastingSpool = lasting.some(({ isFinal }) => !isFinal);
    const files = [...lasting, ...readSpool(this.#places.spool)];
    const own = [...files.flatMap(({ events }) => events), ...this.#waiting.splice(0)];
    const listed = lastKnown(members)?.value.members;
    // A reboot empties the spool.
    const isOrphan = ({ id, instance }: ClusterEvent): boolean =>
      instance === self
        ? !own.some((event) => event.id === id)
        : listed?.some((member) => member.id === instance && member.lifecycle !== 'gone') === false;
    const orphans = this.#log.events.filter((event) => event.outcome === 'running' && isOrphan(event));
    this.#log.add([
      ...own.map((event) => ({ ...event, instance: self })),
      ...orphans.map((event) => ({ ...event, outcome: 'unknown' })),
    ]);
    return files.filter(({ isFinal }) => isFinal).map(({ path }) => path);
  }

  async #save(finalFiles: readonly string[]): Promise<void> {
    const { digest, events } = this.#log;
    if (digest !== this.#savedDigest) await saveInBackground(this.#places.log, events);
    this.#savedDigest = digest;
    for (const path of finalFiles) await rm(path, { force: true });
  }

  /** Returns the peers that sent no events. Those of another incarnation count: the log goes on through a rewind. */
  async #exchange(peers: readonly PeerAnswer[]): Promise<readonly string[]> {
    const { config, facts } = this.#deps.agent;
    const { news, digest } = this.#log;
    const question = { wake: false, events: digest };
    const answers = await askPeers(this.#deps, facts && { ...facts, peers }, question, this.#limits);
    if (answers === undefined) return peers.map(({ instance }) => instance);
    return answers.flatMap(({ instance, status }) => {
      if (status !== undefined) this.#exchanged.set(instance, news);
      return status?.cluster === config.cluster.name && this.#log.take(status.events) ? [] : instance;
    });
  }
}
