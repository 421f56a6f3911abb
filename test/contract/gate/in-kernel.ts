/** Runs in a network namespace of its own, and prints what the real kernel does with the gate and with the sockets behind it. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { endClients } from '../../../src/guard/gate/clients.ts';
import { nftablesGate } from '../../../src/guard/gate/nftables.ts';
import { libnftables } from '../../../src/host/nftables/libnftables.ts';
import { refusingBy } from '../../../src/host/nftables/refusing.ts';
import { systemProcesses } from '../../../src/host/processes/system.ts';
import { ssSockets } from '../../../src/host/sockets/ss.ts';
import { observe, port } from './observe.ts';

const nftables = libnftables();
const gate = (writer: 'agent' | 'keeper') => nftablesGate(nftables, writer);
const served: Socket[] = [];
await once(
  createServer((socket) => void served.push(socket.on('error', () => undefined).pipe(socket))).listen(port),
  'listening',
);

/** Loopback delivers at once. The second wait lets this process read what came while it did not run. */
const echoes = async (socket: Socket): Promise<boolean> => {
  const heard = once(socket, 'data').then(() => true);
  socket.write('?');
  return Promise.race([heard, sleep(300).then(() => sleep(100, false))]);
};

const passes = async (): Promise<boolean> => {
  const socket = connect(port, '127.0.0.1');
  return echoes(socket).finally(() => socket.destroy());
};

const connects = (address: string): Promise<string> => {
  const socket = connect(port, address);
  return once(socket, 'connect')
    .then(
      () => 'connected',
      ({ code }) => code,
    )
    .finally(() => socket.destroy());
};

const refusals: string[] = [];
for (const address of ['127.0.0.1', '::1'])
  refusals.push(
    await refusingBy(nftables)({ address, port }, () => connects(address)),
    await connects(address),
  );

const steps = await observe({ gate, passes, flush: () => void nftables.run('flush ruleset') });

const clients = [connect(port, '127.0.0.1'), connect(port, '::1')];
const replica = connect({ port, host: '127.0.0.1', localAddress: '127.0.0.2', localPort: 40_000 });
await Promise.all([...clients, replica].map(echoes));
const rule = { ports: [port], replicas: [{ address: '127.0.0.2', port: 40_000 }] };
gate('agent').shut(rule);
const told = clients.map((client) =>
  once(client, 'data').then(
    () => 'an answer',
    ({ code }) => code,
  ),
);
// The server answers and ends, so its sockets outlive it with the answers in their queues.
for (const socket of served.filter(({ remotePort }) => remotePort !== 40_000))
  socket.end('committed').destroySoon();
const replicaGoesOn = await echoes(replica);
const areGone = await endClients(ssSockets(systemProcesses()), rule);
gate('agent').lift();
const sockets = {
  replicaGoesOn,
  areGone,
  told: await Promise.all(told),
  replicaIsSpared: await echoes(replica),
};
process.stdout.write(JSON.stringify({ steps, sockets, refusals }), () => process.exit(0));
