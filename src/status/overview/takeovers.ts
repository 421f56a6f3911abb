/** The remark on an epoch that began while Orchestrator could still make a server writable. Pure. */
import type { RoleRecord } from '../../model/roles.ts';
import { recordsNoTakeovers } from '../../protocol/arbiter/right.ts';
import { arbiterRightReport } from '../../protocol/terms/arbiter-right.ts';
import type { Host } from './input.ts';

/** Only once a switchover would help: the next claim needs the word of every voter. */
export const takeoverRemarks = (
  record: RoleRecord,
  voters: readonly Host[],
  service: string,
): readonly string[] =>
  voters.length > 1 &&
  !recordsNoTakeovers(record) &&
  voters.every(({ status }) => arbiterRightReport.fresh(status, service).arbiterRight === 'gone')
    ? [
        'this primary began while Orchestrator could make a server writable, so its failover may wait 33 s; agent switchover ends that',
      ]
    : [];
