/** The warning that clients end the wait of their commits. Pure. */
import { docPage } from '../../../model/remedies.ts';
import type { Verdict } from '../../../model/verdict.ts';

/** `what`: what the primary has seen. */
export const cancelledWarning = (what: string): Pick<Verdict, 'warning'> => ({
  warning: {
    kind: 'limits',
    because: `${what}; a failover at such a moment loses commits that clients saw succeed`,
    remedy: `let timeouts close the connection instead (${docPage('durability')})`,
  },
});
