/** Finds who is connected to a port, in /proc/net/tcp and tcp6 (proc(5)). */
import type { Files } from '../../../host/files/port.ts';

const established = '01';
/** For a minute after this host has closed a connection, as ZooKeeper does at the end of a session or a command. */
const timeWait = '06';

/** The kernel prints each four bytes as a number of a little-endian processor. */
const addressOf = (digits: string): string => {
  const bytes = Buffer.from(digits, 'hex').swap32();
  const isV4 = bytes.length === 4 || bytes.toString('hex').startsWith(`${'0'.repeat(20)}ffff`);
  return isV4 ? bytes.subarray(-4).join('.') : bytes.toString('hex').replaceAll(/.{4}(?=.)/g, '$&:');
};

export const connectedTo = (
  table: string,
  ports: readonly number[],
  withEnded = false,
): readonly string[] => {
  const states = withEnded ? [established, timeWait] : [established];
  const rows = table.matchAll(/^ *\d+: [\dA-F]+:([\dA-F]{4}) ([\dA-F]{8}|[\dA-F]{32}):[\dA-F]{4} (\w\w) /gm);
  const found = [...rows].flatMap(([, port = '', remote = '', state = '']) =>
    states.includes(state) && ports.includes(Number.parseInt(port, 16)) ? [addressOf(remote)] : [],
  );
  return [...new Set(found)].toSorted();
};

export const clientsAt = async (
  files: Files,
  ports: readonly number[],
  withEnded = false,
): Promise<readonly string[]> => {
  const tables = await Promise.all(['tcp', 'tcp6'].map((name) => files.read(`/proc/self/net/${name}`)));
  return connectedTo(tables.join('\n'), ports, withEnded);
};
