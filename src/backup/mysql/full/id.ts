/** Backup ids. An id holds the start time and a mark of the host, so that a host recognizes its own leftovers. */
import { sha256 } from '../../../lib/sha256.ts';

export interface Host {
  readonly instance: string;
  /** Instances of one image may share a machine id, just as static members of two clusters may share an instance id. */
  readonly machineId: string;
}

/** A short hash that tells apart hosts that write to the same place. */
export const markOf = ({ instance, machineId }: Host): string =>
  sha256(`${instance}\n${machineId}`).slice(0, 8);

/** For example `20261224-034100-3fa9c2d1`. Ids sort by time. */
export const newId = (host: Host, at: Date): string => {
  const digits = at.toISOString().replaceAll(/[-:]/g, '');
  return `${digits.slice(0, 8)}-${digits.slice(9, 15)}-${markOf(host)}`;
};

export const isOf = (id: string, host: Host): boolean => id.endsWith(`-${markOf(host)}`);
