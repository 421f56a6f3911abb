/** Real appliers that wait for a client's lock stand still, and those that work on a long transaction do not. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { dialects } from '../../../src/services/mysql/dialect/index.ts';
import { standstillMs, withStandstill } from '../../../src/services/mysql/replication/standstill.ts';
import { readServerState } from '../../../src/services/mysql/server-state.ts';
import { column, until } from '../../support/mysql/ask.ts';
import { type LabHost, sqlPort as sql } from '../../support/mysql/host.ts';
import { imagePrograms } from '../../support/mysql/image-programs.ts';
import { formingMs, type Lab, startLab } from '../../support/mysql/lab.ts';
import { mariadbPrograms } from '../../support/mysql/programs.ts';

const ctx = { signal: new AbortController().signal, deadlineMs: 60_000 };
const sleepers = "SELECT id AS a FROM information_schema.processlist WHERE state = 'User sleep'";

const run = ({ socket }: LabHost, statements: readonly string[]) =>
  sql.query(
    { socket },
    statements.map((one) => [one]),
    ctx,
  );

describe.each([
  ['mariadb', mariadbPrograms],
  ['mysql', imagePrograms],
] as const)('an applier of %s', { timeout: 60_000 }, (name, programs) => {
  let lab: Lab;
  let primary: LabHost;
  let replica: LabHost;
  let now = 0;

  /** Each reading counts as much later than the one before. */
  const standstill = async (): Promise<string | undefined> => {
    const { socket } = replica;
    const dialect = dialects[name];
    const server = await readServerState({ sql }, dialect, { socket, start: '', boot: '' }, ctx);
    now += standstillMs;
    return (await withStandstill(server, { sql, socket, dialect, now }, ctx)).replication?.standstill?.cause;
  };

  const untilApplied = async (): Promise<void> => {
    const rows = async (host: LabHost) =>
      (await column(host, 'SELECT n AS a FROM app.t').catch(() => [])).join();
    await until('the replica has all', async () => (await rows(replica)) === (await rows(primary)));
  };

  beforeAll(async () => {
    lab = await startLab(await programs(), { durability: 'async', tuning: true });
    primary = lab.host('i-1');
    replica = lab.host('i-2');
    await lab.settle(lab.hosts, formingMs);
    await run(primary, [
      'CREATE DATABASE app',
      'CREATE TABLE app.t (id INT PRIMARY KEY, n INT)',
      'INSERT INTO app.t VALUES (1, 0), (2, 0)',
    ]);
    await untilApplied();
  }, 600_000);
  afterAll(() => lab?.stop());

  it.each([
    ['a table', ['LOCK TABLES app.t READ']],
    ['a row', ['BEGIN', 'SELECT n FROM app.t WHERE id = 1 LOCK IN SHARE MODE']],
    ['all tables', ['FLUSH TABLES WITH READ LOCK']],
  ])('stands still while a client has locked %s', async (_, locking) => {
    const client = run(replica, [...locking, 'DO SLEEP(50)']).catch(() => undefined);
    await until('the lock is held', async () => (await column(replica, sleepers)).length > 0);
    await run(primary, [
      'UPDATE app.t SET n = n + 1 WHERE id = 1',
      'UPDATE app.t SET n = n + 1 WHERE id = 2',
    ]);
    await expect.poll(standstill, { timeout: 15_000, interval: 200 }).toBe('lock');
    await replica.query(`KILL ${(await column(replica, sleepers))[0]}`);
    await client;
    await untilApplied();
    expect(await standstill()).toBeUndefined();
  });

  it('does not while it works on one long transaction, for which the next waits', async () => {
    await run(primary, [
      "SET SESSION binlog_format = 'STATEMENT'",
      'UPDATE app.t SET n = n + 1 + SLEEP(4) WHERE id = 1',
      'UPDATE app.t SET n = n + 1 WHERE id = 1',
    ]);
    await until('the applier works', async () => (await column(replica, sleepers)).length > 0);
    expect([await standstill(), await standstill(), await standstill()]).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
    expect(await column(replica, sleepers)).toHaveLength(1);
  });
});
