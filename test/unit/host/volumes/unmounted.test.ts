/** Which volumes count as not mounted, by the files that the kernel of an EC2 instance shows. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { linuxUnmountedVolumes } from '../../../../src/host/volumes/unmounted.ts';

type Tree = { readonly [path: string]: string };

const disk = (name: string, dev: string, more: Tree = {}): Tree => {
  const model = 'Amazon Elastic Block Store  ';
  const files = { dev, size: `${200 * 2 ** 21}`, ro: '0', removable: '0', 'device/model': model, ...more };
  return Object.fromEntries(Object.entries(files).map(([file, text]) => [`sys/block/${name}/${file}`, text]));
};
const mounts = (...more: readonly string[]): Tree => ({
  'proc/1/mountinfo': ['25 1 259:1 / / rw shared:1 - ext4 /dev/root rw', ...more].join('\n'),
});
const data = disk('nvme1n1', '259:4', { 'device/serial': 'vol0a1b2c' });
const mountedAt = (point: string) => mounts(`30 25 259:4 / ${point} rw - ext4 /dev/nvme1n1 rw`);
const fstab = { 'etc/fstab': '# a comment\nUUID=1 / ext4 rw 0 1\nUUID=2 /srv/my\\040data/ ext4 nofail 0 2' };
const named = ['/dev/nvme1n1 (vol-0a1b2c, 200 GiB)'];

it.each<[string, Tree, readonly string[]]>([
  ['only the root disk', {}, []],
  ['an attached volume', data, named],
  ['one with a partition', { ...data, 'sys/block/nvme1n1/nvme1n1p1/dev': '259:5' }, named],
  ['one that is mounted elsewhere', { ...data, ...mountedAt('/srv/my') }, []],
  ['a spare one beside the data volume', { ...data, ...disk('nvme2n1', '259:6'), ...mountedAt('/srv') }, []],
  ['one under LVM', { ...data, 'sys/block/nvme1n1/holders/dm-0': '' }, []],
  ['one with btrfs', { ...data, ...mounts('30 25 0:40 / /home rw - btrfs /dev/nvme1n1 rw') }, []],
  ['swap', { ...data, 'proc/swaps': 'Filename Type\n/dev/nvme1n1 partition' }, []],
  ['instance store', disk('nvme1n1', '259:4', { 'device/model': 'Amazon EC2 NVMe Instance Storage' }), []],
  ['a container', { ...data, 'proc/1/mountinfo': '25 1 0:50 / / rw - overlay overlay rw' }, []],
  ['a line of fstab', fstab, ['UUID=2, which /etc/fstab has for /srv/my data']],
  ['the same once it is mounted', { ...fstab, ...data, ...mountedAt('/srv/my\\040data') }, []],
])('%s', async (_, tree, expected) => {
  const top = mkdtempSync(join(tmpdir(), 'hostkeel-volumes-'));
  onTestFinished(() => rmSync(top, { recursive: true }));
  const root = disk('nvme0n1', '259:0', { 'nvme0n1p1/dev': '259:1' });
  for (const [path, text] of Object.entries({ ...root, ...mounts(), ...tree })) {
    mkdirSync(dirname(join(top, path)), { recursive: true });
    writeFileSync(join(top, path), `${text}\n`);
  }
  const found = await linuxUnmountedVolumes(top)('/srv/my data/mysql');
  expect(found).toEqual(expected);
});
