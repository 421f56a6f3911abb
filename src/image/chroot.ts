/** Refuses to run in a chroot. It has no systemd of its own, so calls to systemd would change the outer machine. */
import { stat } from 'node:fs/promises';
import { OperatorError } from '../model/errors.ts';

const identity = (path: string): Promise<string | undefined> =>
  stat(path).then(
    ({ dev, ino }) => `${dev}:${ino}`,
    () => undefined,
  );

/** `first` is the root directory of PID 1. If that cannot be read (no permission, no /proc), nothing is refused. */
export const refuseChroot = async (root: string, first = '/proc/1/root'): Promise<void> => {
  // For a mounted image, the agent does not call systemd.
  if (root !== '/') return;
  const [own, machine] = await Promise.all([identity(root), identity(first)]);
  if (machine === undefined || own === machine) return;
  throw new OperatorError(
    'refused',
    'this is a chroot, without a systemd of its own: the machine around it could be changed',
    'boot it, and call the agent there: systemd-nspawn -b -D ROOT',
  );
};
