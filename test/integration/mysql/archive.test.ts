/** What the built program promises of a target that was damaged, copied or written to by somebody else. */
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  lchownSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { backed, nextSecond, secretWith } from '../../support/data/backed.ts';

const orders = ['CREATE DATABASE shop', 'CREATE TABLE shop.orders (id INT PRIMARY KEY)'];

it('refuses latest while an archived log is cut or missing, says so in the list, and archives it again', async () => {
  const { agent, server, at, done, backUp, verify, logFolders, askRestored } = await backed();
  await server.query(orders);
  await backUp();
  for (const id of [1, 2, 3]) {
    await nextSecond();
    await server.query([`INSERT INTO shop.orders VALUES (${id})`]);
    await done('backup', 'logs');
  }
  const latest = () => agent.run(['restore', '--into', at('back'), '--to', 'latest']);
  const data = join(logFolders().at(-1) ?? '', 'data.00001');
  truncateSync(data, statSync(data).size - 10);
  expect(await verify('--logs')).toMatchObject({ code: 1, stderr: expect.stringContaining('is missing') });
  expect(await latest()).toMatchObject({ code: 4, stderr: expect.stringContaining('missing or damaged') });
  expect(await done('backup', 'logs')).toMatchObject({ logs: 1 });
  expect((await done('backup', 'list')).ranges).toEqual([
    { from: expect.any(String), to: expect.any(String) },
  ]);

  rmSync(logFolders()[1] ?? '', { recursive: true });
  await server.query(['FLUSH LOCAL BINARY LOGS']);
  await expect
    .poll(
      async () => {
        await server.query([`PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY`]);
        return readdirSync(server.datadir).filter((name) => /^binlog\.\d+$/.test(name)).length;
      },
      { timeout: 30_000 },
    )
    .toBe(1);
  expect((await agent.run(['backup', 'list'])).stdout).toMatch(
    /then comes a gap: the binary logs up to \S+ are missing/,
  );
  expect(await agent.run(['backup', 'logs'])).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('are gone'),
  });
  const refused = await latest();
  expect(refused.code).toBe(4);
  const [, moment = ''] = /--to '(.+)'/.exec(refused.stderr) ?? [];
  await done('restore', '--into', at('back'), '--to', moment);
  expect(await askRestored('back', 'SELECT id FROM shop.orders')).toEqual([[{ id: 1 }]]);
}, 300_000);

it('keeps the verified backup while newer ones fail, restores around them, and keeps the order of a copied target', async () => {
  const { agent, server, at, done, backUp, verify, askRestored } = await backed(
    undefined,
    'keep: 2, logs: 1m',
  );
  const folder = at('root/backups/orders/backups');
  await server.query(orders);
  const good = await backUp();
  expect(await verify()).toMatchObject({ code: 0 });
  const bad: string[] = [];
  for (const id of [1, 2]) {
    await nextSecond();
    await server.query([`INSERT INTO shop.orders VALUES (${id})`]);
    await done('backup', 'logs');
    bad.push(await backUp());
    const path = join(folder, bad.at(-1) ?? '', 'data.00001');
    writeFileSync(path, readFileSync(path).fill(0, 2_000, 2_100));
    expect(await verify()).toMatchObject({ code: 1 });
  }
  cpSync(join(folder, good), at('copy'), { recursive: true });
  rmSync(join(folder, good), { recursive: true });
  cpSync(at('copy'), join(folder, good), { recursive: true });
  const { stdout } = await agent.run(['backup', 'list']);
  expect(stdout).toMatch(
    new RegExp(
      `^${good}.* verified\\n${bad[0]}.* failed its verification.*\\n${bad[1]}.* failed its verification`,
    ),
  );
  expect((await done('restore', '--into', at('back'), '--to', 'latest')).backups).toMatchObject([
    { id: good },
  ]);
  expect(await askRestored('back', 'SELECT id FROM shop.orders')).toEqual([[{ id: 1 }, { id: 2 }]]);
}, 300_000);

it('trusts no link and no changed manifest, fetches nothing plain by itself beside a key, and opens a backup with the key alone', async () => {
  const { agent, server, at, configure, backUp, verify } = await backed();
  await server.query(orders);
  const link = join(server.datadir, 'mysql/linked.frm');
  symlinkSync(agent.write('private', 'only for root'), link);
  lchownSync(link, 65_534, 65_534);
  await expect(backUp()).rejects.toThrow(`${link} is a symbolic link of another user`);
  unlinkSync(link);
  const plain = await backUp();
  configure('verify: 1d', secretWith('a long text'));
  expect(await agent.run(['backup', 'verify', '--due'])).toMatchObject({
    code: 4,
    stderr: expect.stringContaining(`${plain} is not encrypted`),
  });
  expect(await verify()).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('does not prove who made it'),
  });
  expect(await agent.run(['restore', '--table', 'shop.orders', '--replace', '--yes'])).toMatchObject({
    code: 4,
    stderr: expect.stringContaining('backup.accept_unencrypted'),
  });

  await nextSecond();
  const folder = at(`root/backups/orders/backups/${await backUp()}`);
  const open = (key: string): string => {
    const argv = agent.argv(['backup', 'open', folder, '--key-file', agent.write('key', `${key}\r\n`)]);
    return execFileSync(
      'bash',
      ['-o', 'pipefail', '-c', '"$@" | mbstream -x -C "$0" && ls "$0"', at('scratch'), ...argv],
      { encoding: 'utf8', stdio: 'pipe' },
    );
  };
  expect(() => open('another text')).toThrow('encrypted with another key');
  expect(open('a long text')).toContain('ibdata1');

  const { mac, ...manifest } = JSON.parse(readFileSync(join(folder, 'manifest.json'), 'utf8'));
  for (const forged of [{ ...manifest, mac, stateBefore: '0-1-1' }, manifest]) {
    writeFileSync(join(folder, 'manifest.json'), JSON.stringify(forged));
    expect(await agent.run(['restore', '--into', at('back')])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('was changed since it was stored'),
    });
  }
}, 300_000);

it("restores to a moment on a server that has a source's GTID domain beside its own", async () => {
  const { server, at, done, backUp, askRestored } = await backed();
  const inDomain = (domain: number, id: number) =>
    server.query([
      `SET gtid_domain_id = ${domain}`,
      `INSERT INTO shop.orders VALUES (${id})`,
      'SET gtid_domain_id = 0',
    ]);
  await server.query(orders);
  await inDomain(7, 1);
  await backUp();
  await inDomain(7, 2);
  await done('backup', 'logs');
  await inDomain(0, 3);
  await nextSecond();
  const moment = `${new Date().toISOString().slice(0, 19)}Z`;
  await inDomain(0, 4);
  await done('backup', 'logs');
  for (const [to, name, ids] of [
    [moment, 'then', '1,2,3'],
    ['latest', 'now', '1,2,3,4'],
  ] as const) {
    await done('restore', '--into', at(name), '--to', to);
    expect(await askRestored(name, 'SELECT GROUP_CONCAT(id ORDER BY id) AS ids FROM shop.orders')).toEqual([
      [{ ids }],
    ]);
  }
}, 300_000);
