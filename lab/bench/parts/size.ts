/** Whether a failover takes longer with more data: one part for each server, and one for Patroni. */
import { orchestratorName } from '../orchestrator-alone.ts';
import type { Part } from '../part.ts';
import { type Contender, contenders, memoryMb } from '../size/contenders.ts';
import { warmSeconds } from '../size/events.ts';
import { gp3, resultOf } from '../size/results.ts';
import { measureSizes } from '../size/run.ts';
import { rate, threads } from '../size/sysbench.ts';

const method = `\`npm run bench -- size --gb 0.5,5 --failovers N\` measures this section and the next four, and then the rates of copies, backups and restores. \`size-mariadb\`, \`size-orchestrator\`, \`size-mysql\`,
\`size-postgresql\` and \`size-patroni\` measure one each. 5 GB need 30 GB of the machine's disk. Times are medians. A partition, a copy
and the events at smaller sizes run once.

- **The cluster** is new and lossless, without Orchestrator. A host has ${memoryMb / 1_024} GiB of memory, and its server 128 MiB of buffers. The role store has
  [the delays of AWS](#time-without-commits).
- **Each data disk** is limited to ${gp3.bytesPerSecond / 1e6} MB/s and ${gp3.iops} operations a second. Unlike gp3, it has these for reads and again for writes, and adds no latency.
- **The load** is sysbench's \`oltp_write_only\` on one table of wide rows, chosen uniformly: ${threads} threads, ${rate} transactions a second. It begins
  ${warmSeconds} s before each event, and follows the primary.
- **The gap** is the longest time between two acknowledged inserts of three other clients, which ask the servers who takes writes.
- **A partition** parts the primary from the other hosts, but not from the clients. It ends, and the power returns, once another host commits.
- **Until "would be survived"** by the primary's status, and **whole again** with a new row on all three servers, count from that end, or
  from the crash or the switchover's command.
- **The copy** is \`agent rebuild --discard\` without load, which fills a replica as a new host without a backup is filled. Its time runs from the
  command until the replica has a new row. **Memory** is the agent's RSS after each event.`;

const aboutOf = (contender: Contender): string => {
  if (contender === contenders[0]) return method;
  const same = 'Measured as [MariaDB](#more-data-mariadb) is.';
  if (contender.name === 'orchestrator') return `${same} Its hosts run ${orchestratorName()}.`;
  if (contender.survives !== undefined) return same;
  return `${same} It has PostgreSQL's data and its [shortest timings](#postgresql-against-patroni), and no forecast. The copy is \`patronictl reinit\`, and the memory includes etcd's.`;
};

export const sizes: readonly Part[] = contenders.map((contender) => ({
  name: `size-${contender.name}`,
  title: `More data: ${contender.title}`,
  about: aboutOf(contender),
  here: async (options) => {
    const result = resultOf(await measureSizes(contender, options), options.failovers, contender.targets);
    // The budgets are the agents'.
    return [contender.survives === undefined ? { ...result, budgets: [] } : result];
  },
}));
