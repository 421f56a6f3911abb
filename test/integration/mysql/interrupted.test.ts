/** The built programs are killed in each phase of a copy and a restore of a real MariaDB: what is not whole never counts. */
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { withInstalled } from '../../../lab/bench/installed.ts';
import type { CopyProgress } from '../../../src/model/copy.ts';
import { type Bundled, bundled } from '../../support/bundle/bundled.ts';
import { configureBackups } from '../../support/data/configure.ts';
import { type Copying, startCopying } from '../../support/data/copying.ts';
import { type Alone, startAlone } from '../../support/mysql/alone.ts';

let agent: Bundled;
let server: Alone;

beforeAll(async () => {
  agent = await bundled();
  server = await startAlone(agent.directory);
  await server.query([
    'CREATE DATABASE shop',
    'USE shop',
    'CREATE TABLE orders AS SELECT seq FROM seq_1_to_1000',
  ]);
}, 600_000);

afterAll(async () => {
  await server?.stop();
  agent?.remove();
}, 60_000);

describe('a copy', () => {
  type Phase = CopyProgress['phase'];
  const reach = async ({ giver, until }: Copying, wanted: Phase): Promise<void> => {
    await giver;
    if (wanted !== 'connecting') await until(({ phase, bytes }) => phase === wanted && bytes > 0);
  };

  it.each<['giver' | 'taker', Phase, boolean]>([
    ['giver', 'connecting', false],
    ['giver', 'receiving', false],
    ['taker', 'connecting', false],
    ['taker', 'receiving', false],
    ['taker', 'preparing', false],
    ['giver', 'preparing', true],
  ])('whose %s is killed while %s counts: %s; the donor is free again', (who, phase, counts) =>
    withInstalled(async (launcher) => {
      const directory = join(agent.directory, `${who}-${phase}`);
      const bytesPerSecond = phase === 'preparing' ? 0 : 2 ** 19;
      const copying = await startCopying({ launcher, socket: server.socket, directory, bytesPerSecond });
      await reach(copying, phase);
      (await copying[who]).kill('SIGKILL');
      expect((await copying.ended)?.phase === 'done').toBe(counts);
      // A tool that was left behind would hold this lock.
      await server.query(['SET lock_wait_timeout = 60', 'BACKUP STAGE START', 'BACKUP STAGE END']);
    }),
  );
});

describe('a restore', () => {
  beforeAll(async () => {
    mkdirSync(join(agent.directory, 'root/backups'));
    configureBackups(agent, server, '{ target: /backups }');
    expect(await agent.run(['backup', 'now'])).toMatchObject({ code: 0 });
    await server.query(['INSERT INTO shop.orders VALUES (1001)']);
    expect(await agent.run(['backup', 'logs'])).toMatchObject({ code: 0 });
  });

  it.each(['restoring', 'preparing', 'fetching', 'replaying'])(
    'that is killed while %s leaves no data directory, and is whole the next time',
    async (phase) => {
      const into = join(agent.directory, phase);
      const verb = ['restore', '--to', 'latest', '--into', into];
      const first = agent.spawn(verb);
      first.stderr?.on('data', (said) => new RegExp(`^${phase} `, 'm').test(said) && first.kill('SIGKILL'));
      expect(await once(first, 'exit')).toEqual([null, 'SIGKILL']);
      expect(existsSync(into)).toBe(false);
      const { position } = await server.query(['SELECT @@gtid_binlog_pos AS position']);
      expect(await agent.run(verb)).toMatchObject({
        code: 0,
        stdout: expect.stringContaining(`up to ${position}`),
      });
      expect(readdirSync(agent.directory).filter((name) => name.startsWith(phase))).toEqual([phase]);
    },
  );

  it('that a damaged binary log would abort is found by the weekly verification', async () => {
    const logs = join(agent.directory, 'root/backups/orders/logs');
    const files = readdirSync(logs, { recursive: true, encoding: 'utf8' });
    for (const file of files.filter((name) => name.endsWith('data.00001')))
      writeFileSync(join(logs, file), 'damage', { flag: 'r+' });
    configureBackups(agent, server, `{ target: /backups, logs: 1m, verify: 7d, scratch: ${agent.link} }`);
    mkdirSync(join(agent.directory, 'root/var/lib/hostkeel'), { recursive: true });
    const { code, stderr } = await agent.run(['backup', 'verify', '--due']);
    expect({ code, stderr }).toEqual({
      code: 1,
      stderr: expect.stringMatching(/agent: backup .*binary log/),
    });
  });
});
