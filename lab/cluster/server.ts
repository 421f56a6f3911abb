/** Which database server a host has, and its dialect. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Words, words } from '../../test/support/mysql/words.ts';
import type { Host } from '../bed/index.ts';
import { driverOf } from '../database/index.ts';

export const wordsOf = ({ root }: Host): Words =>
  words[existsSync(join(root, 'usr/sbin/mariadbd')) ? 'mariadb' : 'mysql'];

export const unitOf = (host: Host): string =>
  driverOf(host).name === 'postgresql' ? 'hostkeel-db' : wordsOf(host).unit;

/** A signal to the server itself, which systemd starts again when it dies. */
export const signalServer = async (host: Host, name: string): Promise<void> =>
  void (await host.run(['systemctl', 'kill', '-s', name, unitOf(host)]));
