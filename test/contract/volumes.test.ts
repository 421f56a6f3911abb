/** A volume's growth through the real SDK, under `agent iam-policy` and EBS's rules. e2e/services/volumes has real file systems. */
import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { attachVolume, type VolumeSpec } from '../../lab/aws/world/volumes.ts';
import { policyOf } from '../../src/cli/wiring/iam-policy.ts';
import { type GrowthInput, VolumeGrowth } from '../../src/daemon/volumes/growth.ts';
import { systemProcesses } from '../../src/host/processes/system.ts';
import { linuxFileSystems } from '../../src/host/volumes/linux.ts';
import type { FileSystems } from '../../src/host/volumes/port.ts';
import { deviceName } from '../../src/lib/device.ts';
import { gib } from '../../src/model/volume.ts';
import { ebs } from '../../src/providers/volumes/ebs.ts';
import { type AwsBench, startBench } from '../support/contract/aws.ts';
import { FakeClock } from '../support/fakes/clock.ts';

const room = mkdtempSync(join(tmpdir(), 'hostkeel-volumes-'));
const letters = [...'fghijklmnop'];
let bench: AwsBench;
let instance: string;

const policyWith = (volumes: string, cluster = 'cluster: { name: orders, provider: aws-asg }') => {
  writeFileSync(join(room, 'agent.yaml'), `${cluster}\nhost: { volumes: [${volumes}] }\nservices: {}\n`);
  return policyOf(join(room, 'agent.yaml'), {});
};

beforeAll(async () => {
  bench = await startBench();
  const group = await bench.emulator.world.createGroup({
    name: 'orders',
    instances: [{ address: '10.0.0.11' }],
  });
  instance = group.instances[0]?.id ?? '';
  await bench.emulator.allow(await policyWith('{ path: /data, max_size: 1TiB }'));
});
afterAll(async () => {
  await bench.stop();
  rmSync(room, { recursive: true, force: true });
});

/** Sizes are in GiB. */
const volumeOf = async (limit: number, spec: Partial<VolumeSpec> = {}) => {
  const { sizeGib = 100 } = spec;
  const letter = letters.shift();
  const volume = await attachVolume(bench.emulator.world.clients, {
    instance,
    device: `/dev/sd${letter}`,
    sizeGib,
    ...spec,
  });
  const host = {
    used: 0,
    capacity: sizeGib,
    disk: sizeGib,
    serial: volume.id.replace('-', ''),
    follows: true,
    extends: true,
  };
  const fileSystems: FileSystems = {
    usage: async () => ({ usedBytes: host.used * gib, capacityBytes: host.capacity * gib }),
    disk: async () => ({
      name: host.serial === '' ? `xvd${letter}` : 'nvme1n1',
      serial: host.serial,
      bytes: host.disk * gib,
    }),
    extend: async () => {
      if (!host.extends) throw new Error('the tool fails');
      host.capacity = host.disk;
    },
  };
  const clock = new FakeClock();
  const deps = { clock, log: { warn: () => undefined }, fileSystems, cloud: ebs(bench.aws) };
  const start = () => new VolumeGrowth(deps, { path: '/data', maxBytes: limit * gib });
  const first = start();
  /** The volume's size and the obstacle, after a check a minute later. */
  const using = async (used: number, input: Partial<GrowthInput> = {}, growth = first) => {
    host.used = used;
    clock.advance(60_000);
    const self = { instance, region: bench.region };
    await growth.check({ self, peerBytes: 0, paused: false, ...input }, new AbortController().signal);
    const size = await volume.sizeGib();
    if (host.follows) host.disk = size;
    return [size, ...Object.values(growth.status.obstacle ?? {})].join(': ');
  };
  return { host, using, start };
};

it('grows at 80 % up to the limit, and makes no call while there is room', async () => {
  const { host, using } = await volumeOf(150);
  expect(await using(10)).toBe('100');
  const calls = await bench.emulator.calls.list();
  expect(await using(79)).toBe('100');
  expect(await using(80, { paused: true })).toBe('100');
  expect(await bench.emulator.calls.list()).toHaveLength(calls.length);
  expect(await using(80)).toBe('134');
  expect([await using(80), host.capacity]).toEqual(['134', 134]);
  expect(await using(130)).toBe('150');
  expect(await using(130)).toMatch(/^150: .*limit.*raise max_size/);
  expect(await using(10)).toBe('150');
});

it('buys nothing for a temporary copy, and tells the others of none', async () => {
  const { using, start } = await volumeOf(1_000);
  const growth = start();
  expect(await using(40, {}, growth)).toBe('100');
  expect(await using(82, { hasScratch: true }, growth)).toBe('100');
  expect(growth.status.usedBytes).toBe(40 * gib);
  // No job leaves its copy there this long.
  expect(await using(90, { hasScratch: true }, growth)).toBe('150');
});

it('orders nothing more until the file system has the last, also after a restart', async () => {
  const { host, using, start } = await volumeOf(1_000);
  host.follows = false;
  expect(await using(80)).toBe('134');
  expect(await using(99, {}, start())).toMatch(/^134: .*does not show yet/);
  Object.assign(host, { disk: 134, extends: false });
  expect(await using(99)).toMatch(/^134: the tool fails/);
  host.extends = true;
  expect([await using(99, {}, start()), host.capacity]).toEqual(['134', 134]);
});

it('says when EBS refuses, and goes on once it may', async () => {
  const { using } = await volumeOf(1_000, { sizeGib: 1 });
  expect(await using(1)).toBe('11');
  await bench.emulator.world.setAccount({ optimizing: true });
  expect(await using(9)).toMatch(/^11: .*OPTIMIZING.*retries/);
  await bench.emulator.world.setAccount({ optimizing: false });
  expect([await using(9), await using(17), await using(25)]).toEqual(['21', '31', '42']);
  expect(await using(40)).toMatch(/^42: .*RateExceeded.*four modifications/);
});

it("makes room for another member's data in one step, within the limit of the type", async () => {
  const { using } = await volumeOf(65_536, { type: 'gp2' });
  expect(await using(0, { peerBytes: 601 * gib })).toBe('1002');
  expect(await using(0, { peerBytes: 15_000 * gib })).toBe('16384');
});

it("may not modify another group's volume, and says so before it fills", async () => {
  const { using } = await volumeOf(1_000, { group: 'others' });
  for (const used of [1, 90])
    expect(await using(used)).toMatch(/^100: AWS denies.*ModifyVolume.*hostkeel:group/);
});

it('refuses an instance store, and finds a Xen disk by its name', async () => {
  const { host, using } = await volumeOf(1_000);
  host.serial = 'AWS1A2B3C4D5E6F7A8B9';
  expect(await using(80)).toMatch(/^100: .*not an EBS volume/);
  host.serial = '';
  expect(await using(80)).toBe('134');
});

it('reads an NVMe disk from sysfs, and refuses a partition', async () => {
  const directory = join(room, 'dev/block', deviceName(statSync(room).dev));
  const disk = () => linuxFileSystems(systemProcesses(), room).disk(room);
  await expect(disk()).rejects.toThrow('not on a block device');
  mkdirSync(join(directory, 'device'), { recursive: true });
  writeFileSync(join(directory, 'device/serial'), 'vol0123abcd         \n');
  writeFileSync(join(directory, 'size'), '2097152\n');
  writeFileSync(join(directory, 'uevent'), 'DEVNAME=nvme1n1\nDEVTYPE=disk\n');
  expect(await disk()).toEqual({ name: 'nvme1n1', serial: 'vol0123abcd', bytes: gib });
  writeFileSync(join(directory, 'uevent'), 'DEVNAME=nvme0n1p1\nDEVTYPE=partition\n');
  await expect(disk()).rejects.toThrow('is a partition');
});

it.each([
  ['{ path: /data, max_size: 500 }', undefined, 'at least 1 GiB'],
  ['{ path: /data, max_size: 65TiB }', undefined, '64TiB'],
  ['{ path: /data }', undefined, 'is missing'],
  ['{ path: /a, max_size: 1TiB }, { path: /a, max_size: 2TiB }', undefined, 'once'],
  ['{ path: /data, max_size: 1TiB }', '', 'aws-asg'],
])('refuses the configuration %s', async (volumes, cluster, message) => {
  await expect(policyWith(volumes, cluster)).rejects.toThrow(message);
});
