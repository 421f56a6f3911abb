/** Data volumes that grow as they fill. */

export const gib = 1024 ** 3;

export interface VolumeConfig {
  readonly path: string;
  readonly maxBytes: number;
}

/** What a host publishes of one such volume. */
export interface VolumeStatus {
  readonly path: string;
  readonly usedBytes: number;
  /** Why it does not grow, or could not. */
  readonly obstacle?: { readonly because: string; readonly remedy: string };
}

/** A whole disk, as the kernel sees it. */
export interface Disk {
  /** Below /dev. */
  readonly name: string;
  /** Empty if it has none. */
  readonly serial: string;
  readonly bytes: number;
}

/** Hosts may modify only the volumes that name their group in this tag. */
export const volumeTag = 'hostkeel:group';

/** A directory on the same file system as one of these has no volume of its own. /var is often a partition. */
export const systemPaths: readonly string[] = ['/', '/var', '/var/lib'];
