/** The warning that clients end the wait of their commits. Pure. */
import { docPage } from '../../../model/remedies.ts';
import type { Verdict } from '../../../model/verdict.ts';

/** `what`: what the primary has seen. */
export const cancelledWarning = (what: string): Pick<Verdict, 'warning'> => ({
  warning: {
    kind: 'limits',
    because: `${what}; the agent holds such an answer back, but not in the first 0.5 s of a wait, and a failover may then lose the commit`,
    remedy: `let timeouts close the connection instead (${docPage('durability')})`,
  },
});
