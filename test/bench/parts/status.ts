/** `agent status` on a primary under load, also while the other hosts and AWS are silent. */
import { startLoad } from '../../support/client/load.ts';
import { agent, untilConverged } from '../../support/cluster/look.ts';
import { writerOf } from '../../support/cluster/standing.ts';
import { agentNode, compareIn } from '../lab.ts';
import { type Contender, comparisonTable } from '../measure.ts';
import type { Part, Result } from '../part.ts';

const bare: Contender = { name: 'bare Node, `node -e 0`', argv: [agentNode, '-e', '0'] };
const asking: Contender = { name: '`agent status`', argv: ['agent', 'status'], accept: [0, 1, 3] };

const resultOf = (title: string, rows: Awaited<ReturnType<typeof compareIn>>): Result => ({
  text: `### ${title}\n\n${comparisonTable(rows)}`,
  budgets: [
    {
      what: `status, ${title.toLowerCase()}`,
      measured: rows[1]?.wallMs ?? Number.NaN,
      allowed: 300,
      unit: 'ms',
    },
  ],
});

export const status: Part = {
  name: 'status',
  title: 'A look at the cluster',
  about: 'The whole command, from the start of its process. All three hosts share the machine.',
  grouped: async (cluster, { rounds }) => {
    const primary = await writerOf(cluster.hosts);
    const [replica = primary, ...others] = cluster.hosts.filter((host) => host !== primary);
    const load = await startLoad(cluster);
    const busy = await compareIn(primary, [bare, asking], rounds).finally(() => load.stop());
    await cluster.bed.partition([replica.name], [primary.name, ...others.map(({ name }) => name), 'bridge']);
    // The first look waits a second for those who answered the last time.
    await agent(replica, 'status');
    const alone = await compareIn(replica, [bare, asking], rounds).finally(() => cluster.bed.heal());
    await untilConverged(cluster.hosts);
    return [
      resultOf('On the primary, while a client writes', busy),
      resultOf('On a host that reaches nobody', alone),
    ];
  },
};
