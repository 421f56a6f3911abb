/** Finds the directories that a process cannot write to because of how they are mounted (mountinfo in proc(5)). Pure. */
import { deviceName } from '../../lib/device.ts';

interface Mount {
  /** major:minor. */
  readonly device: string;
  readonly point: string;
  readonly isReadOnly: boolean;
}

/** ext4 calls it `emergency_ro` when an error has made it read-only. */
const isReadOnly = (options = ''): boolean => /(^|,)(emergency_)?ro(,|$)/.test(options);

const mountsIn = (mountinfo: string): readonly Mount[] =>
  mountinfo.split('\n').flatMap((line) => {
    const [own = '', shared = ''] = line.split(' - ');
    const [, , device, , point, options] = own.split(' ');
    if (device === undefined || point === undefined) return [];
    return [{ device, point, isReadOnly: isReadOnly(options) || isReadOnly(shared.split(' ')[2]) }];
  });

/** Whether `path` is on a read-only mount. A symlink's target is found by its device, if all mounts of that are read-only. */
export const isMountedReadOnly = (
  mountinfo: string,
  { path, device }: { readonly path: string; readonly device: number },
): boolean => {
  const mounts = mountsIn(mountinfo);
  const above = mounts.filter(({ point }) => point === '/' || `${path}/`.startsWith(`${point}/`));
  const nearest = above.toSorted((a, b) => a.point.length - b.point.length).at(-1);
  const same = mounts.filter((mount) => mount.device === deviceName(device));
  return same.length === 0 || (nearest !== undefined && same.includes(nearest))
    ? nearest?.isReadOnly === true
    : same.every((mount) => mount.isReadOnly);
};
