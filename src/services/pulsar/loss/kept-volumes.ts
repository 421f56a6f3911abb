/** Mounts a lost host's volumes, and finds a bookie's directories on them. */
import { basename, dirname, resolve } from 'node:path';
import type { ServicePorts } from '../../../engine/profile/profile.ts';
import type { Files } from '../../../host/files/port.ts';
import { OperatorError } from '../../../model/errors.ts';
import { markerName, parseMarker } from '../../common/marker.ts';
import { type Cookie, parseCookie } from '../bookkeeper/cookie.ts';
import type { ReadZnodes } from '../bookkeeper/copies/ledgers.ts';
import { bookieIdOf } from '../bookkeeper/observed.ts';
import { registryOf, registryPaths } from '../bookkeeper/registry.ts';
import { isTorn } from '../torn.ts';
import type { KeptDirectory } from './kept-order.ts';

export interface KeptHost {
  readonly ports: Pick<ServicePorts, 'files' | 'processes' | 'units'>;
  readonly signal: AbortSignal;
}

const mounts = '/run/hostkeel-kept';
const deadlineMs = 300_000;

/** Outside the caller's sandbox, so that the whole host sees a mount. */
export const runOnHost = async ({ ports, signal }: KeptHost, argv: readonly string[]): Promise<string> => {
  const options = { description: 'a kept volume', unconfined: true } as const;
  const { code, stdout, stderr } = await ports.processes.runTransient(argv, options, { signal, deadlineMs });
  if (code === 0) return stdout;
  throw new OperatorError(
    'refused',
    `${argv.join(' ')}: ${(stderr || stdout).trim()}`,
    'mount the volume yourself, and name that directory',
  );
};

const succeeds = async ({ ports, signal }: KeptHost, argv: readonly string[]): Promise<boolean> =>
  (await ports.processes.run(argv, {}, { signal, deadlineMs })).code === 0;

/** An NVMe disk has the id of its EBS volume as its serial number. */
const pathOf = (volume: string): string =>
  /^vol-[\da-f]+$/.test(volume)
    ? `/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${volume.replace('-', '')}`
    : resolve(volume);

const directoryOf = async (host: KeptHost, volume: string): Promise<string> => {
  const path = pathOf(volume);
  if (await succeeds(host, ['test', '-d', path])) return path;
  if (!(await succeeds(host, ['test', '-e', path])))
    throw new OperatorError(
      'usage',
      `${volume} is not attached to this host: there is no ${path}`,
      'attach it, or name its device as lsblk -p shows it',
    );
  const point = `${mounts}/${basename(path).replaceAll(/[^\w-]/g, '_')}`;
  if (!(await succeeds(host, ['mountpoint', '-q', point])))
    await runOnHost(host, ['mount', '-o', 'X-mount.mkdir,nosuid,nodev,noexec', path, point]);
  return point;
};

export const unmountKept = async (host: KeptHost): Promise<void> => {
  for (const name of await host.ports.files.list(mounts).catch(() => []))
    if (await succeeds(host, ['mountpoint', '-q', `${mounts}/${name}`]))
      await runOnHost(host, ['umount', `${mounts}/${name}`]);
};

/** A power loss soon after the bookie's first start leaves its cookie empty. The marker then says which copy in ZooKeeper is its own. */
const cookieAt = async (path: string, files: Files, read: ReadZnodes): Promise<Cookie | undefined> => {
  const text = await files.read(path);
  const marker = parseMarker(await files.read(`${dirname(dirname(path))}/${markerName}`));
  if (!isTorn(text) || marker.kind !== 'ok') return parseCookie(text ?? '');
  const id = bookieIdOf(marker.value);
  const { cookie } = registryOf(await read(registryPaths(id)), id);
  if (cookie !== undefined)
    await files.write({ path, mode: 0o644, owner: 'root', group: 'root', content: [cookie] });
  return parseCookie(cookie ?? '');
};

/** `argument`: `VOLUME` or `PATH=VOLUME`. */
export const directoriesOn = async (
  host: KeptHost,
  argument: string,
  read: ReadZnodes,
): Promise<readonly KeptDirectory[]> => {
  const [, path, volume = ''] = /^(?:(\/[^=]*?)\/?=)?(.*)$/s.exec(argument) ?? [];
  const { files } = host.ports;
  const top = await directoryOf(host, volume);
  const cookies = await runOnHost(host, [
    'find',
    '-H',
    top,
    '-maxdepth',
    '6',
    '-type',
    'f',
    '-path',
    '*/current/VERSION',
  ]);
  const found: KeptDirectory[] = [];
  for (const file of cookies.split('\n').filter(Boolean)) {
    const cookie = await cookieAt(file, files, read);
    const isJournal = (await files.list(dirname(file))).some((name) => name.endsWith('.txn'));
    if (cookie !== undefined) found.push({ source: dirname(dirname(file)), cookie, isJournal, path });
  }
  if (found.length > 0) return found;
  throw new OperatorError(
    'refused',
    `${volume} has no data of a bookie`,
    "name only the volumes of the bookie's journal and ledgers",
  );
};
