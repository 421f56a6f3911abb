/** The agent logs in over the network to a MySQL that offers no TLS, such as the source of a move. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../src/host/clock/system.ts';
import { mysql2Sql } from '../../../src/host/sql/mysql2.ts';
import { Secret } from '../../../src/model/secret.ts';
import { startAloneMysql } from '../../support/mysql/alone-mysql.ts';
import { findPlace } from '../../support/mysql/place.ts';

const place = await findPlace();
afterAll(() => place.leave());

it('logs in with a password that the server has not cached yet', async () => {
  const top = mkdtempSync(join(tmpdir(), 'hostkeel-plain-'));
  const host = place.address('1');
  const port = 33_306;
  const network = [
    '--skip-networking=OFF',
    '--skip-name-resolve',
    `--bind-address=${host}`,
    `--port=${port}`,
  ];
  const server = await startAloneMysql(top, 0, [...network, '--tls-version=']);
  onTestFinished(async () => {
    await server.stop();
    rmSync(top, { recursive: true, force: true });
  });
  await server.query(["CREATE USER mover IDENTIFIED WITH caching_sha2_password BY 'secret'"]);

  const credential = { username: 'mover', password: new Secret('mover', '1', 'secret') };
  const ctx = { signal: new AbortController().signal, deadlineMs: 60_000 };
  const question = ["SHOW SESSION STATUS LIKE 'Ssl_cipher'"];
  expect(await mysql2Sql(systemClock()).query({ host, port, credential }, [question], ctx)).toEqual([
    [{ Variable_name: 'Ssl_cipher', Value: '' }],
  ]);
});
