/** A TCP relay between a replica and its source that can lose the replica's acknowledgements. It speaks no TLS. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { port } from './semi-sync-server.ts';

/** The first byte of an acknowledgement, after the four of a packet's header. */
const ackMark = 0xef;

export const startRelay = async (address: string, source: string) => {
  const sockets = new Set<Socket>();
  const relay = {
    losing: false,
    lost: 0,
    stop(): void {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
  const server = createServer((replica) => {
    const upstream = connect(port, source);
    for (const socket of [replica, upstream]) {
      sockets.add(socket);
      socket.on('error', () => undefined).on('close', () => [replica.destroy(), upstream.destroy()]);
    }
    upstream.pipe(replica);
    replica.on('data', (bytes: Buffer) => {
      if (relay.losing && bytes[4] === ackMark) relay.lost += 1;
      else upstream.write(bytes);
    });
  });
  await once(server.listen(port, address), 'listening');
  return relay;
};
