/** Orchestrator's recoveries that leave the promotion to the agents, as in the recordings. */
import { describe, expect, test } from 'vitest';
import { playsMs } from '../../lab/orchestrator/lab/steady.ts';
import { sleep, until } from '../../lab/orchestrator/lab/wait.ts';
import { expectSameHooks, onStage, type Stage } from './hooks.ts';

interface Seen {
  readonly Key: { readonly Hostname: string };
  readonly ReadOnly: boolean;
  readonly IsDowntimed: boolean;
}

/** The database that the hooks named as successor. */
const successorOf = async (stage: Stage) => {
  const runs = await stage.lab.hookRuns();
  const host = runs.map((r) => r.env['ORC_SUCCESSOR_HOST']).find((h) => h !== undefined);
  return stage.lab.database(Number(host?.at(-1)));
};

const open = async (stage: Stage): Promise<void> =>
  (await successorOf(stage)).run('stop slave', 'reset slave all', 'set global read_only=0');

const mastersSeen = async (stage: Stage): Promise<readonly string[]> =>
  ((await stage.leader.json<Seen[]>('masters')) ?? []).map((m) => m.Key.Hostname);

describe.concurrent('ApplyMySQLPromotionAfterMasterFailover false', () => {
  test('hooks-dead-master-no-promotion: closed until somebody opens it', { timeout: playsMs }, () =>
    onStage('hooks-dead-master-no-promotion', {}, async (stage) => {
      await stage.lab.database(1).kill();
      await stage.lab.waitForHook('PostMasterFailoverProcesses');
      const successor = await successorOf(stage);
      const other = stage.lab.database(5 - successor.number);
      // Everything of the recovery is done before this hook starts.
      expect(await successor.replication()).toMatchObject({
        read_only: true,
        master_host: '127.0.0.1',
        io_running: 'No',
        sql_running: 'No',
      });
      expect(await other.replication()).toMatchObject({
        read_only: true,
        master_host: successor.host,
        io_running: 'Yes',
        sql_running: 'Yes',
        using_gtid: 'Slave_Pos',
      });
      await stage.lab.waitForHook('PostFailoverProcesses');
      await until('the dead master is downtimed', 20, async () => {
        const analysis = await stage.leader.json<{ Details: { Analysis: string; IsDowntimed: boolean }[] }>(
          'replication-analysis',
        );
        return analysis?.Details.some((a) => a.Analysis === 'DeadMaster' && a.IsDowntimed) === true;
      });
      expect(await mastersSeen(stage)).toEqual(['127.0.0.1']);
      expectSameHooks(await stage.lab.hookRuns(), stage.recording);
      await open(stage);
      await until('the opened successor is listed beside the dead master', 5, async () =>
        (await mastersSeen(stage)).includes(successor.host),
      );
      const main = async () => (await stage.leader.json<Seen>('master/main'))?.Key.Hostname;
      await until('alias main names the opened successor', 5, async () => (await main()) === successor.host);
      await sleep(1500);
      expectSameHooks(await stage.lab.hookRuns(), stage.recording);
    }),
  );

  test('hooks-dead-master-no-promotion-opened-in-hook: no interference', { timeout: playsMs }, () =>
    onStage('hooks-dead-master-no-promotion-opened-in-hook', {}, async (stage) => {
      await stage.lab.behave('PostMasterFailoverProcesses', { sleep: 6 });
      await stage.lab.database(1).kill();
      await stage.lab.waitForHook('PostMasterFailoverProcesses');
      await sleep(2000);
      const rows = await stage.leader.json<{ RecoveryEndTimestamp: string }[]>('audit-recovery');
      expect(rows?.[0]?.RecoveryEndTimestamp).not.toBe('');
      await open(stage);
      await stage.lab.waitForHook('PostFailoverProcesses');
      await sleep(1500);
      expectSameHooks(await stage.lab.hookRuns(), stage.recording);
      expect(await (await successorOf(stage)).replication()).toMatchObject({
        read_only: false,
        master_host: null,
      });
    }),
  );

  test('hooks-dead-master-no-promotion-recover-non-writeable: changes nothing', { timeout: playsMs }, () =>
    onStage('hooks-dead-master-no-promotion-recover-non-writeable', {}, async (stage) => {
      await stage.lab.database(1).kill();
      await stage.lab.waitForHook('PostFailoverProcesses');
      await sleep(5000);
      expect((await (await successorOf(stage)).replication())['read_only']).toBe(true);
      expectSameHooks(await stage.lab.hookRuns(), stage.recording);
    }),
  );

  test(
    'hooks-dead-master-no-promotion-successor-dies: recovered as an intermediate master',
    { timeout: playsMs },
    () =>
      onStage('hooks-dead-master-no-promotion-successor-dies', {}, async (stage) => {
        await stage.lab.database(1).kill();
        await stage.lab.waitForHook('PostFailoverProcesses');
        await sleep(3000);
        const dying = await successorOf(stage);
        const last = stage.lab.database(5 - dying.number);
        await dying.kill();
        await until('the second recovery is held back', 20, async () => {
          const rows = await stage.leader.json<unknown[]>('blocked-recoveries');
          return rows?.length === 1;
        });
        await sleep(1500);
        await stage.leader.api('ack-all-recoveries?comment=operator');
        await stage.lab.waitForHook('PostFailoverProcesses', 2);
        await sleep(1500);
        expectSameHooks(await stage.lab.hookRuns(), stage.recording);
        expect(await last.replication()).toMatchObject({ read_only: true, master_host: '127.0.0.1' });
      }),
  );

  test('hooks-dead-master-no-promotion-old-master-back: it is never demoted', { timeout: playsMs }, () =>
    onStage('hooks-dead-master-no-promotion-old-master-back', {}, async (stage) => {
      await stage.lab.database(1).kill();
      await stage.lab.waitForHook('PostFailoverProcesses');
      await sleep(1500);
      await stage.lab.database(1).start();
      const old = () => stage.lab.database(1).replication();
      await until('the old master answers', 20, () => old().catch(() => undefined));
      await sleep(4000);
      expect((await old())['read_only']).toBe(false);
      await open(stage);
      await sleep(4000);
      expect((await stage.lab.database(1).replication())['read_only']).toBe(false);
      expect((await (await successorOf(stage)).replication())['read_only']).toBe(false);
      expectSameHooks(await stage.lab.hookRuns(), stage.recording);
    }),
  );

  test(
    'hooks-graceful-auto-no-promotion: a graceful takeover opens the successor all the same',
    { timeout: playsMs },
    () =>
      onStage('hooks-graceful-auto-no-promotion', {}, async (stage) => {
        expect(await stage.leader.api('graceful-master-takeover-auto/main')).toMatchObject({ status: 200 });
        await sleep(2000);
        expectSameHooks(await stage.lab.hookRuns(), stage.recording);
        const successor = await successorOf(stage);
        expect(await successor.replication()).toMatchObject({ read_only: false, master_host: null });
        expect(await stage.lab.database(1).replication()).toMatchObject({
          read_only: true,
          master_host: successor.host,
        });
      }),
  );
});
