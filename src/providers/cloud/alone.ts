/** The provider for a host without a cluster: it is its own only member, and its host name is its id. */
import type { ClusterConfig } from '../../model/config.ts';
import type { Cloud } from './port.ts';
import { createStatic, type Local } from './static.ts';

/** The first IPv4 address at which other hosts can reach this one; loopback if there is none. */
const addressOf = ({ addresses }: Local): string =>
  addresses.find((one) => /^(?!127\.|169\.254\.)[\d.]+$/.test(one)) ?? '127.0.0.1';

export const createAlone = (cluster: ClusterConfig, local: () => Local): Cloud => {
  const listing = (id: string, address: string, hostname = id): Cloud =>
    createStatic({ ...cluster, incarnation: 'alone', members: [{ id, address }] }, () => ({
      hostname,
      addresses: [address],
    }));
  return {
    ...listing('', ''),
    identify: (ctx) => {
      const here = local();
      return listing(here.hostname, addressOf(here)).identify(ctx);
    },
    members: (self, ctx) => listing(self.instance, self.address).members(self, ctx),
  };
};
