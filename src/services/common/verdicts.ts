/** Health checks that all services share. Pure. */
import type { Reading } from '../../model/reading.ts';
import type { UnitState } from '../../model/units.ts';
import { type CheckVerdict, defineCheck, unitStateVerdict } from './check-verdict.ts';

export const processVerdict = (unit: Reading<UnitState>, name: string): CheckVerdict =>
  unitStateVerdict(defineCheck('process', 'process', `${name} is active`, 'that it answers requests'), unit);

export const lagMeasure = (lag: number) => ({
  name: 'replication_lag_seconds',
  help: 'How far this replica is behind its primary. Absent while it does not replicate.',
  value: lag,
});
