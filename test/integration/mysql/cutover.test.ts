/** The statements of a cutover and of a demotion, on a real MySQL. */
import { rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { folderInMemory } from '../../../lab/in-memory.ts';
import type { CutoverOrder } from '../../../src/model/cutover-order.ts';
import { Secret } from '../../../src/model/secret.ts';
import { mysql as dialect } from '../../../src/services/mysql/dialect/mysql.ts';
import { identityRow } from '../../../src/services/mysql/replication/desired/accounts.ts';
import { readServerState } from '../../../src/services/mysql/server-state.ts';
import { sourceStages } from '../../../src/services/mysql/source/desired.ts';
import { createLink, startLink } from '../../../src/services/mysql/source/statements.ts';
import { freePort } from '../../support/builders/host.ts';
import * as by from '../../support/builders/mysql.ts';
import { inputOf, living, stateWith } from '../../support/builders/mysql-stages.ts';
import { startAloneMysql } from '../../support/mysql/alone-mysql.ts';
import { sqlPort as sql } from '../../support/mysql/host.ts';

describe('MySQL', () => {
  const top = folderInMemory('hk-');
  const ctx = { signal: new AbortController().signal, deadlineMs: 60_000 };
  const input = inputOf({ source: { hosts: ['127.0.0.1'] }, failover: 'agents' });
  const opening = { epoch: 1, start: 'start-1', phase: 'open' };
  const facts = living('i-1', { state: stateWith({ notes: { 'mysql.opening': opening } }) });
  let server: Awaited<ReturnType<typeof startAloneMysql>>;

  const run = (statements: Parameters<typeof sql.query>[1]) =>
    sql.query({ socket: server.socket }, statements, ctx);
  const read = () => readServerState({ sql }, dialect, { socket: server.socket, start: '', boot: '' }, ctx);

  /** The statements that a pass would run now for this order. */
  const planned = async (standby: boolean) => {
    const state = await read();
    const events = [{ id: 'e'.repeat(64), enabled: true }];
    const order: CutoverOrder = { v: 1, epoch: 1, until: 0, standby, executed: state.executed, events };
    const observed = { ...by.observed('i-1', { dialect: 'mysql', server: state }), outside: { order } };
    const [want] = sourceStages(input, facts, observed).find(({ movesRoles }) => movesRoles)?.wants ?? [];
    if (want?.kind !== 'do' || !('statements' in want.step))
      throw new Error(`no SQL: ${JSON.stringify(want)}`);
    return want.step.statements;
  };

  /** Nothing listens on the source's port, so the receiver keeps connecting. */
  const follow = async () => {
    const login = { username: 'mover', password: new Secret('mover', '1', 'x') };
    return run([
      ...createLink('mysql', { host: '127.0.0.1', port: await freePort(), offersTls: false }, login),
      startLink('mysql', login),
    ]);
  };

  const commitAs = (gtid: string) =>
    server.query([
      'SET GLOBAL super_read_only = 0',
      `SET gtid_next = '${gtid}'`,
      'BEGIN',
      'COMMIT',
      'SET GLOBAL super_read_only = @@read_only',
    ]);

  const expectWritable = async (): Promise<void> => {
    const { readOnly, leads, standby } = await read();
    expect({ readOnly, leads, standby }).toEqual({ readOnly: false });
    expect(await server.query(['SHOW REPLICA STATUS'])).toEqual({});
    expect(await server.query(['SELECT enabled FROM hostkeel.event'])).toEqual({ enabled: 1 });
  };

  beforeAll(async () => {
    server = await startAloneMysql(top, 0, []);
    await run(identityRow('orders', 'inc-1'));
    await commitAs('11111111-1111-1111-1111-111111111111:1');
  }, 300_000);

  afterAll(async () => {
    await server?.stop();
    rmSync(top, { recursive: true, force: true });
  });

  it('is demoted, and cuts over without a source', async () => {
    await run(await planned(true));
    expect(await read()).toMatchObject({ leads: true, superReadOnly: true, standby: { takesWrites: false } });
    await run(await planned(false));
    await expectWritable();
  });

  it('does not cut over by a reading that has missed its replication, or a transaction', async () => {
    await run(await planned(true));
    const unlinked = await planned(false);
    await follow();
    await expect(run(unlinked)).rejects.toThrow(/CHANGE REPLICATION SOURCE/);
    await run(await planned(false));
    const earlier = await planned(false);
    await commitAs('11111111-1111-1111-1111-111111111111:2');
    await expect(run(earlier)).rejects.toThrow('more has arrived');
    expect(await read()).toMatchObject({ superReadOnly: true, standby: { takesWrites: false } });
  });

  it('stops its receiver, and then cuts over', async () => {
    await follow();
    await run(await planned(false));
    await run(await planned(false));
    await expectWritable();
  });
});
