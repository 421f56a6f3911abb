/** Reads disks from sysfs, and extends ext4 and XFS with their own tools. */
import { readFile, stat, statfs } from 'node:fs/promises';
import { deviceName } from '../../lib/device.ts';
import { OperatorError } from '../../model/errors.ts';
import { complaint, succeeded } from '../processes/failed.ts';
import type { Processes } from '../processes/port.ts';
import type { FileSystems } from './port.ts';

/** sysfs counts in these, whatever the disk's own sector size. */
const sectorBytes = 512;

const unsupported = (because: string): OperatorError =>
  new OperatorError(
    'config',
    because,
    'mount a whole EBS volume with ext4 or XFS there, or take the path out of host.volumes',
  );

export const linuxFileSystems = (processes: Processes, sysfs = '/sys'): FileSystems => ({
  async usage(path) {
    const { blocks, bfree, bavail, bsize } = await statfs(path);
    return { usedBytes: (blocks - bfree) * bsize, capacityBytes: (blocks - bfree + bavail) * bsize };
  },

  async disk(path) {
    const directory = `${sysfs}/dev/block/${deviceName((await stat(path)).dev)}`;
    const read = async (file: string) =>
      (await readFile(`${directory}/${file}`, 'utf8').catch(() => '')).trim();
    const uevent = await read('uevent');
    const name = /^DEVNAME=(.+)$/m.exec(uevent)?.[1];
    if (name === undefined) throw unsupported('it is not on a block device');
    if (!/^DEVTYPE=disk$/m.test(uevent)) throw unsupported(`/dev/${name} is a partition`);
    return { name, serial: await read('device/serial'), bytes: Number(await read('size')) * sectorBytes };
  },

  async extend(path, { name }, ctx) {
    // The agent's own sandbox has no disks.
    const run = async (from: string, ...argv: readonly string[]): Promise<string> => {
      const result = await processes.runTransient(argv, { description: `extends /dev/${name}` }, ctx);
      if (succeeded(result)) return result.stdout;
      throw new OperatorError(
        'failed',
        `${argv[0]}: ${complaint(result)}`,
        `check that ${from} is installed, and read journalctl -k`,
      );
    };
    const found = await run('util-linux', 'findmnt', '--json', '--output=FSTYPE,TARGET', '--target', path);
    const { fstype, target }: { fstype: string; target: string } = JSON.parse(found).filesystems.at(-1);
    if (fstype === 'ext4') await run('e2fsprogs', 'resize2fs', `/dev/${name}`);
    else if (fstype === 'xfs') await run('xfsprogs', 'xfs_growfs', '-d', target);
    else throw unsupported(`its file system is ${fstype}`);
  },
});
