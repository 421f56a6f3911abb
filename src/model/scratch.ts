/** The place for temporary copies of a database: those of verifications, table restores, upgrade checks and MySQL's backups. */

export const defaultScratch = '/var/tmp';

/** The value of `backup.scratch` and `--scratch` that stands for the file system of the live data. */
export const dataVolume = 'data-volume';

/** The share of the data volume that no temporary copy may use. */
export const keptShare = 0.2;

/** In bytes. A copy is ended a little before that share, because it goes on writing until it is. */
export const volumeReserve = (totalBytes: number): number =>
  Math.ceil(totalBytes * keptShare + Math.min(totalBytes / 100, 2 * 1024 ** 3));
