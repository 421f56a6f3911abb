/**
 * Kills one start of a unit without systemd's answer and without a new process, either of which may take seconds on a busy host.
 * It reads only memory file systems, and synchronously, because a stalled disk can occupy all of Node's file threads.
 */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

const orNothing = <T>(read: () => T): T | undefined => {
  try {
    return read();
  } catch {
    return undefined;
  }
};

/** Whether this invocation of the unit runs. systemd keeps the link for its journal; false also where there is none. */
export const isStartRunning = (unit: string, invocation: string, root = ''): boolean =>
  orNothing(() => readlinkSync(`${root}/run/systemd/units/invocation:${unit}`)) === invocation;

/** In the hierarchy by which systemd tracks processes: its own on cgroup v1, or else the unified one. */
const cgroupOf = (pid: string, root: string): string | undefined => {
  const text = orNothing(() => readFileSync(`${root}/proc/${pid}/cgroup`, 'utf8')) ?? '';
  return (/^\d+:name=systemd:(.*)$/m.exec(text) ?? /^0::(.*)$/m.exec(text))?.[1];
};

/** Only slices may lie above the unit: a container on this host can have a unit of the same name. */
export const processesOf = (unit: string, root = ''): readonly number[] => {
  const top = cgroupOf('1', root)?.replace(/\/(init\.scope)?$/, '');
  if (top === undefined) return [];
  const isOfUnit = (pid: string): boolean => {
    const path = cgroupOf(pid, root);
    const below = path?.startsWith(`${top}/`) ? path.slice(top.length + 1).split('/') : [];
    return below.find((name) => !name.endsWith('.slice')) === unit;
  };
  const entries = orNothing(() => readdirSync(`${root}/proc`)) ?? [];
  return entries.filter((name) => /^\d+$/.test(name) && isOfUnit(name)).map(Number);
};

/** Whether a signal was sent. Once the main process is dead, systemd kills whatever it forked meanwhile. */
export const killStart = (unit: string, invocation: string, root = ''): boolean => {
  const pids = processesOf(unit, root);
  if (!isStartRunning(unit, invocation, root)) return false;
  return pids.map((pid) => orNothing(() => process.kill(pid, 'SIGKILL'))).includes(true);
};
