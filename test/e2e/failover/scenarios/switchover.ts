/** Switchovers: no row is lost, and one that cannot complete changes nothing or is undone. */

import { describe, expect, it } from 'vitest';
import type { ExecResult, Host } from '../../../../lab/bed/index.ts';
import { type Load, type Seen, startLoad } from '../../../../lab/client/load.ts';
import { castOf, endMoved, onceAllowed, switchover } from '../../../../lab/client/moved.ts';
import { idOf } from '../../../../lab/cluster/cluster.ts';
import { holdTable } from '../../../../lab/cluster/held.ts';
import { agent, sql, until } from '../../../../lab/cluster/look.ts';
import { topEpoch } from '../../../../lab/cluster/record.ts';
import { cluster } from '../../../../lab/cluster/shared.ts';
import { primaryHostOf, untilStreamed } from '../../../../lab/cluster/standing.ts';
import { shutDownPrimary } from '../../../support/failover/announced.ts';

/** What it would do, as soon as that is this. */
const untilPlanned = async (on: Host, args: readonly string[], code: number, what: RegExp): Promise<void> => {
  let last: ExecResult | undefined;
  await until(
    `agent switchover ${args.join(' ')} exits ${code} with ${what}`,
    async () => {
      last = await agent(on, 'switchover', '--dry-run', ...args);
      return last.code === code && what.test(last.stdout);
    },
    async () => `${last?.code}: ${last?.stdout}${last?.stderr}`,
  );
};

const end = (what: string, load: Load): Promise<Seen> => endMoved(cluster, what, load);

const everywhere = async (argv: readonly string[]): Promise<void> =>
  void (await Promise.all(cluster.hosts.map((host) => host.run(argv))));

/** Resolves when every host knows of the pause. */
const pauseCluster = async (on: Host): Promise<void> => {
  await on.run(['agent', 'pause', '--cluster', '--for', '10m', '--reason', 'new disks']);
  await everywhere(['sh', '-c', 'until test -e /run/hostkeel/veto.json; do sleep 0.05; done']);
};

describe('agent switchover', () => {
  it('prints its plan, and refuses an unfit target by name, with the reason', async () => {
    const { writer, target, third } = await castOf(cluster);
    const before = await topEpoch(cluster.aws);
    // A server that was just changed is none to take over.
    await untilPlanned(third, ['--to', idOf(target)], 0, /move/);
    const dry = await switchover(third, target, '--dry-run');
    expect(dry).toMatchObject({ code: 0, stderr: '' });
    const move = `the writes of epoch ${before.epoch} move from ${writer.name} (${writer.address}) to ${target.name} (${target.address}):`;
    expect(dry.stdout).toContain(move);
    const plain = await switchover(third, target);
    expect(plain).toMatchObject({ code: 2, stderr: expect.stringContaining('run it with --yes') });

    await agent(target, 'pause', '--reason', 'a look at its disks');
    const paused = new RegExp(`${target.name} .*: its agent is paused`);
    await untilPlanned(third, ['--to', target.name], 4, paused);
    expect(await switchover(third, target, '--yes')).toMatchObject({ code: 4 });
    await agent(target, 'resume');

    await untilStreamed(cluster.hosts, 'before it lags');
    const held = await holdTable(target, 'proof.proof');
    try {
      await sql(writer, "INSERT INTO proof.proof VALUES ('held back')");
      const lagging = new RegExp(`${target.name} .*: it is \\d+ s behind, 10 s are allowed`);
      await untilPlanned(third, ['--to', idOf(target)], 4, lagging);
      expect(await switchover(third, target, '--yes')).toMatchObject({ code: 4 });
      await untilPlanned(third, [], 0, new RegExp(`move from ${writer.name} .* to ${third.name} `));
    } finally {
      await held.release();
    }
    expect(await switchover(third, writer, '--yes')).toMatchObject({ code: 4 });
    expect(await topEpoch(cluster.aws)).toEqual(before);
    expect(await primaryHostOf(cluster.hosts)).toBe(writer);
  }, 180_000);

  it('is vetoed by a declared maintenance before the primary is read-only, and the topology stays', async () => {
    const { writer, target, third } = await castOf(cluster);
    const before = await topEpoch(cluster.aws);
    const load = await startLoad(cluster);
    await pauseCluster(writer);
    const { code, stdout, stderr } = await switchover(third, target, '--yes');
    await writer.run(['agent', 'resume', '--cluster']);
    expect({ code, stdout, stderr }).toMatchObject({
      code: 4,
      stdout: expect.stringContaining('hooks.veto.graceful forbids it'),
    });
    expect(stdout).toContain('new disks');
    const seen = await end('stopped by a maintenance', load);
    expect(seen.writer).toBe(writer);
    expect(seen.rows.filter(({ because = '' }) => /read.only/i.test(because))).toEqual([]);
    expect(await topEpoch(cluster.aws)).toEqual(before);
  }, 180_000);

  it('that meets a lock which the plan did not foresee is given up, and no write fails', async () => {
    const { writer, target, third } = await castOf(cluster);
    const before = await topEpoch(cluster.aws);
    const load = await startLoad(cluster);
    const locking = 'SELECT SLEEP(200) FROM proof.proof LIMIT 1 FOR UPDATE';
    const held = writer.exec(['mariadb', '-e', locking], { timeoutMs: 210_000 });
    const holder = () =>
      sql(writer, `SELECT id FROM information_schema.processlist WHERE info = '${locking}'`);
    await until('the statement runs', async () => (await holder()) !== '', holder);
    const failed = await onceAllowed(() => switchover(third, target, '--yes'));
    await sql(writer, `KILL QUERY ${await holder()}`);
    await held;
    expect(failed).toMatchObject({
      code: 1,
      stdout: expect.stringContaining(
        `a lock or a running statement kept ${writer.name} from becoming read-only`,
      ),
    });
    const seen = await end('given up at a lock', load);
    expect(seen.writer).toBe(writer);
    expect(seen.rows.filter(({ because = '' }) => /read.only/i.test(because))).toEqual([]);
    expect(await topEpoch(cluster.aws)).toEqual(before);
  }, 240_000);

  it('succeeds despite a dead replica, which rejoins later', async () => {
    const { writer, target, third } = await castOf(cluster);
    await agent(third, 'pause', '--reason', 'its server is taken down');
    await third.run(['systemctl', 'stop', 'mariadb']);
    await untilPlanned(writer, ['--to', idOf(target)], 0, /move/);
    const load = await startLoad(cluster, { clients: 6 });
    const moved = await onceAllowed(() => switchover(writer, target, '--yes'));
    await agent(third, 'resume');
    expect(moved).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`${target.name} is the primary`),
    });
    expect((await end('switched over beside a dead replica', load)).writer).toBe(target);
  }, 240_000);

  it('is not needed before a shutdown, which is announced and moves the writes by itself', async () => {
    const { target, third } = await castOf(cluster);
    await untilPlanned(third, ['--to', idOf(target)], 0, /move/);
    const load = await startLoad(cluster);
    await shutDownPrimary(cluster, load);
    expect((await end('shut down', load)).writer).not.toBe(load.writer);
  }, 300_000);

  // The last one: this server has to start blank afterwards.
  it('refuses a replica with an errant transaction, and names its GTID', async () => {
    const { writer, target, third } = await castOf(cluster);
    await sql(target, "INSERT INTO proof.proof VALUES ('nobody else has it')");
    const gtid = /errant transactions, which the primary lacks: \d+-\d+-\d+/;
    await untilPlanned(third, ['--to', idOf(target)], 4, gtid);
    await untilPlanned(third, [], 0, new RegExp(`move from ${writer.name} .* to ${third.name} `));
    const check = async (): Promise<string> => (await agent(target, 'check', 'mysql')).stdout;
    await until('its check fails', async () => /^fail mysql\/errant: /m.test(await check()), check);
  }, 120_000);
});
