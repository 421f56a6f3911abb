/** What the real 3.2.6-20 does while something hangs. No recording shows it: it was looked for by hand. */
import { describe, expect, test } from 'vitest';
import { Lab } from '../../lab/orchestrator/lab/lab.ts';
import { playsMs, underOneLeader } from '../../lab/orchestrator/lab/steady.ts';
import { until } from '../../lab/orchestrator/lab/wait.ts';

const minute = 60_000;

describe.concurrent('while something hangs', () => {
  test('a follower waits 5 s for the leader, who goes on', { timeout: playsMs }, async () => {
    await underOneLeader(async (lab) => {
      const hooks = {
        PreGracefulTakeoverProcesses: [`${lab.dir}/hook PreGracefulTakeoverProcesses`],
        PostGracefulTakeoverProcesses: [`${lab.dir}/hook PostGracefulTakeoverProcesses`],
      };
      await lab.behave('PreGracefulTakeoverProcesses', { sleep: 7 });
      await Promise.all([lab.startNodes(2, hooks), lab.startDatabases(2)]);
      const leader = await lab.leader();
      await lab.discover(leader);
      const follower = lab.nodes.find((n) => n !== leader);
      const began = Date.now();
      const answer = await follower?.api('graceful-master-takeover-auto/main/127.0.0.2/3306');
      expect(answer).toMatchObject({ status: 502, text: '' });
      expect(Date.now() - began).toBeLessThan(7000);
      await lab.waitForHook('PostGracefulTakeoverProcesses');
      // Nobody told the demoted master how often to try again, so it has the default.
      const [demoted] = await lab.database(1).sql('show slave status');
      expect(demoted).toMatchObject({ Master_Host: '127.0.0.2', Connect_Retry: 60 });
    });
  });

  test('the last check of a silent master stays valid, though the analysis knows better', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    // A check that hangs may do so for long.
    await Promise.all([lab.startNodes(1, { MySQLDiscoveryReadTimeoutSeconds: 25 }), lab.startDatabases(3)]);
    const leader = await lab.leader();
    await lab.discover(leader);
    lab.database(1).freeze();
    await until('the master is found dead', 20, async () => {
      const analysis = await leader.json<{ Details: { Analysis: string }[] }>('replication-analysis');
      return analysis?.Details.some((a) => a.Analysis === 'DeadMaster');
    });
    expect(await leader.json('instance/127.0.0.1/3306')).toMatchObject({ IsLastCheckValid: true });
  });
});
