/**
 * Prepares this host for a new root volume, and ends that again (the lost-state rule in docs/internals/protocol.md). The note in
 * the state does the work: its store saves the copy, and the passes take the server out of the in-sync set.
 */

import type { Files } from '../../host/files/port.ts';
import { again, poll } from '../../lib/poll.ts';
import { Slots } from '../../lib/slots.ts';
import type { Paths } from '../../model/config.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Log } from '../../model/log.ts';
import { type NoteWrites, withNotes } from '../../model/note.ts';
import type { Overview } from '../../model/overview.ts';
import { lastKnown } from '../../model/reading.ts';
import {
  preparedForMs,
  type RootObstacle,
  type RootReport,
  type RootRequest,
  rootNote,
} from '../../model/root-replacement.ts';
import { stopStep } from '../../operations/members/planned-stop.ts';
import type { RunningAgent } from '../agent.ts';
import type { Parts } from '../parts.ts';
import { backupObstacle, clusterObstacle, lossObstacles } from './obstacles.ts';
import { type SavedState, savedStatePath } from './saved-state.ts';

export interface RootReplacementDeps extends Parts<'clock' | 'wakeups' | 'state'> {
  readonly log: Pick<Log, 'warn'>;
  readonly agent: Pick<RunningAgent, 'assembled' | 'config' | 'digest' | 'facts'>;
  readonly savedState: Pick<SavedState, 'sweep'>;
  readonly files: Files;
  readonly paths: Pick<Paths, 'config'>;
  readonly overview: () => Promise<Overview>;
  /** Whether a job on this host holds the lock of that name. */
  readonly isLocked: (name: string) => boolean;
  /** Runs a whole cycle. */
  readonly cycle: () => Promise<unknown>;
}

/** How long the server may take to leave the in-sync set, ms. */
const leavingMs = 60_000;

export class RootReplacement {
  readonly #deps: RootReplacementDeps;
  readonly #turn = new Slots(1);
  #isTending = false;

  constructor(deps: RootReplacementDeps) {
    this.#deps = deps;
  }

  async check(request: RootRequest): Promise<RootReport> {
    const { agent, files, paths, overview, isLocked } = this.#deps;
    const { facts, services } = this.#running();
    const losses = await lossObstacles(
      { files, config: agent.config, configPath: paths.config, facts, services },
      request,
    );
    if (request.forced || this.#isPrepared()) return this.#report(losses);
    const others = [clusterObstacle(await overview(), request.degraded), backupObstacle(services, isLocked)]
      .filter((one) => one !== undefined)
      .filter(({ kind }) => kind !== 'downtime' || !request.downtime);
    return this.#report([...losses, ...others]);
  }

  prepare(request: RootRequest): Promise<RootReport> {
    return this.#turn.run(async () => {
      const checked = await this.check(request);
      if (checked.obstacles.length > 0) return checked;
      const { clock, cycle } = this.#deps;
      const { facts, services } = this.#running();
      const instance = lastKnown(facts.identity)?.value.instance ?? '';
      const { wall, mono } = clock.now();
      const noted = { instance, path: savedStatePath(services), since: wall, until: wall + preparedForMs };
      try {
        await this.#note(rootNote().write(noted));
        const [obstacle] = await Promise.all([request.forced ? undefined : this.#leave(mono), cycle()]);
        if (obstacle === undefined) return this.#report([]);
        await this.#note(rootNote().clear());
        return this.#report([obstacle]);
      } catch (error) {
        // Otherwise a full data volume would fail every later save.
        await this.#note(rootNote().clear());
        throw error;
      }
    });
  }

  cancel(): Promise<RootReport> {
    return this.#turn.run(async () => {
      if (this.#isPrepared()) await this.#note(rootNote().clear());
      return this.#report([]);
    });
  }

  /** After each cycle: ends a preparation whose time is over, and deletes a saved state that nothing renews. */
  tend(): void {
    if (this.#isTending) return;
    this.#isTending = true;
    const { state, clock, log, agent, savedState } = this.#deps;
    const tending = this.#turn.run(async () => {
      const { until = Number.POSITIVE_INFINITY } = rootNote().read(state.now());
      if (until <= clock.now().wall) {
        log.warn({}, 'the root volume was not replaced in time, so this host takes its part again');
        await this.#note(rootNote().clear());
      }
      const path = savedStatePath(agent.assembled?.services ?? []);
      if (path !== undefined) await savedState.sweep(path);
    });
    // The checks report a disk that fails, and the next cycle tries again.
    void tending
      .catch(() => undefined)
      .finally(() => {
        this.#isTending = false;
      });
  }

  #running() {
    const { facts, assembled } = this.#deps.agent;
    if (facts === undefined || assembled === undefined)
      throw new OperatorError('tempfail', 'the agent has not seen the cluster yet', 'try again in a moment');
    return { facts, services: assembled.services };
  }

  #isPrepared(): boolean {
    return !rootNote().isEmpty(this.#deps.state.now());
  }

  async #note(notes: NoteWrites): Promise<void> {
    await this.#deps.state.update((state) => withNotes(state, notes));
    this.#deps.wakeups.wake('agent root');
  }

  #report(obstacles: readonly RootObstacle[]): RootReport {
    const { path } = rootNote().read(this.#deps.state.now());
    return {
      schema: 'hostkeel/root/1',
      configuration: this.#deps.agent.digest,
      obstacles,
      prepared: this.#isPrepared(),
      ...(path !== undefined && { savedIn: path }),
    };
  }

  /** Waits until no failover needs this server. */
  #leave(since: number): Promise<RootObstacle | undefined> {
    const { clock, wakeups } = this.#deps;
    const needed = (because: string): RootObstacle => ({
      kind: 'needed',
      because: `the cluster cannot spare this host: ${because}`,
      remedy: 'agent status --watch',
    });
    return poll({ everyMs: 200, withinMs: leavingMs, clock }, (isOver) => {
      const step = stopStep(this.#running().facts, since);
      if (step.kind === 'go') return step.isNeeded ? needed(step.because) : undefined;
      if (isOver()) return needed(`it has not left the in-sync set within ${leavingMs / 1_000} s`);
      wakeups.wake('this host is about to get a new root volume');
      return again;
    });
  }
}
