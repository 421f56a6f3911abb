/** Fencing a real primary whose commits wait for replicas, as its clients see it. The same for every dialect. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { climb } from '../../../src/failover/effects/ladder.ts';
import { disconnecting } from '../../../src/services/mysql/dialect/closing.ts';
import { acknowledge, startWaiting, stopWaiting } from '../../../src/services/mysql/dialect/semi-sync.ts';
import { folderInMemory } from '../in-memory.ts';
import { findPlace } from './place.ts';
import type { Programs } from './programs.ts';
import { awaitingAck, follow, insert, SemiSyncServer, shop, waitingCommits } from './semi-sync-server.ts';
import { words } from './words.ts';

export interface Pair {
  primary: SemiSyncServer;
  replica: SemiSyncServer;
  /** A free address on loopback. */
  third: string;
}

/** Before each test the primary runs, is writable, and waits for a replica, of which none is connected. */
export const usePair = (programs: () => Promise<Programs>): Pair => {
  const pair = {} as Pair;
  beforeAll(async () => {
    const [found, place, top] = [await programs(), await findPlace(), folderInMemory('hk-')];
    const server = (id: number) => new SemiSyncServer(found, join(top, `${id}`), id, place.address(`${id}`));
    Object.assign(pair, { primary: server(1), replica: server(2), third: place.address('3') });
    await Promise.all([pair.primary.up(), pair.replica.up()]);
    await pair.primary.run(...shop);
    await pair.replica.run(...acknowledge(found.dialect, true));
    return async () => {
      await Promise.all([pair.primary, pair.replica].map(({ process }) => process.stop('SIGKILL')));
      place.leave();
      rmSync(top, { recursive: true, force: true });
    };
  }, 240_000);
  beforeEach(async () => {
    const { primary, replica } = pair;
    const { dialect } = primary;
    await replica.run(words[dialect].stop);
    await primary.up();
    await primary.run(...stopWaiting(dialect), ...words[dialect].writable);
    const rest =
      "SELECT id AS id FROM information_schema.processlist WHERE user NOT IN ('root', 'event_scheduler')";
    for (const { id } of await primary.run(rest)) await primary.run(`KILL ${id}`).catch(() => undefined);
    await primary.run(...startWaiting(dialect, { acks: 1 }));
  }, 120_000);
  return pair;
};

/** Long enough for a busy machine. A lock is given up after a second whatever this is. */
export const patientMs = 20_000;

const dumping = "command LIKE 'Binlog Dump%'";

export const attach = async ({ primary, replica }: Pair, address = primary.address): Promise<void> => {
  await follow(replica, address);
  await primary.run(insert);
};

const fence = ({ primary }: Pair) => climb(primary.closable, primary.ladder, patientMs);

const disconnect = (server: SemiSyncServer) =>
  climb({ ...server.closable, closing: disconnecting(server.dialect, ["o'rc"]) }, server.ladder, patientMs);

const waits = async (server: SemiSyncServer): Promise<unknown> =>
  (
    await server.run("SHOW GLOBAL VARIABLES WHERE variable_name RLIKE 'semi_sync_(master|source)_enabled'")
  )[0]?.['Value'];

export const fencingTests = (pair: Pair): void => {
  it('is killed by its fence while commits wait, and none is acknowledged', async () => {
    const { acknowledged } = await waitingCommits(pair.primary, 'app');
    const { by } = await fence(pair);
    expect([await acknowledged(), by]).toEqual([0, 'kill']);
  });

  it('disconnects nobody while commits wait, whoever runs the steps in the lease', async () => {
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

  it('is not killed for an applier that waits, once it follows its successor', async () => {
    const { primary: successor, replica: former } = pair;
    const { dialect } = former;
    await attach(pair);
    await former.run(...(former.closable.closing[0] ?? []), ...startWaiting(dialect, { acks: 1 }));
    await successor.run(insert);
    await former.threads(1, awaitingAck);
    expect(await disconnect(former)).toMatchObject({ by: 'read_only' });
    await former.threads(0, awaitingAck);
  });
};

export const describeWaiting = (name: string, programs: () => Promise<Programs>): void => {
  describe(`a primary of ${name} that waits for replicas`, () => {
    const pair = usePair(programs);
    fencingTests(pair);
  });
};
