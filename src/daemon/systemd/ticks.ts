/** Runs the timer that feeds systemd's watchdog for as long as the daemon lives. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Supervision } from './notify.ts';

export const reloadFile = 'reload-asked';

/**
 * Notices a `systemctl reload` while the unit still starts. systemd merges that reload into the start: it runs no ExecReload=,
 * and the caller waits for READY. But it passes the reload on to hostkeel-end.service, which leaves a file.
 */
const takeEarlyReload = (runtime: string): boolean => {
  const path = join(runtime, reloadFile);
  if (!existsSync(path)) return false;
  rmSync(path, { force: true });
  return true;
};

/** A loop that takes longer than this for one turn is hung. A cycle may include installing a package. */
const longestTurnMs = 15 * 60_000;

/** Starts the ticks for systemd, which also detect the reloads that come without SIGHUP. */
export const keepTicking = (
  supervision: Supervision,
  runtime: string,
  reload: () => void,
  signal: AbortSignal,
): undefined => {
  const tick = (): NodeJS.Timeout => {
    if (supervision.missesReloads && takeEarlyReload(runtime)) {
      supervision.awaited();
      reload();
    }
    supervision.tick(longestTurnMs);
    return setTimeout(() => {
      timer = tick();
    }, supervision.tickMs);
  };
  let timer = tick();
  signal.addEventListener('abort', () => clearTimeout(timer));
};
