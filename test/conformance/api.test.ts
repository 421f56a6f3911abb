/** Orchestrator's API answers as the recordings of the real one do. */
import { describe, expect, test } from 'vitest';
import { Lab } from '../../lab/orchestrator/lab/lab.ts';
import type { Orchestrator } from '../../lab/orchestrator/lab/orchestrator.ts';
import { playsMs, underOneLeader } from '../../lab/orchestrator/lab/steady.ts';
import { sleep, until } from '../../lab/orchestrator/lab/wait.ts';
import { shapeAsIn, steady } from './normal.ts';
import { settled } from './raft.ts';
import { recording, type Step } from './recordings.ts';

const minute = 60_000;

/** Endpoints of the recording that nobody in this project asks for; the stand-in does not have them. */
const notYet = /^\/api\/(submit-masters-to-kv-stores|recover-lite)/;

/** What an answer says, without what varies between two honest runs, and without fields that the recorded one lacks. */
const told = (json: unknown, recorded: unknown): unknown => {
  const answer = json as { Code?: string; Message?: string } | null;
  if (typeof json === 'string') return steady(json, {}).replace(/127\.0\.0\.\d:10008/, 'NODE');
  if (answer && typeof answer === 'object' && 'Code' in answer)
    return [answer.Code, steady(answer.Message ?? '', {})];
  return shapeAsIn(recorded, json);
};

const compare = async (node: Orchestrator, step: Step, path: string): Promise<string[]> => {
  const got = await node.api(path.replace('/api/', ''), { method: step.method ?? 'GET' });
  const wanted = [step.status, 'json' in step ? told(step.json, step.json) : step.text];
  const seen = [got.status, 'json' in step ? told(got.json, step.json) : got.text];
  return JSON.stringify(seen) === JSON.stringify(wanted)
    ? []
    : [`${path}\n  recorded ${JSON.stringify(wanted)}\n  answered ${JSON.stringify(seen)}`];
};

describe.concurrent('the API', () => {
  test('raft-endpoints: on the leader and on a follower', { timeout: playsMs }, async () => {
    await underOneLeader(async (lab) => {
      await Promise.all([lab.startNodes(3), lab.startDatabases(3)]);
      await settled(lab, lab.nodes, '1,2,3');
      const leader = await lab.leader();
      await lab.discover(leader);
      const follower = lab.nodes.find((n) => n !== leader) ?? leader;
      const made = recording('raft-endpoints');
      const differences: string[] = [];
      let compared = 0;
      for (const step of made.steps) {
        // What follows depends on moments: a forgotten replica that comes back, a stopped one, takeovers (replayed elsewhere).
        if (step.action?.startsWith('replica 127.0.0.3: forget')) break;
        if (!step.path?.startsWith('/api/') || notYet.test(step.path)) continue;
        const node = step.node === '127.0.0.2:3000' ? leader : follower;
        differences.push(...(await compare(node, step, step.path)));
        compared += 1;
      }
      expect(differences.join('\n')).toBe('');
      expect(compared).toBeGreaterThan(100);
    });
  });

  test('keeps a promotion rule for a server that it has not seen yet', { timeout: 3 * minute }, async () => {
    await using lab = await Lab.open();
    await Promise.all([lab.startNodes(1), lab.startDatabases(2)]);
    const leader = await lab.leader();
    expect(await leader.api('register-candidate/127.0.0.2/3306/must_not')).toMatchObject({ status: 200 });
    await lab.discover(leader);
    expect(await leader.json('instance/127.0.0.2/3306')).toMatchObject({ PromotionRule: 'must_not' });
  });

  test('master-api: a master that is closed is no writable master, and no failure', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    await Promise.all([lab.startNodes(1), lab.startDatabases(3)]);
    const leader = await lab.leader();
    await lab.discover(leader);
    await lab.database(1).run('set global read_only=1');
    await sleep(3500);
    expect((await leader.api('masters')).text).toBe('null');
    expect(await leader.json('master/main')).toMatchObject({
      Key: { Hostname: '127.0.0.1' },
      ReadOnly: true,
    });
    const analysis = await leader.json<{ Details: { Analysis: string; StructureAnalysis: string[] }[] }>(
      'replication-analysis',
    );
    expect(analysis?.Details.map((a) => [a.Analysis, a.StructureAnalysis])).toEqual([
      ['NoProblem', ['NoWriteableMasterStructureWarning']],
    ]);
    expect(await leader.json('audit-recovery')).toEqual([]);
  });

  test('master-api: an empty database beside a living master learns everything from one replica', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    await Promise.all([lab.startNodes(1), lab.startDatabases(3)]);
    const leader = await lab.leader();
    expect(await leader.api('discover/127.0.0.2/3306')).toMatchObject({ status: 200 });
    await sleep(5000);
    expect(await leader.json<unknown[]>('cluster/main')).toHaveLength(3);
  });

  test('discover: every member reads a new server at once, not with its next polling', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    await Promise.all([lab.startNodes(3, { InstancePollSeconds: 60 }), lab.startDatabases(1)]);
    const leader = await lab.leader();
    await leader.api('discover/127.0.0.1/3306');
    await sleep(1500);
    await lab.database(1).kill();
    await leader.kill();
    // The others pass questions on to whoever leads: only its successor answers from its own readings.
    const next = await lab.leader();
    expect(await next.json<unknown[]>('all-instances')).toHaveLength(1);
  });

  test('hooks-api-timeline-during-failover: what each endpoint shows while hooks run', {
    timeout: playsMs,
  }, async () => {
    await underOneLeader(async (lab) => {
      const hook = `${lab.dir}/hook`;
      const slow = {
        OnFailureDetectionProcesses: [`${hook} OnFailureDetectionProcesses`],
        PreFailoverProcesses: [`${hook} PreFailoverProcesses`],
      };
      const late = {
        PostMasterFailoverProcesses: [`${hook} PostMasterFailoverProcesses`],
        PostFailoverProcesses: [`${hook} PostFailoverProcesses`],
      };
      for (const name of Object.keys({ ...slow, ...late })) await lab.behave(name, { sleep: 1.5 });
      await Promise.all([lab.startNodes(2, { ...slow, ...late }), lab.startDatabases(3)]);
      const leader = await lab.leader();
      await lab.discover(leader);
      await sleep(1500);
      await lab.database(1).kill();
      await lab.waitForHook('PreFailoverProcesses');
      await sleep(400);
      expect(await leader.json<unknown[]>('active-cluster-recovery/127.0.0.1:3306')).toHaveLength(1);
      expect(await leader.json('active-cluster-recovery/main')).toEqual([]);
      await until('the failover itself is listed as blocked', 4, async () => {
        const rows = await leader.json<{ BlockingRecoveryId: number }[]>('blocked-recoveries');
        return rows?.[0]?.BlockingRecoveryId === 1;
      });
      await lab.waitForHook('PostMasterFailoverProcesses');
      expect(await leader.json('active-cluster-recovery/127.0.0.1:3306')).toEqual([]);
      await lab.waitForHook('PostFailoverProcesses');
      await sleep(2500);
      const clusters = await leader.json<{ ClusterAlias: string; CountInstances: number }[]>('clusters-info');
      expect(clusters?.map((c) => [c.ClusterAlias, c.CountInstances])).toEqual(
        expect.arrayContaining([
          ['127.0.0.1:3306', 1],
          ['main', 2],
        ]),
      );
    });
  });
});
