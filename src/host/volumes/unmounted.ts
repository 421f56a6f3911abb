/** Finds the volumes that may be meant for a path, and are not mounted. It reads only /etc/fstab, /proc and /sys. */
import { readdir, readFile, realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { UnmountedVolumes } from './port.ts';

const isWithin = (path: string, top: string): boolean => `${path}/`.startsWith(top.replace(/\/*$/, '/'));

/** Both tables write a space as `\040`. */
const rowsOf = (text: string): readonly (readonly string[])[] =>
  text
    .split('\n')
    .filter((line) => /^\s*[^#\s]/.test(line))
    .map((line) =>
      line
        .trim()
        .split(/\s+/)
        .map((field) =>
          field.replaceAll(/\\([0-7]{3})/g, (_, code) => String.fromCharCode(Number(`0o${code}`))),
        ),
    );

/** Also for a path that does not exist yet. */
const resolved = (path: string): Promise<string> =>
  realpath(path).catch(async () =>
    path === '/' ? path : join(await resolved(dirname(path)), basename(path)),
  );

/** `top` is for tests. */
export const linuxUnmountedVolumes =
  (top = ''): UnmountedVolumes =>
  async (given) => {
    const read = async (file: string) => (await readFile(`${top}${file}`, 'utf8').catch(() => '')).trim();
    const list = (directory: string) => readdir(`${top}${directory}`).catch((): string[] => []);
    const path = await resolved(given);
    // The agent's own sandbox hides some mounts.
    const mounts = rowsOf(await read('/proc/1/mountinfo')).map((row) => ({
      device: row[2],
      point: row[4] ?? '',
      source: row[row.indexOf('-') + 2] ?? '',
    }));
    const holder = mounts
      .filter(({ point }) => isWithin(path, point))
      .toSorted((a, b) => b.point.length - a.point.length)[0];
    if (holder === undefined) return [];
    const planned = await Promise.all(
      rowsOf(await read('/etc/fstab'))
        .filter(([, point]) => point?.startsWith('/'))
        .map(async ([source, point = '']) => ({ source, point: await resolved(point) })),
    );
    const missing = planned.filter(({ point }) => isWithin(path, point) && !isWithin(holder.point, point));
    if (missing.length > 0)
      return missing.map(({ source, point }) => `${source}, which /etc/fstab has for ${point}`);
    // A container sees the disks of its machine, and none of their mounts.
    if (holder.point !== '/' || !/^\/dev\/(?!loop)/.test(holder.source)) return [];
    const used = [
      ...mounts.map(({ source }) => source),
      ...rowsOf(await read('/proc/swaps')).map(([name]) => name),
    ];
    const isUsed = async (directory: string): Promise<boolean> => {
      const device = await read(`${directory}/dev`);
      return (
        used.includes(`/dev/${basename(directory)}`) ||
        mounts.some((one) => one.device === device) ||
        (await list(`${directory}/holders`)).length > 0
      );
    };
    const unused = async (name: string): Promise<readonly string[]> => {
      const disk = `/sys/block/${name}`;
      const entries = await list(disk);
      const [size, readOnly, removable, model, serial] = await Promise.all(
        ['size', 'ro', 'removable', 'device/model', 'device/serial'].map((file) => read(`${disk}/${file}`)),
      );
      // Instance store comes with the instance's type, whether anybody wants it or not.
      const isVolume =
        entries.includes('device') &&
        readOnly === '0' &&
        removable === '0' &&
        !model?.includes('Instance Storage');
      const gib = Math.floor(Number(size) / 2 ** 21);
      if (!isVolume || !(gib >= 1)) return [];
      const parts = [
        disk,
        ...entries.filter((entry) => entry.startsWith(name)).map((part) => `${disk}/${part}`),
      ];
      if ((await Promise.all(parts.map(isUsed))).includes(true)) return [];
      return [
        `/dev/${name} (${serial?.startsWith('vol') ? `${serial.replace(/^vol-?/, 'vol-')}, ` : ''}${gib} GiB)`,
      ];
    };
    return (await Promise.all((await list('/sys/block')).toSorted().map(unused))).flat();
  };
