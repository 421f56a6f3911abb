/**
 * Signals one start of a unit without systemd's answer and without a new process, either of which may take seconds on a busy host.
 * It reads only memory file systems, and synchronously, because a stalled disk can occupy all of Node's file threads.
 */

import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { attempt } from '../../lib/attempt.ts';

/** The invocation of the unit that runs. systemd keeps the link for its journal; undefined also where there is none. */
export const runningStart = (unit: string, root = ''): string | undefined =>
  attempt(() => readlinkSync(`${root}/run/systemd/units/invocation:${unit}`));

/** By hierarchy. */
const cgroupsOf = (pid: string, root: string): ReadonlyMap<string, string> => {
  const text = attempt(() => readFileSync(`${root}/proc/${pid}/cgroup`, 'utf8')) ?? '';
  return new Map(
    [...text.matchAll(/^(\d+:[^:\n]*):(.*)$/gm)].map(([, hierarchy = '', path = '']) => [hierarchy, path]),
  );
};

/** Only slices may lie above the unit: a container on this host can have a unit of the same name. */
export const processesOf = (unit: string, root = ''): readonly number[] => {
  // systemd puts itself into init.scope in the hierarchy by which it tracks processes. Another may be mounted, and unused.
  const [hierarchy, scope] =
    [...cgroupsOf('1', root)].find(
      ([name, path]) => /^0:$|:name=systemd$/.test(name) && path.endsWith('/init.scope'),
    ) ?? [];
  if (hierarchy === undefined || scope === undefined) return [];
  const top = scope.replace(/\/init\.scope$/, '');
  const isOfUnit = (pid: string): boolean => {
    const path = cgroupsOf(pid, root).get(hierarchy);
    const below = path?.startsWith(`${top}/`) ? path.slice(top.length + 1).split('/') : [];
    return below.find((name) => !name.endsWith('.slice')) === unit;
  };
  const entries = attempt(() => readdirSync(`${root}/proc`)) ?? [];
  return entries.filter((name) => /^\d+$/.test(name) && isOfUnit(name)).map(Number);
};

/** Whether a signal was sent. Once the main process is dead, systemd kills whatever it forked meanwhile. */
export const killStart = (unit: string, invocation: string, root = ''): boolean => {
  const pids = processesOf(unit, root);
  if (runningStart(unit, root) !== invocation) return false;
  return pids.map((pid) => attempt(() => process.kill(pid, 'SIGKILL'))).includes(true);
};

/** Sends SIGTERM to those of the processes that still belong to the unit. */
export const terminateIn = (unit: string, pids: readonly number[]): void => {
  for (const pid of processesOf(unit)) if (pids.includes(pid)) attempt(() => process.kill(pid, 'SIGTERM'));
};

/** The 22nd field. The second is the program's name, which may have spaces. */
const startTimeOf = (pid: number, root: string): number => {
  const stat = attempt(() => readFileSync(`${root}/proc/${pid}/stat`, 'utf8')) ?? '';
  return Number(stat.slice(stat.lastIndexOf(')')).split(' ')[20] ?? Number.POSITIVE_INFINITY);
};

/** Whether the signal was sent to the main process, which is the unit's oldest. */
export const signalStart = (unit: string, invocation: string, signal: NodeJS.Signals, root = ''): boolean => {
  const [main] = processesOf(unit, root)
    .map((pid) => ({ pid, started: startTimeOf(pid, root) }))
    .toSorted((a, b) => a.started - b.started);
  if (main === undefined || runningStart(unit, root) !== invocation) return false;
  return attempt(() => process.kill(main.pid, signal)) === true;
};
