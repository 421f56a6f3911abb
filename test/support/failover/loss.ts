/**
 * Losses on real hosts, one after another on one cluster: each begins with a whole cluster under load and ends with what
 * must hold after every loss. After one that failed, the cluster is laid again.
 */
import { expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import {
  describeSeen,
  faultsOf,
  type Load,
  type LoadOptions,
  type Seen,
  startLoad,
} from '../../../lab/client/load.ts';
import {
  agentYaml,
  type Cluster,
  type ClusterOptions,
  formedCluster,
  withOrchestratorFirst,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { sentenceOf, statusOf, until, untilConverged } from '../../../lab/cluster/look.ts';
import { copyPrograms } from '../../../lab/cluster/next.ts';
import { topEpoch } from '../../../lab/cluster/record.ts';
import { primaryHostOf, untilTopologyIs } from '../../../lab/cluster/standing.ts';
import { timelineOf } from '../../../lab/cluster/timeline.ts';
import type { TimelineEntry } from '../../../src/operations/history/timeline.ts';
import { untilAgreed } from './agreement.ts';

const toldFile = '/var/lib/told';

/**
 * With everything that follows from an epoch: tags, and an action, which would fail outside of its sandbox. Orchestrator
 * looks often, so that a death and the end of it are soon seen.
 */
const yamlAtBoot = agentYaml
  .replace(
    'profile: mysql\n',
    `profile: mysql
    options:
      tags: true
      actions:
        - { name: told, argv: [/bin/sh, -c, '! touch /usr/told 2>/dev/null && echo "$HOSTKEEL_KEY" >> ${toldFile} && sync ${toldFile}'] }
`,
  )
  .replace('profile: orchestrator\n', 'profile: orchestrator\n    options: { poll_seconds: 1 }\n');

export interface Loss {
  readonly cluster: Cluster;
  readonly load: Load;
  /** Who writes when it begins, and in which epoch. */
  readonly before: Host;
  readonly epoch: number;
  readonly others: readonly Host[];
}

export interface Ended extends Seen {
  readonly epoch: number;
}

/** What was told before this epoch says nothing of it. */
const isBack = async (host: Host, epoch: number): Promise<boolean> => {
  const status = await statusOf(host);
  return status?.roles.epoch === epoch && status.converged;
};

const untilBack = ({ hosts, aws }: Cluster): Promise<void> =>
  until(
    'all are converged in the highest epoch',
    async () => {
      const { epoch } = await topEpoch(aws);
      return (await Promise.all(hosts.map((h) => isBack(h, epoch)))).every(Boolean);
    },
    async () => (await Promise.all(hosts.map(async (h) => `${h.name}: ${await sentenceOf(h)}`))).join('; '),
    120_000,
  );

/**
 * What is reported besides where Orchestrator recovered a dead primary. Left to chance are the hook of the detection, which
 * comes up to twice or not at all, and who ends the downtime: after a minute Orchestrator does so itself.
 */
export const recovered = ['lost', 'hook post-master', 'hook post', 'acknowledge'] as const;

/** Where nothing but its lease proved that the lost primary was fenced. */
export const recoveredAfterFence = [...recovered, 'fence wait'] as const;

/** Each is a cause of the next. */
const causes = ['claimed', 'acknowledged by a majority', 'fence wait', 'opened', 'open'];

/** An effect may name whom it is about. */
const isTold = (told: readonly TimelineEntry[], step: string): boolean =>
  told.some(({ what }) => what === step || what.startsWith(`${step} `));

/** From the first sign to the last effect, as another host than the primary's reports it; hooks, as the one where they ran. */
const expectWholeStory = async (
  { before, cluster }: Loss,
  { writer, epoch }: Ended,
  besides: readonly string[],
): Promise<void> => {
  const asked = cluster.hosts.find((h) => h !== writer) ?? writer;
  // Who writes again has its tag.
  const tags = writer === before ? [] : [before, writer].map((h) => `tag ${h.instanceId}`);
  const always = ['claimed', 'acknowledged by a majority', 'opened', 'open', ...tags, 'action told'];
  // The agents may go first, and on a busy machine Orchestrator may be so late that they elect.
  const { elected } = await topEpoch(cluster.aws);
  const steps = [...always, ...besides.filter((step) => elected === undefined || step === 'fence wait')];
  let told: readonly TimelineEntry[] = [];
  let hooks: readonly TimelineEntry[] = [];
  await until(
    `${asked.name} tells of ${steps.join(', ')}`,
    async () => {
      const all = await Promise.all(cluster.hosts.map((host) => timelineOf(host, epoch)));
      told = all[cluster.hosts.indexOf(asked)] ?? [];
      hooks = all.flat().filter(({ what }) => what.startsWith('hook '));
      return steps.every((step) => isTold(step.startsWith('hook ') ? hooks : told, step));
    },
    async () => [...told, ...hooks].map(({ what }) => what).join(', '),
  );
  expect(told.find((entry) => entry.what === 'opened')?.detail).toMatch(/: the previous primary.* fenced/);
  const order = told.map(({ what }) => what).filter((what) => causes.includes(what));
  if (besides.includes('fence wait')) expect(order).toEqual(causes);
  // At least once for each epoch, by the new primary.
  expect(await writer.readFile(toldFile)).toMatch(new RegExp(`^orders/[^/]+/${epoch}$`, 'm'));
};

export interface LossesOptions extends Pick<ClusterOptions, 'name' | 'dist'> {
  /** `failover: agents`. */
  readonly byAgents?: boolean;
  /** `failover_first: orchestrator`. */
  readonly orchestratorFirst?: boolean;
  /** What each host of a new cluster needs besides. */
  readonly prepare?: (host: Host) => Promise<void>;
}

export class Losses {
  readonly #options: LossesOptions;
  #cluster: Cluster | undefined;
  #isUnderWay = false;

  constructor(options: LossesOptions) {
    this.#options = options;
  }

  /** Booted and whole, as every Orchestrator sees it. */
  async whole(): Promise<Cluster> {
    this.#cluster ??= await this.#lay();
    await untilConverged(this.#cluster.hosts);
    await this.#untilWatched(this.#cluster, await primaryHostOf(this.#cluster.hosts));
    return this.#cluster;
  }

  async #untilWatched(cluster: Cluster, writer: Host): Promise<void> {
    if (this.#options.byAgents !== true) await untilTopologyIs(cluster, writer);
  }

  async #lay(): Promise<Cluster> {
    const { name, dist, prepare, byAgents, orchestratorFirst } = this.#options;
    const yaml = orchestratorFirst ? withOrchestratorFirst(yamlAtBoot) : yamlAtBoot;
    // Other programs come after the formation, so that all share one saved cluster.
    const install = async (host: Host): Promise<void> => {
      if (dist !== undefined) copyPrograms(host, dist);
    };
    const cluster = await formedCluster({
      name,
      yamlAtBoot: byAgents ? withoutOrchestrator(yaml) : yaml,
      prepare: install,
    });
    this.#cluster = cluster;
    await untilConverged(cluster.hosts);
    if (prepare !== undefined) await Promise.all(cluster.hosts.map(prepare));
    return cluster;
  }

  async down(): Promise<void> {
    const cluster = this.#cluster;
    this.#cluster = undefined;
    await cluster?.down();
  }

  /** Resolves once the primary acknowledges rows; on a new cluster when the loss before this one did not end well. */
  async begin(options: LoadOptions = {}): Promise<Loss> {
    if (this.#isUnderWay) await this.down();
    this.#isUnderWay = true;
    const cluster = await this.whole();
    const load = await startLoad(cluster, options);
    const { epoch } = await topEpoch(cluster.aws);
    const before = load.writer;
    return { cluster, load, before, epoch, others: cluster.hosts.filter((h) => h !== before) };
  }

  /**
   * Everybody is back by itself, one server writes and everybody tells so, at no instant there were two, and every server has
   * every acknowledged row. `besides`: what this loss adds to the story of every new epoch.
   */
  async end(what: string, loss: Loss, besides: readonly string[] = []): Promise<Ended> {
    const { cluster, load } = loss;
    await untilBack(cluster);
    const seen = await load.stop(cluster.hosts);
    const { epoch } = await topEpoch(cluster.aws);
    const ended: Ended = { ...seen, epoch };
    console.log(describeSeen(what, seen));
    expect(faultsOf(seen)).toEqual([]);
    await untilAgreed(cluster, seen.writer);
    await this.#untilWatched(cluster, seen.writer);
    if (epoch > loss.epoch) await expectWholeStory(loss, ended, besides);
    await cluster.aws.assertNoUnknownActions();
    this.#isUnderWay = false;
    return ended;
  }
}
