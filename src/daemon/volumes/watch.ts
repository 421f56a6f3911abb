/** Checks the volumes of `host.volumes` beside the cycles. A cycle must not wait for them, and a full disk may stall it. */
import type { Clock } from '../../host/clock/port.ts';
import type { StateHolder } from '../../host/state/holder.ts';
import { repeat } from '../../lib/poll.ts';
import { lastKnown } from '../../model/reading.ts';
import { pauseInForce } from '../../model/state.ts';
import type { VolumeConfig, VolumeStatus } from '../../model/volume.ts';
import type { RunningAgent } from '../agent.ts';
import type { VolumeGrowth } from './growth.ts';

export interface VolumeWatchDeps {
  readonly clock: Clock;
  readonly agent: Pick<RunningAgent, 'config' | 'facts'>;
  readonly state: Pick<StateHolder, 'now'>;
  readonly growthOf: (volume: VolumeConfig) => VolumeGrowth;
}

const everyMs = 10_000;

export class VolumeWatch {
  readonly #deps: VolumeWatchDeps;
  #configured: readonly VolumeConfig[] | undefined;
  #growths: readonly VolumeGrowth[] | undefined;

  constructor(deps: VolumeWatchDeps) {
    this.#deps = deps;
  }

  get statuses(): readonly VolumeStatus[] | undefined {
    return this.#growths?.map(({ status }) => status);
  }

  run(signal: AbortSignal): Promise<void> {
    return repeat({ everyMs, isDelayed: true, clock: this.#deps.clock, signal }, () => this.#check(signal));
  }

  /** One volume after the other, so that hung disks block only one of Node's file threads. */
  async #check(signal: AbortSignal): Promise<void> {
    const { clock, agent, state, growthOf } = this.#deps;
    const { config, facts } = agent;
    const self = facts && lastKnown(facts.identity)?.value;
    if (facts === undefined || self === undefined) return;
    if (config.host.volumes !== this.#configured) this.#growths = config.host.volumes?.map(growthOf);
    this.#configured = config.host.volumes;
    for (const growth of this.#growths ?? []) {
      const alike = facts.peers
        .flatMap(({ status }) => status?.volumes ?? [])
        .filter(({ path }) => path === growth.status.path);
      const peerBytes = Math.max(0, ...alike.map(({ usedBytes }) => usedBytes));
      const paused = pauseInForce(state.now().pause, clock.now()) !== undefined;
      await growth.check({ self, peerBytes, paused }, signal);
    }
  }
}
