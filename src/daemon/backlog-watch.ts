/**
 * Measures the backlog of this host's replica. On the primary it delays commits as the option `max_backlog` asks, and on any other
 * server it removes a delay that an agent has left. It runs beside the cycles, which are too far apart, and saves nothing.
 */

import type { ServicePorts } from '../engine/profile/profile.ts';
import type { Row } from '../host/sql/port.ts';
import { messageOf } from '../lib/message.ts';
import { repeat } from '../lib/poll.ts';
import type { Facts } from '../model/facts.ts';
import type { FlowControl } from '../model/flow-control.ts';
import type { PeerAnswer } from '../model/peer.ts';
import type { ServiceReports } from '../model/report.ts';
import { decideThrottle, type Throttle, unthrottled } from '../operations/backlog/decide.ts';
import { estimateOf, isFallingBehind, type Sample, withSample } from '../operations/backlog/estimate.ts';
import { backlogReport } from '../operations/backlog/report.ts';
import { successorBacklogs } from '../operations/backlog/successors.ts';
import { statusesOf } from '../operations/switchover/snapshot.ts';
import type { RunningAgent } from './agent.ts';
import { observedDatabase, type Parts } from './parts.ts';

export interface BacklogWatchDeps extends Parts<'clock' | 'log'> {
  readonly agent: Pick<RunningAgent, 'facts' | 'status' | 'assembled'>;
  readonly service: Pick<ServicePorts, 'files' | 'sql'>;
  /** The newest answer of each peer. */
  readonly answers: () => readonly PeerAnswer[];
}

interface Server {
  readonly service: string;
  readonly control: FlowControl;
  readonly facts: Facts;
  readonly isWritable: boolean;
}

const everyMs = 1_000;
/** The time between two readings of a replica without a backlog and without a limit, ms. */
const calmMs = 5_000;
const queryMs = 2_000;

export class BacklogWatch {
  readonly #deps: BacklogWatchDeps;
  #server: Server | undefined;
  #samples: readonly Sample[] = [];
  #notBefore = 0;
  #estimate: { readonly applySeconds?: number; readonly applyStalled?: true; readonly fallsBehind?: true } =
    {};
  #throttle: Throttle = unthrottled;
  #delayedFor: string | undefined;
  /** The agent's delay that the server has. Undefined until that is known: an agent before this one may have left one. */
  #delayMs: number | undefined;
  #lastMessage = '';

  constructor(deps: BacklogWatchDeps) {
    this.#deps = deps;
  }

  /** Adds what is known now to the reports of the last pass. */
  amend(reports: ServiceReports): ServiceReports {
    const server = this.#server;
    if (server === undefined || reports[server.service] === undefined) return reports;
    const now = backlogReport.write({
      ...this.#estimate,
      ...(this.#delayMs ? { commitDelayMs: this.#delayMs, delayedFor: this.#delayedFor } : {}),
      maxBacklogSeconds: server.control.limitSeconds,
    });
    return { ...reports, [server.service]: { ...reports[server.service], ...now } };
  }

  /** Tries to leave no delay behind when it ends. */
  async run(signal: AbortSignal): Promise<void> {
    await repeat({ everyMs, clock: this.#deps.clock, signal }, () => this.look(signal));
    if (this.#server !== undefined && this.#throttle.delayMs + (this.#delayMs ?? 0) > 0)
      await this.#delay(this.#server.control, 0, AbortSignal.timeout(everyMs)).catch(() => undefined);
  }

  /** Never rejects. A server that does not answer is reported by the checks. */
  async look(signal: AbortSignal): Promise<void> {
    try {
      const server = this.#find();
      this.#server = server;
      if (server === undefined) return;
      await this.#measure(server, signal);
      this.#throttle = this.#decide(server);
      this.#delayedFor = this.#throttle.pacer?.instance ?? this.#delayedFor;
      await this.#delay(server.control, this.#throttle.delayMs, signal);
    } catch (error) {
      if (this.#throttle.delayMs > 0 && !signal.aborted)
        this.#logOnce(`the writers could not be slowed: ${messageOf(error)}`);
    }
  }

  #find(): Server | undefined {
    const { facts } = this.#deps.agent;
    const found = observedDatabase(this.#deps.agent);
    const control = facts && found?.flowControl?.(facts);
    if (facts === undefined || found === undefined || control === undefined) return undefined;
    // A server that has never let the agent in is left alone.
    if (this.#server === undefined && facts.writability?.[found.name] === undefined) return undefined;
    const guarded = found.serverToGuard(facts);
    return { service: found.name, control, facts, isWritable: typeof guarded === 'object' && guarded.open };
  }

  async #ask({ target }: FlowControl, queries: readonly string[], signal: AbortSignal): Promise<Row> {
    const statements = queries.map((query) => [query]);
    const answers = await this.#deps.service.sql.query(target, statements, { signal, deadlineMs: queryMs });
    return Object.assign({}, ...answers.map(([row]) => row));
  }

  async #measure({ control, isWritable }: Server, signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    if (clock.now().mono < this.#notBefore) return;
    const progress = isWritable
      ? undefined
      : await this.#ask(control, control.progress.queries, signal)
          .then(control.progress.read)
          .catch(() => undefined);
    const { mono } = clock.now();
    // A standby that is far behind cancels queries now and then. That does not make its rate unknown.
    if (isWritable) this.#samples = [];
    else if (progress) this.#samples = withSample(this.#samples, { ...progress, mono });
    const { seconds, isStalled } = estimateOf(this.#samples, mono);
    const fallsBehind = isFallingBehind(this.#samples, mono);
    this.#estimate = progress
      ? {
          applySeconds: seconds,
          ...(isStalled && { applyStalled: true }),
          ...(fallsBehind && { fallsBehind }),
        }
      : {};
    this.#notBefore = !progress?.left && control.limitSeconds === undefined ? mono + calmMs : 0;
  }

  #decide({ service, control, facts, isWritable }: Server): Throttle {
    const { agent, answers } = this.#deps;
    const { limitSeconds, isDefault, delay } = control;
    const own = agent.status;
    if (limitSeconds === undefined || !isWritable || !own || own.paused) return unthrottled;
    const statuses = statusesOf({ facts: { ...facts, peers: answers() }, own });
    const backlogs = successorBacklogs({ facts, statuses, service });
    return decideThrottle(
      { limitSeconds, onlyIfSaturated: isDefault, mostMs: delay.mostMs, backlogs },
      this.#throttle,
    );
  }

  /** Reads the delay each time that there is to be one, because a restart of the server or a person may have ended it. */
  async #delay(control: FlowControl, ms: number, signal: AbortSignal): Promise<void> {
    if (ms === 0 && this.#delayMs === 0) return;
    const { files } = this.#deps.service;
    const { query, read, file, statement } = control.delay;
    if (file && ms === 0) await files.remove(file.path);
    const found = read(await this.#ask(control, [query], signal));
    if (found === 'foreign') {
      if (ms > 0) this.#logOnce("the writers are not slowed: the server's delay of commits was set by hand");
      if (file) await files.remove(file.path);
      this.#delayMs = 0;
      return;
    }
    if (found !== ms) {
      // An attempt that fails may still have taken effect.
      this.#delayMs ||= undefined;
      if (file && ms > 0)
        await files.write({
          path: file.path,
          owner: file.owner,
          group: file.owner,
          mode: 0o640,
          content: [file.text(ms)],
        });
      await this.#ask(control, [statement(ms)], signal);
      this.#logOnce(
        ms > 0 ? 'the writers are being slowed, for max_backlog' : 'the writers are no longer slowed',
      );
    }
    this.#delayMs = ms;
  }

  #logOnce(message: string): void {
    if (message !== this.#lastMessage) this.#deps.log.warn({}, message);
    this.#lastMessage = message;
  }
}
