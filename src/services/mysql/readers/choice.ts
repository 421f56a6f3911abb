/** The choice of the delayed replica, for a MySQL server. Pure. */
import * as choice from '../../common/replication/delay-choice.ts';
import { isCaughtUp } from '../replication/desired/broken.ts';
import type { ReplicaContext } from '../replication/desired/context.ts';

const followerOf = (follow: ReplicaContext): choice.Follower => ({
  ...follow,
  self: follow.present.role.self,
  inForce: follow.present.server.replication?.delaySeconds,
  isCaughtUp: isCaughtUp(follow),
});

export const isDelayed = (follow: ReplicaContext) => choice.isDelayed(followerOf(follow));
export const wantedDelay = (follow: ReplicaContext) => choice.wantedDelay(followerOf(follow));
export const choiceWants = (follow: ReplicaContext) => choice.choiceWants(followerOf(follow));
