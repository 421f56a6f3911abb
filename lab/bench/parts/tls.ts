/** What TLS costs commits, new connections and copies: two MariaDB servers on loopback, with a certificate of the agents' authority. */
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import mysql2 from 'mysql2/promise';
import { reveal } from '../../../src/host/reveal.ts';
import { showSize } from '../../../src/lib/quantity.ts';
import { Secret } from '../../../src/model/secret.ts';
import { authorityCertificate, issue, validityAt } from '../../../src/tls/authority.ts';
import { type Alone, startAlone } from '../../../test/support/mysql/alone.ts';
import { until } from '../../../test/support/mysql/ask.ts';
import { findPlace } from '../../../test/support/mysql/place.ts';
import { ensurePackages } from '../../apt.ts';
import { step } from '../../bed/index.ts';
import { must } from '../../bed/run.ts';
import type { Burst, Rate } from '../commits-process.ts';
import { withInstalled } from '../installed.ts';
import { median, pairwise } from '../measure.ts';
import type { Part } from '../part.ts';
import { tableOf } from '../table.ts';
import { byAgents, byPipe, fill } from './backup.ts';

const port = 33_308;
const account = { user: 'bench', password: 'client-of-the-bench' } as const;
const burstMs = 1_000;
const modes = [
  { name: 'no TLS', members: false, clients: false },
  { name: 'TLS between the servers', members: true, clients: false },
  { name: 'TLS for the clients too', members: true, clients: true },
] as const;

interface Pair {
  readonly primary: Alone;
  readonly replica: Alone;
  readonly host: string;
  readonly ca: string;
  readonly files: { readonly authority: string; readonly own: string };
}

const statusOf = async (server: Alone, name: string): Promise<number> =>
  Number((await server.query([`SHOW GLOBAL STATUS LIKE '${name}'`]))['Value']);

/** The account's requirement proves that the replica uses TLS. */
const replicate = async ({ primary, replica, host, files }: Pair, isSecure: boolean): Promise<void> => {
  const tls = `MASTER_SSL_CA='${files.authority}', MASTER_SSL_CERT='${files.own}', MASTER_SSL_KEY='${files.own}'`;
  const on = Number(isSecure);
  await replica.query([
    'STOP SLAVE',
    `CHANGE MASTER TO MASTER_HOST='${host}', MASTER_PORT=${port}, MASTER_USER='${isSecure ? 'secure' : 'plain'}', MASTER_USE_GTID=slave_pos, MASTER_SSL=${on}, MASTER_SSL_VERIFY_SERVER_CERT=${on}, ${tls}`,
    'START SLAVE',
  ]);
  await until(
    'the replica streams',
    async () => (await replica.query(['SHOW SLAVE STATUS']))['Slave_IO_Running'] === 'Yes',
  );
  await primary.query(['SET GLOBAL rpl_semi_sync_master_enabled = ON', 'TRUNCATE bench.commits']);
};

const commitRate = async (
  { primary, replica }: Pair,
  login: Burst['login'],
  clients: number,
): Promise<number> => {
  const before = await statusOf(primary, 'Rpl_semi_sync_master_yes_tx');
  const plan: Burst = { login, clients, ms: burstMs };
  const rate = JSON.parse(
    await must([process.execPath, join(import.meta.dirname, '../commits-process.ts'), JSON.stringify(plan)]),
  ) as Rate;
  const waited = (await statusOf(primary, 'Rpl_semi_sync_master_yes_tx')) - before;
  if (waited < rate.commits) throw new Error(`${waited} of ${rate.commits} commits waited for the replica`);
  const { position } = await primary.query(['SELECT @@gtid_binlog_pos AS position']);
  await replica.query([`SELECT MASTER_GTID_WAIT('${position}')`]);
  return rate.perSecond;
};

const connectMs = async (login: Burst['login']): Promise<number> => {
  const took: number[] = [];
  while (took.length < 50) {
    const began = performance.now();
    // With options of its own, each connection makes a full handshake.
    const connection = await mysql2.createConnection(structuredClone(login));
    took.push(performance.now() - began);
    await connection.end();
  }
  return median(took);
};

/** `rounds`: for each round, a value for each contender. Returns the cell of one, with its ratio to the first. */
const cellOf = (rounds: readonly (readonly number[])[], contender: number, digits: number): string => {
  const of = (at: number) => rounds.map((round) => round[at] ?? Number.NaN);
  return `${median(of(contender)).toFixed(digits)}${contender === 0 ? '' : ` (${pairwise(of(contender), of(0)).toFixed(2)} ×)`}`;
};

const commitsTable = async (pair: Pair, count: number): Promise<string> => {
  await pair.primary.query([
    'CREATE DATABASE bench',
    'CREATE TABLE bench.commits (n BIGINT AUTO_INCREMENT PRIMARY KEY, v CHAR(100))',
    `GRANT INSERT ON bench.* TO ${account.user} IDENTIFIED BY '${account.password}'`,
    'CREATE USER plain',
    'CREATE USER secure REQUIRE X509',
    'GRANT REPLICATION SLAVE ON *.* TO plain, secure',
  ]);
  const rounds = Array.from({ length: count }, () => ({
    one: [] as number[],
    eight: [] as number[],
    connect: [] as number[],
  }));
  for (const round of rounds)
    for (const { members, clients } of modes) {
      await replicate(pair, members);
      const login = { host: pair.host, port, ...account, ...(clients && { ssl: { ca: pair.ca } }) };
      round.one.push(await commitRate(pair, login, 1));
      round.eight.push(await commitRate(pair, login, 8));
      round.connect.push(await connectMs(login));
    }
  const columns = ['one', 'eight', 'connect'] as const;
  return tableOf(
    ['', 'commits a second, 1 client', '8 clients', 'a new connection, ms'],
    modes.map(({ name }, at) => [
      name,
      ...columns.map((column) =>
        cellOf(
          rounds.map((round) => round[column]),
          at,
          column === 'connect' ? 2 : 0,
        ),
      ),
    ]),
  );
};

const copiesTable = async (
  { primary, replica, files }: Pair,
  folder: string,
  count: number,
): Promise<string> => {
  await primary.query(['SET GLOBAL rpl_semi_sync_master_enabled = OFF']);
  await replica.query(['STOP SLAVE']);
  const bytes = await fill(primary, 2);
  const rounds: number[][] = [];
  await withInstalled(async (launcher) => {
    while (rounds.length < count) {
      const times = [
        await byPipe(primary, folder),
        await byPipe(primary, folder, files.own),
        await byAgents(launcher, primary, folder),
      ];
      rounds.push(times.map((ms) => bytes / 1024 ** 2 / (ms / 1000)));
    }
  });
  const names = [
    '`mariadb-backup \\| socat \\| mbstream`, no TLS',
    'the same with TLS',
    'between two agents, which always use TLS',
  ];
  return tableOf(
    [`a copy of ${showSize(bytes)}`, 'MiB a second'],
    names.map((name, at) => [name, cellOf(rounds, at, 0)]),
  );
};

export const tls: Part = {
  name: 'tls',
  title: 'What TLS costs',
  about:
    "A MariaDB primary and one replica on loopback, with a certificate of the agents' authority. Each commit of a 100-byte row is " +
    'flushed, and waits for the replica. The modes take turns; medians of the rounds. Both ends of each connection share one ' +
    "machine's processors. On a network, a new connection with TLS also takes one more round trip. " +
    "The machine's openssl.cnf chooses the key exchange: by /proc, over 200 connections on the Xeon, one costs " +
    "the server 1.6 ms of processor with Debian's X25519, 7 ms with P-384, and 0.2 ms without TLS.",
  here: async ({ rounds }) => {
    await ensurePackages(['socat']);
    const top = mkdtempSync(join(tmpdir(), 'hostkeel-tls-'));
    const place = await findPlace();
    const started = [] as Alone[];
    const host = place.address('1');
    const seed = new Secret('tls', '1', randomBytes(32).toString('hex'));
    const ca = authorityCertificate(seed);
    const { key, chain } = issue(seed, {
      service: 'mysql',
      names: [host],
      ...validityAt(Date.now(), 86_400_000),
    });
    const files = { authority: join(top, 'authority.pem'), own: join(top, 'server.pem') };
    writeFileSync(files.authority, ca);
    writeFileSync(files.own, reveal([key, chain]));
    const start = async (name: string, ...settings: readonly string[]): Promise<Alone> => {
      mkdirSync(join(top, name));
      const server = await startAlone(join(top, name), settings);
      started.push(server);
      return server;
    };
    try {
      const primary = await start(
        'primary',
        ...['--skip-networking=0', '--skip-name-resolve', `--bind-address=${host}`, `--port=${port}`],
        ...[`--ssl-ca=${files.authority}`, `--ssl-cert=${files.own}`, `--ssl-key=${files.own}`],
        ...['--sync-binlog=1', '--binlog-format=ROW', '--rpl-semi-sync-master-wait-point=AFTER_SYNC'],
      );
      const replica = await start(
        'replica',
        '--server-id=2',
        '--rpl-semi-sync-slave-enabled',
        '--innodb-flush-log-at-trx-commit=2',
      );
      const pair = { primary, replica, host, ca, files };
      const count = Math.ceil(rounds / 5);
      const commits = await step('commits and connections', () => commitsTable(pair, count));
      const copies = await step('copies', () => copiesTable(pair, join(top, 'copy'), count));
      return [{ text: `${commits}\n\n${copies}`, budgets: [] }];
    } finally {
      await Promise.all(started.map((server) => server.stop()));
      place.leave();
      rmSync(top, { recursive: true, force: true });
    }
  },
};
