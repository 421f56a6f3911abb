/** Records all packets on a bed's bridge with tcpdump, and joins those of each TCP connection. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensurePackages } from '../apt.ts';
import { bridge } from './netns.ts';
import type { Bed } from './types.ts';

/** What one side of a connection sent. Packets that are not TCP over IPv4 make one stream, with port 0. */
export interface Stream {
  readonly client: string;
  readonly server: string;
  readonly port: number;
  readonly sender: 'client' | 'server';
  readonly bytes: Buffer;
}

/** The Ethernet frames of a pcap file. */
function* framesIn(file: Buffer): Generator<Buffer> {
  for (let at = 24; at < file.length;) {
    const end = at + 16 + file.readUInt32LE(at + 8);
    yield file.subarray(at + 16, end);
    at = end;
  }
}

const segmentIn = (frame: Buffer) => {
  const ip = frame.subarray(14);
  if (frame.readUInt16BE(12) !== 0x0800 || ip[9] !== 6) return undefined;
  const tcp = ip.subarray(4 * (ip.readUInt8(0) & 15), ip.readUInt16BE(2) || undefined);
  return {
    from: { address: ip.subarray(12, 16).join('.'), port: tcp.readUInt16BE(0) },
    to: { address: ip.subarray(16, 20).join('.'), port: tcp.readUInt16BE(2) },
    sequence: tcp.readUInt32BE(4),
    syn: (tcp.readUInt8(13) & 0x02) !== 0,
    ack: (tcp.readUInt8(13) & 0x10) !== 0,
    data: tcp.subarray(4 * (tcp.readUInt8(12) >> 4)),
  };
};

type Pieces = Omit<Stream, 'bytes'> & {
  readonly first: number;
  readonly pieces: [offset: number, data: Buffer][];
};

const joined = ({ first: _, pieces, ...stream }: Pieces): Stream => {
  const bytes = Buffer.alloc(pieces.reduce((end, [at, data]) => Math.max(end, at + data.length), 0));
  for (const [at, data] of pieces) data.copy(bytes, at);
  return { ...stream, bytes };
};

const longestStream = 2 ** 28;

const streamsIn = (file: Buffer): readonly Stream[] => {
  const all = [] as Pieces[];
  const open = new Map<string, Pieces>();
  const rest = [] as Buffer[];
  for (const frame of framesIn(file)) {
    const segment = segmentIn(frame);
    if (segment === undefined) {
      rest.push(frame);
      continue;
    }
    const { from, to, sequence, syn, ack, data } = segment;
    const key = JSON.stringify([from, to]);
    if (syn && open.get(key)?.first !== sequence + 1) {
      const [client, server, sender] = ack ? [to, from, 'server' as const] : [from, to, 'client' as const];
      const begun = {
        client: client.address,
        server: server.address,
        port: server.port,
        sender,
        first: sequence + 1,
        pieces: [],
      };
      all.push(begun);
      open.set(key, begun);
    }
    const stream = open.get(key);
    const offset = (sequence - (stream?.first ?? 0)) >>> 0;
    if (stream === undefined || offset > longestStream) rest.push(data);
    else if (data.length > 0) stream.pieces.push([offset, data]);
  }
  const other = { client: '', server: '', port: 0, sender: 'client', bytes: Buffer.concat(rest) } as const;
  return [...all.map(joined), other].filter(({ bytes }) => bytes.length > 0);
};

/** Resolves once it records. The result ends the capture, and rejects if a packet was missed. */
export const startCapture = async (bed: Bed): Promise<() => Promise<readonly Stream[]>> => {
  await ensurePackages(['tcpdump']);
  const file = join(bed.directory, 'bridge.pcap');
  const child = bed.spawnInNamespace([
    'tcpdump',
    '-n',
    '-i',
    bridge,
    '-B',
    '65536',
    '-Z',
    'root',
    '-w',
    file,
  ]);
  const ended = once(child, 'close');
  const listening = Promise.withResolvers<void>();
  let said = '';
  child.stderr?.on('data', (part) => {
    said += part;
    if (said.includes('listening on')) listening.resolve();
  });
  await Promise.race([listening.promise, ended]);
  if (child.exitCode !== null) throw new Error(`tcpdump did not start: ${said}`);
  return async () => {
    child.kill('SIGTERM');
    await ended;
    if (!/^0 packets dropped by kernel/m.test(said)) throw new Error(`the capture is incomplete: ${said}`);
    return streamsIn(readFileSync(file));
  };
};
