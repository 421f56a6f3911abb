/** A listener that takes no connection and refuses none: its process stands still and its queue is full. */
import { type ChildProcess, spawn } from 'node:child_process';
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const program = `
const server = require('node:net').createServer();
server.listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => console.log(server.address().port));
`;

const listening = (child: ChildProcess): Promise<number> =>
  new Promise((resolve, reject) => {
    child.once('error', reject);
    child.stdout?.once('data', (data: Buffer) => resolve(Number(data.toString())));
  });

const connected = (socket: Socket): Promise<boolean> =>
  Promise.race([
    new Promise<boolean>((resolve) => socket.once('connect', () => resolve(true))),
    sleep(300).then(() => false),
  ]);

/** Connections are made until the kernel takes no more. */
export const fullListener = async () => {
  const child = spawn(process.execPath, ['-e', program], { stdio: ['ignore', 'pipe', 'inherit'] });
  const place = { host: '127.0.0.1', port: await listening(child) };
  child.kill('SIGSTOP');
  const sockets: Socket[] = [];
  for (let open = true; open;) {
    const socket = connect(place);
    socket.on('error', () => undefined);
    sockets.push(socket);
    open = await connected(socket);
  }
  const stop = async (): Promise<void> => {
    for (const socket of sockets) socket.destroy();
    child.kill('SIGKILL');
  };
  return { place, stop };
};
