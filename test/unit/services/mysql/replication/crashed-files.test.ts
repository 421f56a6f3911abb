/** What the agent reads of a crashed primary's files, and how it saves from them. */
import { spawnSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ServicePorts } from '../../../../../src/engine/profile/profile.ts';
import { diskFiles } from '../../../../../src/host/files/disk.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { mysqlProfile } from '../../../../../src/services/mysql/index.ts';
import { observeCrash } from '../../../../../src/services/mysql/rejoin/observe-crash.ts';
import { restartHoldFile } from '../../../../../src/services/mysql/rejoin/restart-script.ts';
import { saveCommand } from '../../../../../src/services/mysql/rejoin/unacknowledged.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { inputOf } from '../../../../support/builders/mysql-stages.ts';
import { failedOver, opened, returning } from '../../../../support/builders/rejoin.ts';
import { listOf, magic, other } from '../../../../support/data/binlog.ts';

let top: string;
let ports: ServicePorts;

const logged = 1_000_000;
const touch = (name: string, at: number): void => utimesSync(join(top, 'data', name), at, at);
const older = ['app/t.ibd', 'app/m.MYD', 'app/a.MAD', 'mysql/db.MAD', 'mysql/slow_log.CSV'];
const beside = ['aria_log.00000001', 'ddl_recovery.log', '#innodb_redo/1', '#innodb_temp/1', 'lost+found/1'];

beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'hk-'));
  ports = { files: diskFiles({ root: top, state: '/state' }), sql: {} } as unknown as ServicePorts;
  const log = Buffer.concat([magic, other, listOf('0-2-12')]);
  log.writeUInt16LE(1, magic.length + 17);
  for (const name of [...older, ...beside, 'binlog.000001']) {
    mkdirSync(dirname(join(top, 'data', name)), { recursive: true });
    writeFileSync(join(top, 'data', name), log);
  }
  for (const name of [...older, ...beside]) for (const one of [name, dirname(name)]) touch(one, logged - 2);
  touch('binlog.000001', logged);
});
afterEach(() => rmSync(top, { recursive: true, force: true }));

const datadir = known(by.datadir({ entries: ['aria_log.00000001', 'binlog.000001'] }), by.now);

const crashAt = async (mono: number, more: Parameters<typeof returning>[0] = {}) => {
  const state = { notes: { ...more.state?.notes, 'mysql.unattached': { incarnation: 'inc-1', epoch: 1 } } };
  const facts = { ...returning({ ...more, state }), at: { ...by.now, mono } };
  const { crash } = await observeCrash(inputOf({ datadir: '/data' }), facts, ports, {
    dialect: 'mariadb',
    unit: known(by.unit({ active: 'failed', sub: 'failed' }), by.now),
    datadir,
    server: unknown('it is down'),
  });
  return crash;
};

describe('a change about the last write of the log', () => {
  const tail = () => expect.poll(async () => (await crashAt(0))?.tail, { timeout: 30_000 });

  it.each(['app', 'app/m.MYD', 'app/a.MAD', 'aria_log.00000001', 'ddl_recovery.log', '#innodb_temp'])(
    'may be missing from it: %s',
    async (name) => {
      touch(name, logged - 0.5);
      await tail().toEqual({ unlogged: `/data/${name}` });
    },
  );

  it("does not count in InnoDB's files, nor in those that are not replicated or are written out later", async () => {
    for (const name of ['app/t.ibd', '#innodb_redo', 'lost+found', 'mysql/slow_log.CSV', 'mysql/db.MAD'])
      touch(name, logged + 5);
    await tail().toMatchObject({ executed: '0-2-12' });
  });
});

describe("after a power loss, which has left Aria's log its old time", () => {
  const aria = 'aria_log.00000001';

  /** What the agent of the running primary has noted, in the boot before. */
  const noted = async () => {
    mkdirSync(dirname(join(top, restartHoldFile)), { recursive: true });
    writeFileSync(join(top, restartHoldFile), '');
    const facts = returning();
    const before = { ...facts, host: { ...facts.host, bootId: 'before' } };
    const input = inputOf({ datadir: '/data' });
    const running = { ...by.observed('i-2'), datadir };
    const observed = { ...running, ...(await observeCrash(input, before, ports, running)) };
    return mysqlProfile.primary?.readings?.(input, before, observed) as unknown as Record<string, JsonObject>;
  };
  const tailWith = (notes: Record<string, JsonObject>) =>
    expect.poll(async () => (await crashAt(0, { state: { notes } }))?.tail, { timeout: 30_000 });

  it('a log that is as noted lets the server roll back', async () =>
    tailWith(await noted()).toMatchObject({ executed: '0-2-12' }));

  it('a change that came after the note is found', async () => {
    const notes = await noted();
    writeFileSync(join(top, 'data', aria), 'GRANT', { flag: 'r+' });
    touch(aria, logged - 2);
    await tailWith(notes).toEqual({ unlogged: `/data/${aria}` });
  });

  it('a change that was noted while it waited for the binary log is found', async () => {
    touch(aria, logged + 1);
    const notes = await noted();
    touch(aria, logged - 2);
    await tailWith(notes).toEqual({ unlogged: `/data/${aria}` });
  });
});

it('the wait for a successor begins anew while its backlog shrinks, and at its activation', async () => {
  const record = failedOver({ opened: [opened(1)] });
  const since: unknown[] = [];
  for (const [mono, transactionsLeft] of [900, 500, 500].entries())
    since.push(
      (await crashAt(mono, { record, told: { 'i-1': { backlog: { transactionsLeft } } } }))?.contactSince,
    );
  for (const [mono, more] of [
    [3, { record }],
    [4, {}],
    [5, {}],
  ] as const)
    since.push((await crashAt(mono, more))?.contactSince);
  expect(since).toEqual([0, 1, 1, 3, 4, 4]);
});

describe('a reader of the logs', () => {
  const save = (reader: string) => {
    const selection = { argv: ['sh', '-c', reader], count: 1, begins: '.' };
    const argv = saveCommand(join(top, 'saved/file'), join(top, 'data'), selection, userInfo().username, 2);
    return spawnSync('env', argv, { encoding: 'utf8' });
  };

  it('may take longer than it may stand still', () => {
    expect(save('for n in $(seq 30); do echo $n; sleep 0.1; done').status).toBe(0);
    expect(readFileSync(join(top, 'saved/file'), 'utf8')).toMatch(/\n30\n$/);
  });

  it('is killed once it stands still, and leaves no file', () => {
    const { status, stderr } = save('echo half; exec sleep 50');
    expect([status, readdirSync(join(top, 'saved'))]).toEqual([1, []]);
    expect(stderr).toContain('no progress for 2 s');
  });
});
