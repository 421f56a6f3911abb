/** Streams of a database's data: to a bucket and to another host, against the tools that people put together for it. */
import { mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { showSize } from '../../../src/lib/quantity.ts';
import { type Bundled, bundled } from '../../../test/support/bundle/bundled.ts';
import { configureBackups } from '../../../test/support/data/configure.ts';
import { startCopying } from '../../../test/support/data/copying.ts';
import { type Alone, startAlone } from '../../../test/support/mysql/alone.ts';
import { ensurePackages } from '../../apt.ts';
import { step } from '../../bed/index.ts';
import { must } from '../../bed/run.ts';
import { login, startMinio } from '../../s3/minio.ts';
import { withInstalled } from '../installed.ts';
import { type Contender, compare, comparisonTable, median, pairwise } from '../measure.ts';
import type { Options, Part, Result } from '../part.ts';
import { spreadCells, spreadHead } from '../spread.ts';
import { tableOf } from '../table.ts';
import { costToWrites } from './backup-writes.ts';

/** Half of each row cannot be compressed. */
const batches = 8;
const rowsOfBatch = 100_000;

export const fill = async (server: Alone, count = batches): Promise<number> => {
  await server.query([
    'CREATE DATABASE shop',
    'CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY, what BLOB, why VARCHAR(600))',
  ]);
  const batch = `INSERT INTO shop.orders (what, why) SELECT RANDOM_BYTES(500), REPEAT(MD5(seq), 16) FROM seq_1_to_${rowsOfBatch}`;
  for (let n = 0; n < count; n += 1) await server.query(['USE shop', batch]);
  // The server's own statistics lag behind.
  return statSync(join(server.datadir, 'shop/orders.ibd')).size;
};

const dump = ({ socket }: Alone, scratch: string): string =>
  `mariadb-backup --no-defaults --backup --stream=mbstream --socket=${socket} --target-dir=${scratch} 2>/dev/null`;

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
    configureBackups(agent, server, `{ target: 's3://bench/agent', endpoint: '${minio.endpoint}' }`);
    const pipe = (zstd: string): Contender => ({
      name: `\`mariadb-backup \\| ${zstd} \\| aws s3 cp -\``,
      argv: [
        'bash',
        '-c',
        `set -o pipefail; ${dump(server, scratch)} | ${zstd} -q | aws --endpoint-url ${minio.endpoint} s3 cp - s3://bench/bare`,
      ],
      env: { ...login, AWS_DEFAULT_REGION: 'us-east-1' },
    });
    const contenders: readonly Contender[] = [
      pipe('zstd'),
      { name: '`agent backup now`', argv: commandOf(launcher, agent), env: login },
      pipe('zstd -1'),
    ];
    const rows = await step('backups to a bucket', async () => compare(contenders, roundsFor(options), 1));
    const own = rows[1];
    const text = `### To a bucket of MinIO on the same machine, ${showSize(bytes)} of data\n\nThe agent compresses at level 1, zstd by default at 3: the last row is the pipe at the agent's level. Without TLS, as here, the CLI signs each part by its SHA-256; the agent signs each part's CRC32, and computes one SHA-256 for its manifest.\n\n${comparisonTable(rows)}`;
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

/** ms until the last byte is unpacked; making the data ready for a server is the same work for everybody. */
export const byAgents = async (launcher: string, { socket }: Alone, directory: string): Promise<number> => {
  const began = performance.now();
  const { until, ended } = await startCopying({ launcher, socket, directory });
  await until(({ phase }) => phase === 'preparing');
  const took = performance.now() - began;
  const end = await ended;
  if (end?.phase !== 'done') throw new Error(`the copy failed: ${end?.because}`);
  rmSync(directory, { recursive: true });
  return took;
};

const tlsPort = 33_999;

/** ms. Without a certificate the pipe is not encrypted. */
export const byPipe = async (server: Alone, directory: string, certificate?: string): Promise<number> => {
  const scratch = `${directory}.tool`;
  for (const path of [directory, scratch]) mkdirSync(path);
  const [kind, own, trust] =
    certificate === undefined ? ['TCP', '', ''] : ['OPENSSL', `,cert=${certificate}`, ',verify=0'];
  const taken = `socat -u ${kind}-LISTEN:${tlsPort},bind=127.0.0.1,reuseaddr${own}${trust} - | mbstream -x -C ${directory}`;
  const given = `${dump(server, scratch)} | socat -u - ${kind}:127.0.0.1:${tlsPort}${trust},retry=50,interval=0.02`;
  const began = performance.now();
  await must(['bash', '-c', `set -o pipefail; ${taken} & ${given} && wait $!`], { timeoutMs: 600_000 });
  const took = performance.now() - began;
  for (const path of [directory, scratch]) rmSync(path, { recursive: true });
  return took;
};

export const selfSigned = async (folder: string): Promise<string> => {
  const own = join(folder, 'key.pem');
  const certificate = join(folder, 'certificate.pem');
  const how = ['-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=bench', '-days', '2'];
  await must(['openssl', 'req', ...how, '-keyout', own, '-out', certificate]);
  const both = join(folder, 'both.pem');
  writeFileSync(both, await must(['cat', own, certificate]), { mode: 0o600 });
  return both;
};

const toHost = async (
  launcher: string,
  folder: string,
  server: Alone,
  bytes: number,
  options: Options,
): Promise<readonly Result[]> => {
  const certificate = await selfSigned(folder);
  const pipes: number[] = [];
  const agents: number[] = [];
  await step('copies to another host', async () => {
    for (let round = -1; round < roundsFor(options); round += 1) {
      const pipe = await byPipe(server, join(folder, 'piped'), certificate);
      const agent = await byAgents(launcher, server, join(folder, 'copied'));
      if (round < 0) continue;
      pipes.push(pipe);
      agents.push(agent);
    }
  });
  const rates = (times: readonly number[]) => spreadCells(times.map((ms) => bytes / 1024 ** 2 / (ms / 1000)));
  const table = tableOf(
    ['MiB a second', ...spreadHead, 'rate against the first'],
    [
      ['`mariadb-backup \\| socat` by TLS `\\| mbstream`', ...rates(pipes), '1.00'],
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

interface Filled {
  readonly launcher: string;
  readonly agent: Bundled;
  readonly server: Alone;
  readonly bytes: number;
}

const withData =
  (measure: (filled: Filled, options: Options) => Promise<readonly Result[]>) =>
  async (options: Options): Promise<readonly Result[]> => {
    await ensurePackages(['awscli', 'zstd', 'socat']);
    const agent = await bundled();
    let started: Alone | undefined;
    try {
      const server = await startAlone(agent.directory, ['--innodb-buffer-pool-size=256M']);
      started = server;
      const bytes = await step('a database', () => fill(server));
      return await withInstalled((launcher) => measure({ launcher, agent, server, bytes }, options));
    } finally {
      await started?.stop();
      agent.remove();
    }
  };

const about = 'All data of an idle server, read by mariadb-backup in each case.';

export const streaming: readonly Part[] = [
  {
    name: 'backup',
    title: 'Backups of MariaDB',
    about,
    here: withData(({ launcher, agent, server, bytes }, options) =>
      toBucket(launcher, agent, server, bytes, options),
    ),
  },
  {
    name: 'copy',
    title: 'Copies of MariaDB',
    about,
    here: withData(({ launcher, agent, server, bytes }, options) =>
      toHost(launcher, agent.directory, server, bytes, options),
    ),
  },
  {
    name: 'backup-writes',
    title: 'What a backup costs the writes',
    about: 'MariaDB, backed up to a directory.',
    here: withData(async ({ launcher, agent, server }, options) => {
      mkdirSync(join(agent.directory, 'root/backups'));
      configureBackups(agent, server, '{ target: /backups, keep: 1 }');
      return [await costToWrites(server, commandOf(launcher, agent), roundsFor(options) + 2)];
    }),
  },
];
