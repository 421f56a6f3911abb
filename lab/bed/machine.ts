/** The running half of a host: systemd-nspawn, the host's PID 1 below it, and the ways to start and end them. */
import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { createGroups } from './cgroup.ts';
import { type Disks, syncDisks } from './disks.ts';
import { launchArgv } from './launch.ts';
import { bridge, enterNamespace } from './netns.ts';
import { keepAgentPriority } from './priority.ts';
import { awaitEnd, childrenOf, isAlive, type ProcessRef, readRef } from './process-ref.ts';
import { type HostRecord, hostProcess } from './record.ts';

export interface Machine {
  readonly bed: string;
  readonly host: HostRecord;
  readonly disks: Disks;
  readonly root: string;
  /** What systemd prints while it boots. */
  readonly console: string;
}

const nspawnArgv = ({ host, root }: Machine): readonly string[] => [
  'systemd-nspawn',
  '--quiet',
  `--directory=${root}`,
  '--boot',
  `--network-bridge=${bridge}`,
  `--hostname=${host.name}`,
  `--machine=${host.name}`,
  '--register=no',
  '--keep-unit',
  '--kill-signal=SIGRTMIN+3',
  '--resolv-conf=off',
  '--timezone=off',
  '--link-journal=no',
  '--settings=no',
  ...(host.ipFilters ? ['--system-call-filter=bpf'] : []),
  ...Object.entries(host.devices ?? {}).map(([path, device]) => `--bind=${device}:${path}`),
];

/** systemd-nspawn while it runs. */
export const nspawnRef = ({ bed, host }: Machine): ProcessRef | undefined => {
  const ref = readRef(hostProcess(bed, host.name));
  return ref !== undefined && isAlive(ref) ? ref : undefined;
};

/**
 * The host's PID 1 knows itself as 1 in its own namespace, and is systemd: before that it is systemd-nspawn still
 * arranging the file systems, and what enters then stays outside, on the machine's own disk.
 */
const isInit = (pid: number): boolean => {
  try {
    const isFirst = /^NSpid:\t\d+\t1$/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
    return isFirst && /^(systemd|init)\n$/.test(readFileSync(`/proc/${pid}/comm`, 'utf8'));
  } catch {
    return false;
  }
};

export const leaderOf = (machine: Machine): number | undefined => {
  const nspawn = nspawnRef(machine);
  return nspawn === undefined ? undefined : childrenOf(nspawn.pid).find(isInit);
};

export const consoleTail = (machine: Machine): string => {
  try {
    return readFileSync(machine.console, 'utf8').slice(-1500);
  } catch {
    return '(nothing on its console)';
  }
};

const awaitLeader = async (machine: Machine): Promise<void> => {
  const until = performance.now() + 15_000;
  for (;;) {
    if (leaderOf(machine) !== undefined) return;
    const ended =
      readRef(hostProcess(machine.bed, machine.host.name)) !== undefined && nspawnRef(machine) === undefined;
    if (ended || performance.now() > until) {
      throw new Error(`host ${machine.host.name} did not start; its console says:\n${consoleTail(machine)}`);
    }
    await sleep(10);
  }
};

/** Resolves when the host's PID 1 exists. */
export const start = async (machine: Machine): Promise<void> => {
  const { bed, host } = machine;
  if (nspawnRef(machine) !== undefined) throw new Error(`host ${host.name} is running already`);
  // What was laid out for the host is as old as its image.
  await syncDisks(machine.disks);
  const record = hostProcess(bed, host.name);
  rmSync(record, { force: true });
  const groups = createGroups(bed, host.name, host.memoryMb, host.cpuGroup);
  const argv = launchArgv([...enterNamespace(bed), ...nspawnArgv(machine)], { record, groups });
  const log = openSync(machine.console, 'a');
  const env = {
    PATH: '/usr/sbin:/usr/bin:/sbin:/bin',
    ...(host.unified ? { UNIFIED_CGROUP_HIERARCHY: '1' } : {}),
  };
  const [command = '', ...args] = argv;
  // Its own session: a terminal's interrupt ends the test, which then ends its hosts in order.
  const child = spawn(command, args, { env, cwd: '/', detached: true, stdio: ['ignore', log, log] });
  closeSync(log);
  child.unref();
  keepAgentPriority(bed, host.name, child);
  await awaitLeader(machine);
};

const rtmin = 34;

/** Sends systemd's own power-off signal, and waits as long as its slowest service may take. */
export const powerOff = async (machine: Machine): Promise<void> => {
  const nspawn = nspawnRef(machine);
  const leader = leaderOf(machine);
  if (nspawn === undefined || leader === undefined) return;
  process.kill(leader, rtmin + 4);
  if (await awaitEnd(nspawn, 120_000)) return;
  throw new Error(
    `host ${machine.host.name} did not power off in 120 s; its console says:\n${consoleTail(machine)}`,
  );
};

export const kill = async (machine: Machine, whenKilled: () => Promise<void>): Promise<void> => {
  const nspawn = nspawnRef(machine);
  const leader = leaderOf(machine);
  if (nspawn === undefined) return;
  process.kill(leader ?? nspawn.pid, 'SIGKILL');
  await whenKilled();
  if (!(await awaitEnd(nspawn, 10_000))) throw new Error(`host ${machine.host.name} did not die in 10 s`);
};
