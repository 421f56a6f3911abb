/** Keeps the whole machine busy, so that all hosts wait for a processor. */
import { spawn } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';

/** Where the kernel groups processes by session (autogroup in sched(7)), this is the nice value of the whole session. */
const ownSession = '/proc/self/autogroup';

const niceSession = (nice: number): void => {
  if (existsSync(ownSession)) writeFileSync(ownSession, String(nice));
};

/**
 * Starts so many busy processes, which end with this one. Each is a session, and so competes with each unit of a host. This session
 * goes first, or its faults would last longer than they should. Returns what ends them, and tells the load of the last five minutes.
 */
export const keepMachineBusy = (count: number): (() => number) => {
  if (count > 0) niceSession(-10);
  const busy = Array.from({ length: count }, () =>
    spawn('setpriv', ['--pdeathsig=KILL', 'sha1sum', '/dev/zero'], { detached: true, stdio: 'ignore' }),
  );
  return () => {
    for (const one of busy) one.kill('SIGKILL');
    if (count > 0) niceSession(0);
    return loadavg()[1] ?? 0;
  };
};
