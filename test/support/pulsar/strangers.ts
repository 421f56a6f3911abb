/** What somebody without a certificate gets from the servers of a Pulsar host. */
import type { Bed, Host } from '../../../lab/bed/index.ts';
import { infoRequest, responseIn, statuses } from '../../../src/services/pulsar/bookkeeper/protocol.ts';

const asking = `const [host, port, request] = process.argv.slice(1);
const socket = require('net').connect({ host, port, timeout: 20000 }, () => socket.write(Buffer.from(request, 'base64')));
socket.once('data', (data) => process.stdout.write(data.toString('base64'), () => process.exit()));
socket.on('error', () => process.exit()).on('timeout', () => process.exit(1));`;

/** Empty if the connection is refused or closed. */
const answerTo = async (bed: Bed, { address }: Host, port: number, request: Buffer): Promise<Buffer> => {
  const argv = [process.execPath, '-e', asking, address, String(port), request.toString('base64')];
  const { code, stdout } = await bed.execInNamespace(argv);
  if (code !== 0) throw new Error(`${address}:${port} neither answers nor refuses`);
  return Buffer.from(stdout, 'base64');
};

/** The servers that answer a plain client from another machine, and `admin port` if the bookie's admits a local user. */
export const openOn = async (bed: Bed, host: Host): Promise<readonly string[]> => {
  const srvr = await answerTo(bed, host, 2_181, Buffer.from('srvr'));
  const info = await answerTo(bed, host, 3_181, infoRequest());
  const knock = await host.exec(['setpriv', '--reuid=nobody', 'bash', '-c', ': </dev/tcp/127.0.0.1/8000']);
  return [
    ...(srvr.includes('Mode') ? ['zookeeper'] : []),
    ...(info.length > 0 && responseIn(info.subarray(4)).status === statuses.ok ? ['bookie'] : []),
    ...(knock.code === 0 ? ['admin port'] : []),
  ];
};

/** Those of the ports that take a connection. */
export const listeningOn = async (bed: Bed, { address }: Host, ports: readonly number[]) => {
  const knocks = ports.map((port) => bed.execInNamespace(['bash', '-c', `: </dev/tcp/${address}/${port}`]));
  const results = await Promise.all(knocks);
  return ports.filter((_, at) => results[at]?.code === 0);
};
