/** PostgreSQL's backups, restores and copies when they take long: they wait, show the time left, and end at a standstill. */
import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { must } from '../../../lab/bed/run.ts';
import { readRepositoryCatalog } from '../../../src/backup/pgbackrest/catalog.ts';
import { restoreWith } from '../../../src/backup/pgbackrest/restore.ts';
import { archiveNow, openRepositoryCatalog, takeBackup } from '../../../src/backup/pgbackrest/take.ts';
import { routeTo } from '../../../src/backup/pgbackrest/timelines.ts';
import { runAsServer } from '../../../src/backup/pgbackrest/tool.ts';
import { archiveScript, archiveScriptPath } from '../../../src/services/postgresql/backup/archive-script.ts';
import { restoreScript } from '../../../src/services/postgresql/backup/desired-fill.ts';
import { parseFillOutput } from '../../../src/services/postgresql/cluster/fill-output.ts';
import { rewindFunction } from '../../../src/services/postgresql/cluster/rewind-script.ts';
import { unlessStillFunction } from '../../../src/services/postgresql/cluster/still-script.ts';
import { type ArchivingServer, startArchivingServers } from '../../support/postgresql/archiving.ts';
import { inputOf } from '../../unit/services/postgresql/sample.ts';

await ensurePackages(['pgbackrest']);

const patiently = { timeout: 40_000, interval: 100 };

const backUp = async ({ work }: ArchivingServer) =>
  takeBackup(work, await openRepositoryCatalog(work), 'full', undefined);

/** Freezes the process that `query` finds. Returns a function that thaws it. */
const freeze = async ({ sql }: ArchivingServer, query: string): Promise<() => void> => {
  const pid = await vi.waitUntil(async () => Number(await sql(query)), patiently);
  process.kill(pid, 'SIGSTOP');
  return () => void process.kill(pid, 'SIGCONT');
};

/** A copy of a few seconds, which may stand still for `stillMs`. */
const copy = ({ work, home }: ArchivingServer, rate: string, stillMs: number) =>
  runAsServer(work, [
    ...['sh', '-euc', `${unlessStillFunction(stillMs)}\nunless_still "$@"`, 'fill'],
    ...[`${work.repository.server.bin}/pg_basebackup`, '--checkpoint=fast', '--progress', '--no-sync'],
    ...[`--max-rate=${rate}`, `--host=${home}`, `--pgdata=${home}/copy-${rate}`],
  ]);

describe('with PostgreSQL', { timeout: 200_000 }, () => {
  it('a backup of a terabyte outwaits an archiver that is behind, and its restore shows the time left', async () => {
    const { a } = await startArchivingServers();
    const { work, home, sql } = a;
    appendFileSync(work.repository.configPath, 'archive-timeout=1\n');
    const thaw = await freeze(a, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'archiver'");
    onTestFinished(thaw);
    const began = Date.now();
    await expect(backUp(a)).rejects.toThrow('was not archived before');
    const failedAfterMs = Date.now() - began;
    await sql(`ALTER FUNCTION pg_database_size(oid) RENAME TO true_size;
      CREATE FUNCTION pg_catalog.pg_database_size(oid) RETURNS bigint RETURN 333e9`);
    const backup = backUp(a);
    await Promise.race([backup, sleep(2 * failedAfterMs)]);
    thaw();
    expect((await backup).backups).toHaveLength(1);

    const to = 'latest' as const;
    const route = await routeTo(work, await readRepositoryCatalog(work), { id: undefined, to });
    const lines: string[] = [];
    const places = { directory: join(home, 'back'), runtime: join(home, 'run') };
    let minutes = 0;
    vi.spyOn(performance, 'now').mockImplementation(() => 60_000 * ++minutes);
    onTestFinished(() => void vi.restoreAllMocks());
    await restoreWith(
      { ...work, ...route, ...places, to, service: 'db', doing: (line) => lines.push(line) },
      async () => ({}),
    );
    expect(lines).toContainEqual(expect.stringMatching(/^fetched \S+ \w+ of \S+ MiB, \w+ left$/));
  });

  it('the wait for WAL lasts while the archiver catches up, and ends when that stands still', async () => {
    const { a } = await startArchivingServers();
    await backUp(a);
    appendFileSync(a.work.repository.configPath, 'archive-timeout=4\n');
    writeFileSync(archiveScriptPath(a.work.repository), archiveScript(a.work.repository, false, 1));
    const archiver = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'archiver'";
    await a.sql(`ALTER SYSTEM SET archive_command = 'sleep 0.3; ${await a.sql('SHOW archive_command')}'`);
    await a.run('pg_ctl', 'reload');
    const thaw = await freeze(a, archiver);
    onTestFinished(thaw);
    await a.sql("SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal() FROM generate_series(1, 25)");
    await expect(archiveNow(a.work)).rejects.toMatchObject({
      message: expect.stringContaining('was not archived before'),
      remedy: expect.stringContaining('agent logs'),
    });
    thaw();
    await archiveNow(a.work);
    expect(a.waiting().length).toBeLessThan(2);
  });

  it("a new member's restore reports how much it has fetched", async () => {
    const { a, b } = await startArchivingServers();
    const { backups } = await backUp(a);
    const { repository } = b.work;
    const file = join(b.home, 'progress');
    const { bin = '', datadir } = repository.server;
    await b.kill();
    rmSync(datadir, { recursive: true });
    const argv = ['bash', '-c', restoreScript(repository, 2), 'fill', bin, `host=${a.home}`, datadir, file];
    expect(await runAsServer(b.work, argv)).toMatchObject({ code: 0, stderr: '' });
    const total = Math.floor((backups[0]?.line.dataBytes ?? 0) / 1_024) * 1_024;
    expect(parseFillOutput(readFileSync(file, 'utf8'))).toEqual({
      fillError: '',
      copied: { bytes: total, total },
    });
  });

  it('a rewind reports how much it has copied', async () => {
    const { a, b } = await startArchivingServers();
    await a.sql('CHECKPOINT; CREATE TABLE public.common (n int)');
    await vi.waitFor(() => b.sql('TABLE public.common'), patiently);
    await b.promote();
    await b.sql('CHECKPOINT');
    await a.sql('SET synchronous_commit = local; CREATE TABLE public.lost (n int)');
    await a.kill();
    const script = `cd "$1"; bin=$2 source=$3\n${rewindFunction(inputOf({}))}\nrewind`;
    const args = [a.home, a.work.repository.server.bin ?? '', `host=${b.home}`];
    const { code, stderr } = await runAsServer(a.work, ['sh', '-euc', script, 'fill', ...args]);
    expect(code, stderr).toBe(0);
    expect(parseFillOutput(stderr).copied?.total).toBeGreaterThan(0);
  });

  it('a copy goes on while it advances, and is ended when its donor hangs', async () => {
    const { a } = await startArchivingServers();
    expect(await copy(a, '4M', 3_000)).toMatchObject({ code: 0 });
    const hanging = copy(a, '1M', 3_000);
    const thaw = await freeze(a, 'SELECT pid FROM pg_stat_progress_basebackup WHERE backup_streamed > 2e6');
    const { code, stderr } = await hanging.finally(thaw);
    expect(code).not.toBe(0);
    expect(parseFillOutput(stderr).fillError).toContain('the copy has stood still for 3s');
  });
});

it('a copy goes on while only its child writes', async () => {
  const child = 'for n in $(seq 40); do echo WAL; sleep 0.1; done';
  const script = `${unlessStillFunction(1_200)}\nunless_still sh -c '(${child}) & wait'`;
  await expect(must(['sh', '-euc', script])).resolves.toContain('WAL');
}, 60_000);
