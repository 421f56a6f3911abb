/** Reloads the configuration, for SIGHUP and for `agent once`, and says which one is in force. */

import { resolve } from 'node:path';
import { fileDigests } from '../config/file-digests.ts';
import { dueAt } from '../engine/apply/record.ts';
import type { Wakeups } from '../host/clock/wakeups.ts';
import { messageOf } from '../lib/message.ts';
import { Slots } from '../lib/slots.ts';
import type { Paths } from '../model/config.ts';
import { OperatorError } from '../model/errors.ts';
import { type ByName, type InForce, type LoadedTree, startSettings } from '../model/in-force.ts';
import type { RunningAgent } from './agent.ts';
import type { Events } from './events/events.ts';
import type { Parts } from './parts.ts';
import type { Supervision } from './systemd/notify.ts';

export interface ReloadsDeps extends Parts<'clock' | 'log' | 'board' | 'state'> {
  readonly paths: Paths;
  readonly agent: RunningAgent;
  readonly supervision: Supervision;
  readonly wakeups: Wakeups;
  readonly events?: Pick<Events, 'record'>;
  readonly signal: AbortSignal;
}

export class Reloads {
  readonly #deps: ReloadsDeps;
  readonly #started: ByName;
  #digests: ByName | undefined;
  /** When a reload last changed something, ms since boot. */
  #changedAt = Number.NEGATIVE_INFINITY;
  readonly #turn = new Slots(1);

  constructor(deps: ReloadsDeps) {
    this.#deps = deps;
    this.#started = startSettings(deps.agent.loaded.config);
  }

  inForce(): InForce {
    const { agent, board, paths } = this.#deps;
    this.#digests ??= fileDigests(agent.loaded.sources);
    return {
      file: resolve(paths.config),
      digests: this.#digests,
      trees: this.#trees(),
      started: this.#started,
      loaded: startSettings(agent.loaded.config),
      applying: board.latest !== undefined && board.latest.at.mono < this.#changedAt,
      refused: board.refused !== undefined,
    };
  }

  #trees(): readonly LoadedTree[] {
    return this.#deps.agent.assembled?.services.flatMap(({ loaded }) => loaded?.() ?? []) ?? [];
  }

  /** Reloads without starting a cycle. Reloads are serialized, or a slow one could replace the result of a later one. */
  reload(): Promise<void> {
    return this.#turn.run(() => this.#reload());
  }

  /** Handles SIGHUP. A signal has no reply, so a refusal appears only in the log and the status. */
  hangup(): void {
    this.reload().then(
      () => this.#deps.wakeups.wake('the configuration was read again'),
      () => undefined,
    );
  }

  /** Ends the backoff of the services that need no cluster. Only they have a record in `services`. */
  async endBackoff(): Promise<void> {
    const { state, clock } = this.#deps;
    const own = Object.keys(state.now().services ?? {});
    if (own.length > 0) await state.update((before) => dueAt(before, own, clock.now().wall));
  }

  async #reload(): Promise<void> {
    const { agent, board, clock, log, supervision, signal } = this.#deps;
    const before = agent.digest;
    const { stored } = agent.loaded;
    const hasTrees = this.#trees().length > 0;
    supervision.reloading();
    try {
      await agent.reload(signal);
    } catch (error) {
      const remedy = error instanceof OperatorError ? error.remedy : undefined;
      board.refused = messageOf(error);
      log.error({ remedy }, `the new configuration is refused, the old one stays in force: ${board.refused}`);
      throw error;
    }
    board.refused = undefined;
    this.#digests = undefined;
    if (agent.digest !== before || hasTrees) this.#changedAt = clock.now().mono;
    if (agent.digest !== before && agent.loaded.stored?.id === stored?.id)
      this.#deps.events?.record({
        kind: 'configuration',
        summary: 'changed configuration files were loaded',
      });
    log.info({}, 'the configuration was read again');
  }
}
