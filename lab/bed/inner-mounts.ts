/** Mounts that are small or read-only, made inside of a running host and gone when it powers off. */

/** Shown to the host's services too, because mounts spread from the host's root to their namespaces. */
const small = `set -e
disk=/run/bed-disk/$(echo "$1" | tr / _)
mkdir -p "$disk" "$1"
mount -t tmpfs -o "size=$2M" bed-disk "$disk"
chown --reference="$1" "$disk"
chmod --reference="$1" "$disk"
cp -a "$1/." "$disk/"
mount --bind "$disk" "$1"`;

const readOnly = `set -e
mount --bind "$1" "$1"
mount -o remount,bind,ro "$1"`;

const undo = `set -e
umount "$1"
disk=/run/bed-disk/$(echo "$1" | tr / _)
if mountpoint -q "$disk"; then umount "$disk"; fi`;

export const smallDisk = (path: string, sizeMb: number): readonly string[] => [
  'sh',
  '-c',
  small,
  'sh',
  path,
  String(sizeMb),
];
export const readOnlyDisk = (path: string): readonly string[] => ['sh', '-c', readOnly, 'sh', path];
export const undoDisk = (path: string): readonly string[] => ['sh', '-c', undo, 'sh', path];
