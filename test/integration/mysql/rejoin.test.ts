/** Real servers of a lossless cluster are rebuilt, with the record and the daemon's orders written by hand. */
import { readFileSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { folderInMemory } from '../../../lab/in-memory.ts';
import { decodeRecord, encode } from '../../../src/cluster/record/entries.ts';
import { stateDirectory } from '../../../src/model/places.ts';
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
    const [found, path] = [await programs(), await pathWithReader(dialect, top)];
    const translate = (argv: readonly string[]): readonly string[] => {
      if (argv[0] === '/usr/bin/systemd-run') return argv.slice(argv.indexOf('--') + 1);
      if (argv[3] !== 'save') return found.translate(argv);
      // These servers run as root.
      const asRoot = argv.with(argv.indexOf('mysql'), 'root');
      return ['env', `PATH=${path}`, ...asRoot.map((word) => word.replace(stateDirectory, top))];
    };
    lab = await startLab({ ...found, translate }, { durability: 'lossless' });
    [one, two, three] = [lab.host('i-1'), lab.host('i-2'), lab.host('i-3')];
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

  it.each(['crashes', 'is cut off'])(
    'take back a primary that %s with a commit that waits',
    async (how) => {
      const [old, next] = how === 'crashes' ? [one, two] : [two, one];
      const epoch = how === 'crashes' ? 2 : 3;
      const had = await rows(old);
      for (const host of [next, three]) await host.query(say.stopReceiver);
      const commit = old.query('INSERT INTO app.t VALUES (99)').then(
        () => 'OK',
        () => 'no OK',
      );
      const waits =
        "SELECT 1 AS a FROM information_schema.processlist WHERE state LIKE 'Waiting for semi-sync ACK%'";
      await until('it waits', async () => (await first(old, waits))['a'] !== undefined);
      if (how === 'crashes') await old.process.stop('SIGKILL');
      const holder = { instance: next.id, server: (await viewOf(next))?.server ?? '' };
      for (const { key, value } of [
        encode.writer(writerEntry(epoch, next.id, { holder, ...lossless })),
        encode.opened({ ...openedEntry(epoch), previousClosed: 'lease', handover: complete }),
      ])
        lab.world.store.set(key, value);
      await old.pass();
      await three.query(say.start);
      await lab.settle([next, three]);
      await next.query(`INSERT INTO app.t VALUES (${epoch})`);
      await until('it has saved the commit', async () => {
        await passes();
        await old.passOf('mysql/rejoin');
        return (await viewOf(old))?.repair?.saved !== undefined;
      });
      await old.passOf('mysql/returned');
      await rebuild(old, { repairs: true });
      await lab.settle();
      expect([await commit, await isReadOnly(old), await rows(old)]).toEqual([
        'no OK',
        true,
        [...had, epoch],
      ]);
      const { returned } = decodeRecord([...lab.world.store].map(([key, value]) => ({ key, value })));
      const file = returned?.find((entry) => entry.epoch === epoch)?.saved ?? '';
      expect(readFileSync(file.replace(stateDirectory, top), 'utf8').match(/^### +@1=\d+/gm)).toEqual([
        '###   @1=99',
      ]);
      expect((await viewOf(old))?.kept).toEqual([]);
    },
    600_000,
  );

  it('take commits while both replicas, stopped by a MEMORY table, are rebuilt in turn', async () => {
    await one.query('CREATE TABLE app.m (a INT PRIMARY KEY) ENGINE=MEMORY');
    await one.query('INSERT INTO app.m VALUES (1)');
    for (const host of [two, three]) {
      await until('it has the row', async () => (await column(host, 'SELECT a FROM app.m')).length === 1);
      await host.process.stop();
      await until('it is back', () => host.pass().then(() => isReadOnly(host)));
      await until('it streams', () =>
        passes().then(async () => (await replicationOf(host))?.io === 'running'),
      );
    }
    await one.query('UPDATE app.m SET a = 2');
    for (const host of [two, three])
      await until('it has stopped', async () => (await replicationOf(host))?.sql === 'stopped');
    await passes();
    for (const [a, host] of [
      [10, two],
      [11, three],
    ] as const) {
      await one.query(`INSERT INTO app.t VALUES (${a})`);
      await rebuild(host, {});
      const isClose = async () =>
        (await rows(host)).includes(a) && (await replicationOf(host))?.lagSeconds === 0;
      await until('it has caught up', isClose);
      await passes();
    }
    for (const host of [two, three]) expect(await column(host, 'SELECT a FROM app.m')).toEqual([2]);
  }, 600_000);
});
