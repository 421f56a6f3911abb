/** Checks that every member of the cluster runs ZooKeeper. The ensemble would wait for ever for one that does not. Pure. */
import { nameOfVoter } from '../../membership/digest.ts';
import type { Facts } from '../../model/facts.ts';
import type { RefuseWant } from '../../model/want.ts';
import { refuse } from '../common/desired-steps.ts';

/** Goes by what their agents report. Undefined if none of `instances` is known to lack the service. */
export const withoutServer = (
  service: string,
  { peers }: Pick<Facts, 'peers'>,
  instances: readonly string[],
): RefuseWant | undefined => {
  const lacking = peers.filter(
    ({ instance, status }) =>
      instances.includes(instance) && status !== undefined && !(service in status.services),
  );
  if (lacking.length === 0) return undefined;
  return refuse(
    `no ${service} is to run on ${lacking.map(nameOfVoter).join(', ')}: an ensemble has a server on each member of its cluster`,
    'let it run there too (services, or the tag hostkeel:services), or make the hosts that have it a group of their own, whose servers the others name in the option zookeeper',
  );
};
