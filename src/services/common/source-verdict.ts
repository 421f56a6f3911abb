/** The check `source` of a standby's primary, for any database. Pure. */
import { maxLagSeconds } from '../../model/verdict.ts';
import { type CheckVerdict, defineCheck } from './check-verdict.ts';

export const sourceCheck = defineCheck(
  'source',
  'member',
  `at most ${maxLagSeconds} s behind the source`,
  'that the tables are equal',
);

export const sourceLagVerdict = (host: string, lagSeconds: number): CheckVerdict => ({
  ...sourceCheck(
    lagSeconds > maxLagSeconds ? 'degraded' : 'pass',
    `${lagSeconds} s`,
    `it replicates from ${host}`,
  ),
  measure: { name: 'source_lag_seconds', help: 'How far a standby is behind its source.', value: lagSeconds },
});
