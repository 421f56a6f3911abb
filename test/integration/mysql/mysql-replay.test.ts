/** A replay on MySQL, whose coordinator reads the logs ahead of the worker that applies them. */
import { expect, it } from 'vitest';
import { backed } from '../../support/data/backed.ts';

it('waits for a last statement that takes long, and names the cause of one that fails', async () => {
  const { askLive, backUp, done, verify } = await backed(undefined, undefined, 'mysql');
  await askLive('CREATE DATABASE shop', 'CREATE TABLE shop.orders (id INT PRIMARY KEY)');
  await backUp();
  await askLive(
    'SET binlog_format = STATEMENT',
    'INSERT INTO shop.orders VALUES (SLEEP(IF(@@global.log_bin, 0, 8)))',
  );
  await done('backup', 'logs');
  expect(await verify('--logs')).toMatchObject({ code: 0 });
  await askLive(
    'SET sql_log_bin = 0',
    'CREATE TABLE shop.unlogged (id INT)',
    'SET sql_log_bin = 1',
    'INSERT INTO shop.unlogged VALUES (1)',
  );
  await done('backup', 'logs');
  expect(await verify('--logs')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("'shop.unlogged' doesn't exist"),
  });
}, 600_000);

it('goes on after logs that a crash or a shutdown has ended', async () => {
  const { askLive, askRestored, at, backUp, done, server } = await backed(undefined, undefined, 'mysql');
  await askLive('CREATE DATABASE shop', 'CREATE TABLE shop.orders (id INT PRIMARY KEY)');
  await backUp();
  await askLive(
    'INSERT INTO shop.orders VALUES (1)',
    'FLUSH BINARY LOGS',
    'INSERT INTO shop.orders VALUES (2)',
  );
  await server.stop();
  await server.restart([]);
  await askLive('INSERT INTO shop.orders VALUES (3)');
  await server.restart([]);
  await askLive('INSERT INTO shop.orders VALUES (4)');
  await done('backup', 'logs');
  await done('restore', '--to', 'latest', '--into', at('back'));
  expect(await askRestored('back', 'SELECT GROUP_CONCAT(id ORDER BY id) AS ids FROM shop.orders')).toEqual([
    [{ ids: '1,2,3,4' }],
  ]);
}, 600_000);
