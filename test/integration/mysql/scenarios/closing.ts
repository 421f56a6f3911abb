/** Fencing a real primary that a client's lock keeps writable, the same for every dialect. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { readSourceServer } from '../../../../src/backup/mysql/servers/source.ts';
import { fenceServer } from '../../../../src/guard/fence/server.ts';
import { Prober } from '../../../../src/guard/write-probe.ts';
import { systemClock } from '../../../../src/host/clock/system.ts';
import { processlist } from '../../../../src/model/processlist.ts';
import type { Text } from '../../../../src/model/secret.ts';
import { dialects } from '../../../../src/services/mysql/dialect/index.ts';
import { optionsSchema } from '../../../../src/services/mysql/options.ts';
import { writeProbe } from '../../../../src/services/mysql/replication/probe.ts';
import { readServerState } from '../../../../src/services/mysql/server-state.ts';
import { guardedServer } from '../../../support/fakes/guard.ts';
import { column, first, isReadOnly, until } from '../../../support/mysql/ask.ts';
import { type LabHost, sqlPort } from '../../../support/mysql/host.ts';
import { formingMs, type Lab, startLab } from '../../../support/mysql/lab.ts';
import type { Programs } from '../../../support/mysql/programs.ts';
import { words } from '../../../support/mysql/words.ts';

const run = (host: LabHost, statements: readonly Text[], user = 'root') =>
  sqlPort.query({ socket: host.socket, user }, statements, {
    signal: new AbortController().signal,
    deadlineMs: 60_000,
  });

const tries = (writeProbe(optionsSchema.parse({ write_probe: {} }))?.statements ?? []).map((s) => [s]);
const sleeping = `SELECT COUNT(*) AS n FROM ${processlist} WHERE user = 'app' AND info LIKE 'DO SLEEP%'`;
const dumping = `SELECT id FROM ${processlist} WHERE command LIKE 'Binlog Dump%' ORDER BY id`;

/** A client whose lock keeps the server from becoming read-only, and whose statement holds an emoji; `ended` is how its connection ended. */
const hold = async (host: LabHost): Promise<{ readonly ended: Promise<unknown> }> => {
  const ended = run(host, [['LOCK TABLES app.t WRITE'], ["DO SLEEP(60), '😀'"]], 'app').then(
    () => 'it went on',
    (error: unknown) => error,
  );
  await until('the lock is held', async () => Number((await first(host, sleeping))['n']) === 1);
  return { ended };
};

export const describeClosing = (name: string, programs: () => Promise<Programs>): void => {
  describe(`a primary of ${name} that a client's lock keeps writable`, () => {
    let lab: Lab;
    let writer: LabHost;
    let dialect: (typeof dialects)['mariadb'];
    beforeAll(async () => {
      const found = await programs();
      dialect = dialects[found.dialect];
      lab = await startLab(found, { write_probe: {}, durability: 'async' });
      writer = lab.host('i-1');
      await lab.settle(lab.hosts, formingMs);
      await run(writer, [
        ['CREATE DATABASE app'],
        ['CREATE TABLE app.t (a INT PRIMARY KEY)'],
        ["CREATE USER app@localhost IDENTIFIED BY ''"],
        ['GRANT ALL ON app.* TO app@localhost'],
      ]);
    });
    afterAll(() => lab.stop());
    const close = async () => {
      const server = { ...guardedServer(), closing: dialect.closing, socket: writer.socket };
      expect(await fenceServer(server, writer.ladder, 20_000)).toMatchObject({ by: 'read_only' });
    };
    const executed = async () => String((await first(writer, words[dialect.name].executed))['g']);
    beforeEach(() =>
      run(
        writer,
        words[dialect.name].writable.map((statement) => [statement]),
      ),
    );

    it('gets the procedure of its probe again when that is lost', async () => {
      await run(writer, [['DROP PROCEDURE hostkeel.write_probe']]);
      await lab.settle();
      const before = await executed();
      await run(writer, tries);
      expect(dialect.behind(before, await executed())).toBe(1);
    });

    it('is fenced step by step: the first step gives up after a second, and succeeds once the client is gone', async () => {
      const [readOnly = [], kill = []] = dialect.closing.map((rung) => rung.map((statement) => [statement]));
      const { ended } = await hold(writer);
      const replicas = await column(writer, dumping);
      const started = performance.now();
      await expect(run(writer, readOnly)).rejects.toThrow(/lock wait timeout|max_statement_time/i);
      expect(performance.now() - started).toBeLessThan(1_500);
      expect(await isReadOnly(writer)).toBe(false);
      for (const { disconnect } of (await run(writer, kill)).flat())
        await run(writer, [[`KILL ${disconnect}`]]).catch(() => undefined);
      expect(await ended).toBeInstanceOf(Error);
      await run(writer, readOnly);
      expect(await isReadOnly(writer)).toBe(true);
      expect(replicas).toHaveLength(2);
      // If they lost it too, Orchestrator would take it for dead.
      expect(await column(writer, dumping)).toEqual(replicas);
    });

    it("is observed while a client's statement holds an emoji", async () => {
      const { ended } = await hold(writer);
      const ctx = { signal: new AbortController().signal, deadlineMs: 10_000 };
      const server = { socket: writer.socket, start: 'a', boot: 'b' };
      expect(await readServerState({ sql: sqlPort }, dialect, server, ctx)).toMatchObject({
        readOnly: false,
      });
      expect(await readSourceServer(sqlPort, writer.socket, ctx)).toMatchObject({ followers: 2 });
      await close();
      await ended;
    });

    it('is fenced by the full sequence, and clients may reconnect but not write', async () => {
      const { ended } = await hold(writer);
      await close();
      expect(await ended).toBeInstanceOf(Error);
      expect(await isReadOnly(writer)).toBe(true);
      await expect(run(writer, [['INSERT INTO app.t VALUES (1)']], 'app')).rejects.toThrow(/read.only/i);
    });

    it('commits one transaction per probe, and none while read-only, although root runs the probe', async () => {
      const before = await executed();
      await run(writer, tries);
      const after = await executed();
      expect(dialect.behind(before, after)).toBe(1);
      await until('replicas have it', async () =>
        (await Promise.all(lab.hosts.map((h) => column(h, 'SELECT cluster FROM hostkeel.probe')))).every(
          ([cluster]) => cluster === 'orders',
        ),
      );
      await run(writer, [['SET GLOBAL read_only = 1']]);
      await expect(run(writer, tries)).rejects.toThrow(/read.only/i);
      expect(await executed()).toBe(after);
    });

    it('is not written to by a probe that waited behind the fencing statement', async () => {
      const waiting = `SELECT info FROM ${processlist} WHERE state LIKE 'Waiting for%'`;
      const waits = (words: string) => async () =>
        (await column(writer, waiting)).some((one) => String(one).startsWith(words));
      const { ended } = await hold(writer);
      const before = await executed();
      const closed = run(writer, [['SET SESSION lock_wait_timeout = 20'], ['SET GLOBAL read_only = 1']]);
      await until('the closing waits', waits('SET GLOBAL read_only'));
      const probed = run(writer, [['SET SESSION lock_wait_timeout = 20'], ...tries.slice(-1)]).catch(
        (error: unknown) => expect(String(error)).toMatch(/read.only/i),
      );
      await until('the probe waits', waits('REPLACE INTO hostkeel.probe'));
      expect(await executed()).toBe(before);
      const [client] = await column(writer, `SELECT id FROM ${processlist} WHERE user = 'app'`);
      await run(writer, [[`KILL ${client}`]]);
      await closed;
      // Whichever of the two got the lock first: once the server is fenced, nothing comes.
      const atClosing = await executed();
      await Promise.all([probed, ended]);
      expect(await isReadOnly(writer)).toBe(true);
      expect(await executed()).toBe(atClosing);
    });

    it('answers a probe with an error, in time, while a lock holds everything', async () => {
      const lock = run(writer, [['FLUSH TABLES WITH READ LOCK'], ['DO SLEEP(4)']]);
      await until('the lock is held', async () => {
        const all = await column(writer, 'SELECT info FROM information_schema.processlist');
        return all.some((info) => String(info).startsWith('DO SLEEP(4)'));
      });
      const started = performance.now();
      await expect(run(writer, tries)).rejects.toThrow(/lock wait timeout/i);
      expect(performance.now() - started).toBeLessThan(1_900);
      await lock;
    });

    it('is found stalled by its probes when it hangs, and not before', async () => {
      const stop = new AbortController();
      const log = {
        debug: () => undefined,
        info: () => undefined,
        warn: () => undefined,
        error: () => undefined,
      };
      const prober = new Prober({ clock: systemClock(), sql: sqlPort, log });
      const probe = { statements: tries.flat(), intervalMs: 100, timeoutMs: 1_000, failures: 2 };
      const server = { ...guardedServer({ probe }), socket: writer.socket };
      const running = prober.run(stop.signal, () => server);
      try {
        await new Promise((resolve) => setTimeout(resolve, 500));
        expect(prober.stalled(server)).toBeUndefined();
        writer.process.freeze(true);
        await until('it is found', async () => prober.stalled(server) !== undefined);
      } finally {
        writer.process.freeze(false);
        stop.abort();
        await running;
      }
    });

    it('is fenced also when no client is connected', async () => {
      await close();
      expect(await isReadOnly(writer)).toBe(true);
    });
  });
};
