/**
 * The archive of a cluster, in orders of events that agents cannot be made to keep.
 * test/e2e/services/postgresql-cluster-backups.test.ts has the same script under agents.
 */

import { hash } from 'node:crypto';
import { appendFileSync, existsSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { must } from '../../../lab/bed/run.ts';
import { readRepositoryCatalog } from '../../../src/backup/pgbackrest/catalog.ts';
import { fillGaps, walkArchive } from '../../../src/backup/pgbackrest/continuity.ts';
import { readRanges } from '../../../src/backup/pgbackrest/ranges.ts';
import { restoreWith } from '../../../src/backup/pgbackrest/restore.ts';
import { primaryOptions } from '../../../src/backup/pgbackrest/standby.ts';
import {
  archiveNow,
  dueHere,
  openRepositoryCatalog,
  takeBackup,
} from '../../../src/backup/pgbackrest/take.ts';
import { type End, readTimelines, routeTo } from '../../../src/backup/pgbackrest/timelines.ts';
import { ask, runAsServer, type Work, whereOf, writeAsServer } from '../../../src/backup/pgbackrest/tool.ts';
import { reveal } from '../../../src/host/reveal.ts';
import type { AgentConfig } from '../../../src/model/config.ts';
import { formedNow } from '../../../src/model/formed.ts';
import { backupServerOf } from '../../../src/model/repository.ts';
import {
  archiveNotesOf,
  archiveScript,
  archiveScriptPath,
} from '../../../src/services/postgresql/backup/archive-script.ts';
import { restoreScript } from '../../../src/services/postgresql/backup/desired-fill.ts';
import { certificateSourceOf, serverArgv } from '../../../src/services/postgresql/backup/desired-server.ts';
import { backupSchema } from '../../../src/services/postgresql/backup/options.ts';
import { withTag } from '../../../src/services/postgresql/cluster/position.ts';
import { authorityCertificate, issue, validityAt } from '../../../src/tls/authority.ts';
import { secretFor } from '../../../src/tls/keys.ts';
import { freePort } from '../../support/builders/host.ts';
import { type ArchivingServer, startArchivingServers } from '../../support/postgresql/archiving.ts';

const patiently = { timeout: 40_000, interval: 200 };
const query = "SELECT string_agg(n::text, ' ' ORDER BY n) FROM public.t";

const backedUp = async () => {
  const servers = await startArchivingServers();
  const { work, sql } = servers.a;
  await sql('CREATE TABLE public.t (n int)');
  await takeBackup(work, await openRepositoryCatalog(work), 'full', undefined);
  return servers;
};

const restored = async ({ work, home }: ArchivingServer, to: End): Promise<string> => {
  const route = await routeTo(work, await readRepositoryCatalog(work), { id: undefined, to });
  const places = { directory: join(home, 'back'), runtime: join(home, 'run') };
  const restore = { ...work, ...route, ...places, to, service: 'db', doing: () => undefined };
  return (await restoreWith(restore, async (at) => ({ rows: await ask(work, at, query) }))).rows;
};

/** Makes all backups older. pgBackRest's checksum of backup.info is that of its sections as JSON. */
const ageBackups = async (work: Work, days: number): Promise<void> => {
  const path = `${whereOf(work.repository)}/backup/db/backup.info`;
  const text = readFileSync(path, 'utf8')
    .replace(/\[backrest\]\nbackrest-checksum=.*\n/, '')
    .replaceAll(/(?<="backup-timestamp-(?:start|stop)":)\d+/g, (then) => `${Number(then) - days * 86_400}`);
  const sections = [...text.matchAll(/^\[(.+)\]\n((?:.+\n)+)/gm)].map(
    ([, name, lines = '']) =>
      `"${name}":{${lines
        .trim()
        .replaceAll(/^(.+?)=/gm, '"$1":')
        .replaceAll('\n', ',')}}`,
  );
  const checksum = hash('sha1', `{${sections.join()}}`);
  await writeAsServer(work, path, `${text}[backrest]\nbackrest-checksum="${checksum}"\n`);
};

const untilReplayed = (server: ArchivingServer, rows: string) =>
  vi.waitFor(async () => expect(await server.sql(query)).toBe(rows), patiently);

const pidOf = async ({ sql }: ArchivingServer, type: string): Promise<number> =>
  Number.parseInt(await sql(`SELECT pid FROM pg_stat_activity WHERE backend_type = '${type}'`), 10);

await ensurePackages(['pgbackrest']);

describe("a cluster's archive", { timeout: 200_000 }, () => {
  it('gets no backup while root has a file among the data, and gets one after the printed remedy', async () => {
    const { work } = (await startArchivingServers()).a;
    writeFileSync(join(work.repository.server.datadir, 'old settings.bak'), 'x', { mode: 0o600 });
    const take = async () => takeBackup(work, await openRepositoryCatalog(work), 'full', undefined);
    const { remedy } = await take().catch((error) => error);
    expect(remedy).toMatch(/^chown /);
    await must(['sh', '-c', remedy]);
    await take();
    expect((await readRepositoryCatalog(work)).backups).toHaveLength(1);
  });

  it('is not made by a pgBackRest that is older than the server, which says so', async () => {
    const { work } = (await startArchivingServers(17)).a;
    await expect(
      takeBackup(work, await openRepositoryCatalog(work), 'full', undefined),
    ).rejects.toMatchObject({
      message: expect.stringContaining('unexpected control version = 1700'),
      remedy: expect.stringContaining('install a pgBackRest that is newer'),
    });
  });

  it("gets a backup that takes longer than the applications' time-outs", async () => {
    const { work, sql } = (await startArchivingServers()).a;
    for (const name of ['idle_session_timeout', 'statement_timeout'])
      await sql(`ALTER SYSTEM SET ${name} = 20`);
    await sql('SELECT pg_reload_conf()');
    await takeBackup(work, await openRepositoryCatalog(work), 'full', undefined);
    expect((await readRepositoryCatalog(work)).backups).toHaveLength(1);
  });

  it('keeps by default what a restore to 14 days ago needs, and nothing older', async () => {
    const { a } = await startArchivingServers();
    const server = { ...a.work.repository.server, marker: 'marker' };
    const work = { ...a.work, repository: { ...a.work.repository, server } };
    await writeAsServer(
      work,
      join(server.datadir, 'marker'),
      JSON.stringify({ defaults: formedNow.database }),
    );
    const backUp = async () => {
      const { backups } = await takeBackup(work, await openRepositoryCatalog(work), 'full', undefined);
      return backups.map(({ ended }) => Math.round((Date.now() - ended) / 86_400_000));
    };
    await backUp();
    await ageBackups(work, 20);
    await backUp();
    await ageBackups(work, 13);
    expect(await backUp()).toEqual([33, 13, 0]);
    await ageBackups(work, 2);
    expect(await backUp()).toEqual([15, 2, 0]);
  });

  it('has what a dead primary did not archive, far beyond wal_keep_size, and each moment around the failover', async () => {
    const { a, b, c } = await backedUp();
    a.useRepository('unreachable');
    for (let n = 1; n <= 8; n++) {
      await a.sql(`INSERT INTO public.t VALUES (${n})`);
      await a.sql('SELECT pg_switch_wal(); CHECKPOINT');
      await b.sql('CHECKPOINT');
    }
    await a.sql('INSERT INTO public.t VALUES (9)');
    const moment = Date.now();
    await a.sql('INSERT INTO public.t VALUES (10)');
    await untilReplayed(b, await a.sql(query));
    await a.kill();
    await b.promote();
    await c.follow(b);
    await b.sql('INSERT INTO public.t VALUES (11)');
    await archiveNow(b.work);
    expect(await restored(c, 'latest')).toBe('1 2 3 4 5 6 7 8 9 10 11');
    expect(await restored(c, { moment })).toBe('1 2 3 4 5 6 7 8 9');
    expect(await dueHere(b.work, await readRepositoryCatalog(b.work))).toBeUndefined();
    await takeBackup(b.work, await readRepositoryCatalog(b.work), 'incr', undefined);
    expect(await restored(c, undefined)).toBe('1 2 3 4 5 6 7 8 9 10 11');
    await vi.waitFor(() => expect(c.waiting()).toEqual([]), patiently);
  });

  it('has the segment whose switch the successor replayed before it had received the padding', async () => {
    const { a, b, c } = await backedUp();
    await archiveNow(a.work);
    await vi.waitFor(() => expect(b.waiting()).toEqual([]), patiently);
    a.useRepository('unreachable');
    await a.sql('INSERT INTO public.t VALUES (1)');
    // The background writer would log the running transactions behind the switch.
    const writer = await pidOf(a, 'background writer');
    const archiver = await pidOf(b, 'archiver');
    for (const pid of [writer, archiver]) process.kill(pid, 'SIGSTOP');
    const mark = `${await a.sql('SELECT pg_walfile_name(pg_switch_wal())')}.ready`;
    await vi.waitFor(() => expect(b.waiting()).toEqual([mark]), patiently);
    await a.kill();
    rmSync(join(b.home, 'data/pg_wal/archive_status', mark));
    process.kill(archiver, 'SIGCONT');
    await b.promote();
    await c.follow(b);
    await b.sql('INSERT INTO public.t VALUES (2)');
    await archiveNow(b.work);
    expect(await restored(c, 'latest')).toBe('1 2');
    expect(await fillGaps(b.work, await readRepositoryCatalog(b.work))).toBeUndefined();
  });

  it('has a gap before a failover found, and filled by the member that still has the segment', async () => {
    const { a, b, c } = await backedUp();
    await a.sql('INSERT INTO public.t VALUES (1)');
    const segment = await a.sql('SELECT pg_walfile_name(pg_switch_wal())');
    await a.run('pg_ctl', 'stop');
    await b.promote();
    await c.follow(b);
    await b.sql('INSERT INTO public.t VALUES (2)');
    await archiveNow(b.work);
    await vi.waitFor(() => expect(c.waiting()).toEqual([]), patiently);
    const walk = async ({ work }: ArchivingServer) => walkArchive(work, await readRepositoryCatalog(work));
    expect(await walk(b)).toEqual({});
    for (const path of globSync([
      `${a.home}/../repo/archive/**/${segment}-*`,
      `${b.home}/data/pg_wal/${segment}`,
    ]))
      rmSync(path);
    expect(await walk(b)).toMatchObject({
      gap: { because: expect.stringContaining(`first ${segment}`) },
      due: 'full',
    });
    expect(await walk(c)).toEqual({});
    expect(await restored(a, 'latest')).toBe('1 2');
  });

  it('promises the seconds up to a gap and from the next backup on, across a failover, and restores the last of each', async () => {
    const { a, b, c } = await backedUp();
    const insertLater = async ({ sql }: ArchivingServer, n: number): Promise<string> => {
      await sleep(2_000);
      await sql(`INSERT INTO public.t VALUES (${n})`);
      return sql('SELECT pg_walfile_name(pg_switch_wal())');
    };
    for (const n of [1, 2]) await insertLater(a, n);
    const segment = await insertLater(a, 3);
    await takeBackup(a.work, await readRepositoryCatalog(a.work), 'incr', undefined);
    await insertLater(a, 4);
    await a.run('pg_ctl', 'stop');
    await b.promote();
    await c.follow(b);
    for (const n of [5, 6]) await insertLater(b, n);
    await archiveNow(b.work);
    const ranges = async () => {
      const catalog = await readRepositoryCatalog(c.work);
      return readRanges(c.work, catalog, await readTimelines(c.work, catalog));
    };
    expect(await ranges()).toHaveLength(1);
    for (const path of globSync(`${a.home}/../repo/archive/**/${segment}-*`)) rmSync(path);
    const [first, second] = await ranges();
    expect([first?.stops, second?.stops]).toEqual([expect.stringContaining(segment), undefined]);
    expect(await restored(c, { moment: Date.parse(first?.to ?? '') })).toBe('1');
    await expect(restored(c, { moment: Date.parse(first?.to ?? '') + 1_000 })).rejects.toThrow(
      'no transaction at or after',
    );
    expect(await restored(c, { moment: Date.parse(second?.from ?? '') })).toBe('1 2 3');
    expect(await restored(c, { moment: Date.parse(second?.to ?? '') })).toBe('1 2 3 4 5');
  });

  it('has nothing of a timeline that no replica has, so that a successor can take its number', async () => {
    const { a, b, c, archived } = await backedUp();
    await a.sql('INSERT INTO public.t VALUES (1)');
    await a.run('pg_ctl', 'stop');
    await b.promote();
    await b.sql('SET synchronous_commit = local; INSERT INTO public.t VALUES (666)');
    await b.sql('SELECT pg_switch_wal()');
    await sleep(4_000);
    await b.kill();
    expect(archived().filter((name) => name.startsWith('00000003'))).toEqual([]);
    await c.promote();
    await a.start();
    await a.follow(c);
    await c.sql('INSERT INTO public.t VALUES (2)');
    await archiveNow(c.work);
    expect(archived()).toContain('00000003.history');
    expect(await restored(a, 'latest')).toBe('1 2');
  });

  it('takes nothing of a second timeline with the same number, nor of its successor, until the repository is new', async () => {
    const { a, b, c, archived } = await backedUp();
    await a.run('pg_ctl', 'stop');
    await c.run('pg_ctl', 'stop');
    await b.promote();
    await a.start();
    await a.follow(b);
    await b.sql('INSERT INTO public.t VALUES (1)');
    await archiveNow(b.work);
    await Promise.all([a.kill(), b.kill()]);
    const before = archived();
    const { repository } = c.work;
    const mark = `${archiveNotesOf(repository.server)}.diverged`;
    writeFileSync(archiveScriptPath(repository), archiveScript(repository, true, 3));
    appendFileSync(join(c.home, 'data/pg_wal/00000002.history'), withTag('', 'other'));
    appendFileSync(join(c.home, 'data/postgresql.conf'), 'synchronous_commit = local\n');
    for (const n of [2, 3]) {
      rmSync(mark, { force: true });
      await c.start();
      await c.promote();
      await c.sql(`INSERT INTO public.t VALUES (${n}); SELECT pg_switch_wal()`);
      await vi.waitFor(() => expect(existsSync(mark)).toBe(true), patiently);
      if (n === 2) await c.run('pg_ctl', 'stop');
    }
    expect(archived()).toEqual(before);
    expect(await restored(a, 'latest')).toBe('1');
    c.useRepository('repo/new');
    await takeBackup(c.work, await readRepositoryCatalog(c.work), 'full', undefined);
    expect([await restored(c, 'latest'), existsSync(mark)]).toEqual(['2 3', false]);
  });

  it("gets a standby's backup, and admits no other certificate of the same authority", async () => {
    const { a, b } = await backedUp();
    const seed = secretFor('tls', 'a'.repeat(64));
    const of = (name: string) => ({ service: 'db', config: { cluster: { name } } as AgentConfig });
    const give = async ({ work }: ArchivingServer, name: string, more = {}) => {
      const { authority, certificate } = backupServerOf('db', work.repository.configPath);
      const request = { service: '', ...certificateSourceOf(of(name)).server, names: ['127.0.0.1'], ...more };
      const { key, chain } = issue(seed, { ...request, ...validityAt(Date.now(), 86_400_000) });
      writeFileSync(authority, authorityCertificate(seed));
      writeFileSync(certificate, reveal([key, chain]), { mode: 0o600 });
      await must(['chown', 'postgres:', certificate]);
    };
    const port = await freePort();
    const local = (word: string) =>
      word.replace('=8432', `=${port}`).replace('0.0.0.0', '127.0.0.1').replace('/etc/hostkeel-db', a.home);
    const backed = {
      ...of('orders'),
      ...a.work.repository,
      backup: backupSchema.parse({ target: '/b' }),
      isMember: true,
    };
    await give(a, 'orders');
    const end = new AbortController();
    onTestFinished(() => end.abort());
    runAsServer({ ...a.work, signal: end.signal }, serverArgv(backed).map(local)).catch(() => undefined);
    const primary = primaryOptions('db', a.work.repository, { host: '127.0.0.1', port: '5432' }).map(
      (word) => (word.endsWith('.pem') ? word.replace(a.home, b.home) : local(word)),
    );
    const take = async () =>
      takeBackup(b.work, await readRepositoryCatalog(b.work), 'incr', undefined, primary);
    for (const [name, more] of [['billing'], ['orders', { service: 'mysql' }]] as const) {
      await give(b, name, more);
      await expect(take()).rejects.toThrow('access denied');
    }
    await give(b, 'orders');
    await a.sql('INSERT INTO public.t VALUES (1)');
    expect(await dueHere(b.work, await take())).toBeUndefined();
    expect(await restored(b, undefined)).toBe('1');
  });

  it('fills a standby across a failover, but not across a gap', async () => {
    const { a, b, c } = await backedUp();
    const segment = await a.sql('INSERT INTO public.t VALUES (1); SELECT pg_walfile_name(pg_switch_wal())');
    await a.run('pg_ctl', 'stop');
    await b.promote();
    await c.follow(b);
    await archiveNow(b.work);
    await b.sql('INSERT INTO public.t VALUES (2)');
    const { datadir, bin = '' } = a.work.repository.server;
    const fill = () => {
      rmSync(datadir, { recursive: true });
      return runAsServer(a.work, [
        'bash',
        '-c',
        restoreScript(a.work.repository, 2),
        'fill',
        bin,
        `host=${b.home}`,
        datadir,
      ]);
    };
    expect(await fill()).toMatchObject({ code: 0, stderr: '' });
    rmSync(join(datadir, 'postgresql.auto.conf'));
    await a.start();
    await a.follow(b);
    await untilReplayed(a, '1 2');
    await a.kill();
    for (const path of globSync(`${a.home}/../repo/archive/**/${segment.slice(-24)}-*`)) rmSync(path);
    expect(await fill()).toMatchObject({ code: 1, stderr: expect.stringContaining('does not replay up to') });
  });

  it('holds up no stop and no promotion while the repository hangs', async () => {
    const { a, b } = await backedUp();
    const info = join(a.home, '../repo/archive/db/archive.info');
    await must(['sh', '-c', 'rm "$0"; mkfifo -m 666 "$0"', info]);
    await a.sql('INSERT INTO public.t VALUES (1); SELECT pg_switch_wal()');
    await sleep(2_000);
    expect(a.waiting()).not.toEqual([]);
    await a.run('pg_ctl', 'stop', '--timeout=5');
    await b.run('pg_ctl', 'promote', '--timeout=5');
    expect(await b.sql(query)).toBe('1');
  });
});
