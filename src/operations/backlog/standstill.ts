/** An applier that runs and applies nothing: what its agent publishes, and what people are told. Pure. */
import * as z from 'zod';
import { noAction } from '../../model/remedies.ts';
import { declareReport } from '../../model/report.ts';

const causes = z.enum(['lock', 'alter', 'workers']);
type StandstillCause = z.output<typeof causes>;

export interface Standstill {
  readonly cause: StandstillCause;
  /** For `alter`: the ids of the workers that wait for its table. */
  readonly blocked: readonly number[];
}

export const standstillReport = declareReport('A replica whose applier stands still', {
  standstill: causes.describe(
    "what it waits for: a client's `lock`, an `alter` that the primary never ended, or its own `workers`",
  ),
});

export const describeStandstill = (
  cause: StandstillCause,
  service: string,
): { readonly because: string; readonly remedy: string } => {
  switch (cause) {
    case 'lock':
      return {
        because: 'its applier stands still, and waits for a lock that a client holds there',
        remedy: `agent restart ${service} # disconnects its clients; or end the session or backup that holds the lock`,
      };
    case 'alter':
      return {
        because: 'its applier stands still behind an ALTER that has no end in the binary log',
        remedy: noAction,
      };
    case 'workers':
      return {
        because: 'its applier stands still, because its workers wait for each other',
        remedy: 'agent rebuild --yes',
      };
  }
};
