/**
 * Instances are taken away, the primary included, while those in their place only start: lifecycle hooks hold both until no
 * vote is missed and the writes have moved, once.
 */
import { afterEach, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { faultsIn } from '../../../lab/client/books.ts';
import { closeBooks, openLedger } from '../../../lab/client/ledger.ts';
import { outageOf } from '../../../lab/client/pauses.ts';
import { type Cluster, formedCluster, withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import { agent, untilConverged } from '../../../lab/cluster/look.ts';
import {
  enter,
  hurriedReplacingYaml,
  launch,
  layNewcomer,
  replacingYaml,
  terminate,
  untilAllVote,
  untilListed,
  votersOf,
} from '../../../lab/cluster/replace.ts';
import { primaryHostOf, settledCluster, untilStreamed } from '../../../lab/cluster/standing.ts';

let cluster: Cluster | undefined;

afterEach(async () => {
  await cluster?.down();
  cluster = undefined;
}, 120_000);

/**
 * The group takes these away and launches as many: at the same moment, or first as in an instance refresh. Answers the size of
 * each list of voters.
 */
const replace = async (
  all: Cluster,
  old: readonly Host[],
  yaml: string,
  launchesFirst = false,
): Promise<readonly number[]> => {
  const started = Date.now();
  const launched = await Promise.all(old.map((_, i) => layNewcomer(all, 4 + i, yaml)));
  const present = [...all.hosts.filter((host) => !old.includes(host)), ...launched];
  await Promise.all(launched.map((host) => launch(all, host)));
  const ledger = await openLedger({ bed: all.bed, hosts: [...all.hosts, ...launched] });
  const entering = Promise.all(launched.map((host) => enter(all, host)));
  if (launchesFirst) await entering;
  await Promise.all([...old.map((host) => terminate(all, host)), entering]);
  if (yaml.includes('profile: orchestrator')) await untilAllVote(all, present);
  else await untilListed(all, present);
  await untilConverged(present);
  const notes = await ledger.stop();
  const writer = await primaryHostOf(present);
  if (launchesFirst) expect(launched.map(({ name }) => name)).toContain(writer.name);
  await untilStreamed(present, 'after they were replaced');
  const seconds = Math.round((Date.now() - started) / 1_000);
  console.log(
    `${old.length} replaced after ${seconds} s; ${outageOf(notes.rows)} ms without an acknowledged row`,
  );
  expect(faultsIn(await closeBooks(notes, writer, present))).toEqual([]);
  const { stdout } = await agent(writer, 'failovers');
  expect(stdout).toContain('epoch 2');
  expect(stdout).not.toContain('epoch 3');
  await all.aws.assertNoUnknownActions();
  return (await votersOf(all)).map((list) => list.length);
};

it("a refresh that begins with the primary's host moves the writes to the new one, and loses no row", async () => {
  cluster = await settledCluster({ name: 'replaced', yamlAtBoot: hurriedReplacingYaml });
  expect(await replace(cluster, [await primaryHostOf(cluster.hosts)], hurriedReplacingYaml, true)).toEqual([
    3, 4, 3,
  ]);
}, 900_000);

it('replaces all hosts of MySQL at once, and loses no row that was acknowledged', async () => {
  cluster = await settledCluster({ name: 'mysql-replaced', server: 'mysql', yamlAtBoot: replacingYaml });
  expect(await replace(cluster, cluster.hosts, replacingYaml)).toEqual([3, 2, 3, 2, 3, 2, 3]);
}, 1_200_000);

it("replaces the primary's host without Orchestrator", async () => {
  const yaml = withoutOrchestrator(hurriedReplacingYaml);
  cluster = await formedCluster({ name: 'agents-replaced', yamlAtBoot: yaml });
  await untilConverged(cluster.hosts);
  expect(await replace(cluster, [await primaryHostOf(cluster.hosts)], yaml, true)).toEqual([3, 4, 3]);
}, 900_000);
