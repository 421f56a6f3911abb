/** The drivers, and which one a host needs. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from '../bed/index.ts';
import type { Driver } from './driver.ts';
import { mysql } from './mysql.ts';
import { postgresql } from './postgresql.ts';

export type * from './driver.ts';

export const drivers: Readonly<Record<Driver['name'], Driver>> = { mysql, postgresql };

export const driverOf = ({ root }: Host): Driver =>
  existsSync(join(root, 'usr/lib/postgresql')) ? postgresql : mysql;

/** It returns a row if the server takes writes, and none otherwise. */
export const writableQuery = ({ isWritable }: Driver): string =>
  `SELECT 1 FROM (SELECT 1) AS one WHERE ${isWritable}`;
