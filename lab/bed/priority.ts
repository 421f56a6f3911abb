/**
 * Gives a host's agent the priority that its unit asks for. Where the kernel groups processes by session (autogroup in sched(7)),
 * `Nice=` counts only within the unit. The agent then gets no more than each unit of every other host on the machine.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { getPriority } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { processesOfUnit } from './cgroup.ts';
import { launchArgv } from './launch.ts';
import { isAlive, refOf } from './process-ref.ts';
import { processFolder, readRecord } from './record.ts';

const pollMs = 500;
const units = ['hostkeel.service', 'hostkeel.renew.service', 'hostkeel-close.service'];

/** Resolves when the host's systemd-nspawn has ended. `ref`: whether it keeps this process alive. */
const keep = async (bed: string, host: string, nspawnPid: number, ref: boolean): Promise<void> => {
  const nspawn = refOf(nspawnPid);
  while (nspawn !== undefined && isAlive(nspawn)) {
    for (const unit of units) {
      try {
        for (const pid of processesOfUnit(bed, host, unit))
          writeFileSync(`/proc/${pid}/autogroup`, String(getPriority(pid)));
      } catch {
        // The process has ended, or the kernel has no such groups.
      }
    }
    await sleep(pollMs, undefined, { ref });
  }
};

/** For as long as the host runs. A host that outlives this process gets a process of its own for that. */
export const keepAgentPriority = (bed: string, host: string, { pid }: ChildProcess): void => {
  if (pid === undefined) return;
  if (readRecord(bed)?.detached !== true) {
    void keep(bed, host, pid, false);
    return;
  }
  const argv = [process.execPath, import.meta.filename, bed, host, String(pid)];
  const [command = '', ...args] = launchArgv(argv, { record: join(processFolder(bed), `priority-${host}`) });
  spawn(command, args, { cwd: '/', detached: true, stdio: 'ignore' }).unref();
};

if (import.meta.main) {
  const [bed = '', host = '', pid] = process.argv.slice(2);
  await keep(bed, host, Number(pid), true);
}
