/** WAL that is pushed in batches and fetched ahead, and old data that fetches only what differs, on real servers. */
import { chmodSync, existsSync, globSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { readRepositoryCatalog } from '../../../src/backup/pgbackrest/catalog.ts';
import { walkArchive } from '../../../src/backup/pgbackrest/continuity.ts';
import { restoreWith } from '../../../src/backup/pgbackrest/restore.ts';
import { archiveNow, openRepositoryCatalog, takeBackup } from '../../../src/backup/pgbackrest/take.ts';
import { routeTo } from '../../../src/backup/pgbackrest/timelines.ts';
import { ask, runAsServer } from '../../../src/backup/pgbackrest/tool.ts';
import {
  archiveScript,
  archiveScriptPath,
  singleArchiveScript,
} from '../../../src/services/postgresql/backup/archive-script.ts';
import { restoreScript } from '../../../src/services/postgresql/backup/desired-fill.ts';
import { type ArchivingServer, startArchivingServers } from '../../support/postgresql/archiving.ts';

await ensurePackages(['pgbackrest']);

const patiently = { timeout: 90_000, interval: 200 };
const query = "SELECT string_agg(n::text, ' ' ORDER BY n) FROM public.t";
const upTo = (last: number): string => Array.from({ length: last }, (_, n) => n + 1).join(' ');

const backUp = async ({ work }: ArchivingServer, kind: 'full' | 'incr' = 'full') =>
  takeBackup(work, await openRepositoryCatalog(work), kind, undefined);

const restored = async ({ work, home }: ArchivingServer): Promise<string> => {
  const to = 'latest' as const;
  const route = await routeTo(work, await readRepositoryCatalog(work), { id: undefined, to });
  const places = { directory: join(home, 'back'), runtime: join(home, 'run') };
  const restore = { ...work, ...route, ...places, to, service: 'db', doing: () => undefined };
  const { rows } = await restoreWith(restore, async (at) => ({ rows: await ask(work, at, query) }));
  expect(globSync(`${places.directory}/base/pgsql_tmp/*`)).toEqual([]);
  return rows;
};

/** The archiver finds ten segments waiting, each with one row. It cannot read the fourth until `mend` is called. */
const withHole = async (script?: (server: ArchivingServer) => string) => {
  const servers = await startArchivingServers();
  const { a, archived } = servers;
  if (script) writeFileSync(archiveScriptPath(a.work.repository), script(a));
  await a.sql('CREATE TABLE public.t (n int)');
  await backUp(a);
  await vi.waitFor(() => expect(a.waiting()).toEqual([]), patiently);
  const archiver = Number(await a.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'archiver'"));
  process.kill(archiver, 'SIGSTOP');
  const segments: string[] = [];
  for (let n = 1; n <= 10; n++) {
    await a.sql(`INSERT INTO public.t VALUES (${n})`);
    segments.push(await a.sql('SELECT pg_walfile_name(pg_switch_wal())'));
  }
  for (const standby of [servers.b, servers.c])
    await vi.waitFor(() => expect(standby.waiting()).toContain(`${segments[9]}.ready`), patiently);
  const fourth = join(a.home, 'data/pg_wal', segments[3] ?? '');
  chmodSync(fourth, 0);
  process.kill(archiver, 'SIGCONT');
  const stored = () =>
    segments.flatMap((name, n) => (archived().some((one) => one.startsWith(name)) ? [n + 1] : []));
  await vi.waitFor(
    async () => expect(segments).toContain(await a.sql('SELECT last_failed_wal FROM pg_stat_archiver')),
    patiently,
  );
  return { ...servers, segments, stored, mend: () => chmodSync(fourth, 0o600) };
};

describe('WAL that is pushed in a batch', { timeout: 300_000 }, () => {
  it('stays on the standbys while the batch has a hole, which a successor fills', async () => {
    const { a, b, c, segments, stored } = await withHole();
    expect(stored()).toEqual([1, 2, 3, 5, 6, 7, 8, 9]);
    const marks = segments.slice(1).map((name) => `${name}.ready`);
    await vi.waitFor(() => expect(b.waiting().toSorted()).toEqual(marks), patiently);
    expect(a.waiting()).toEqual(expect.arrayContaining(marks));
    expect(await walkArchive(c.work, await readRepositoryCatalog(c.work))).toEqual({});
    await a.kill();
    // What the loss of all hosts would leave.
    expect(await restored(a)).toBe(upTo(3));
    await b.promote();
    await c.follow(b);
    await b.sql('INSERT INTO public.t VALUES (11)');
    await archiveNow(b.work);
    expect(await restored(a)).toBe(upTo(11));
    await vi.waitFor(() => expect(c.waiting()).toEqual([]), patiently);
  });

  it('of a single server is pushed again after a crash, and once the batch is whole a missing segment is a gap', async () => {
    const { a, segments, stored, mend } = await withHole(({ work }) =>
      singleArchiveScript(work.repository, 3),
    );
    expect(stored()).toEqual([1, 2, 3, 5, 6, 7, 8, 9]);
    await a.kill();
    mend();
    await a.run('pg_ctl', 'restart', '-l', join(a.home, 'log'));
    await archiveNow(a.work);
    expect(await restored(a)).toBe(upTo(10));
    for (const path of globSync(`${a.home}/../repo/archive/**/${segments[5]}-*`)) rmSync(path);
    await expect(restored(a)).rejects.toThrow('has a gap');
  });

  it('keeps its order where a standby may not know of batches', async () => {
    const { stored } = await withHole(({ work }) => archiveScript(work.repository, false, 1));
    expect(stored()).toEqual([1, 2, 3]);
  });
});

describe('old data', { timeout: 300_000 }, () => {
  /** Returns the bytes of the backups' files that were read. */
  const fill = async (server: ArchivingServer, source: ArchivingServer): Promise<number> => {
    const { repository } = server.work;
    const { bin = '', datadir } = repository.server;
    const files = globSync(`${server.home}/../repo/backup/db/2*/**`).filter((path) =>
      statSync(path).isFile(),
    );
    for (const path of files) utimesSync(path, 0, statSync(path).mtime);
    const argv = ['bash', '-c', restoreScript(repository, 2), 'fill', bin, `host=${source.home}`, datadir];
    expect(await runAsServer(server.work, argv)).toMatchObject({ code: 0, stderr: '' });
    return files
      .map((path) => statSync(path))
      .reduce((sum, { atimeMs, size }) => sum + (atimeMs > 0 ? size : 0), 0);
  };

  it('of a former primary fetches only what differs, from the newest backup that its successor continues', async () => {
    const { a, b, c } = await startArchivingServers();
    await a.sql(`CREATE TABLE public.t AS SELECT 1 AS n;
      CREATE TABLE public.bulk AS SELECT sha512(n::text::bytea) FROM generate_series(1, 300000) n`);
    await a.sql('VACUUM FREEZE');
    await backUp(a);
    await c.follow(b);
    await vi.waitFor(
      async () => expect(await b.sql('SELECT count(*) FROM pg_stat_replication')).toBe('1'),
      patiently,
    );
    await b.promote();
    await a.sql("ALTER SYSTEM SET synchronous_standby_names = ''");
    await a.run('pg_ctl', 'reload');
    await a.sql('INSERT INTO public.t VALUES (666); CREATE TABLE public.errant ()');
    const { backups } = await backUp(a, 'incr');
    await a.kill();
    await b.sql('INSERT INTO public.t VALUES (2)');
    await archiveNow(b.work);
    const whole = backups[0]?.line.storedBytes ?? 0;
    expect(await fill(a, b)).toBeLessThan(whole / 3);
    rmSync(join(a.home, 'data/postgresql.auto.conf'));
    await a.start();
    await a.follow(b);
    await b.sql('INSERT INTO public.t VALUES (3)');
    await vi.waitFor(async () => expect(await a.sql(query)).toBe('1 2 3'), patiently);
    expect(await a.sql("SELECT count(*), to_regclass('public.errant') FROM public.bulk")).toBe('300000|');
    await a.kill();
    // What an interrupted pg_basebackup leaves.
    for (const name of ['PG_VERSION', 'global']) rmSync(join(a.home, 'data', name), { recursive: true });
    expect(await fill(a, b)).toBeLessThan(whole / 3);
    rmSync(join(a.home, 'data'), { recursive: true });
    expect(await fill(a, b)).toBeGreaterThan(whole * 0.9);
  });

  it('replays the whole archive although the process that fetches ahead dies, as it does when it loses its lock', async () => {
    const { a, b } = await startArchivingServers();
    await backUp(a);
    await b.kill();
    await a.sql('CREATE TABLE public.t ()');
    await archiveNow(a.work);
    // pgBackRest starts that process by the name under which it was called.
    const dying = `#!/bin/bash
[[ $* != *archive-get:async* ]] || exec touch ${b.home}/died
exec -a pgbackrest /usr/bin/pgbackrest "$@"
`;
    writeFileSync(join(b.home, 'pgbackrest'), dying, { mode: 0o755 });
    const { repository } = b.work;
    const { bin = '', datadir } = repository.server;
    const argv = ['bash', '-c', restoreScript(repository, 2), 'fill', bin, `host=${a.home}`, datadir];
    const env = { PATH: `${b.home}:/usr/bin:/bin` };
    expect(await runAsServer(b.work, argv, { env })).toMatchObject({ code: 0, stderr: '' });
    expect(existsSync(join(b.home, 'died'))).toBe(true);
  });

  it('is not mended from a backup whose replay would take longer than a copy', async () => {
    const { a, b } = await startArchivingServers();
    await backUp(a);
    await b.kill();
    await a.sql("SELECT pg_logical_emit_message(true, '', repeat('x', 20000000))");
    const { repository } = b.work;
    const { bin = '', datadir } = repository.server;
    const argv = ['bash', '-c', restoreScript(repository, 2, 0), 'fill', bin, `host=${a.home}`, datadir];
    expect(await runAsServer(b.work, argv)).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/the \d\d MiB of WAL since backup \S+ would take longer than a copy/),
    });
  });
});
