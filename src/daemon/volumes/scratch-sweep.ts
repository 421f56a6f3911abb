/** Removes the temporary copies that killed jobs have left on a data volume, and tells whether one takes up room there. */
import { complaint, succeeded } from '../../host/processes/failed.ts';
import type { Processes } from '../../host/processes/port.ts';
import { listScratch, scratchOn } from '../../host/volumes/scratch.ts';
import { messageOf } from '../../lib/message.ts';
import type { Log } from '../../model/log.ts';

const removeMs = 3_600_000;

export class ScratchSweep {
  readonly #processes: Pick<Processes, 'runTransient'>;
  readonly #log: Pick<Log, 'warn' | 'info'>;
  /** The volumes that had a copy at the last look. A file system counts freed blocks some seconds late. */
  readonly #lately = new Set<string>();
  #failure = '';

  constructor(processes: Pick<Processes, 'runTransient'>, log: Pick<Log, 'warn' | 'info'>) {
    this.#processes = processes;
    this.#log = log;
  }

  /** Whether a temporary copy counts in the volume's used space. Never rejects. A paused agent removes nothing. */
  async look(volume: string, paused: boolean, signal: AbortSignal): Promise<boolean> {
    const had = this.#lately.delete(volume);
    try {
      const { used, left } = await listScratch(volume);
      if (used.length + left.length > 0) this.#lately.add(volume);
      for (const name of paused ? [] : left) await this.#remove(volume, name, signal);
    } catch (error) {
      const failure = `the temporary copies in ${volume}/lost+found cannot be removed: ${messageOf(error)}`;
      if (!signal.aborted && failure !== this.#failure) this.#log.warn({}, failure);
      this.#failure = failure;
    }
    return had || this.#lately.has(volume);
  }

  async #remove(volume: string, name: string, signal: AbortSignal): Promise<void> {
    const options = { description: 'hostkeel: removes a temporary copy', unconfined: true } as const;
    const { remove } = scratchOn(volume, name);
    const result = await this.#processes.runTransient(remove, options, { signal, deadlineMs: removeMs });
    if (!succeeded(result)) throw new Error(complaint(result));
    this.#log.info({}, `removed the temporary copy that a killed job had left on ${volume}`);
  }
}
