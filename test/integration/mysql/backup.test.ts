/** `agent backup` as built, of a real MariaDB, to a real S3 server and to a directory. */
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { login, type Minio, startMinio } from '../../../lab/s3/minio.ts';
import type { BackupReport } from '../../../src/backup/report/backup.ts';
import type { Store } from '../../../src/backup/store/port.ts';
import { s3Store } from '../../../src/backup/store/s3.ts';
import { type Bundled, bundled } from '../../support/bundle/bundled.ts';
import { configureBackups } from '../../support/data/configure.ts';
import { type Alone, startAlone } from '../../support/mysql/alone.ts';

const { signal } = new AbortController();
const folder = 'orders/backups';
let agent: Bundled;
let server: Alone;
let minio: Minio;
let bucket: Store;

const secret = (key: string) => `{"monitor": "a", "peer": "b", "backup-encryption": "${key}"}`;

const configure = (backup: string) => configureBackups(agent, server, backup, secret('a long random text'));
const toBucket = () => configure(`{ target: 's3://safe/some/where', endpoint: '${minio.endpoint}' }`);
const toDirectory = () => configure('{ target: /backups, keep: 9 }');

const scratch = () => join(agent.directory, 'scratch');
const run = (...verb: readonly string[]) => agent.run(['backup', ...verb], login);
const verify = (...id: readonly string[]) => run('verify', ...id, '--scratch', scratch());

const done = async (...verb: readonly string[]): Promise<BackupReport> => {
  const { code, stdout, stderr } = await run(...verb, '--format', 'json');
  expect({ code, stderr: code === 0 ? '' : stderr }).toEqual({ code: 0, stderr: '' });
  return JSON.parse(stdout) as BackupReport;
};

/** Rows that cannot be compressed. */
const fill = (rows: number) => `INSERT INTO orders (what) SELECT RANDOM_BYTES(1024) FROM seq_1_to_${rows}`;

beforeAll(async () => {
  agent = await bundled();
  mkdirSync(scratch());
  mkdirSync(join(agent.directory, 'root/backups'));
  minio = await startMinio('safe');
  Object.assign(process.env, login);
  const target = { kind: 's3', bucket: 'safe', prefix: 'some/where', endpoint: minio.endpoint } as const;
  bucket = await s3Store({ target, region: undefined, env: {} });
  server = await startAlone(agent.directory);
  await server.query([
    'CREATE DATABASE shop',
    'USE shop',
    'CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY, what BLOB)',
    // More than the parts of an upload that are under way at once.
    fill(40_000),
  ]);
}, 600_000);
afterAll(async () => {
  await server?.stop();
  await minio?.stop();
  agent?.remove();
}, 60_000);

it('backs up a server under write load, and verifies the backup', async () => {
  toBucket();
  const load = new AbortController();
  const writing = (async () => {
    for (; !load.signal.aborted;) await server.query(["INSERT INTO shop.orders (what) VALUES ('late')"]);
  })();
  const taken = await done('now').finally(() => load.abort());
  await writing;
  expect(taken).toMatchObject({ schema: 'hostkeel/backup/1', target: 's3://safe/some/where', removed: [] });
  expect(taken.backups[0]).toMatchObject({ encrypted: true, host: 'one', incarnation: 'one' });
  expect((await done('list')).backups).toEqual(taken.backups);
  const proved = await done('verify', '--scratch', scratch());
  expect(proved.backups).toEqual(taken.backups);
  expect(proved.tables).toBeGreaterThan(20);
  expect(readdirSync(scratch())).toEqual([]);
});

const stored = async () => (await bucket.list(folder, signal)).map(({ key }) => key);

/** mariadb-backup of this server, while it runs. */
const toolOf = (): number | undefined =>
  readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .find((pid) => {
      try {
        const said = readFileSync(`/proc/${pid}/cmdline`, 'utf8');
        return said.includes('mariadb-backup') && said.includes(`--socket=${server.socket}`);
      } catch {
        // It has ended since.
        return false;
      }
    });

/** Holds the tool as soon as something of its data is stored, with most of it still to come. */
const caught = async (begun: () => boolean): Promise<number> => {
  const often = { timeout: 60_000, interval: 10 };
  await expect.poll(toolOf, often).toBeGreaterThan(0);
  const pid = toolOf() ?? expect.unreachable('the tool has ended');
  await expect.poll(begun, often).toBe(true);
  process.kill(pid, 'SIGSTOP');
  return pid;
};

it('restores into a new directory, and refuses one that is not empty', async () => {
  toBucket();
  const into = join(agent.directory, 'back');
  const restore = () => agent.run(['restore', '--into', into], login);
  const { code, stdout } = await restore();
  expect(code).toBe(0);
  expect(stdout).toContain(`--datadir=${into}`);
  expect(readdirSync(into)).toEqual(expect.arrayContaining(['backup-my.cnf', 'ibdata1', 'shop']));
  const again = await restore();
  expect(again.stderr).toContain(`${into} is not empty`);
  expect(again.code).toBe(4);
  expect(readdirSync(agent.directory).filter((name) => name.includes('restoring'))).toEqual([]);
});

/** Name and parent, as /proc has them. */
const statOf = (pid: number): readonly string[] => {
  try {
    return /\((.*)\) \S (\d+)/.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.slice(1) ?? [];
  } catch {
    return [];
  }
};

const agentOf = (tool: number): number => Number(statOf(tool)[1]);

const zstdBeside = (tool: number): number =>
  readdirSync('/proc')
    .map(Number)
    .find((pid) => pid > 0 && statOf(pid).join() === `zstd,${agentOf(tool)}`) ??
  expect.unreachable('no zstd runs');

it.each([
  // Its output ends like any other.
  { who: 'the tool', of: (tool: number) => tool, by: 'SIGKILL', says: 'mariadb-backup: ended by SIGKILL' },
  { who: 'zstd', of: zstdBeside, by: 'SIGKILL', says: 'zstd: ended by SIGKILL' },
  { who: 'the agent by a person', of: agentOf, by: 'SIGTERM', says: '' },
] as const)('stores nothing and leaves no process when $who is stopped', async ({ of, by, says }) => {
  toBucket();
  const before = await stored();
  const running = run('now');
  const tool = await caught(() => minio.uploads() === 1);
  process.kill(of(tool), by);
  const { code, stderr } = await running;
  expect(stderr).toContain(says);
  expect(code).not.toBe(0);
  expect([await stored(), minio.uploads(), toolOf()]).toEqual([before, 0, undefined]);
});

it('leaves nothing of a run that was killed, once the next one has ended', async () => {
  toDirectory();
  const top = join(agent.directory, 'root/backups');
  const inside = (): readonly string[] => readdirSync(top, { recursive: true, encoding: 'utf8' });
  const drafts = () => inside().filter((path) => path.includes('.draft-'));
  const running = agent.spawn(['backup', 'now'], login);
  const tool = await caught(() => drafts().length === 1);
  running.kill('SIGKILL');
  process.kill(tool, 'SIGCONT');
  await expect.poll(toolOf, { timeout: 30_000 }).toBeUndefined();
  expect(drafts()).toHaveLength(1);
  const { backups } = await done('now');
  expect(drafts()).toEqual([]);
  expect(readdirSync(join(top, folder))).toEqual(backups.map(({ id }) => id));
  const verifying = agent.spawn(['backup', 'verify', '--scratch', scratch()], login);
  await expect.poll(() => readdirSync(scratch()).length, { timeout: 60_000 }).toBe(1);
  verifying.kill('SIGKILL');
  expect((await done('verify', '--scratch', scratch())).backups).toEqual(backups);
  expect(readdirSync(scratch())).toEqual([]);
});

it('makes a backup when it is due, and records each poll for the daemon', async () => {
  // From here on no tool has to be caught at work, and a little data will do.
  await server.query(['USE shop', 'TRUNCATE orders', fill(2_000)]);
  const top = join(agent.directory, 'root/backups');
  rmSync(join(top, 'orders'), { recursive: true, force: true });
  const notes = () =>
    JSON.parse(readFileSync(join(agent.directory, 'root/var/lib/hostkeel/backups.json'), 'utf8'));
  const due = () => run('now', '--due');
  const made = () => readdirSync(join(top, folder)).filter((name) => name !== 'hosts');
  configure('{ target: /missing, every: 24h }');
  expect((await due()).code).toBe(69);
  expect(notes()).toMatchObject({ unseen: { because: expect.stringContaining('there is no directory') } });
  configure('{ target: /backups, every: 24h }');
  expect(await due()).toMatchObject({ code: 0, stdout: expect.stringContaining('is in') });
  const [id] = made();
  expect(notes()).toEqual({
    v: 1,
    since: expect.any(Number),
    at: expect.any(Number),
    newest: { id, at: expect.any(Number) },
    obstacles: { at: expect.any(Number), found: [] },
  });
  expect(await due()).toEqual({ code: 0, stdout: '', stderr: '' });
  expect(made()).toEqual([id]);
  expect(notes().newest.id).toBe(id);
  toDirectory();
  expect(await due()).toEqual({ code: 0, stdout: '', stderr: '' });
  rmSync(join(top, 'orders'), { recursive: true });
  configure(`{ target: 's3://safe/some/where', endpoint: '${minio.endpoint}', every: 24h }`);
  expect(await due()).toEqual({ code: 0, stdout: '', stderr: '' });
  const { backups } = await done('list');
  expect(notes().newest.id).toBe(backups.at(-1)?.id);
});

it('verifies a backup when that is due, yields to an operator, and counts a manual verification', {
  timeout: 400_000,
}, async () => {
  configure(`{ target: /backups, verify: 7d, scratch: ${agent.link}/scratch }`);
  const top = join(agent.directory, 'root');
  onTestFinished(() => rmSync(join(top, 'backups/orders'), { recursive: true, force: true }));
  const notes = () => JSON.parse(readFileSync(join(top, 'var/lib/hostkeel/backup-proofs.json'), 'utf8'));
  const due = () => run('verify', '--due');
  const { id = '' } = (await done('now')).backups[0] ?? {};
  expect(await due()).toMatchObject({ code: 0, stdout: expect.stringContaining(`${id} restores`) });
  expect(notes().proved.id).toBe(id);
  expect(readdirSync(scratch())).toEqual([]);
  expect(await due()).toEqual({ code: 0, stdout: '', stderr: '' });
  rmSync(join(top, 'backups', folder, 'proofs'), { recursive: true });
  const timed = due();
  await expect.poll(() => readdirSync(scratch()).length, { timeout: 60_000 }).toBe(1);
  // The timed one ends for this, unless it is done before.
  expect((await verify()).code).toBe(0);
  expect((await timed).code).toBe(0);
  expect(readdirSync(scratch())).toEqual([]);
  expect(await due()).toEqual({ code: 0, stdout: '', stderr: '' });
  expect(notes()).toMatchObject({ proved: { id } });
  expect(notes().failed).toBeUndefined();
});

it('refuses by name what is damaged, cut, foreign, or of another key', async () => {
  toDirectory();
  const { id = '' } = (await done('now')).backups[0] ?? {};
  const top = join(agent.directory, 'root/backups', folder);
  const whole = join(agent.directory, 'whole');
  const data = join(top, id, 'data.00001');
  cpSync(join(top, id), whole, { recursive: true });
  const refusal = async (damage: () => void): Promise<string> => {
    damage();
    const { code, stderr } = await verify(id);
    expect(code).toBeGreaterThan(0);
    expect(readdirSync(scratch())).toEqual([]);
    rmSync(join(top, id), { recursive: true });
    cpSync(whole, join(top, id), { recursive: true });
    return stderr;
  };
  const flipped = (): void => {
    const bytes = readFileSync(data);
    bytes[bytes.length >> 1] = (bytes[bytes.length >> 1] ?? 0) ^ 1;
    writeFileSync(data, bytes);
  };
  const renamed = (): void => {
    const path = join(top, id, 'manifest.json');
    writeFileSync(path, readFileSync(path, 'utf8').replaceAll(id, '20200101-000000-00000000'));
  };
  expect(await refusal(flipped)).toMatch(
    new RegExp(`backup ${id}: record \\d+ of the encrypted data failed authentication`),
  );
  expect(await refusal(() => truncateSync(data, 1_000_000))).toContain(
    'data.00001 has 1000000 bytes instead of',
  );
  expect(await refusal(() => unlinkSync(data))).toContain(
    `backup ${id} cannot be restored: data.00001 is missing`,
  );
  expect(await refusal(renamed)).toContain('manifest.json belongs to backup 20200101-000000-00000000');
  agent.write('secret.json', secret('another'));
  expect(await refusal(() => undefined)).toContain(`backup ${id} was encrypted with another key`);
  agent.write('secret.json', secret('a long random text'));
  expect((await verify(id)).code).toBe(0);
});

it('reports to a new member why it cannot start from a backup', async () => {
  toDirectory();
  const own = join(agent.directory, '.hostkeel-init');
  const attempt = async () => {
    mkdirSync(own);
    const { code } = await agent.run(['restore', '--join', '--into', own]);
    const { phase, because } = JSON.parse(readFileSync(join(own, 'copy.json'), 'utf8'));
    rmSync(own, { recursive: true });
    return { code, phase, because };
  };
  const { id = '' } = (await done('now')).backups[0] ?? {};
  agent.write('secret.json', secret('another'));
  expect(await attempt()).toEqual({
    code: 4,
    phase: 'failed',
    because: expect.stringContaining(`backup ${id} was encrypted with another key`),
  });
  rmSync(join(agent.directory, 'root/backups', folder), { recursive: true });
  expect(await attempt()).toEqual({
    code: 0,
    phase: 'none',
    because: expect.stringMatching(/^there is no backup of this cluster in .*\/backups$/),
  });
});
