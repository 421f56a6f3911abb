/** One host of a bed, as tests see it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { setFrozen } from './cgroup.ts';
import { attachDisk, cutDisks, diskAt, pathsOf, recoverDisks, releaseDisks } from './disks.ts';
import { execIn, readIn, spawnIn, writeIn } from './enter.ts';
import { readOnlyDisk, smallDisk, undoDisk } from './inner-mounts.ts';
import { dateMachineId, linkUnit, unlinkUnit } from './layout.ts';
import { consoleTail, kill, leaderOf, type Machine, nspawnRef, powerOff, start } from './machine.ts';
import { setWire } from './netns.ts';
import { must } from './run.ts';
import type { BootUntil, ExecOptions, Host } from './types.ts';

/** The cheap questions come first: each round of the loop takes processor time from the boot that it waits for. */
const wired = 'test -S /run/dbus/system_bus_socket && ip -4 -o addr show host0 | grep -q "inet $1/"';

const ready: Readonly<Record<Exclude<BootUntil, 'started'>, string>> = {
  reachable: `${wired} && systemctl is-active -q dbus.socket 2>/dev/null`,
  running: `${wired} && systemctl is-system-running --wait | grep -qE "running|degraded"`,
};

/** One loop inside of the host, so that waiting costs no process after process out here. */
const awaitReady = async (machine: Machine, until: keyof typeof ready): Promise<void> => {
  const { name, address } = machine.host;
  const script = `until ${ready[until]}; do sleep 0.05; done`;
  const result = await execIn(machine, ['sh', '-c', script, 'sh', address], { timeoutMs: 60_000 });
  if (result.code === 0) return;
  throw new Error(
    `host ${name} started but was not ${until} in 60 s; its console says:\n${consoleTail(machine)}`,
  );
};

/** Between power-on and a host that answers commands there is a moment in which entering it fails. */
const boot = async (machine: Machine, until: BootUntil, wireCut: boolean): Promise<void> => {
  await start(machine);
  if (wireCut) await setWire(machine.bed, machine.host.name, 'down');
  if (until === 'started') return;
  const retryUntil = performance.now() + 10_000;
  for (;;) {
    const probe = await execIn(machine, ['true']);
    if (probe.code === 0) break;
    if (performance.now() > retryUntil)
      throw new Error(`host ${machine.host.name} cannot be entered: ${probe.stderr}`);
    await sleep(20);
  }
  await awaitReady(machine, until);
};

const runIn = async (machine: Machine, argv: readonly string[], options?: ExecOptions): Promise<string> => {
  const { code, stdout, stderr } = await execIn(machine, argv, options);
  if (code === 0) return stdout;
  // The first line has to say what went wrong: lists of failures show no more.
  const shown = argv.map((word) => (word.includes('\n') ? '…' : word)).join(' ');
  throw new Error(
    `${machine.host.name}: ${shown}: ended with ${code}: ${`${stderr}\n${stdout}`.trim().slice(-2000)}`,
  );
};

const journalOf = async (machine: Machine, unit: string | undefined): Promise<string> => {
  const argv = [
    'journalctl',
    '--no-pager',
    '--output=short-precise',
    ...(unit === undefined ? [] : [`--unit=${unit}`]),
  ];
  if (leaderOf(machine) !== undefined) return runIn(machine, argv);
  return must([
    'unshare',
    `--mount-proc=${machine.root}/proc`,
    'chroot',
    machine.root,
    ...argv,
    '--directory=/var/log/journal',
  ]);
};

/** The host is frozen first, so that none of its programs lives to see its disks fail. */
const pullPlug = async (machine: Machine): Promise<void> => {
  const { bed, host, disks } = machine;
  if (nspawnRef(machine) === undefined) return;
  if (leaderOf(machine) !== undefined) await setWire(bed, host.name, 'down');
  setFrozen(bed, host.name, true);
  await cutDisks(disks);
  await kill(machine, async () => {
    setFrozen(bed, host.name, false);
    await releaseDisks(disks);
  });
  await recoverDisks(disks);
};

export const createHost = (machine: Machine): Host => {
  const { bed, host, root } = machine;
  let wireCut = false;
  const turnWire = async (cut: boolean): Promise<void> => {
    wireCut = cut;
    if (nspawnRef(machine) !== undefined) await setWire(bed, host.name, cut ? 'down' : 'up');
  };
  const freeze = async (frozen: boolean): Promise<void> => setFrozen(bed, host.name, frozen);
  const disk = async (argv: readonly string[]): Promise<void> => void (await runIn(machine, argv));
  return {
    name: host.name,
    address: host.address,
    memoryMb: host.memoryMb,
    instanceId: host.instanceId,
    root,
    leaderPid: () => leaderOf(machine),
    boot: (until = 'reachable') => {
      dateMachineId(root);
      return boot(machine, until, wireCut);
    },
    powerOff: () => powerOff(machine),
    pullPlug: () => pullPlug(machine),
    exec: (argv, options) => execIn(machine, argv, options),
    run: (argv, options) => runIn(machine, argv, options),
    spawn: (argv, options) => spawnIn(machine, argv, options),
    readFile: (path) => readIn(machine, path),
    writeFile: (path, content, options = {}) => writeIn(machine, path, content, options),
    enable: async (unit) => linkUnit(root, unit),
    disable: async (unit) => unlinkUnit(root, unit),
    journal: (unit) => journalOf(machine, unit),
    cutWire: () => turnWire(true),
    mendWire: () => turnWire(false),
    freeze: () => freeze(true),
    thaw: () => freeze(false),
    attachDisk: async (path, sizeMb = 4_096) => {
      if (nspawnRef(machine) !== undefined)
        throw new Error(`host ${host.name} gets a disk only while it is off`);
      await attachDisk(machine.disks, path, sizeMb);
    },
    disk: (path) => diskAt(machine.disks, path),
    disks: () => pathsOf(machine.disks).map((path) => diskAt(machine.disks, path)),
    mountSmall: (path, sizeMb) => disk(smallDisk(path, sizeMb)),
    mountReadOnly: (path) => disk(readOnlyDisk(path)),
    unmount: (path) => disk(undoDisk(path)),
  };
};
