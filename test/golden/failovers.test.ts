import { it } from 'vitest';
import { failoversJson, failoversText, groupFailovers } from '../../src/operations/history/failovers.ts';
import { epochs, first, hooks, second } from '../unit/status/reports/failover-sample.ts';
import { expectGolden } from './golden.ts';

it('a failover from its first sign to its last effect is that of the golden files', () => {
  const verdict = {
    kind: 'nothing-lost',
    because: 'the successor has all that the replicas had received',
    saved: {
      instance: 'i-1',
      file: '/var/lib/hostkeel/unacknowledged/mysql-epoch-1-s1.sql',
      transactions: '0-1-10 to 0-1-12 (3 transactions)',
    },
  } as const;
  const known = epochs({ epochs: [first, { ...second, verdict }] });
  const failovers = groupFailovers(hooks, known.epochs);
  expectGolden('failovers', 0, 'txt', `${failoversText(failovers, known)}\n`);
  expectGolden('failovers', 0, 'json', `${JSON.stringify(failoversJson(failovers, known), null, 2)}\n`);
});
