/** Whether any process listens on a port, according to the kernel's tables. */
import type { Files } from '../../host/files/port.ts';

/** Columns of /proc/net/tcp: number, local address, remote address, state. */
const listening = '0A';

export const isListening = (table: string, port: number): boolean =>
  table.split('\n').some((line) => {
    const [, local = '', , state] = line.trim().split(/\s+/);
    return state === listening && Number.parseInt(local.split(':')[1] ?? '', 16) === port;
  });

/** If the tables cannot be read, the port counts as free. */
export const isPortTaken = async (files: Pick<Files, 'read'>, port: number): Promise<boolean> => {
  const tables = ['/proc/net/tcp', '/proc/net/tcp6'].map((path) => files.read(path).catch(() => undefined));
  return (await Promise.all(tables)).some((table) => table !== undefined && isListening(table, port));
};
