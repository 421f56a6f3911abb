/** The guard of a lab's host: it has a proof at any time, for the opening that is noted. */
import { defaultTerms, leaseEnd } from '../../../src/failover/lease/terms.ts';
import type { LeaseView } from '../../../src/model/lease.ts';
import type { AgentState } from '../../../src/model/state.ts';
import type { Instant } from '../../../src/model/time.ts';
import { openingNote } from '../../../src/services/mysql/desired/role-input.ts';

export const leaseOf = ({ notes }: AgentState, { mono }: Instant): LeaseView => {
  const opening = openingNote(notes['mysql.opening']);
  if (opening === undefined) return { kind: 'none', because: 'nothing is noted yet' };
  const { epoch, start } = opening;
  return { kind: 'held', epoch, start, end: leaseEnd(mono, defaultTerms), because: 'a lab' };
};
