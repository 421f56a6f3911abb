/** One cluster that has formed: it is left alone, takes a new setting, and shows what the demo shows. */
import { shareCluster } from '../../support/cluster/shared.ts';
import { settledCluster } from '../../support/cluster/standing.ts';

shareCluster(() => settledCluster({ name: 'formed' }));

await import('./scenarios/steady.ts');
await import('./scenarios/governor.ts');
await import('./scenarios/demo.ts');
