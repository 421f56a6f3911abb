/** Records the bookie's zone as its rack. Brokers and autorecovery apply that at once. Pure. */
import { outdatedPeers } from '../../../cluster/members/upgraded.ts';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { refuse, waitFor } from '../../common/desired-steps.ts';
import { nameOfServer } from '../zookeeper/servers.ts';
import { zookeeperCommand } from './desired-files.ts';
import { bookieOn, type Observed } from './observed.ts';
import type { BookkeeperOptions } from './options.ts';
import { placesOf } from './places.ts';
import { placed, rackOf, racksIn, racksPath } from './racks.ts';
import { registryOf } from './registry.ts';

/** All bookies write the same znode. An agent that loses the race tries again in the next pass. */
const unlessOvertaken = `said=$("$@" 2>&1) || case $said in
  *'version No is not valid'* | *'Node already exists'*) ;;
  *) echo "$said" >&2; exit 1 ;;
esac`;

const wantsOf = (
  name: string,
  options: BookkeeperOptions,
  facts: Facts,
  { zookeeper: { nodes, from }, volumes }: Observed,
): readonly Want[] => {
  const self = lastKnown(facts.identity)?.value;
  const id = bookieOn(volumes);
  if (self === undefined || id === undefined || nodes === undefined || from === undefined) return [];
  const { zone } = self;
  if (zone === undefined)
    return [
      refuse(
        'racks is zone, and this host does not know its zone',
        'remove the option racks, or use cluster.provider aws-asg',
      ),
    ];
  const racks = racksIn(nodes);
  const { known } = registryOf(nodes);
  if (racks === undefined)
    return [
      refuse(
        `${racksPath} in ZooKeeper is not what Pulsar writes there`,
        'set it to {} with the ZooKeeper shell',
      ),
    ];
  if (!known.includes(id) || rackOf(racks, id) === zone) return [];
  const version = nodes.versions?.[racksPath];
  const write = [
    ...(version === undefined ? ['create'] : ['set', '-v', String(version)]),
    racksPath,
    JSON.stringify(placed(racks, id, zone, known)),
  ];
  const argv = [
    '/bin/sh',
    '-c',
    unlessOvertaken,
    'set-rack',
    ...zookeeperCommand(options, nameOfServer(from), write),
  ];
  const until = `ZooKeeper has ${zone} as the rack of ${id}`;
  const step = {
    id: `${name}/command.run/set-rack`,
    kind: 'command.run',
    argv,
    shown: `set the rack of ${id} to ${zone}`,
    user: placesOf(options).user,
    timeoutMs: 60_000,
    because: 'the copies of a message are to be in different zones',
  } as const;
  return [{ kind: 'do', step }, waitFor('local', until, ['set-rack'], 'the next pass checks the result')];
};

/** Racks that an operator has named otherwise stay as they are. */
const isDefault = (
  { racks, layout }: BookkeeperOptions,
  facts: Facts,
  { zookeeper: { nodes } }: Observed,
): boolean => {
  const { zone, region = zone } = lastKnown(facts.identity)?.value ?? {};
  const present = nodes && racksIn(nodes);
  if (racks !== undefined || layout !== 'pulsar' || outdatedPeers(facts).length > 0) return false;
  if (zone === undefined || region === undefined || present === undefined) return false;
  return Object.values(present)
    .flatMap(Object.keys)
    .every((bookie) => rackOf(present, bookie)?.startsWith(region));
};

/** An optional stage, present only while there is something to enter. */
export const rackStages = (
  { service, options }: ProfileInput<BookkeeperOptions>,
  facts: Facts,
  observed: Observed,
): readonly DesiredStage[] => {
  const name = `${service}/rack`;
  const isWanted = options.racks === 'zone' || isDefault(options, facts, observed);
  const wants = isWanted ? wantsOf(name, options, facts, observed) : [];
  return wants.length === 0 ? [] : [sideStage({ service, name, timeoutMs: 300_000 }, wants)];
};
