/** A cluster whose role store is DynamoDB moves and loses its primary, whose lease the table renews too. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../lab/client/load.ts';
import {
  agentYaml,
  hurried,
  layCluster,
  postgresqlYaml,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { untilAnswered } from '../../../lab/cluster/look.ts';
import { signalServer } from '../../../lab/cluster/server.ts';
import { cluster, shareCluster } from '../../../lab/cluster/shared.ts';
import { rolesOf } from '../../support/postgresql/cluster.ts';

const yamls = { mariadb: withoutOrchestrator(agentYaml), postgresql: postgresqlYaml };

/** Runs `trouble` under load, and returns who was the primary before and after it. */
const through = async (
  what: string,
  trouble: (primary: Host, others: readonly Host[], load: Load) => Promise<unknown>,
): Promise<readonly [before: Host, after: Host]> => {
  const [primary, ...others] = await rolesOf(cluster.hosts);
  await untilAnswered(primary, ['status'], 0, 'would be survived.');
  const load = await startLoad(cluster, { idle: false, watchMs: 250 });
  await trouble(primary, others, load);
  await load.untilAcknowledged(Date.now() + 500, cluster.hosts);
  const [after] = await rolesOf(cluster.hosts);
  const seen = await load.stop(cluster.hosts);
  console.log(describeSeen(what, seen));
  expect(faultsOf(seen)).toEqual([]);
  return [primary, after];
};

const cutOff = (primary: Host, others: readonly Host[]): Promise<unknown> =>
  cluster.bed.partition(
    [primary.name],
    others.map(({ name }) => name),
  );

describe.each(['mariadb', 'postgresql'] as const)('%s', { timeout: 300_000 }, (server) => {
  shareCluster(async () => {
    const yaml = hurried(yamls[server].replace('provider: ssm', 'provider: dynamodb'));
    const laid = await layCluster({ name: 'dynamodb', server, yaml });
    await laid.aws.world.createTable('hostkeel');
    await laid.bed.bootAll();
    return laid;
  });

  it('switches over, and keeps nothing in SSM', async () => {
    const [before, after] = await through('switchover', (primary) =>
      primary.run(['agent', 'switchover', '--yes']),
    );
    expect(after).not.toBe(before);
    expect(await cluster.aws.world.parameters('/hostkeel')).toEqual({});
  });

  it('survives a killed server', async () => {
    await through('server killed', (primary) => signalServer(primary, 'KILL'));
  });

  it('replaces a host that loses power', async () => {
    const [before, after] = await through('power off', async (primary, others, load) => {
      await primary.pullPlug();
      await load.untilAcknowledged(Date.now(), others);
      await primary.boot();
    });
    expect(after).not.toBe(before);
  });

  it('keeps its primary through a pause of the network of 2 s', async () => {
    const [before, after] = await through('a pause', async (primary, others) => {
      await cutOff(primary, others);
      await sleep(2_000);
      await cluster.bed.heal();
    });
    expect(after).toBe(before);
  });

  it('fences a primary that reaches only the table, once that has the next claim', async () => {
    const [before] = await through('cut off from the voters', async (primary, others, load) => {
      await cutOff(primary, others);
      await load.untilAcknowledged(Date.now(), others);
      await cluster.bed.heal();
    });
    expect(await before.journal('hostkeel.service')).toMatch(/was fenced.*the role store has writer\//);
  });
});
