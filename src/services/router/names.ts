/** How clients know the routers on a cluster's hosts. TLS passes through a router, so every server's certificate needs these names. Pure. */
import type { AgentConfig } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import { hasOpenRouter } from './address.ts';

export interface RouterNames {
  readonly addresses: readonly string[];
  readonly hostNames: readonly string[];
}

/** A VPC resolves these for every instance, whatever its host name is. */
export const ec2Names = (address: string, region: string | undefined): readonly string[] => {
  const short = `ip-${address.replaceAll('.', '-')}`;
  const domain = region === 'us-east-1' ? 'ec2.internal' : `${region}.compute.internal`;
  return region === undefined ? [short] : [short, `${short}.${domain}`];
};

/** It begins with a letter, so that no library takes it for an address. */
const hostName = /^[a-z][a-z\d-]{0,62}(\.[a-z\d-]{1,63}){0,8}$/i;

/** They follow from the member list alone, because a router also works while its agent does not answer. */
export const routerNames = (
  config: AgentConfig,
  { members, identity }: Pick<Facts, 'members' | 'identity'>,
): RouterNames => {
  const listed = hasOpenRouter(config) ? (lastKnown(members)?.value.members ?? []) : [];
  const hosts = listed.flatMap(({ id, address, lifecycle }) =>
    address === undefined || lifecycle === 'gone' || lifecycle === 'reserve' ? [] : [{ id, address }],
  );
  const names = hosts.flatMap(({ id, address }) =>
    config.cluster.provider === 'static' ? [id] : ec2Names(address, lastKnown(identity)?.value.region),
  );
  return {
    addresses: hosts.map(({ address }) => address),
    hostNames: names.filter((name) => hostName.test(name)),
  };
};
