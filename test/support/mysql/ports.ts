/** What a profile reads on a host of a lab, which shares this machine with others. */

import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { ServicePorts } from '../../../src/engine/profile/profile.ts';
import { diskFiles } from '../../../src/host/files/disk.ts';
import type { Files } from '../../../src/host/files/port.ts';
import { noProcesses } from '../fakes/processes.ts';
import type { ServerProcess } from './process.ts';

/**
 * Each host has a network of its own. On loopback it would see the servers of all hosts and labs, and start none while one of
 * them listens: its port is taken. And it has its server installed, though MySQL's program lies in another system's root.
 */
const ownHost = (files: Files, binary: string): Files => ({
  ...files,
  exists: async (path) => path === binary || files.exists(path),
  read: async (path) => (path.startsWith('/proc/net/') ? undefined : files.read(path)),
});

/** Whole at every moment: a server that starts may read it. */
export const replaceFile = (path: string, content: string): void => {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.tmp`, content);
  renameSync(`${path}.tmp`, path);
};

const unexpected = (): never => {
  throw new Error('a profile only reads');
};

export const labPorts = (
  state: string,
  sql: ServicePorts['sql'],
  server: Pick<ServerProcess, 'state'>,
  binary: string,
): ServicePorts => ({
  files: ownHost(diskFiles({ root: '/', state }), binary),
  processes: noProcesses,
  sql,
  units: {
    states: async () => [server.state],
    commands: unexpected,
    start: unexpected,
    stop: unexpected,
    restart: unexpected,
    reload: unexpected,
    enable: unexpected,
    disable: unexpected,
    daemonReload: unexpected,
    journal: unexpected,
  },
  http: { request: unexpected },
  lines: { ask: unexpected },
});
