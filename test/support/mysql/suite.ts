/** What the profile must do on real servers, the same for every dialect. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { encode } from '../../../src/protocol/record/entries.ts';
import { arbiterRightReport } from '../../../src/protocol/terms/arbiter-right.ts';
import { encodeMarker, parseMarker } from '../../../src/services/mysql/datadir/marker.ts';
import { bundle, openedEntry, writerEntry } from '../builders/mysql.ts';
import { first, isReadOnly, outcomes, until } from './ask.ts';
import { type LabHost, sqlPort } from './host.ts';
import { formingMs, type Lab, startLab } from './lab.ts';
import { loginTests } from './login-tests.ts';
import { removesOldLogs } from './old-logs.ts';
import { makesNoErrantTransaction } from './operator-session.ts';
import type { Programs } from './programs.ts';
import { words } from './words.ts';

const allPass = {
  process: 'pass',
  listen: 'pass',
  login: 'pass',
  replication: 'pass',
  lag: 'pass',
  'gtid-gap': 'pass',
  errant: 'pass',
  'read-only': 'pass',
  durability: 'pass',
  settings: 'pass',
  tls: 'pass',
  tables: 'pass',
  events: 'pass',
};

export const describeServers = (name: string, programs: () => Promise<Programs>): void => {
  describe(`three servers of ${name}`, () => {
    let lab: Lab;
    let mariadb: boolean;
    beforeAll(async () => {
      const found = await programs();
      mariadb = found.dialect === 'mariadb';
      lab = await startLab(found);
    });
    afterAll(() => lab.stop());

    it('form a cluster from empty directories, each passing its checks', { timeout: formingMs }, async () => {
      await lab.settle(lab.hosts, formingMs);
      const keys = [...lab.world.store.keys()].toSorted();
      // Which numbers they are depends on who comes first; each server has one of its own.
      const ids = keys.filter((k) => k.startsWith('server-id/'));
      const others = keys.filter((k) => !k.startsWith('server-id/'));
      expect(ids).toHaveLength(3);
      expect(others).toEqual(['opened/1', 'voters/1', 'writer/1']);
      expect(await Promise.all(lab.hosts.map(isReadOnly))).toEqual([false, true, true]);
      // Twice, so that each has what the others published last.
      await lab.settle();
      for (const host of lab.hosts) {
        // Accounts reach a replica a moment after the primary has them.
        await until(`${host.id} logs in`, async () => (await outcomes(host))['login'] === 'pass');
        const { disk: _machine, ...rest } = await outcomes(host);
        expect(rest, host.id).toEqual(allPass);
      }
    });

    it('do nothing at all in another cycle', async () => {
      const before = lab.hosts.map((host) => host.steps.length);
      for (const host of lab.hosts) expect(await host.pass()).toBeUndefined();
      expect(lab.hosts.map((host) => host.steps.length)).toEqual(before);
    });

    it('replicate what the primary writes, identity and accounts included', async () => {
      await lab.host('i-1').query('CREATE TABLE hostkeel.t (a INT PRIMARY KEY)');
      await lab.host('i-1').query('INSERT INTO hostkeel.t VALUES (7)');
      for (const id of ['i-2', 'i-3']) {
        const host = lab.host(id);
        await until('the row', async () => (await first(host, 'SELECT a FROM hostkeel.t'))['a'] === 7);
        expect(await first(host, 'SELECT cluster, incarnation FROM hostkeel.identity')).toEqual({
          cluster: 'orders',
          incarnation: 'inc-1',
        });
      }
    });

    it("let an operator's session write on the primary only", () =>
      makesNoErrantTransaction(lab, mariadb ? 'mariadb' : 'mysql'));

    it('remove no binary logs by themselves, and those that everybody has by their agent', () =>
      removesOldLogs(lab));

    it('tell load balancers who is the primary and who a replica', async () => {
      for (const host of lab.hosts) {
        const primary = host.id === 'i-1';
        await until(`${host.id} serves`, async () => {
          const said = await host.serving();
          return said?.primary === primary && said.replica === !primary;
        });
      }
    });

    it("grant Orchestrator's account what a recovery needs, and nothing that writes data or changes read_only", async () => {
      const replica = lab.host('i-2');
      const credential = bundle().credentials['orchestrator'];
      if (credential === undefined) throw new Error('no credential');
      const ctx = { signal: new AbortController().signal, deadlineMs: 10_000 };
      const run = async (host: LabHost, statements: readonly string[]) => {
        const endpoint = { host: host.address, port: 33_306, credential, tls: await host.clientTls() };
        return sqlPort.query(
          endpoint,
          statements.map((s) => [s]),
          ctx,
        );
      };
      const words = mariadb
        ? ['SHOW SLAVE STATUS', 'STOP SLAVE', 'START SLAVE', 'SHOW SLAVE HOSTS', 'SHOW MASTER STATUS']
        : ['SHOW REPLICA STATUS', 'STOP REPLICA', 'START REPLICA', 'SHOW REPLICAS', 'SHOW BINARY LOG STATUS'];
      await run(replica, [...words, 'SHOW PROCESSLIST', 'SELECT 1']);
      for (const host of lab.hosts)
        await expect(run(host, ['SET GLOBAL read_only = 0'])).rejects.toThrow(/denied/i);
      await expect(run(lab.host('i-1'), ['DELETE FROM hostkeel.t'])).rejects.toThrow(/denied/i);
      await until('replication again', async () => (await replica.serving())?.replica === true);
    });

    it("take the right to change read_only from Orchestrator's account, and end the sessions that keep it", async () => {
      const primary = lab.host('i-1');
      const credential = bundle().credentials['orchestrator'];
      if (credential === undefined) throw new Error('no credential');
      const ctx = { signal: new AbortController().signal, deadlineMs: 60_000 };
      const ask = async (host: LabHost, statement: string) =>
        sqlPort.query(
          { host: host.address, port: 33_306, credential, tls: await host.clientTls() },
          [[statement]],
          ctx,
        );
      const onAll = (what: string, question: string, count: number) =>
        until(what, async () =>
          (await Promise.all(lab.hosts.map((host) => host.query(question)))).every(
            (rows) => rows.flat().length === count,
          ),
        );
      const published = () =>
        lab.hosts.map(
          ({ id }) => arbiterRightReport.anyAge(lab.world.published.get(id), 'mysql').arbiterRight,
        );
      const granted = `SELECT 1 FROM information_schema.user_privileges WHERE grantee LIKE '''${credential.username}''@%' AND privilege_type = 'SUPER'`;
      await lab.settle();
      expect(published()).toEqual(['gone', 'gone', 'gone']);

      const right = mariadb ? 'READ_ONLY ADMIN' : 'SYSTEM_VARIABLES_ADMIN';
      await primary.query(`GRANT SUPER, ${right} ON *.* TO '${credential.username}'@'%'`);
      await onAll('all have the grant', granted, 1);
      await ask(lab.host('i-2'), 'SET GLOBAL read_only = 1');
      const sessions = lab.hosts.map((host) =>
        ask(host, 'SELECT SLEEP(50)').then(
          () => 'went on',
          () => 'ended',
        ),
      );
      await onAll(
        'they sleep',
        "SELECT 1 FROM information_schema.processlist WHERE info = 'SELECT SLEEP(50)'",
        1,
      );
      await lab.settle([lab.host('i-2'), lab.host('i-3')]);
      expect(published().slice(1)).toEqual(['held', 'held']);
      await lab.settle([primary]);
      await onAll('all have the revocation', granted, 0);
      await lab.settle();
      expect(await Promise.all(sessions)).toEqual(['ended', 'ended', 'ended']);
      expect(published()).toEqual(['gone', 'gone', 'gone']);
      for (const host of lab.hosts)
        await expect(ask(host, 'SET GLOBAL read_only = 0')).rejects.toThrow(/denied/i);
    });

    loginTests(
      () => lab,
      () => words[mariadb ? 'mariadb' : 'mysql'],
    );

    it('make the same primary writable again after all were powered off, and only then', async () => {
      await Promise.all(lab.hosts.map((host) => host.process.stop('SIGKILL')));
      for (const host of lab.hosts) host.process.start();
      const opening = lab.host('i-1');
      await until('it answers', () => isReadOnly(opening));
      await lab.settle();
      expect(await Promise.all(lab.hosts.map(isReadOnly))).toEqual([false, true, true]);
      await until('a replica', async () => (await lab.host('i-3').serving())?.replica === true);
      expect([...lab.world.store.keys()].filter((key) => key.startsWith('writer/'))).toEqual(['writer/1']);
    });

    it('leave a primary read-only that an operator made so, and report it', async () => {
      const writer = lab.host('i-1');
      await writer.query(mariadb ? 'SET GLOBAL read_only = 1' : 'SET GLOBAL super_read_only = 1');
      expect(await writer.pass()).toMatchObject({
        kind: 'refuse',
        because: expect.stringMatching(
          /^this server holds epoch 1 and was writable, but somebody set read_only/,
        ),
      });
      await until('no primary', async () => (await writer.serving())?.primary === false);
      if (!mariadb) await writer.query('SET GLOBAL super_read_only = 0');
      await writer.query('SET GLOBAL read_only = 0');
      await lab.settle();
    });

    it('fence a replica at once that was made writable, and disconnect its clients', async () => {
      const replica = lab.host('i-3');
      if (!mariadb) await replica.query('SET GLOBAL super_read_only = 0');
      await replica.query('SET GLOBAL read_only = 0');
      await replica.pass();
      expect(await isReadOnly(replica)).toBe(true);
      expect(replica.steps.at(-1)).toMatch(/server\.close\/close|state\.note/);
      await lab.settle();
    });

    it('see a transaction that the primary lacks, and refuse to rejoin with it', async () => {
      const replica = lab.host('i-3');
      const { stop, reset } = words[mariadb ? 'mariadb' : 'mysql'];
      await replica.query(stop);
      await replica.query(reset);
      if (!mariadb) await replica.query('SET GLOBAL super_read_only = 0');
      // Root writes past read_only, as an operator in a hurry would.
      await replica.query('CREATE DATABASE stray');
      if (!mariadb) await replica.query('SET GLOBAL super_read_only = 1');
      await lab.host('i-1').pass();
      expect(await replica.pass()).toMatchObject({ kind: 'wait' });
      replica.ageNotes(30_000);
      const want = await replica.pass();
      const because = expect.stringMatching(/^this server has transactions that the primary i-1 lacks: /);
      expect(want).toMatchObject({ kind: 'refuse', exit: 'refused', because });
      expect((await outcomes(replica))['errant']).toBe('fail');
    });

    it('fence the old primary when a higher epoch is activated, and rejoin it as a replica', async () => {
      const old = lab.host('i-1');
      const successor = lab.host('i-2');
      const id = parseMarker(await marker(successor));
      if (id.kind !== 'ok') throw new Error('no marker');
      const executed = String(
        (await first(successor, mariadb ? 'SELECT @@gtid_binlog_state AS g' : 'SELECT @@gtid_executed AS g'))[
          'g'
        ],
      );
      const holder = { instance: 'i-2', server: id.value.server };
      const claim = encode.writer(writerEntry(2, 'i-2', { holder, baseGtid: executed }));
      const opened = encode.opened({ ...openedEntry(2), previousClosed: 'ack' });
      lab.world.store.set(claim.key, claim.value);
      await old.pass();
      expect(await isReadOnly(old)).toBe(true);
      await successor.query(mariadb ? 'STOP SLAVE' : 'STOP REPLICA');
      await successor.query(mariadb ? 'RESET SLAVE ALL' : 'RESET REPLICA ALL');
      lab.world.store.set(opened.key, opened.value);
      await lab.settle([old, successor]);
      expect(await Promise.all([old, successor].map(isReadOnly))).toEqual([true, false]);
      await successor.query('INSERT INTO hostkeel.t VALUES (8)');
      await until(
        'the row',
        async () => Number((await first(old, 'SELECT COUNT(*) AS n FROM hostkeel.t'))['n']) === 2,
      );
    });

    it('take a new password over on all sides', async () => {
      const both = [lab.host('i-1'), lab.host('i-2')];
      // What an operator may have set, and a character of each kind that some quoting gets wrong.
      for (const host of both) await host.query("SET GLOBAL sql_mode = 'ANSI_QUOTES,NO_BACKSLASH_ESCAPES'");
      lab.world.secret = bundle('3s\'P+w5"ks-#s%s\\K=$x;& `y` {a}');
      await lab.settle(both);
      await until('a replica', async () => (await lab.host('i-1').serving())?.replica === true);
    });

    it('refuse data that is marked as another cluster’s', async () => {
      const host = lab.host('i-3');
      const own = parseMarker(await marker(host));
      if (own.kind !== 'ok') throw new Error('no marker');
      await write(host, encodeMarker({ ...own.value, cluster: 'billing' }));
      expect(await host.pass()).toMatchObject({
        kind: 'refuse',
        because: `${host.datadir} belongs to cluster billing/inc-1, this host to orders/inc-1`,
      });
      await write(host, encodeMarker(own.value));
    });
  });

  describe(`one server of ${name} whose agent is killed at every step`, () => {
    it('forms all the same, and does nothing twice that must not be', { timeout: 300_000 }, async () => {
      const lab = await startLab(await programs());
      try {
        const host = lab.host('i-1');
        host.mortal = true;
        await lab.settle(lab.hosts, formingMs);
        expect(host.deaths.filter((id) => id.includes('initialise'))).toHaveLength(1);
        expect(await Promise.all(lab.hosts.map(isReadOnly))).toEqual([false, true, true]);
        expect([...lab.world.store.keys()].filter((key) => key.startsWith('server-id/'))).toHaveLength(3);
      } finally {
        await lab.stop();
      }
    });
  });
};

const marker = async (host: LabHost): Promise<string> => {
  const { readFile } = await import('node:fs/promises');
  return readFile(`${host.datadir}/.hostkeel.json`, 'utf8');
};

const write = async (host: LabHost, text: string): Promise<void> => {
  const { writeFile } = await import('node:fs/promises');
  await writeFile(`${host.datadir}/.hostkeel.json`, text);
};
