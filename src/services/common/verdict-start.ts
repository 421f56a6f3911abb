/** What the overview needs to see a restart or a crash between two checks. Pure. */

import type { Reading } from '../../model/reading.ts';
import type { Published } from '../../model/report.ts';
import type { UnitState } from '../../model/units.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import type { CheckVerdict } from './check-verdict.ts';
import { processVerdict } from './verdicts.ts';

/** The check `process`, with the start that the service's checks are about. */
export const processStartVerdict = (unit: Reading<UnitState>, name: string): CheckVerdict => ({
  ...processVerdict(unit, name),
  ...(unit.kind === 'known' && { start: { unit: name, invocation: unit.value.invocation } }),
});

/** The crash count to publish. systemd counts only restarts after a crash, and resets the count at any other start. */
export const crashesOf = (unit: Reading<UnitState>): Published =>
  unit.kind === 'known' && unit.value.restarts > 0 && unit.value.startedAt !== undefined
    ? serviceReport.write({
        crashes: unit.value.restarts,
        startedAt: Math.round(unit.value.startedAt / 1_000) * 1_000,
      })
    : {};
