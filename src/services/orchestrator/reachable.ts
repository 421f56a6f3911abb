/** Decides which agents have a recent status, and which one stands in for the agent on the raft leader's host. */
import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import { staleAfterMs } from '../../model/report.ts';
import type { Voter } from '../../model/roles.ts';

export const isAgentReachable = ({ peers }: Pick<Facts, 'peers'>, instance: string): boolean => {
  const status = peers.find((p) => p.instance === instance)?.status;
  return status !== undefined && (status.ageMs ?? 0) <= staleAfterMs;
};

/** Whether this host is the stand-in: the first by instance id of the voters that answer, not counting the leader. */
export const isStandIn = (
  facts: Pick<Facts, 'peers' | 'identity'>,
  leader: Voter,
  voters: readonly Voter[],
): boolean => {
  const own = lastKnown(facts.identity)?.value.instance;
  const others = voters.map(({ instance }) => instance).filter((instance) => instance !== leader.instance);
  const [first] = others
    .filter((instance) => instance === own || isAgentReachable(facts, instance))
    .toSorted();
  return first !== undefined && first === own;
};
