/**
 * The successor rule on real servers, the same for every dialect. A row counts as acknowledged when its INSERT has returned.
 * Orchestrator's recoveries are written by hand, and always name the worse replica.
 */
import { readdirSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { SeenRecovery } from '../../../../src/model/arbiter.ts';
import { decodeRecord } from '../../../../src/protocol/record/entries.ts';
import { bundle } from '../../../support/builders/mysql.ts';
import { column, first, isReadOnly, until } from '../../../support/mysql/ask.ts';
import type { LabHost } from '../../../support/mysql/host.ts';
import { formingMs, type Lab, startLab } from '../../../support/mysql/lab.ts';
import type { Programs } from '../../../support/mysql/programs.ts';
import { type Words, words } from '../../../support/mysql/words.ts';

const rows = (host: LabHost) => column(host, 'SELECT a FROM app.t ORDER BY a');
const insert = (host: LabHost, a: number) => host.query(`INSERT INTO app.t VALUES (${a})`);

const recordOf = ({ world }: Lab) => decodeRecord([...world.store].map(([key, value]) => ({ key, value })));

const restart = async (host: LabHost): Promise<void> => {
  await host.process.stop('SIGKILL');
  host.process.start();
  await until(`${host.id} answers`, () => isReadOnly(host), 120_000);
};

/** Passes in turn, until the condition holds. */
const passUntil = (what: string, hosts: readonly LabHost[], holds: () => Promise<boolean>): Promise<void> =>
  until(
    what,
    async () => {
      for (const host of hosts) await host.pass();
      return holds();
    },
    60_000,
  );

/** The server dies with its agent, EC2 reports the machine stopped, and a recovery names the successor. */
export const lose = async ({ world }: Lab, primary: LabHost, successor: LabHost): Promise<void> => {
  await primary.process.stop('SIGKILL');
  world.published.delete(primary.id);
  const members = world.members.members.map((m) =>
    m.id === primary.id ? { ...m, machine: 'stopped' as const } : m,
  );
  world.members = { ...world.members, members };
  const recovery: SeenRecovery = {
    uid: `loss-${world.recoveries?.length}`,
    kind: 'master',
    failed: { host: primary.address, port: 33_306 },
    successor: { host: successor.address, port: 33_306 },
    successful: true,
    endedAt: 'now',
    acknowledged: false,
  };
  world.recoveries = [recovery, ...(world.recoveries ?? [])];
};

const bringBack = async ({ world }: Lab, host: LabHost): Promise<void> => {
  world.members = { ...world.members, members: world.members.members.map(({ machine: _, ...m }) => m) };
  await restart(host);
};

export const describeLossless = (name: string, programs: () => Promise<Programs>): void => {
  describe(`a lossless cluster of ${name}`, () => {
    let lab: Lab;
    let say: Words;
    let keepsRelayLog: boolean;
    let one: LabHost;
    let two: LabHost;
    let three: LabHost;

    beforeAll(async () => {
      const found = await programs();
      say = words[found.dialect];
      keepsRelayLog = found.dialect === 'mysql';
      lab = await startLab(found);
      lab.world.recoveries = [];
      one = lab.host('i-1');
      two = lab.host('i-2');
      three = lab.host('i-3');
      await lab.settle(lab.hosts, formingMs);
      for (const statement of ['CREATE DATABASE app', 'CREATE TABLE app.t (a INT PRIMARY KEY)'])
        await one.query(statement);
    });
    afterAll(() => lab.stop());

    it('is what three new servers form, and says so in the record and in the data', async () => {
      const origin = { defaults: 7, adopted: false };
      expect(recordOf(lab).writers).toMatchObject([{ epoch: 1, lossless: { acks: 1 }, origin }]);
      expect(await first(one, 'SELECT defaults FROM hostkeel.origin')).toEqual({ defaults: 7 });
    });

    it('changes the password of replicas that are all locked out, and so cannot acknowledge that', async () => {
      for (const host of [two, three]) await host.query(say.stopReceiver);
      const dumps = "SELECT id FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'";
      for (const id of await column(one, dumps)) await one.query(`KILL ${id}`).catch(() => undefined);
      const clients = "SHOW STATUS LIKE 'rpl_semi_sync_%_clients'";
      await until('no replica is connected', async () => (await first(one, clients))['Value'] === '0');
      lab.world.secret = bundle('another');
      await lab.settle();
      expect(one.steps).toContain('mysql/role/sql.run/login');
      await insert(one, 1);
    });

    it('gets a replica going whose relay log a loss of power has emptied', async () => {
      await two.process.stop('SIGKILL');
      for (const file of readdirSync(two.datadir).filter((name) => /^relay\.\d+$/.test(name)))
        truncateSync(join(two.datadir, file));
      await restart(two);
      await lab.settle();
      await until('it has the row', async () => (await rows(two)).includes(1));
    });

    it('promotes a replica that has received less only after it has caught up from the other', async () => {
      await three.query(say.stopReceiver);
      await two.query(say.stopApplier);
      for (const a of [2, 3]) await insert(one, a);
      await lose(lab, one, three);
      await lab.settle([two, three]);
      expect([await isReadOnly(three), await rows(three)]).toEqual([false, [1, 2, 3]]);
      expect(recordOf(lab).opened.at(-1)?.handover).toMatchObject({ kind: 'complete', by: 'replicas' });
      await bringBack(lab, one);
      await lab.settle();
    });

    it('loses no row whose only copy was in the relay log of a replica that restarts', async () => {
      await one.query(say.stopReceiver);
      await two.query(say.stopApplier);
      await insert(three, 4);
      await lose(lab, three, one);
      await restart(two);
      if (!keepsRelayLog) {
        const refusal = /may lack commits that i-3 acknowledged: i-2 .* had not caught up since it restarted/;
        await passUntil('nobody is promoted', [two], async () => {
          const want = await one.pass();
          return want?.kind === 'refuse' && refusal.test(want.because);
        });
        expect(recordOf(lab).writers).toHaveLength(2);
        await bringBack(lab, three);
      }
      await lab.settle(keepsRelayLog ? [one, two] : lab.hosts);
      expect([await isReadOnly(one), await rows(one)]).toEqual([false, [1, 2, 3, 4]]);
      const by = keepsRelayLog ? 'replicas' : 'primary';
      expect(recordOf(lab).opened.at(-1)?.handover).toMatchObject({ kind: 'complete', by });
      await insert(one, 5);
    });
  });
};

export const describeChangingReplica = (name: string, programs: () => Promise<Programs>): void => {
  describe(`a replica of ${name} that changes its TLS options`, () => {
    it.for([
      ['has stopped its receiver', 'apply', false],
      ['is about to drop its relay log', 'apply', true],
      ['has dropped its relay log', 'follow', false],
    ] as const)(
      'hands over its commits if the primary dies when it %s',
      { timeout: formingMs },
      async ([, step, isUnnoticed], { onTestFinished }) => {
        const found = await programs();
        const say = words[found.dialect];
        const lab = await startLab(found);
        onTestFinished(() => lab.stop());
        lab.world.recoveries = [];
        const one = lab.host('i-1');
        const two = lab.host('i-2');
        const three = lab.host('i-3');
        await lab.settle(lab.hosts, formingMs);
        for (const statement of ['CREATE DATABASE app', 'CREATE TABLE app.t (a INT PRIMARY KEY)'])
          await one.query(statement);
        for (const statement of [say.stop, say.withoutNameCheck, say.start]) await two.query(statement);
        await three.query(say.stopReceiver);
        await insert(one, 1);
        two.steps = [];
        const reach = (id: string) =>
          passUntil(`the step ${id}`, [two], async () => two.steps.includes(`mysql/role/sql.run/${id}`));
        await reach(step);
        await one.process.stop('SIGKILL');
        if (isUnnoticed) await reach('follow');
        await lose(lab, one, three);
        await lab.settle([two, three], 60_000);
        expect([await isReadOnly(three), await rows(three)]).toEqual([false, [1]]);
        expect(recordOf(lab).opened.at(-1)?.handover).toMatchObject({ kind: 'complete', by: 'replicas' });
        await insert(three, 2);
      },
    );
  });
};
