/** A verification on the data volume, as a host with a small root makes it. */
import { expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { dataPathOf } from '../../../lab/cluster/data-disks.ts';
import { operate } from './steps.ts';

/** The scratch directories on the volume, and their mount points. */
export const scratchLeftOn = (host: Host): Promise<string> =>
  host.run([
    'find',
    `${dataPathOf(host)}/lost+found`,
    '/var/tmp',
    '-maxdepth',
    '1',
    '-name',
    'hostkeel-[0-9]*-*-*',
  ]);

/** A shell command that fills the data volume until that share of it is free. */
export const leaveFree = (host: Host, percent: number): string => {
  const path = dataPathOf(host);
  return `mkdir -p ${path}/lost+found; fallocate -l $(($(stat -f -c '(%a - %b * ${percent} / 100) * %S' ${path}))) ${path}/lost+found/filler`;
};

export const giveRoomBack = (host: Host): Promise<string> =>
  host.run(['sh', '-ec', 'rm "$0/lost+found/filler"; sync -f "$0"', dataPathOf(host)]);

/** For a host whose cluster has a backup. With `percentFree`, a copy of its data would leave less than a fifth. */
export const verifiesOnTheDataVolume = async (host: Host, percentFree = 40): Promise<void> => {
  await host.run(['sh', '-ec', leaveFree(host, percentFree)]);
  expect(await operate(host, 'backup verify --scratch data-volume', 69)).toMatch(
    /the data volume \S+ has .* free, of which .* must stay free.*enlarge the volume to \d+ GiB/s,
  );
  await giveRoomBack(host);
  await operate(host, 'backup verify --scratch data-volume');
  expect(await scratchLeftOn(host)).toBe('');
};
