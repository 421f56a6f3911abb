/** Streams of a database's data: to a bucket and to another host, against the tools that people put together for it. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { close, listen, listenerFor } from '../../../src/daemon/http/server.ts';
import { giveCopy } from '../../../src/data/give.ts';
import { Progress } from '../../../src/data/progress.ts';
import { takeCopy } from '../../../src/data/take.ts';
import { askForCopy, secured } from '../../../src/data/wire.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { mysql2Sql } from '../../../src/host/sql/mysql2.ts';
import { showSize } from '../../../src/lib/quantity.ts';
import { type CopyProgress, copyBegins } from '../../../src/model/copy.ts';
import { ensurePackages } from '../../support/apt.ts';
import { step } from '../../support/bed/index.ts';
import { must } from '../../support/bed/run.ts';
import { type Bundled, bundled } from '../../support/bundle/bundled.ts';
import { type Alone, startAlone } from '../../support/mysql/alone.ts';
import { login, startMinio } from '../../support/s3/minio.ts';
import { type Contender, compare, comparisonTable, median, pairwise } from '../measure.ts';
import type { Options, Part, Result } from '../part.ts';
import { withInstalled } from '../pinned.ts';
import { spreadCells, spreadHead } from '../spread.ts';
import { tableOf } from '../table.ts';

const { signal } = new AbortController();
const sql = mysql2Sql(systemClock());
const key = '5c'.repeat(32);

/** Half of each row cannot be compressed. */
const batches = 8;
const rowsOfBatch = 100_000;

const fill = async (server: Alone): Promise<number> => {
  await server.query([
    'CREATE DATABASE shop',
    'CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY, what BLOB, why VARCHAR(600))',
  ]);
  const batch = `INSERT INTO shop.orders (what, why) SELECT RANDOM_BYTES(500), REPEAT(MD5(seq), 16) FROM seq_1_to_${rowsOfBatch}`;
  for (let n = 0; n < batches; n += 1) await server.query(['USE shop', batch]);
  const { bytes } = await server.query([
    "SELECT SUM(data_length + index_length) AS bytes FROM information_schema.tables WHERE table_schema = 'shop'",
  ]);
  return Number(bytes);
};

const dump = ({ socket }: Alone, scratch: string): string =>
  `mariadb-backup --no-defaults --backup --stream=mbstream --socket=${socket} --target-dir=${scratch} 2>/dev/null`;

const configure = (agent: Bundled, server: Alone, endpoint: string, secret: object): void => {
  const backup = `{ target: 's3://bench/agent', endpoint: '${endpoint}' }`;
  agent.write(
    'agent.yaml',
    `cluster: { name: orders, provider: static, expected: 1, incarnation: one, members: [{ id: one, address: 127.0.0.1 }] }
secrets: { provider: file, credentials: ${agent.write('secret.json', JSON.stringify(secret))} }
roles: { provider: file, path: ${agent.directory}/roles }
services: { mysql: { profile: mysql, options: { socket: ${server.socket}, datadir: ${server.datadir}, backup: ${backup} } } }
`,
  );
};

/** Each round is a whole backup. */
const roundsFor = ({ rounds }: Options): number => Math.ceil(rounds / 5);

/** As people call it: the launcher gives Node the settings by which a backup stays small. */
const commandOf = (launcher: string, { directory }: Bundled): readonly string[] => [
  ...[launcher, 'backup', 'now', '--here'],
  ...['--config', join(directory, 'agent.yaml'), '--root', join(directory, 'root')],
];

const toBucket = async (
  launcher: string,
  agent: Bundled,
  server: Alone,
  bytes: number,
  options: Options,
): Promise<readonly Result[]> => {
  const minio = await startMinio('bench');
  try {
    const scratch = join(agent.directory, 'scratch');
    mkdirSync(scratch);
    configure(agent, server, minio.endpoint, { monitor: 'a', peer: 'b' });
    const pipe = `${dump(server, scratch)} | zstd -q -3 | aws --endpoint-url ${minio.endpoint} s3 cp - s3://bench/bare`;
    const contenders: readonly Contender[] = [
      {
        name: '`mariadb-backup | zstd | aws s3 cp -`',
        argv: ['bash', '-c', `set -o pipefail; ${pipe}`],
        env: { ...login, AWS_DEFAULT_REGION: 'us-east-1' },
      },
      { name: '`agent backup now`', argv: commandOf(launcher, agent), env: login },
    ];
    const rows = await step('backups to a bucket', async () => compare(contenders, roundsFor(options), 1));
    const own = rows[1];
    const text = `### To a bucket of MinIO on the same machine, ${showSize(bytes)} of data\n\n${comparisonTable(rows)}`;
    const budgets =
      own === undefined
        ? []
        : [
            { what: "a backup's time against the pipe", measured: own.wallRatio, allowed: 1, unit: '×' },
            {
              what: 'memory of a backup, its largest process',
              measured: own.rssMiB,
              allowed: 150,
              unit: 'MiB',
            },
          ];
    return [{ text, budgets }];
  } finally {
    await minio.stop();
  }
};

/** When the last byte was unpacked; making the data ready for a server is the same work for everybody. */
class Timed extends Progress {
  readonly #began = performance.now();
  unpacked = Number.NaN;

  override say(change: Partial<CopyProgress>): Promise<void> {
    if (change.phase === 'preparing') this.unpacked = performance.now() - this.#began;
    return super.say(change);
  }
}

/** ms, as the two units of two hosts do it, here in one process. */
const byAgents = async ({ socket }: Alone, directory: string): Promise<number> => {
  const listener = listenerFor({ get: {} }, () => undefined, {
    key: () => key,
    giver: () => ['give'],
    handOver: async (_, connection) => {
      connection.write(`${copyBegins}\n`);
      await giveCopy({ to: await secured(connection, key), socket, sql, signal });
    },
  });
  await listen(listener, { host: '127.0.0.1', port: 0 });
  mkdirSync(directory);
  const progress = new Timed(directory, 'one', () => undefined);
  try {
    const { port } = listener.address() as AddressInfo;
    const from = await askForCopy({ address: '127.0.0.1', port, service: 'mysql', name: 'one' }, key);
    await takeCopy({ from, name: 'one', directory, user: 'root', progress, signal });
    return progress.unpacked;
  } finally {
    await progress.end({});
    await close(listener);
    rmSync(directory, { recursive: true });
  }
};

const tlsPort = 33_999;

/** ms. */
const byPipe = async (server: Alone, directory: string, certificate: string): Promise<number> => {
  const scratch = `${directory}.tool`;
  for (const path of [directory, scratch]) mkdirSync(path);
  const taken = `socat -u OPENSSL-LISTEN:${tlsPort},bind=127.0.0.1,reuseaddr,cert=${certificate},verify=0 - | mbstream -x -C ${directory}`;
  const given = `${dump(server, scratch)} | socat -u - OPENSSL:127.0.0.1:${tlsPort},verify=0,retry=50,interval=0.02`;
  const began = performance.now();
  await must(['bash', '-c', `set -o pipefail; ${taken} & ${given} && wait $!`], { timeoutMs: 600_000 });
  const took = performance.now() - began;
  for (const path of [directory, scratch]) rmSync(path, { recursive: true });
  return took;
};

const selfSigned = async (folder: string): Promise<string> => {
  const [own, certificate] = [join(folder, 'key.pem'), join(folder, 'certificate.pem')];
  const how = ['-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=bench', '-days', '2'];
  await must(['openssl', 'req', ...how, '-keyout', own, '-out', certificate]);
  const both = join(folder, 'both.pem');
  writeFileSync(both, await must(['cat', own, certificate]), { mode: 0o600 });
  return both;
};

const toHost = async (
  folder: string,
  server: Alone,
  bytes: number,
  options: Options,
): Promise<readonly Result[]> => {
  const certificate = await selfSigned(folder);
  const [pipes, agents]: [number[], number[]] = [[], []];
  await step('copies to another host', async () => {
    for (let round = -1; round < roundsFor(options); round += 1) {
      const [pipe, agent] = [
        await byPipe(server, join(folder, 'piped'), certificate),
        await byAgents(server, join(folder, 'copied')),
      ];
      if (round < 0) continue;
      pipes.push(pipe);
      agents.push(agent);
    }
  });
  const rates = (times: readonly number[]) => spreadCells(times.map((ms) => bytes / 1024 ** 2 / (ms / 1000)));
  const table = tableOf(
    ['MiB a second', ...spreadHead, 'rate against the first'],
    [
      ['`mariadb-backup | socat` by TLS `| mbstream`', ...rates(pipes), '1.00'],
      ['a copy between two agents', ...rates(agents), (1 / pairwise(agents, pipes)).toFixed(2)],
    ],
  );
  const slower = { what: "a copy's time against the pipe", allowed: 1 / 0.85, unit: '×' };
  return [
    {
      text: `### To another host, by loopback\n\nUntil all is unpacked, ${Math.round(median(agents) / 1000)} s.\n\n${table}`,
      budgets: [{ ...slower, measured: pairwise(agents, pipes) }],
    },
  ];
};

const measure = async (options: Options): Promise<readonly Result[]> => {
  await ensurePackages([
    ['awscli', '/usr/bin/aws'],
    ['zstd', '/usr/bin/zstd'],
    ['socat', '/usr/bin/socat'],
  ]);
  const agent = await bundled();
  let server: Alone | undefined;
  try {
    const own = await startAlone(agent.directory, ['--innodb-buffer-pool-size=256M']);
    server = own;
    const bytes = await step('a database', () => fill(own));
    return [
      ...(await withInstalled((launcher) => toBucket(launcher, agent, own, bytes, options))),
      ...(await toHost(agent.directory, own, bytes, options)),
    ];
  } finally {
    await server?.stop();
    agent.remove();
  }
};

export const streaming: Part = {
  name: 'backup',
  title: 'Backups and copies of MariaDB',
  about: 'All data of a server that nobody writes to, read by mariadb-backup in each case.',
  here: measure,
};
