/** The provider for members that are listed in the configuration. No cloud is asked, so nothing proves a member gone. */
import { hostname, networkInterfaces } from 'node:os';
import type { ClusterConfig, StaticMember } from '../../model/config.ts';
import { ProviderError } from '../../model/errors.ts';
import type { Cloud } from './port.ts';

/** What this machine knows of itself. */
export interface Local {
  readonly hostname: string;
  readonly addresses: readonly string[];
  /** /etc/machine-id, where it is known. */
  readonly machineId?: string;
}

export const readLocal = (machineId?: string): Local => ({
  hostname: hostname(),
  addresses: Object.values(networkInterfaces()).flatMap((list) => (list ?? []).map((i) => i.address)),
  ...(machineId ? { machineId } : {}),
});

const looksLikeMachineId = (id: string): boolean => /^[0-9a-f]{32}$/.test(id);

const listing = (members: readonly StaticMember[]): string =>
  members.map((m) => `${m.id} (${m.address})`).join(', ');

/** Finds this machine among the members, by machine-id or else by address. */
const findSelf = (cluster: ClusterConfig, local: Local): StaticMember => {
  const byId = cluster.members.find((m) => m.id === local.machineId);
  const self = byId ?? cluster.members.find((m) => local.addresses.includes(m.address));
  if (self === undefined)
    throw new ProviderError(
      'not-found',
      `none of the members of ${cluster.name} is this host: ${listing(cluster.members)}; its addresses are ${local.addresses.join(', ')}`,
      'add this host to cluster.members, by its private address',
    );
  // An id that is a machine-id names one machine. Another machine at that address is not the member.
  if (byId === undefined && looksLikeMachineId(self.id) && local.machineId !== undefined)
    throw new ProviderError(
      'invalid',
      `the member at ${self.address} is machine ${self.id}, but this host is machine ${local.machineId}`,
      'write the new machine-id into cluster.members if this host replaces the old one',
    );
  return self;
};

const withoutHooks = (instance: string): ProviderError =>
  new ProviderError(
    'invalid',
    `static member ${instance} has no hooks`,
    'remove cluster.termination_hook and cluster.launch_hook',
  );

/** `local` is read at each call, because an address may appear late during boot. */
export const createStatic = (cluster: ClusterConfig, local: () => Local): Cloud => ({
  async identify(ctx) {
    ctx.signal.throwIfAborted();
    const here = local();
    const self = findSelf(cluster, here);
    return {
      instance: self.id,
      address: self.address,
      hostname: here.hostname,
      group: cluster.name,
      tags: {},
    };
  },

  async departs(ctx) {
    ctx.signal.throwIfAborted();
    return false;
  },

  async notice(ctx) {
    ctx.signal.throwIfAborted();
    return undefined;
  },

  async members(_identity, ctx) {
    ctx.signal.throwIfAborted();
    if (cluster.incarnation === undefined)
      throw new ProviderError(
        'invalid',
        `static members of ${cluster.name} have no incarnation`,
        'set cluster.incarnation to a value that no earlier cluster of this name has used',
      );
    const members = cluster.members
      .map((m) => ({
        id: m.id,
        address: m.address,
        lifecycle: 'active' as const,
        because: 'listed in the configuration',
        tags: {},
      }))
      .sort((a, b) => (a.id < b.id ? -1 : 1));
    return { group: cluster.name, incarnation: cluster.incarnation, desired: members.length, members };
  },

  launchImages: async () => [],

  async tag({ instance }) {
    throw new ProviderError('invalid', `static member ${instance} has no tags`, 'set options.tags to false');
  },

  async release({ instance }) {
    throw withoutHooks(instance);
  },

  async prolong({ instance }) {
    throw withoutHooks(instance);
  },
});
