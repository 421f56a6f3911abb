/** What an operator is told when a server cannot start on, upgrade or copy the data of a backup. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { accept } from '../../../../../src/backup/mysql/full/restore.ts';
import { rollingBackUnlogged } from '../../../../../src/backup/mysql/servers/mariadb/recover.ts';
import { cloneLocal } from '../../../../../src/backup/mysql/servers/mysql/clone-local.ts';
import { causeOf, startOwnServer } from '../../../../../src/backup/mysql/servers/own-server.ts';
import { fromEarlierSeries, upgradeWith } from '../../../../../src/backup/mysql/servers/upgrade.ts';
import { OperatorError } from '../../../../../src/model/errors.ts';
import { ownFolder } from '../../../../support/engine/folder.ts';
import { FakeSql } from '../../../../support/fakes/machine.ts';

const { signal } = new AbortController();

const refusing = (message: string): FakeSql => Object.assign(new FakeSql(), { trouble: new Error(message) });

it('a server that ends at its start is quoted', async () => {
  const argv = ['sh', '-c', 'echo "[ERROR] InnoDB: page 3 is corrupt" >&2; exit 1'];
  const started = startOwnServer({ argv, socket: '/run/none.sock', sql: refusing('ENOENT'), signal });
  await expect(started).rejects.toMatchObject({
    message: expect.stringMatching(/^no server starts on the restored data: .*page 3 is corrupt/),
    remedy: 'use another backup',
  });
});

it.each(['kill -KILL $$', 'exit 137'])(
  'a server that ends with `%s` does not condemn the backup',
  async (end) => {
    const input = { argv: ['sh', '-c', end], socket: '/run/none.sock', signal };
    const killed = { exit: 'unavailable', message: expect.stringContaining('ran out of memory') };
    await expect(startOwnServer({ ...input, sql: refusing('ENOENT') })).rejects.toMatchObject(killed);
    const sql = Object.assign(new FakeSql(), { query: async () => [[]] });
    const server = await startOwnServer({ ...input, sql });
    expect(await causeOf(server, new Error('the connection was lost'))).toMatchObject(killed);
  },
);

it('a MariaDB that exits after its rollback is started again, and that start decides', async () => {
  const started = rollingBackUnlogged((settings) => {
    const script =
      settings.length > 0 ? 'echo init tc log >&2; exit 1' : 'echo page 3 is corrupt >&2; exit 1';
    const input = { argv: ['sh', '-c', script], socket: '/run/none.sock', sql: refusing('ENOENT') };
    return startOwnServer({ ...input, signal });
  });
  await expect(started).rejects.toThrow('page 3 is corrupt');
});

it("a failed upgrade names the log's first error, without the statement's values, and the series that can restore", async () => {
  const directory = await ownFolder();
  const log = [
    "[ERROR] [MY-013235] [Server] Trigger 't': You have an error in your SQL syntax; check near 'qualify = \"Pa55\"'",
    "[ERROR] [MY-013235] [Server] Error in parsing View 'shop'.'sound'",
    '[ERROR] [MY-010119] [Server] Aborting',
  ];
  const start = async (): Promise<never> => {
    await writeFile(join(directory, 'hostkeel-upgrade.err'), log.join('\n'));
    throw new OperatorError('failed', 'it ended', 'use another backup');
  };
  await expect(
    fromEarlierSeries('8.0.33', () => upgradeWith(directory, signal, start)),
  ).rejects.toMatchObject({
    exit: 'refused',
    message: "this host's server cannot upgrade its data from 8.0.33: Trigger 't': syntax error at 'qualify'",
    remedy: expect.stringContaining('on a host with series 8.0'),
  });
});

it.each([
  ['ER_CLONE_TOO_MANY_CONCURRENT_CLONES', 'tempfail', 'is being copied already'],
  ['ER_CANT_CREATE_DB', 'failed', 'could not copy its data to /srv/copy: ER_CANT_CREATE_DB'],
])('a clone that fails with %s is %s', async (code, exit, words) => {
  const input = {
    sql: refusing(code),
    socket: '/run/none.sock',
    data: '/srv/copy',
    signal,
    onBytes: () => undefined,
  };
  await expect(cloneLocal(input)).rejects.toMatchObject({ exit, message: expect.stringContaining(words) });
});

it('a restore is refused before it fetches anything if this host lacks the file of table keys', async () => {
  const manifest = {
    dialect: 'mariadb',
    server: { variables: { file_key_management_filename: '/no/such/keys' } },
  };
  const options = { manifest, kinds: { mariadb: { accept: async () => undefined } }, signal };
  await expect(accept(options as unknown as Parameters<typeof accept>[0])).rejects.toMatchObject({
    remedy: expect.stringContaining('put that file at /no/such/keys'),
  });
});
