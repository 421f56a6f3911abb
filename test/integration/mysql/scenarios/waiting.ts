/** Fencing and probing a real primary whose commits wait for replicas, as its clients see it. The same for every dialect. */

import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { fenceServer } from '../../../../src/guard/fence/server.ts';
import { Prober } from '../../../../src/guard/write-probe.ts';
import { disconnecting } from '../../../../src/services/mysql/dialect/fencing.ts';
import { reconnect, startWaiting } from '../../../../src/services/mysql/dialect/semi-sync.ts';
import { optionsSchema } from '../../../../src/services/mysql/options.ts';
import { writeProbe } from '../../../../src/services/mysql/replication/probe.ts';
import { guardedServer } from '../../../support/fakes/guard.ts';
import { until } from '../../../support/mysql/ask.ts';
import { sqlPort } from '../../../support/mysql/host.ts';
import type { Programs } from '../../../support/mysql/programs.ts';
import { attach, type Pair, usePair } from '../../../support/mysql/semi-sync-pair.ts';
import {
  awaitingAck,
  insert,
  type SemiSyncServer,
  waitingCommits,
} from '../../../support/mysql/semi-sync-server.ts';
import { words } from '../../../support/mysql/words.ts';
import { blockersTests } from './blockers.ts';
import { lostAckTests } from './lost-ack.ts';
import { stoppingTests } from './stopping.ts';

/** Long enough for a busy machine. A lock is given up after a second whatever this is. */
const patientMs = 20_000;

const dumping = "command LIKE 'Binlog Dump%'";

const fence = ({ primary }: Pair) => fenceServer(primary.closable, primary.ladder, patientMs);

const disconnect = (server: SemiSyncServer) =>
  fenceServer(
    { ...server.closable, closing: disconnecting(server.dialect, ["o'rc"]) },
    server.ladder,
    patientMs,
  );

const waits = async (server: SemiSyncServer): Promise<unknown> =>
  (
    await server.run("SHOW GLOBAL VARIABLES WHERE variable_name RLIKE 'semi_sync_(master|source)_enabled'")
  )[0]?.['Value'];

const fencingTests = (pair: Pair): void => {
  it('is killed by its fence while commits wait, and none is acknowledged', async () => {
    const { acknowledged } = await waitingCommits(pair.primary, 'app');
    const { by } = await fence(pair);
    expect([await acknowledged(), by]).toEqual([0, 'kill']);
  });

  it('answers a waiting commit at KILL QUERY only if it is MariaDB', async () => {
    const { primary } = pair;
    const { acknowledged } = await waitingCommits(primary, 'app', 5);
    const committing = `SELECT id AS id FROM information_schema.processlist WHERE info = '${insert}'`;
    for (const { id } of await primary.run(committing)) await primary.run(`KILL QUERY ${id}`);
    await Promise.race([acknowledged(), sleep(3_000)]);
    await primary.process.stop('SIGKILL');
    expect(await acknowledged()).toBe(primary.dialect === 'mariadb' ? 5 : 0);
  });

  it("disconnects no client while commits wait, whichever program runs the lease's fencing steps", async () => {
    const { primary } = pair;
    const { acknowledged } = await waitingCommits(primary, 'app', 5);
    await expect(primary.run(...(primary.closable.closing[1] ?? []))).rejects.toThrow(
      /timeout|statement_time/,
    );
    await attach(pair);
    expect(await acknowledged()).toBe(5);
  });

  it('is fenced without a kill while a replica acknowledges, with all its clients and events', async () => {
    const { primary } = pair;
    await attach(pair);
    const event = 'CREATE EVENT app.e ON SCHEDULE EVERY 1 SECOND DO BEGIN DO SLEEP(60); END';
    await primary.run('SET GLOBAL event_scheduler = ON', event);
    await primary.threads(1, "info = 'DO SLEEP(60)'");
    await primary.run('DROP EVENT app.e');
    const idle = await Promise.all(['app', 'admin', 'root'].map((user) => primary.connect(user)));
    const reading = (await primary.connect('app')).run('SELECT SLEEP(60) FROM app.t');
    await primary.threads(1, "info LIKE 'SELECT SLEEP%'");
    expect(await Promise.all([fence(pair), fence(pair)])).toMatchObject([
      { by: 'read_only' },
      { by: 'read_only' },
    ]);
    expect(await Promise.all([reading, ...idle.map((client) => client.run('DO 0'))])).not.toContain('ok');
    await primary.threads(0, "(info = 'DO SLEEP(60)' OR user = 'event_scheduler')");
    expect(await waits(primary)).toBe('ON');
  });

  it('loses its clients after a takeover, but neither replicas nor the accounts of the agent', async () => {
    const { primary } = pair;
    await attach(pair);
    const replicas = `SELECT MAX(id) FROM information_schema.processlist WHERE ${dumping}`;
    const before = await primary.value(replicas);
    const clients = await Promise.all(['app', 'admin', "o'rc"].map((user) => primary.connect(user)));
    await primary.run('SET GLOBAL read_only = 1');
    expect(await disconnect(primary)).toMatchObject({ by: 'read_only' });
    expect(await Promise.all(clients.map((client) => client.run('DO 0')))).toEqual(['error', 'error', 'ok']);
    expect([await primary.value(replicas), await waits(primary)]).toEqual([before, 'OFF']);
  });

  it('is killed after a takeover while commits of a privileged account wait', async () => {
    await pair.primary.run('SET GLOBAL read_only = 1');
    const { acknowledged } = await waitingCommits(pair.primary, 'admin');
    const { by } = await disconnect(pair.primary);
    expect([await acknowledged(), by]).toEqual([0, 'kill']);
  });

  it('is not killed for an applier that waits, once it replicates from its successor', async () => {
    const { primary: successor, replica: former } = pair;
    const { dialect } = former;
    await attach(pair);
    // An applier that is still catching up may hold the lock for longer than one attempt lasts.
    await until('it is read-only', () => former.run(...(former.closable.closing[0] ?? [])).then(() => true));
    await former.run(...startWaiting(dialect, { acks: 1 }));
    await successor.run(insert);
    await former.threads(1, awaitingAck);
    expect(await disconnect(former)).toMatchObject({ by: 'read_only' });
    await former.threads(0, awaitingAck);
  });
};

const probingTests = (pair: Pair): void => {
  it('is not found stalled by a probe behind a waiting commit, but when it hangs', async () => {
    const { primary } = pair;
    await waitingCommits(primary, 'app', 2);
    const stop = new AbortController();
    const said = [] as string[];
    const say = (_: object, message: string): void => void said.push(message);
    const prober = new Prober({
      clock: primary.ladder.clock,
      sql: sqlPort,
      log: { debug: say, info: say, warn: say, error: say },
    });
    const { waiting = '' } = writeProbe(optionsSchema.parse({ write_probe: {} })) ?? {};
    const probe = { statements: [insert], waiting, intervalMs: 50, timeoutMs: 1_000, failures: 1 };
    const server = { ...guardedServer({ probe }), socket: primary.socket };
    let rounds = 0;
    const running = prober.run(stop.signal, () => {
      rounds += 1;
      return server;
    });
    try {
      await until('it has looked several times', async () => rounds > 5);
      expect(said).toEqual(['write probes pause while commits wait for replicas']);
      await primary.threads(1, `user = 'root' AND info = '${insert}'`);
      await attach(pair);
      const rows = async () => Number(await primary.value('SELECT COUNT(*) FROM app.t'));
      const before = await rows();
      await until('probes go on', async () => (await rows()) > before + 1);
      expect(prober.stalled(server)).toBeUndefined();
      primary.process.freeze(true);
      await until('it is found', async () => prober.stalled(server) !== undefined);
    } finally {
      primary.process.freeze(false);
      stop.abort();
      await running;
    }
  });
};

const reconnectTests = (pair: Pair): void => {
  it('gets a new connection from a replica that streams, and none from one that was stopped since', async () => {
    const { primary, replica } = pair;
    const say = words[replica.dialect];
    const newest = () => primary.value(`SELECT MAX(id) FROM information_schema.processlist WHERE ${dumping}`);
    await attach(pair);
    const before = Number(await newest());
    await replica.run(...reconnect(replica.dialect, []));
    await until('it has reconnected', async () => Number(await newest()) > before);
    for (const stop of [say.stopReceiver, say.stop]) {
      await replica.run(stop, ...reconnect(replica.dialect, []));
      expect((await replica.run(say.status))[0]?.[say.receiver], stop).toBe('No');
    }
  });
};

export const describeWaiting = (name: string, programs: () => Promise<Programs>): void => {
  describe(`a primary of ${name} that waits for replicas`, () => {
    const pair = usePair(programs);
    fencingTests(pair);
    blockersTests(pair);
    probingTests(pair);
    reconnectTests(pair);
    lostAckTests(pair);
    stoppingTests(pair);
  });
};
