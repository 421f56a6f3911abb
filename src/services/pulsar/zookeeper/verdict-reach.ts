/** ZooKeeper as another service sees it: the check, and the wait for it. Pure. */

import type { WaitWant } from '../../../model/want.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { waitFor } from '../../common/wants.ts';
import { definePulsarCheck } from '../define-check.ts';
import type { Reached } from './reach.ts';

/**
 * Needed because bookies and brokers keep reporting good health without ZooKeeper. It fails only if ZooKeeper is certainly
 * down: a server that this host cannot reach may still serve others.
 */
export const evaluateZookeeper = ({ nodes, problems, lost }: Reached): CheckVerdict => {
  const say = definePulsarCheck(
    'zookeeper',
    'quorum',
    'each ZooKeeper server serves',
    'that a write commits there',
  );
  const because = problems.join('; ');
  if (nodes === undefined && because === '')
    return say('unknown', 'not told', 'its servers are not known yet');
  if (nodes === undefined)
    return lost === true ? say('fail', 'none serves', because) : say('unknown', 'none heard', because);
  return problems.length === 0
    ? say('pass', 'all serve', 'each was asked for its state')
    : say('degraded', `${problems.length} not serving`, because);
};

/**
 * `because`: what the service cannot do without ZooKeeper. A pass gives the servers little time, so silence proves nothing. While the
 * service `runs`, its check, which waits longer, says whether ZooKeeper is in trouble.
 */
export const untilReached = ({ problems, lost }: Reached, because: string, runs: boolean): WaitWant =>
  lost === true
    ? waitFor('barrier', 'a ZooKeeper server serves', problems, because)
    : {
        ...waitFor(
          'barrier',
          'ZooKeeper answers this host in time',
          problems,
          'its servers may be serving, and only be slow',
        ),
        ...(runs && { graceMs: 60_000 }),
      };
