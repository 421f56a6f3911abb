/** Names of backups: when they began, and on which host, so that a host knows its own leftovers. */
import { createHash } from 'node:crypto';
import { isBackupId } from '../../model/backup.ts';

export interface Host {
  readonly instance: string;
  /** Instances of one image may share it, as static members of two clusters may share an id. */
  readonly machineId: string;
}

/** Tells hosts apart where they share a place. */
export const markOf = ({ instance, machineId }: Host): string =>
  createHash('sha256').update(`${instance}\n${machineId}`).digest('hex').slice(0, 8);

/** `20261224-034100-3fa9c2d1`: they sort by time. */
export const newId = (host: Host, at: Date): string => {
  const digits = at.toISOString().replaceAll(/[-:]/g, '');
  return `${digits.slice(0, 8)}-${digits.slice(9, 15)}-${markOf(host)}`;
};

export const isId = isBackupId;

export const isOf = (id: string, host: Host): boolean => id.endsWith(`-${markOf(host)}`);
