/**
 * The desired state of a ZooKeeper server. It is level-triggered, and stops at the first thing that cannot be observed yet.
 * Pure.
 */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import type { Identity, Member } from '../../../model/membership.ts';
import { lastKnown } from '../../../model/reading.ts';
import { isReplicated } from '../../../model/replicated.ts';
import type { VotersEntry } from '../../../model/roles.ts';
import type { SampleHost } from '../../../model/sample-host.ts';
import type { DesiredStage, FileWant, RefuseWant, Want } from '../../../model/want.ts';
import { countedMembers, nameOf, nameOfVoter } from '../../../protocol/record/digest.ts';
import { foreignVoters } from '../../../protocol/record/voters/listed.ts';
import { decideVoters, type PickVoters } from '../../../protocol/record/voters/voters.ts';
import { groundwork } from '../../common/desired-ground.ts';
import { type Hang, hangOf, hungStages, restartWhenHung } from '../../common/desired-hung.ts';
import { create, refuse, waitFor } from '../../common/desired-steps.ts';
import { stageOf } from '../java/desired-stage.ts';
import { decideSlotData } from './desired-data.ts';
import { renderFiles } from './desired-files.ts';
import { neededStages } from './desired-leaving.ts';
import { repairWants } from './desired-repair.ts';
import { replayWants } from './desired-snapshot.ts';
import { startAsItStands, stopped, unitWant } from './desired-unit.ts';
import { inForce, inQuorum } from './in-force.ts';
import { type Ensemble, ensembleOf, foundersOf, isLost, nameOfHolder } from './members.ts';
import { type DataState, isServing, type Observed } from './observed.ts';
import type { ZookeeperOptions } from './options.ts';
import { placesOf, unitName } from './places.ts';
import { portsRefusal } from './ports.ts';
import { isSpare, wantedServers } from './spare.ts';

/** Refuses an ensemble with a host whose agent reports that it does not run the service. */
const withoutServer = (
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
    `no ${service} is to run on ${lacking.map(nameOfVoter).join(', ')}: too few members are left for the ensemble`,
    'let it run there too (services, or the tag hostkeel:services), or make the hosts that have it a group of their own, whose servers the others name in the option zookeeper',
  );
};

/** The first member of each zone, then the second of each, and so on. */
const acrossZones = (members: readonly Member[]): readonly Member[] => {
  const rankOf = (member: Member): number =>
    members.filter(({ zone }) => zone === member.zone).indexOf(member);
  return members.toSorted((a, b) => rankOf(a) - rankOf(b));
};

/**
 * Chooses the first servers among the members. The ensemble would wait for ever for one that does not run ZooKeeper.
 * Only a host's agent can tell whether it runs the service, so all must have answered.
 */
const pickServers =
  (service: string, facts: Pick<Facts, 'peers'>): PickVoters =>
  (members, count) => {
    const peerOf = ({ id }: Member) => facts.peers.find(({ instance }) => instance === id);
    const unreported = members.filter((member) => peerOf(member) && peerOf(member)?.status === undefined);
    if (unreported.length > 0) {
      const because = `${count} of the ${members.length} members get a ZooKeeper server`;
      return {
        kind: 'wait',
        until: 'each agent has reported its services',
        for: unreported.map(nameOf),
        because,
      };
    }
    const able = members.filter(({ id }) => withoutServer(service, facts, [id]) === undefined);
    const all = members.map(({ id }) => id);
    const refusal = able.length < count ? withoutServer(service, facts, all) : undefined;
    if (refusal !== undefined) return { ...refusal, exit: 'refused' };
    const chosen = acrossZones(able).slice(0, count);
    return { kind: 'picked', members: members.filter((member) => chosen.includes(member)) };
  };

type Input = ProfileInput<ZookeeperOptions>;

/** After the start: waits until the server's port answers, then until it is in a quorum. */
const afterStart = (observed: Observed, ensemble: Ensemble): readonly Want[] => {
  const { srvr, ports } = observed;
  if (isServing(observed)) return [];
  const port = `${unitName} answers on port ${ports.client_port}`;
  if (srvr.kind !== 'not-serving') {
    return [waitFor('local', port, [unitName], `it was asked for its state: ${srvr.kind}`)];
  }
  const others = ensemble.members.filter(({ report }) => report?.serving !== true);
  const wait = waitFor(
    'barrier',
    'it takes part in a quorum',
    others.map(({ holder }) => nameOfHolder(holder)),
    'it runs, and does not serve without a majority of the ensemble',
  );
  // A server that keeps crashing after it has opened its port reaches this wait on every start.
  return [{ ...wait, onTrial: true }];
};

const hangIn = (input: Input, facts: Facts, observed: Observed): Hang => {
  const self = lastKnown(facts.identity)?.value.instance;
  return hangOf(input, observed.unit, isLost(observed, inQuorum(input.service, facts, observed, self)));
};

const unclaimed = (
  { size, members }: Ensemble,
  { members: first }: VotersEntry,
  tag: string | undefined,
): readonly string[] => {
  const taken = new Set(members.map(({ holder }) => holder.slot));
  return Array.from({ length: size }, (_, i) => i + 1)
    .filter((slot) => !taken.has(slot))
    .map((slot) => `slot ${slot} (${tag === undefined ? first[slot - 1]?.instance : `tag ${tag}`})`);
};

interface Known {
  readonly self: Identity;
  readonly founders: VotersEntry;
  readonly data: DataState;
  readonly incarnation: string;
}

const withFounders = (input: Input, facts: Facts, observed: Observed, at: Known): readonly Want[] => {
  const { service, config, options } = input;
  const places = placesOf(options);
  const slotData = decideSlotData({
    service,
    cluster: config.cluster.name,
    facts,
    observed,
    places,
    slotTag: options.slot_tag,
    wanted: wantedServers(config),
    ...at,
  });
  const base = groundwork(places, [places.data, places.log]);
  if (slotData.kind === 'not')
    return slotData.superseded ? [stopped, ...slotData.wants] : [...base, ...slotData.wants];
  const ensemble = ensembleOf(service, facts, observed) ?? { size: 0, first: 0, members: [] };
  const missing = unclaimed(ensemble, at.founders, options.slot_tag);
  if (missing.length > 0) {
    const because = `${missing.length} of ${ensemble.size} slots are not claimed yet`;
    const wait = waitFor('barrier', 'each slot has a server', missing, because);
    const first = at.founders.members.map(({ instance }) => instance);
    return [...base, withoutServer(service, facts, first) ?? wait];
  }
  const known = inForce(service, facts, observed) ?? ensemble;
  const repair = repairWants(service, facts, observed, known, places);
  if (repair.length > 0) return repair;
  const peers = known.members.map(({ holder: { slot, address } }) => ({ slot, address }));
  const { memoryBytes } = facts.host;
  const files = renderFiles({ options: { ...options, ...observed.ports }, memoryBytes, peers });
  const unit = unitWant(service, facts, observed, known, files);
  const again = restartWhenHung(unit, hangIn(input, facts, observed), facts);
  const refusal = portsRefusal(options, observed.ports);
  return [
    ...base,
    ...files,
    ...slotData.wants,
    again,
    ...afterStart(observed, ensemble),
    ...(refusal === undefined ? [] : [refusal]),
  ];
};

/** Waits for agreement on the first members, as in any cluster. Empty once they are agreed. */
const untilFounders = (input: Input, facts: Facts, observed: Observed): readonly Want[] => {
  // The first members are also the voters of a database beside it, and those may not be chosen by where ZooKeeper runs.
  const isShared = Object.values(input.config.services).some(
    (one) => isReplicated(one) || one.profile === 'orchestrator',
  );
  const decision = decideVoters(
    facts,
    input.config,
    isShared ? undefined : pickServers(input.service, facts),
  );
  switch (decision.kind) {
    case 'claim': {
      const list = lastKnown(facts.members)?.value;
      const first = list === undefined ? [] : countedMembers(list).map(({ id }) => id);
      const areAllServers =
        first.length <= wantedServers(input.config) || input.config.cluster.expected === 'auto';
      const refusal = areAllServers ? withoutServer(input.service, facts, first) : undefined;
      return refusal === undefined ? create(input.service, decision, decision.because) : [refusal];
    }
    case 'refuse':
      return [decision];
    case 'wait':
      return [
        ...startAsItStands(input.service, facts, observed, decision.because),
        { ...decision, scope: 'barrier' },
      ];
    case 'agreed':
      return [];
  }
};

const wantsOf = (input: Input, facts: Facts, observed: Observed): readonly Want[] => {
  const record = lastKnown(facts.roles)?.value;
  const founders =
    record === undefined || foreignVoters(record) !== undefined ? undefined : foundersOf(record);
  if (founders === undefined) return untilFounders(input, facts, observed);
  if (isSpare(input, facts, observed)) return [];
  const self = lastKnown(facts.identity)?.value;
  const incarnation = lastKnown(facts.members)?.value.incarnation;
  if (self === undefined || incarnation === undefined)
    return [waitFor('barrier', 'this host knows its cluster', ['the member list'], 'it was never read')];
  if (observed.data.kind === 'unknown')
    return [
      waitFor('local', 'the data directories can be read', [input.options.data], observed.data.because),
    ];
  return withFounders(input, facts, observed, { self, founders, data: observed.data.value, incarnation });
};

/** `<service>` is ready when its server takes part in a quorum, or this host is a spare. */
export const desired = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => [
  stageOf(input, facts, observed.missing, [...replayWants(observed), ...wantsOf(input, facts, observed)]),
  ...hungStages(hangIn(input, facts, observed), facts),
  ...neededStages(input.service, facts, observed),
];

/** Renders the server's files for a sample host. */
export const render = ({ options }: Input, { host, voters }: SampleHost): readonly FileWant[] =>
  renderFiles({
    options,
    memoryBytes: host.memoryBytes,
    peers: voters.members.map(({ address }, i) => ({ slot: i + 1, address })),
  });
