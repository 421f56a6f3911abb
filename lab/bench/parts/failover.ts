/** Where the time of a failover goes, what it asks of AWS, and how long Orchestrator takes without us. */
import { step } from '../../bed/index.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { countsOf, countTable } from '../calls.ts';
import { crash, type Loss, type Lost, measurePrimaryLoss, powerOff } from '../losses.ts';
import { median, pairwise } from '../measure.ts';
import { type AloneRun, hasOrchestrator, orchestratorAlone } from '../orchestrator-alone.ts';
import type { Budget, Options, Part, Result } from '../part.ts';
import { phaseTable, reasonsOf, secondsBetween } from '../phases.ts';
import { watchPrimary } from '../primary.ts';
import { spreadCells, spreadHead } from '../spread.ts';
import { tableOf } from '../table.ts';

const lossText = (loss: Loss, runs: readonly Lost[]): string => {
  const moments = runs.map((r) => r.moments);
  return `### ${loss.name}\n\nRuns: ${runs.length}.\n\n${phaseTable(moments)}\n\nThe new primary became writable because: ${reasonsOf(moments)}.`;
};

const outageBudget = (runs: readonly Lost[]): Budget => ({
  what: 'power-off: loss → `/primary` 200, the median',
  measured: median(runs.map((r) => secondsBetween(r.moments, 'lost', 'primary') ?? Number.NaN)),
  allowed: 15,
  unit: 's',
});

const callsText = (crashes: readonly Lost[], powers: readonly Lost[]): string => {
  const whole = (runs: readonly Lost[]): string => median(runs.map((r) => r.wholeSeconds)).toFixed(0);
  const column = (head: string, runs: readonly Lost[], pick: (r: Lost) => Lost['callsToWhole']) => ({
    head,
    counts: countsOf(runs.flatMap(pick)),
    scale: 1 / runs.length,
  });
  const columns = [
    column('crash → `/primary`', crashes, (r) => r.callsToPrimary),
    column('crash → all converged', crashes, (r) => r.callsToWhole),
    column('power-off → `/primary`', powers, (r) => r.callsToPrimary),
    column('power-off → all converged', powers, (r) => r.callsToWhole),
  ];
  return `### Calls to AWS per failover\n\nOf all three hosts together, the mean of the runs, those of rest included. All had converged ${whole(crashes)} s after a crash and ${whole(powers)} s after a power-off (the median).\n\n${countTable(columns)}`;
};

const aloneText = (runs: readonly AloneRun[], crashes: readonly Lost[]): string => {
  const head =
    '### Orchestrator alone\n\nPromotion by Orchestrator itself, hooks that do nothing, mysqld killed; in turn with the crashes above.';
  if (runs.length === 0)
    return `${head} Not available here: \`ORCHESTRATOR_BIN\` names no real Orchestrator.`;
  const opens = runs.map((r) => r.open);
  const own = crashes.map((r) => secondsBetween(r.moments, 'lost', 'primary') ?? Number.NaN);
  const rows = [
    ['loss → last Post hook', ...spreadCells(runs.map((r) => r.lastPost))],
    ['**loss → a replica is writable**', ...spreadCells(opens)],
  ];
  return `${head}\n\n${tableOf(['s', ...spreadHead], rows)}\n\nOf that, our crashes took ${pairwise(own, opens).toFixed(2)} × until \`/primary\`.`;
};

const measure = async (cluster: Cluster, { failovers }: Options): Promise<readonly Result[]> => {
  const crashes: Lost[] = [];
  const powers: Lost[] = [];
  const alone: AloneRun[] = [];
  const options = { failover_first: 'orchestrator' };
  for (const host of cluster.hosts) {
    await host.writeFile(
      '/etc/hostkeel/conf.d/order.yaml',
      JSON.stringify({ services: { mysql: { options } } }),
    );
    await host.run(['systemctl', 'reload', 'hostkeel']);
  }
  const watch = await watchPrimary(cluster);
  try {
    for (let i = 1; i <= failovers; i += 1) {
      const nth = `${i} of ${failovers}`;
      crashes.push(await step(`crash ${nth}`, () => measurePrimaryLoss(cluster, crash, watch)));
      if (hasOrchestrator()) alone.push(await step(`Orchestrator alone ${nth}`, orchestratorAlone));
      powers.push(await step(`power-off ${nth}`, () => measurePrimaryLoss(cluster, powerOff, watch)));
    }
  } finally {
    await watch.stop();
  }
  return [
    { text: lossText(crash, crashes), budgets: [] },
    { text: lossText(powerOff, powers), budgets: [outageBudget(powers)] },
    { text: aloneText(alone, crashes), budgets: [] },
    { text: callsText(crashes, powers), budgets: [] },
  ];
};

export const failover: Part = {
  name: 'failover',
  title: 'Failover',
  about: `A group of three on one machine, MariaDB and ${hasOrchestrator() ? 'the real Orchestrator' : 'the stand-in for Orchestrator'}, \`failover_first: orchestrator\`. Hooks, claim and activation are the instants that \`agent failovers\` shows; \`/primary\` is polled every 20 ms from outside. An instant may come before the one above it: the claim waits for Orchestrator's record of the recovery, not for its hooks.`,
  grouped: measure,
};
