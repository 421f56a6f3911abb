/** Judges what another service sees of its ZooKeeper. Pure. */
import { type Judgement, judge } from '../common/judgement.ts';
import type { Reached } from './reach.ts';

/**
 * Bookies and brokers themselves go on saying that all is well without it. Down is only who surely serves nobody: whom this host
 * does not hear may well serve others.
 */
export const judgeZookeeper = ({ nodes, troubles, lost }: Reached): Judgement => {
  const say = judge('zookeeper', 'quorum', 'each ZooKeeper server serves', 'that a write commits there');
  const because = troubles.join('; ');
  if (nodes === undefined && because === '')
    return say('unknown', 'not told', 'its servers are not known yet');
  if (nodes === undefined)
    return lost === true ? say('fail', 'none serves', because) : say('unknown', 'none heard', because);
  return troubles.length === 0
    ? say('pass', 'all serve', 'each was asked for its state')
    : say('degraded', `${troubles.length} not serving`, because);
};
