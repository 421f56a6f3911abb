/** PostgreSQL servers on this machine that archive to one repository as members do. Tests promote them by hand. */
import { appendFileSync, chmodSync, globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { must } from '../../../lab/bed/run.ts';
import { ask, outputOf, type Work } from '../../../src/backup/pgbackrest/tool.ts';
import { archiveScript } from '../../../src/services/postgresql/backup/archive-script.ts';
import { programs } from './server.ts';

const serverIn = async (top: string, bin: string, name: string) => {
  const home = join(top, name);
  const datadir = join(home, 'data');
  const configPath = join(home, 'pgbackrest.conf');
  const server = { user: 'postgres', datadir, socketDirectory: home, port: 5432, marker: '', bin };
  const work: Work = {
    signal: new AbortController().signal,
    repository: {
      target: { kind: 'directory', path: top },
      folder: 'repo',
      configPath,
      stanza: 'db',
      full: { every: 86_400_000 },
      scratch: home,
      isShared: true,
      server,
    },
  };
  const run = (program: string, ...args: string[]) =>
    outputOf(work, [join(bin, program), '-D', datadir, ...args]);
  const sql = (text: string) => ask(work, { ...server, version: '' }, text);
  const set = (line: string) => appendFileSync(join(datadir, 'postgresql.conf'), `${line}\n`);
  const useRepository = (folder: string) =>
    writeFileSync(
      configPath,
      `[global]\nrepo1-path=${top}/${folder}\nlock-path=${home}\nlog-level-file=off\nlog-level-console=off\nstart-fast=y\nrepo1-bundle=y\ncompress-type=lz4\narchive-mode-check=n\n[db]\npg1-path=${datadir}\npg1-socket-path=${home}\n`,
    );
  mkdirSync(home);
  await must(['chown', 'postgres:', home]);
  useRepository('repo');
  writeFileSync(join(home, 'pgbackrest-archive.sh'), archiveScript(work.repository, false, 3));
  const kill = () => run('pg_ctl', 'stop', '--mode=immediate');
  onTestFinished(async () => void (await kill().catch(() => undefined)));
  return {
    home,
    work,
    run,
    sql,
    kill,
    useRepository,
    start: async () => {
      set(`archive_mode = always\narchive_command = 'exec bash ${home}/pgbackrest-archive.sh "%p"'`);
      await outputOf(work, ['touch', join(datadir, 'standby.signal')]);
      await run('pg_ctl', 'start', '-l', join(home, 'log'), '-o', `-F -h '' -k ${home}`);
    },
    follow: async (lead: { readonly home: string }) => {
      set(`primary_conninfo = 'host=${lead.home}'\nwal_retrieve_retry_interval = 200`);
      await run('pg_ctl', 'reload');
    },
    promote: () => run('pg_ctl', 'promote'),
    waiting: () => globSync(`${datadir}/pg_wal/archive_status/*.ready`).map((path) => basename(path)),
  };
};

export type ArchivingServer = Awaited<ReturnType<typeof serverIn>>;

/** The first is the primary, on timeline 2. A commit waits for one of the others. Debian 12's pgBackRest knows no version above 15. */
export const startArchivingServers = async (version = 15) => {
  const top = mkdtempSync(join(tmpdir(), 'hostkeel-pg-'));
  chmodSync(top, 0o755);
  onTestFinished(() => rmSync(top, { recursive: true, force: true, maxRetries: 5 }));
  const bin = await programs(top, version);
  const a = await serverIn(top, bin, 'a');
  const b = await serverIn(top, bin, 'b');
  const c = await serverIn(top, bin, 'c');
  await a.run('initdb', '--no-sync', '--auth=trust', '--data-checksums', '--wal-segsize=1');
  appendFileSync(
    join(a.home, 'data/postgresql.conf'),
    "synchronous_standby_names = 'ANY 1 (*)'\nwal_keep_size = 4MB\n",
  );
  await a.start();
  await a.promote();
  for (const standby of [b, c]) {
    await standby.run('pg_basebackup', '-h', a.home, '--checkpoint=fast', '--no-sync');
    await standby.start();
    await standby.follow(a);
  }
  return { a, b, c, archived: () => globSync(`${top}/repo/archive/**/0*`).map((path) => basename(path)) };
};
