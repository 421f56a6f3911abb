/** Removes what a bed left: by its record only, so that nothing is touched that the bed did not make. */
import { readdirSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { removeGroups, setFrozen } from './cgroup.ts';
import { disksOf, releaseDisks } from './disks.ts';
import { withLock } from './lock.ts';
import { deleteNamespace, isInside } from './netns.ts';
import { mountsBelow } from './overlay.ts';
import { stateRoot } from './paths.ts';
import {
  awaitEnd,
  childrenOf,
  isAlive,
  killRef,
  type ProcessRef,
  readRef,
  refOf,
  sessionOf,
} from './process-ref.ts';
import {
  type BedRecord,
  bootId,
  isOwned,
  processFolder,
  readRecord,
  recordedBeds,
  stateOf,
} from './record.ts';
import { run } from './run.ts';

const refsIn = (folder: string): readonly { readonly name: string; readonly ref: ProcessRef }[] => {
  try {
    return readdirSync(folder).flatMap((name) => {
      const ref = readRef(join(folder, name));
      return ref === undefined ? [] : [{ name, ref }];
    });
  } catch {
    return [];
  }
};

/** PID 1 of the host, by its parent's record: with it all that ran in the host, and systemd-nspawn, end by themselves. */
const killHost = async (bed: string, host: string, nspawn: ProcessRef): Promise<void> => {
  const leaders = isAlive(nspawn) ? childrenOf(nspawn.pid).flatMap((pid) => refOf(pid) ?? []) : [];
  for (const leader of leaders) killRef(leader);
  setFrozen(bed, host, false);
  if (leaders.length > 0 && (await awaitEnd(nspawn, 5000))) return;
  killRef(nspawn);
  await awaitEnd(nspawn, 5000);
};

const killHosts = async (record: BedRecord): Promise<void> => {
  const bed = record.name;
  const hosts = refsIn(join(stateOf(bed), 'hosts'));
  for (const host of record.hosts) {
    // A killed test had its mounts in a namespace of its own, which lives on with its hosts.
    const nspawn = hosts.find(({ name, ref }) => name === host.name && isAlive(ref))?.ref;
    await releaseDisks(disksOf(record, host), nspawn && ['nsenter', `--target=${nspawn.pid}`, '--mount']);
  }
  await Promise.all(hosts.map(({ name, ref }) => killHost(bed, name, ref)));
};

/** The recorded processes, and what they started in the bed's network: a program may end before its children. */
const processesOf = (bed: string): readonly ProcessRef[] =>
  refsIn(processFolder(bed)).flatMap(({ ref }) => [
    ref,
    ...sessionOf(ref).filter((member) => isInside(bed, member.pid)),
  ]);

const killProcesses = async (bed: string): Promise<void> => {
  const processes = processesOf(bed);
  for (const ref of processes) killRef(ref, 'SIGTERM');
  for (const ref of processes) {
    if (!(await awaitEnd(ref, 2000))) killRef(ref);
  }
  for (const ref of processesOf(bed)) killRef(ref);
  for (const ref of processes) await awaitEnd(ref, 5000);
};

/** A dying process may hold its file system for a moment longer. */
const unmountAll = async (directory: string): Promise<void> => {
  for (let attempt = 0; ; attempt += 1) {
    let said = '';
    for (const point of mountsBelow(directory)) said = (await run(['umount', point])).stderr;
    const left = mountsBelow(directory);
    if (left.length === 0) return;
    if (attempt === 50) throw new Error(`${left.join(', ')}: cannot be unmounted: ${said.trim()}`);
    await sleep(100);
  }
};

const removeGroupsPatiently = async (bed: string): Promise<void> => {
  for (let attempt = 0; ; attempt += 1) {
    try {
      removeGroups(bed);
      return;
    } catch (error) {
      if (attempt === 50) throw error;
      await sleep(100);
    }
  }
};

/** A record that was tampered with must not make us delete something else. */
const assertOwnDirectory = (record: BedRecord): void => {
  const { directory, name } = record;
  if (basename(directory) !== name || basename(dirname(directory)) !== 'run') {
    throw new Error(
      `${stateOf(name)}: its directory ${directory} does not belong to a bed. Remedy: inspect it, then remove the record by hand.`,
    );
  }
};

/** Removes a bed and all its resources, whichever process created it. Safe to repeat. */
export const sweepBed = async (name: string): Promise<void> => {
  const record = readRecord(name);
  if (record !== undefined) {
    assertOwnDirectory(record);
    if (record.bootId === bootId()) {
      await killHosts(record);
      await killProcesses(name);
      await unmountAll(record.directory);
      await deleteNamespace(name);
      await removeGroupsPatiently(name);
    }
    rmSync(record.directory, { recursive: true, force: true });
  }
  rmSync(stateOf(name), { recursive: true, force: true });
};

/** Runs `fn` alone among all that make or sweep beds on this machine. */
export const alone = <T>(fn: () => Promise<T>): Promise<T> => withLock(join(stateRoot, '.lock'), fn);

/** Sweeps every bed whose maker was killed; call it inside of `alone`. Answers their names. */
export const sweepLeftovers = async (): Promise<readonly string[]> => {
  const left = recordedBeds().filter((name) => {
    const record = readRecord(name);
    return record === undefined || !isOwned(record);
  });
  for (const name of left) {
    process.stderr.write(`bed ${name}: the process that created it has exited; removing the leftovers\n`);
    await sweepBed(name);
  }
  return left;
};
