/**
 * Where a command leaves its event for the daemon: one file, written when it begins and again when it ends. Beside a daemon that
 * is in /run, so that neither a hung daemon nor a full or stalled disk holds the command up.
 */

import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { dirname, join } from 'node:path';
import { parseJson } from '../../lib/json.ts';
import type { Paths } from '../../model/config.ts';
import { type ClusterEvent, decodeEvents, keptEvents } from '../../model/event.ts';
import { codeOf } from '../files/errors.ts';
import { isAlive } from '../processes/alive.ts';

export const eventPlaces = ({ state, runtime }: Pick<Paths, 'state' | 'runtime'>) => ({
  log: join(state, 'events.json'),
  spool: join(runtime, 'events'),
  /** While no daemon runs. The next may start only after a reboot. */
  lastingSpool: join(state, 'events'),
});

/** Does nothing on a machine where no agent has ever run. */
export const spoolEvent = (directory: string, event: ClusterEvent): void => {
  if (!existsSync(dirname(directory))) return;
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const path = join(directory, `${event.at}-${process.pid}-${event.id}`);
  writeFileSync(`${path}.new`, JSON.stringify([event]), { mode: 0o600 });
  renameSync(`${path}.new`, path);
  for (const old of readdirSync(directory).sort().slice(0, -keptEvents.commands))
    rmSync(join(directory, old), { force: true });
};

const isWriterAlive = (name: string): boolean => {
  const [at = 0, pid = 0] = name.split('-').map(Number);
  return pid > 0 && at > Date.now() - uptime() * 1_000 && isAlive(pid);
};

/** What is missing or damaged is empty. Without permission, an empty answer would look complete. */
const orNone = <T>(read: () => readonly T[]): readonly T[] => {
  try {
    return read();
  } catch (error) {
    if (codeOf(error) === 'EACCES') throw error;
    return [];
  }
};

export const readEvents = (path: string): readonly ClusterEvent[] =>
  orNone(() => decodeEvents(parseJson(readFileSync(path, 'utf8'))));

export interface Spooled {
  readonly path: string;
  readonly events: readonly ClusterEvent[];
  /** Its command has ended, so the file can go once its event is saved. */
  readonly isFinal: boolean;
}

export const readSpool = (directory: string): readonly Spooled[] =>
  orNone(() => readdirSync(directory)).map((name) => {
    const path = join(directory, name);
    // Asked before the file is read, or a command that ends in between would count as killed.
    const isFinal = !isWriterAlive(name);
    const events = readEvents(path).map((event) =>
      isFinal && event.outcome === 'running' ? { ...event, outcome: 'unknown' } : event,
    );
    return { path, events, isFinal };
  });
