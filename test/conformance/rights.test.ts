/** What Orchestrator can do with the rights that the agents give its account, and how it passes a veto on. */
import { describe, expect, test } from 'vitest';
import { playsMs } from '../../lab/orchestrator/lab/steady.ts';
import { mariadb } from '../../src/services/mysql/dialect/mariadb.ts';
import { onStage, type Stage } from './hooks.ts';

const recorded = 'hooks-dead-master-no-promotion';
const takeover = 'graceful-master-takeover/main/127.0.0.2/3306';

/** Leaves the account the agents' grants, less `without`, and has Orchestrator log in again. */
const grant = async ({ lab, leader }: Stage, without?: string): Promise<void> => {
  for (const database of lab.databases) {
    await database.run(
      'set sql_log_bin=0',
      "revoke all privileges, grant option from 'orc'@'%'",
      ...mariadb.grants('orchestrator').map(({ what, on }) => `grant ${what} on ${on} to 'orc'@'%'`),
      ...(without === undefined ? [] : [`revoke ${without} on *.* from 'orc'@'%'`]),
      'set sql_log_bin=1',
      'kill connection user orc',
    );
  }
  await lab.discover(leader);
};

const statesOf = async ({ lab }: Stage, field: string): Promise<readonly unknown[]> =>
  Promise.all(lab.databases.filter(({ up }) => up).map(async (one) => (await one.replication())[field]));

/** Kills the master, and returns the successor that the hooks name. */
const recover = async ({ lab }: Stage): Promise<string | undefined> => {
  await lab.database(1).kill();
  await lab.waitForHook('PostFailoverProcesses');
  return (await lab.hookRuns()).at(-1)?.env['ORC_SUCCESSOR_HOST'];
};

describe.concurrent("with the agents' grants", () => {
  test(
    'no request changes read_only although no hook vetoes it, and a recovery names a successor',
    { timeout: playsMs },
    () =>
      onStage(recorded, { changes: { PreGracefulTakeoverProcesses: [] } }, async (stage) => {
        await grant(stage);
        for (const path of [takeover, 'set-writeable/127.0.0.2/3306', 'set-read-only/127.0.0.1/3306'])
          expect(await stage.leader.api(path), path).toMatchObject({
            status: 500,
            text: expect.stringMatching(/1227.*READ_ONLY ADMIN/),
          });
        expect(await statesOf(stage, 'read_only')).toEqual([false, true, true]);
        expect(await statesOf(stage, 'master_host')).toEqual([null, '127.0.0.1', '127.0.0.2']);
        expect(await recover(stage)).toBe('127.0.0.2');
        expect(await statesOf(stage, 'read_only')).toEqual([true, true]);
      }),
  );

  test('the answer to a takeover has the output of the hook that vetoes it', { timeout: playsMs }, () => {
    const veto = ['echo agent switchover; exit 4'];
    const changes = { PreGracefulTakeoverProcesses: veto, PreFailoverProcesses: veto };
    return onStage(recorded, { changes }, async (stage) => {
      await grant(stage);
      for (const path of [takeover, 'force-master-takeover/main/127.0.0.2/3306'])
        expect(await stage.leader.api(path), path).toMatchObject({
          status: 500,
          text: expect.stringContaining('agent switchover'),
        });
    });
  });

  test('but without the right to repoint, a takeover would fail before that hook', { timeout: playsMs }, () =>
    onStage(
      recorded,
      { changes: { PreGracefulTakeoverProcesses: ['echo vetoed; exit 4'] } },
      async (stage) => {
        await grant(stage, 'REPLICATION SLAVE ADMIN');
        const answer = await stage.leader.api(takeover);
        expect(answer).toMatchObject({ status: 500, text: expect.stringContaining('1227') });
        expect(answer.text).not.toContain('vetoed');
      },
    ),
  );
});
