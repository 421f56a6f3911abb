/** Real servers of a lossless cluster roll back or are rebuilt, with the record and the daemon's orders written by hand. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { must } from '../../../lab/bed/run.ts';
import { folderInMemory } from '../../../lab/in-memory.ts';
import { withSession } from '../../../src/host/sql/mysql2.ts';
import { stateDirectory } from '../../../src/model/places.ts';
import { decodeRecord, encode } from '../../../src/protocol/record/entries.ts';
import { queueingMs } from '../../../src/services/mysql/rejoin/unlogged.ts';
import { openedEntry, writerEntry } from '../../support/builders/mysql.ts';
import { complete, lossless } from '../../support/builders/rejoin.ts';
import { column, first, isReadOnly, until } from '../../support/mysql/ask.ts';
import type { LabHost } from '../../support/mysql/host.ts';
import { imagePrograms } from '../../support/mysql/image-programs.ts';
import { formingMs, type Lab, startLab } from '../../support/mysql/lab.ts';
import { pathWithReader } from '../../support/mysql/log-readers.ts';
import { mariadbPrograms } from '../../support/mysql/programs.ts';
import { replicationOf } from '../../support/mysql/record.ts';
import { words } from '../../support/mysql/words.ts';

/** For a crash recovery, also where much else runs. */
const recoveringMs = 60_000;

const rows = (host: LabHost) => column(host, 'SELECT a FROM app.t ORDER BY a');
const viewOf = async (host: LabHost) => host.service.assessRebuild(await host.look());

describe.each([
  ['mariadb', mariadbPrograms],
  ['mysql', imagePrograms],
] as const)('three lossless servers of %s', (dialect, programs) => {
  const top = folderInMemory('hk-');
  const say = words[dialect];
  let lab: Lab;
  let one: LabHost;
  let two: LabHost;
  let three: LabHost;

  const passes = async (): Promise<void> => {
    for (const host of lab.hosts) await host.pass();
  };

  /** Until the host replicates with new data. */
  const rebuild = async (host: LabHost, repairs: { readonly repairs?: true }): Promise<void> => {
    const { server = '' } = (await viewOf(host)) ?? {};
    host.daemon = {
      lease: { kind: 'none', because: 'it is read-only' },
      rebuild: { kind: 'go', server, discards: true, toldSince: 0, ...repairs },
    };
    expect((await viewOf(host))?.decision).toMatchObject({ kind: 'plan' });
    await until('its data is given up', () =>
      passes().then(async () => (await viewOf(host))?.server !== server),
    );
    host.daemon = {};
    await until(
      'it follows',
      () => passes().then(async () => (await viewOf(host))?.whole === true),
      formingMs,
    );
  };

  beforeAll(async () => {
    const found = await programs();
    const path = await pathWithReader(dialect, top);
    const translate = (argv: readonly string[]): readonly string[] => {
      if (argv[0] === '/usr/bin/systemd-run') return argv.slice(argv.indexOf('--') + 1);
      if (argv[3] !== 'save') return found.translate(argv);
      // These servers run as root.
      const asRoot = argv.with(argv.indexOf('mysql'), 'root');
      return ['env', `PATH=${path}`, ...asRoot.map((word) => word.replace(stateDirectory, top))];
    };
    // A rebuild of data that may differ is refused unless a server could give a copy.
    const plugin = dialect === 'mysql' ? ['--plugin-load-add=mysql_clone.so'] : [];
    const server = (configPath: string) => [...found.server(configPath), ...plugin];
    lab = await startLab({ ...found, translate, server }, { durability: 'lossless' });
    one = lab.host('i-1');
    two = lab.host('i-2');
    three = lab.host('i-3');
    await lab.settle(lab.hosts, formingMs);
    await one.query('CREATE DATABASE app');
    await one.query('CREATE TABLE app.t (a INT PRIMARY KEY)');
    await one.query('INSERT INTO app.t VALUES (1)');
    await until('all have it', async () => [await rows(two), await rows(three)].flat().length === 2);
  }, 600_000);
  afterAll(async () => {
    await lab.stop();
    rmSync(top, { recursive: true, force: true });
  });

  let epoch = 1;
  /** The primary, and its successor. */
  const pair = () => (epoch % 2 === 1 ? ([one, two] as const) : ([two, one] as const));
  const waits =
    "SELECT id AS a FROM information_schema.processlist WHERE state LIKE 'Waiting for semi-sync ACK%'";

  /** The primary's statements wait for replicas that have stopped receiving. Resolves with what their clients will see. */
  const leaveWaiting = async (old: LabHost, statements: readonly string[]) => {
    // DDL just before a commit that waits would lead to a copy.
    await sleep(queueingMs);
    for (const host of lab.hosts) if (host !== old) await host.query(say.stopReceiver);
    const answers = statements.map((statement) =>
      old.query(statement).then(
        () => 'OK',
        () => 'no OK',
      ),
    );
    await until('a commit waits', async () => (await first(old, waits))['a'] !== undefined);
    return answers;
  };

  /** `next` takes over, and commits the row `epoch`. */
  const failOver = async (old: LabHost, next: LabHost): Promise<void> => {
    epoch += 1;
    const holder = { instance: next.id, server: (await viewOf(next))?.server ?? '' };
    for (const { key, value } of [
      encode.writer(writerEntry(epoch, next.id, { holder, ...lossless })),
      encode.opened({ ...openedEntry(epoch), previousClosed: 'lease', handover: complete }),
    ])
      lab.world.store.set(key, value);
    // A crashed server that started now would send its last commits to the receiver that is started next.
    if (old.process.running) await old.pass();
    await three.query(say.start);
    await until('the replica acknowledges for the successor', async () => {
      for (const host of [next, three]) await host.pass();
      const { io, host } = (await replicationOf(three)) ?? {};
      return !(await isReadOnly(next)) && io === 'running' && host === next.address;
    });
    await next.query(`INSERT INTO app.t VALUES (${epoch})`);
  };

  const passesWith = async (old: LabHost): Promise<void> => {
    await passes();
    for (const stage of ['rollback', 'restart', 'rejoin', 'returned']) await old.passOf(`mysql/${stage}`);
  };

  const savedText = (): string => {
    const { returned } = decodeRecord([...lab.world.store].map(([key, value]) => ({ key, value })));
    const file = returned?.find((entry) => entry.epoch === epoch)?.saved ?? '';
    return readFileSync(file.replace(stateDirectory, top), 'utf8');
  };

  const identityOf = async (host: LabHost) => ({
    server: (await viewOf(host))?.server,
    ...(await first(host, `SELECT @@server_id AS id${dialect === 'mysql' ? ', @@server_uuid AS uuid' : ''}`)),
  });

  it.each(['crashes', 'is cut off'])(
    'take back a primary that %s with a commit that waits, with the data that it has',
    async (how) => {
      const [old, next] = pair();
      const had = await rows(old);
      const before = await identityOf(old);
      const answers = await leaveWaiting(old, ['INSERT INTO app.t VALUES (99)']);
      if (how === 'crashes') await old.process.stop('SIGKILL');
      await failOver(old, next);
      old.steps = [];
      await until(
        'it has the new row',
        async () => {
          await passesWith(old);
          return (await rows(old).catch((): unknown[] => [])).includes(epoch);
        },
        recoveringMs,
      );
      await lab.settle();
      expect([await answers[0], await isReadOnly(old), await rows(old)]).toEqual([
        'no OK',
        true,
        [...had, epoch],
      ]);
      expect(savedText().match(/^### +@1=\d+/gm)).toEqual(['###   @1=99']);
      expect(old.steps.filter((id) => /copy|aside|initialise/.test(id))).toEqual([]);
      for (const [name, value] of Object.entries(await identityOf(old)))
        expect(before).not.toHaveProperty(name, value);
    },
    600_000,
  );

  it.each([
    ['changes a definition', 'CREATE TABLE app.lost (a INT PRIMARY KEY)', /app\.lost/],
    ['was committed without a replica', 'INSERT INTO app.t VALUES (98)', /@1=98/],
  ])(
    'give a copy to a crashed primary whose last transaction %s',
    async (what, statement, saved) => {
      const [old, next] = pair();
      const had = await rows(old);
      const answers = await leaveWaiting(old, [statement]);
      if (what !== 'changes a definition') {
        const id = (await first(old, waits))['a'];
        await old.query(
          dialect === 'mariadb' ? `KILL QUERY ${id}` : 'SET GLOBAL rpl_semi_sync_source_enabled = 0',
        );
        await answers[0];
        await old.query('FLUSH LOCAL ENGINE LOGS');
      }
      await old.process.stop('SIGKILL');
      await failOver(old, next);
      await until(
        'it has saved the commit',
        async () => {
          await passesWith(old);
          return (await viewOf(old))?.repair?.saved !== undefined;
        },
        recoveringMs,
      );
      await old.passOf('mysql/returned');
      await rebuild(old, { repairs: true });
      await lab.settle();
      await until('it has caught up', async () => (await rows(old)).includes(epoch));
      const tables = "SELECT table_name AS a FROM information_schema.tables WHERE table_schema = 'app'";
      expect([await rows(old), await column(old, tables)]).toEqual([[...had, epoch], ['t']]);
      expect(savedText()).toMatch(saved);
      expect((await viewOf(old))?.kept).toEqual([]);
    },
    600_000,
  );

  it('leave a crashed primary without a row that a start has committed, which then died too', async () => {
    const [old, next] = pair();
    const had = await rows(old);
    await leaveWaiting(old, ['INSERT INTO app.t VALUES (94)']);
    await old.process.stop('SIGKILL');
    // As if that start had died just before it closed the newest log.
    const logs = mkdtempSync(join(top, 'logs-'));
    const copyLogs = (script: string) => must(['sh', '-ec', script, 'sh', old.datadir, logs]);
    await copyLogs('cp -p "$1"/binlog.* "$2"');
    old.process.start();
    const hasCommitted = async () => (await rows(old).catch((): unknown[] => [])).includes(94);
    await until('crash recovery has committed the row', hasCommitted, recoveringMs);
    await old.query('FLUSH LOCAL ENGINE LOGS');
    await old.process.stop('SIGKILL');
    await copyLogs('rm "$1"/binlog.*; cp -p "$2"/* "$1"');
    await failOver(old, next);
    const needsCopy = async () => (await viewOf(old))?.repair?.saved !== undefined;
    await until('it needs a copy', () => passesWith(old).then(needsCopy), recoveringMs);
    await old.passOf('mysql/returned');
    await rebuild(old, { repairs: true });
    await lab.settle();
    await until('it has caught up', async () => (await rows(old)).includes(epoch));
    expect(await rows(old)).toEqual([...had, epoch]);
    expect(savedText()).toMatch(/@1=94/);
  }, 600_000);

  it.each([
    ['a change in MyISAM', 'UPDATE side.plain SET a = 2', 'SELECT a FROM side.plain'],
    ['an emptied table', 'TRUNCATE side.full', 'SELECT a FROM side.full'],
    ['an account', 'CREATE USER unlogged', 'SELECT user FROM mysql.user ORDER BY user'],
  ])(
    'leave a crashed primary without %s whose statement had queued behind the commits that wait',
    async (_, statement, question) => {
      const [old, next] = pair();
      await old.query('CREATE DATABASE side');
      await old.query('CREATE TABLE side.plain (a INT) ENGINE=MyISAM');
      await old.query('INSERT INTO side.plain VALUES (1)');
      await old.query('CREATE TABLE side.full SELECT 1 AS a');
      const had = await column(old, question);
      await leaveWaiting(old, ['INSERT INTO app.t VALUES (95)']);
      // MySQL admits no new session while a change of accounts waits.
      await withSession({ socket: old.socket }, new AbortController().signal, async ({ ask }) => {
        // Each stage of a group commit holds one of them.
        for (const queued of ['INSERT INTO app.t VALUES (96)', 'INSERT INTO app.t VALUES (97)', statement]) {
          old.query(queued).catch(() => undefined);
          // MySQL shows such a statement rewritten.
          const shown = `${queued.replaceAll(' ', '%')}%`;
          const stands = `SELECT id FROM information_schema.processlist WHERE info LIKE '${shown}' AND time > 1`;
          await until('it stands in the queue', async () => (await ask(stands)).length > 0);
        }
      });
      await old.process.stop('SIGKILL');
      await failOver(old, next);
      const needsCopy = async () => (await viewOf(old))?.repair?.saved !== undefined;
      await until(
        'it has rejoined, or needs a copy',
        async () => {
          await passesWith(old);
          return (await needsCopy()) || (await rows(old)).includes(epoch);
        },
        recoveringMs,
      );
      if (await needsCopy()) await rebuild(old, { repairs: true });
      await lab.settle();
      await until('it has caught up', async () => (await rows(old)).includes(epoch));
      const answers = [await column(next, question), await column(old, question)];
      await next.query('DROP DATABASE side');
      expect(answers).toEqual([had, had]);
    },
    600_000,
  );

  it('take commits while both replicas, stopped by a MEMORY table, are rebuilt in turn', async () => {
    const [primary, other] = pair();
    await primary.query('CREATE TABLE app.m (a INT PRIMARY KEY) ENGINE=MEMORY');
    await primary.query('INSERT INTO app.m VALUES (1)');
    for (const host of [other, three]) {
      await until('it has the row', async () => (await column(host, 'SELECT a FROM app.m')).length === 1);
      await host.process.stop();
      await until('it is back', () => host.pass().then(() => isReadOnly(host)));
      await until('it streams', () =>
        passes().then(async () => (await replicationOf(host))?.io === 'running'),
      );
    }
    await primary.query('UPDATE app.m SET a = 2');
    for (const host of [other, three])
      await until('it has stopped', async () => (await replicationOf(host))?.sql === 'stopped');
    await passes();
    for (const [a, host] of [
      [20, other],
      [21, three],
    ] as const) {
      await primary.query(`INSERT INTO app.t VALUES (${a})`);
      await rebuild(host, {});
      const isClose = async () =>
        (await rows(host)).includes(a) && (await replicationOf(host))?.lagSeconds === 0;
      await until('it has caught up', isClose);
      await passes();
    }
    for (const host of [other, three]) expect(await column(host, 'SELECT a FROM app.m')).toEqual([2]);
  }, 600_000);
});
