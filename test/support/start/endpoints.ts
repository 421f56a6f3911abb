/** The VPC's endpoints: from a bed's network to an emulator on this machine's loopback. */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { connect, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createServer } from 'node:tls';
import type { Aws } from '../../../lab/aws/index.ts';
import type { Bed, Host } from '../../../lab/bed/index.ts';
import { bridge, enterNamespace, ip, metadataAddress } from '../../../lab/bed/netns.ts';
import { must } from '../../../lab/bed/run.ts';

/** The address by which the emulator knows a host. */
export const sourceOf = (address: string): string => address.replace(/^\d+/, '127');

/** A bed's network is one subnet, and the example's VPC has three. For a host that has not booted. */
export const joinVpc = async (bed: Bed, host: Host): Promise<void> => {
  const file = '/etc/systemd/network/10-host0.network';
  await host.writeFile(file, (await host.readFile(file)).replace('/24', '/16'));
  await ip(bed.name, 'route', 'replace', host.address, 'dev', bridge);
};

const handOver = `const [, host, port] = process.argv;
const server = net.createServer().listen(port, host, () => process.send('', server));
process.on('disconnect', () => process.exit())`;

/** A socket stays in the network in which it was made, so a child makes it there. */
const listenIn = (bed: Bed, { hostname, port }: URL): Promise<Server> =>
  new Promise((resolve, reject) => {
    const [command = '', ...args] = [
      ...enterNamespace(bed.name),
      process.execPath,
      '-e',
      handOver,
      hostname,
      port || '80',
    ];
    const child = spawn(command, args, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
    child.once('exit', () => reject(new Error(`cannot listen on ${hostname} in bed ${bed.name}`)));
    child.once('message', (_, server) => {
      resolve(server as Server);
      child.disconnect();
    });
  });

export interface Endpoints {
  /** For the hosts. Region and credentials come from their metadata. */
  readonly environment: Readonly<Record<string, string>>;
  /** Lets a host that has not booted find S3 under AWS's own name, as pgBackRest does. */
  showS3To(host: Host): Promise<void>;
  close(): void;
}

const s3Name = 's3.eu-west-1.amazonaws.com';

const s3Certificate = async ({ directory }: Bed) => {
  const [key, cert] = ['s3.key', 's3.crt'].map((name) => join(directory, name)) as [string, string];
  const subject = ['-subj', `/CN=${s3Name}`, '-addext', `subjectAltName=DNS:${s3Name}`];
  await must([
    'openssl',
    'req',
    '-x509',
    '-newkey',
    'rsa:2048',
    '-nodes',
    '-keyout',
    key,
    '-out',
    cert,
    ...subject,
  ]);
  const hash = (await must(['openssl', 'x509', '-noout', '-subject_hash', '-in', cert])).trim();
  return { key: readFileSync(key, 'utf8'), cert: readFileSync(cert, 'utf8'), hash };
};

export const openEndpoints = async (bed: Bed, aws: Aws, moto: string): Promise<Endpoints> => {
  const ways = [
    { variable: 'AWS_ENDPOINT_URL', from: `http://${bed.address}:4566`, to: aws.endpoint },
    { variable: 'AWS_ENDPOINT_URL_S3', from: `http://${bed.address}:4567`, to: moto },
    {
      variable: 'AWS_EC2_METADATA_SERVICE_ENDPOINT',
      from: `http://${metadataAddress}`,
      to: aws.metadataEndpoint,
    },
  ];
  const sockets = new Set<Socket>();
  const relay =
    ({ hostname, port }: URL) =>
    (socket: Socket): void => {
      const onward = connect({
        host: hostname,
        port: Number(port),
        localAddress: sourceOf(socket.remoteAddress ?? bed.address),
        noDelay: true,
      });
      sockets.add(socket.setNoDelay());
      pipeline(socket, onward, socket, () => sockets.delete(socket));
    };
  const servers = await Promise.all(
    ways.map(async ({ from, to }) =>
      (await listenIn(bed, new URL(from))).on('connection', relay(new URL(to))),
    ),
  );
  const { hash, ...pair } = await s3Certificate(bed);
  const overTls = createServer(pair, relay(new URL(moto)));
  const s3 = await listenIn(bed, new URL(`tcp://${bed.address}:443`));
  servers.push(s3.on('connection', (socket) => overTls.emit('connection', socket)));
  return {
    showS3To: async (host) => {
      await host.writeFile('/etc/hosts', `${await host.readFile('/etc/hosts')}${bed.address} ${s3Name}\n`);
      await host.writeFile(`/etc/ssl/certs/${hash}.0`, pair.cert);
    },
    environment: Object.fromEntries(ways.map(({ variable, from }) => [variable, from])),
    close: () => {
      for (const server of servers) server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
};
