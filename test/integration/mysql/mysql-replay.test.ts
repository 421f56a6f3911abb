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
