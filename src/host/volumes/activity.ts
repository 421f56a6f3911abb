/**
 * Reads from the kernel whether disks complete writes, and which threads wait for one. It reads only /proc, and synchronously,
 * because a stalled disk can occupy all of Node's file threads.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { deviceName } from '../../lib/device.ts';
import { processesOf } from '../units/kill-start.ts';
import type { DiskActivity } from './port.ts';

/** A thread may end at any moment. */
const orElse = <T>(read: () => T, nothing: T): T => {
  try {
    return read();
  } catch {
    return nothing;
  }
};

const textOf = (path: string): string => orElse(() => readFileSync(path, 'latin1'), '');

/** A server may have thousands of threads, and the lease is renewed on the same event loop. */
const threadsPerTurn = 100;

export const linuxDiskActivity = (root = ''): DiskActivity => ({
  sectorsWritten(devices) {
    const rows = textOf(`${root}/proc/diskstats`)
      .split('\n')
      .map((line) => line.trim().split(/\s+/));
    const counts = devices.map((device) =>
      Number(rows.find(([major, minor]) => `${major}:${minor}` === deviceName(device))?.[9]),
    );
    return counts.length === 0 || counts.some(Number.isNaN) ? undefined : counts.reduce((a, b) => a + b);
  },

  async blockedThreads(unit) {
    const blocked: string[] = [];
    let count = 0;
    for (const pid of processesOf(unit, root))
      for (const thread of orElse(() => readdirSync(`${root}/proc/${pid}/task`), [])) {
        const status = textOf(`${root}/proc/${pid}/task/${thread}/status`);
        if (/^State:\s+D/m.test(status))
          blocked.push(`${thread} ${/^voluntary_ctxt_switches:\s+(\d+)/m.exec(status)?.[1]}`);
        if (++count % threadsPerTurn === 0) await nextTurn();
      }
    return blocked;
  },
});
