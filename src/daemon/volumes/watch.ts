/** Checks the data volumes beside the cycles. A cycle must not wait for them, and a full disk may stall it. */
import { dirname, join } from 'node:path';
import type { BoundService } from '../../engine/profile/bind.ts';
import type { Clock } from '../../host/clock/port.ts';
import type { StateHolder } from '../../host/state/holder.ts';
import { repeat } from '../../lib/poll.ts';
import { lastKnown } from '../../model/reading.ts';
import { dataVolume } from '../../model/scratch.ts';
import { pauseInForce } from '../../model/state.ts';
import type { VolumeConfig, VolumeStatus } from '../../model/volume.ts';
import type { RunningAgent } from '../agent.ts';
import type { VolumeGrowth } from './growth.ts';
import type { ScratchSweep } from './scratch-sweep.ts';

export interface VolumeWatchDeps {
  readonly clock: Clock;
  readonly agent: Pick<RunningAgent, 'config' | 'facts' | 'assembled'>;
  readonly state: Pick<StateHolder, 'now'>;
  readonly growthOf: (volume: VolumeConfig) => VolumeGrowth;
  readonly sweep: Pick<ScratchSweep, 'look'>;
}

const everyMs = 10_000;

/** The top directory of the service's data, if its temporary copies go there. */
const scratchVolumeOf = ({ backup, repository }: BoundService): readonly string[] => {
  if (backup?.scratch === dataVolume) return [backup.server.datadir];
  return repository?.scratch === dataVolume ? [dirname(repository.server.datadir)] : [];
};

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
    const { clock, agent, state, growthOf, sweep } = this.#deps;
    const { config, facts } = agent;
    const paused = pauseInForce(state.now().pause, clock.now()) !== undefined;
    const taken: string[] = [];
    for (const volume of agent.assembled?.services.flatMap(scratchVolumeOf) ?? [])
      if (await sweep.look(volume, paused, signal)) taken.push(volume);
    const self = facts && lastKnown(facts.identity)?.value;
    if (facts === undefined || self === undefined) return;
    if (config.host.volumes !== this.#configured) this.#growths = config.host.volumes?.map(growthOf);
    this.#configured = config.host.volumes;
    for (const growth of this.#growths ?? []) {
      const alike = facts.peers
        .flatMap(({ status }) => status?.volumes ?? [])
        .filter(({ path }) => path === growth.status.path);
      const peerBytes = Math.max(0, ...alike.map(({ usedBytes }) => usedBytes));
      const hasScratch = taken.some((volume) => `${volume}/`.startsWith(join(growth.status.path, '/')));
      await growth.check({ self, peerBytes, paused, hasScratch }, signal);
    }
  }
}
