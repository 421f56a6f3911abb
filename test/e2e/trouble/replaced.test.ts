/**
 * All three instances with MySQL are taken away at once, the writer included, while those in their place only start: lifecycle
 * hooks hold both until no vote is missed and the writes have moved, once, to a new one.
 */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { lossesOf, numbersOn, outageOf, startClient } from '../../support/client/client.ts';
import type { Cluster } from '../../support/cluster/cluster.ts';
import { agent, untilConverged } from '../../support/cluster/look.ts';
import {
  enter,
  launch,
  layNewcomer,
  replacingYaml,
  terminate,
  untilAllVote,
  votersOf,
} from '../../support/cluster/replace.ts';
import { settledCluster, untilStreamed, writerOf } from '../../support/cluster/standing.ts';

let cluster: Cluster;

beforeAll(async () => {
  cluster = await settledCluster({ name: 'mysql-replaced', server: 'mysql', yamlAtBoot: replacingYaml });
}, 600_000);

afterAll(async () => {
  await cluster?.down();
}, 120_000);

it('replaces all hosts at once, the writer included, and loses no row that was acknowledged', async () => {
  const started = Date.now();
  const took: string[] = [];
  const done = (what: string): void =>
    void took.push(`${what} ${((Date.now() - started) / 1_000).toFixed(1)} s`);
  const old = cluster.hosts;
  const launched = await Promise.all([4, 5, 6].map((number) => layNewcomer(cluster, number)));
  await Promise.all(launched.map((host) => launch(cluster, host)));
  const client = await startClient({ bed: cluster.bed, hosts: [...old, ...launched] });
  await Promise.all([
    ...old.map((host) => terminate(cluster, host)),
    ...launched.map((host) => enter(cluster, host)),
  ]);
  done('old ones gone and new ones in service after');
  await untilAllVote(cluster, launched);
  await untilConverged(launched);
  done('converged after');
  const rows = await client.stop();
  const writer = await writerOf(launched);
  await untilStreamed(launched, 'after all were replaced');
  console.log(`${took.join(', ')}; ${outageOf(rows)} ms without an acknowledged row`);
  expect(lossesOf(rows, writer, await numbersOn(writer))).toEqual({ ofNew: [], ofOld: [] });
  expect((await votersOf(cluster)).map((list) => list.length)).toEqual([3, 2, 3, 2, 3, 2, 3]);
  const { stdout } = await agent(writer, 'failovers');
  expect(stdout).toContain('epoch 2');
  expect(stdout).not.toContain('epoch 3');
  await cluster.aws.assertNoUnknownActions();
}, 900_000);
