/** Watches the directory in which the failover hook leaves events. A new event wakes the loop; each cycle also reads it. */
import { type FSWatcher, statSync, watch } from 'node:fs';

/** Identifies the directory that is at a path now; undefined if there is none. */
const placeOf = (path: string): string | undefined => {
  const found = statSync(path, { throwIfNoEntry: false, bigint: true });
  // A new directory may reuse the inode of a removed one, but not its birth time.
  return found === undefined ? undefined : `${found.dev}:${found.ino}:${found.birthtimeNs}`;
};

export class InboxWatch {
  #watcher: FSWatcher | undefined;
  /** Identity of the watched directory. One that is removed and recreated is another, and no event reports that. */
  #place: string | undefined;
  readonly #path: string;
  readonly #wake: () => void;

  constructor(path: string, wake: () => void) {
    this.#path = path;
    this.#wake = wake;
  }

  /** Called in each cycle, because the directory comes and goes with its service's package. */
  ensure(): void {
    try {
      const place = placeOf(this.#path);
      if (place === this.#place && this.#watcher !== undefined) return;
      this.close();
      if (place === undefined) return;
      const watcher = watch(this.#path, { persistent: false }, (_event, name) => {
        if (name === null || !name.startsWith('.')) this.#wake();
      });
      watcher.on('error', () => this.close());
      this.#watcher = watcher;
      this.#place = place;
    } catch {
      // Removed again, or no permission. The cycle reads the directory anyway.
    }
  }

  close(): void {
    this.#watcher?.close();
    this.#watcher = undefined;
  }
}
