/**
 * A bookie, broker or proxy knows only the ZooKeeper servers that its file named when it started. So each publishes those, and one
 * that is down to its last server restarts before that server does.
 */
import { zookeeperClientReport } from '../../../cluster/reports/zookeeper.ts';
import { holdersOf } from '../../../cluster/slots/claim.ts';
import type { BaseFacts, Profile, ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { RoleRecord, SlotEntry } from '../../../model/roles.ts';
import type { Want } from '../../../model/want.ts';
import { unitPlaces } from '../../common/places.ts';
import type { ObservedServer } from '../java/observed.ts';
import type { ServersOption } from './servers.ts';

/** An agent may start a process by a record that is this old, and the hosts' clocks differ, ms. */
const lagMs = 60_000;

/** The addresses that a process surely got if it started then. */
const addressesAt = (record: RoleRecord, service: string, startedAt: number): readonly string[] => {
  const slots = (record.slots ?? []).filter(
    ({ founding, at }) => founding || Date.parse(at) < startedAt - lagMs,
  );
  return [...holdersOf({ ...record, slots }, service).values()].map(({ address }) => address);
};

/** The ensemble of this cluster; undefined if the service uses another, or the record is unread. */
const ensembleFor = (
  { options, config }: ProfileInput<{ readonly zookeeper?: ServersOption }>,
  { roles }: Pick<BaseFacts, 'roles'>,
) => {
  const record = lastKnown(roles)?.value;
  const [service] = Object.entries(config.services).find(([, one]) => one.profile === 'zookeeper') ?? [];
  return options.zookeeper !== undefined || record === undefined || service === undefined
    ? undefined
    : { record, service, holders: [...holdersOf(record, service).values()] };
};

const knownOf = (holders: readonly SlotEntry[], addresses: readonly string[]): readonly SlotEntry[] =>
  holders.filter(({ address }) => addresses.includes(address));

/** The running clients that know no other server of the ensemble than this one. `except`: an instance whose clients do not count. */
export const dependentsOf = (
  facts: Pick<Facts, 'identity' | 'peers' | 'published'>,
  holders: readonly SlotEntry[],
  server: string | undefined,
  except?: string,
): readonly string[] => {
  if (holders.length < 2) return [];
  const hosts = [
    { instance: lastKnown(facts.identity)?.value.instance, services: facts.published },
    ...facts.peers.map(({ instance, status }) => ({ instance, services: status?.services })),
  ];
  return hosts.flatMap(({ instance, services }) =>
    Object.entries(instance === except ? {} : (services ?? {})).flatMap(([service, report]) => {
      const known = knownOf(holders, zookeeperClientReport.decode(report).zookeepers ?? []);
      return known.length === 1 && known[0]?.instance === server ? [`${service} on ${instance}`] : [];
    }),
  );
};

/** `fileOf`: the settings file that names the servers. */
export const asZookeeperClient = <
  Options extends { readonly zookeeper?: ServersOption },
  Seen extends ObservedServer<unknown>,
>(
  profile: Profile<Options, Seen>,
  fileOf: (options: Options) => string,
): Profile<Options, Seen> => ({
  ...profile,
  observe: async (input, base, ports, ctx) => {
    const seen = await profile.observe(input, base, ports, ctx);
    const ensemble = ensembleFor(input, base);
    const startedAt = lastKnown(seen.unit)?.value.startedAt;
    if (ensemble === undefined || startedAt === undefined || seen.written.length === 0) return seen;
    const changedAt = await ports.files.changedAt(fileOf(input.options)).catch(() => undefined);
    const zookeepers =
      changedAt !== undefined && changedAt <= startedAt
        ? seen.written.map(({ host }) => host)
        : addressesAt(ensemble.record, ensemble.service, startedAt);
    return { ...seen, zookeepers };
  },
  publish: (input, seen, facts) => ({
    ...profile.publish(input, seen, facts),
    ...zookeeperClientReport.write({ zookeepers: seen.zookeepers }),
  }),
  desired: (input, facts, seen) => {
    const stages = profile.desired(input, facts, seen);
    const holders = ensembleFor(input, facts)?.holders ?? [];
    if (seen.zookeepers === undefined || holders.length < 2 || knownOf(holders, seen.zookeepers).length > 1)
      return stages;
    // A restart that is held must not hold up the others, which may be what it waits for.
    const hurried = (want: Want): Want =>
      want.kind === 'unit' && want.name === unitPlaces(profile.name).unitName && want.restart === 'governed'
        ? { ...want, urgent: true }
        : want;
    return stages.map((stage) => ({ ...stage, wants: stage.wants.map(hurried) }));
  },
});
