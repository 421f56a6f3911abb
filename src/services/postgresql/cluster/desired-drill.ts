/** Stage `<service>/drill`: the primary removes the table and the account of a live drill that has ended. Pure. */
import { postgresqlLedgerSql } from '../../../model/drill-ledger.ts';
import type { DesiredStage } from '../../../model/want.ts';
import { stagesFor } from '../../common/desired-stage.ts';
import type { Present } from './present.ts';
import { sqlStep } from './steps.ts';

export const drillStages = (present: Present): readonly DesiredStage[] => {
  if (!present.server.hasStaleLedger) return [];
  const { service } = present.input;
  const stage = `${service}/drill`;
  // If a failover loses this commit, the successor repeats it.
  const statements = ['SET synchronous_commit = local', ...postgresqlLedgerSql.drop];
  const step = sqlStep({ ...present, stage }, 'ledger', statements, 'the live drill has ended');
  return stagesFor(service, stage, [step]);
};
