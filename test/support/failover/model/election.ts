/** An agent's part in the election, in the model: as src/services/mysql/replication/election.ts and src/engine/facts/collect.ts. */

import type { JsonObject } from '../../../../src/model/json.ts';
import type { PeerStatus } from '../../../../src/model/peer.ts';
import { lastKnown } from '../../../../src/model/reading.ts';
import { highestClaim } from '../../../../src/protocol/record/epochs.ts';
import { ballotOf, trackElection } from '../../../../src/protocol/succession/election/outage.ts';
import type { RoleInput } from '../../../../src/protocol/terms/types.ts';
import { addressOf, serverOf } from '../../builders/mysql.ts';
import type { Host } from './host.ts';
import type { World } from './world.ts';

/** An order that has led to nothing is withdrawn, ms. */
const orderMs = 20_000;

export const orderOf = ({ now }: World, { agent: { order } }: Host) =>
  order && now - order.at < orderMs ? order.order : undefined;

const reportOf = (world: World, host: Host, { roles, local }: RoleInput): JsonObject => {
  const { server, disk } = host;
  const { elects = null } = world.rules;
  const castsNoVote = world.rules.castsNoVote === true;
  const goesFirst = world.rules.goesFirst?.(host) === true;
  // The server starts again when it likes, as it does for an operator or after the agent's patience.
  if (!server.up) return { elects, castsNoVote, goesFirst, down: true, givesWay: goesFirst };
  const record = lastKnown(roles)?.value;
  const top = record && highestClaim(record);
  const source = world.hosts[server.master ?? -1];
  const isSent = source?.powered === true && source.server.up && world.linked(host, source);
  const isOpened = disk.note?.phase === 'open' && disk.note.epoch === top?.epoch;
  return {
    elects,
    castsNoVote,
    goesFirst,
    streams: local.streams ?? (server.replicates && isSent),
    held: !server.open && isOpened && disk.note?.start === local.start,
    leased: !server.open && top?.holder.instance === host.id && !host.unguarded,
  };
};

/** What each observation has found, until its agent publishes it. */
const reports = new WeakMap<RoleInput['at'], JsonObject>();

export const withElection = (world: World, host: Host, input: RoleInput): RoleInput => {
  const { agent, server } = host;
  if (world.rules.elects === undefined || host.forgotten) return input;
  const report = reportOf(world, host, input);
  reports.set(input.at, report);
  const source = server.master === undefined ? null : addressOf(`i-${server.master + 1}`);
  const seen = server.up ? { blank: false, readOnly: !server.open, replicatesFrom: source } : {};
  const durability = server.up && input.durability ? { durability: input.durability.report } : {};
  const own = { server: serverOf(host.id), ...seen, ...durability, ...report };
  agent.election = trackElection(agent.election, {
    ...input,
    self: host.id,
    own,
    askedAt: agent.proofs.last,
  });
  const order = orderOf(world, host);
  return {
    ...input,
    ...(agent.election === undefined ? {} : { election: agent.election.election }),
    ...(order === undefined ? {} : { switchover: order }),
  };
};

export const withBallot = (status: PeerStatus, { at, election, switchover }: RoleInput): PeerStatus => {
  const { ballot: _, switchover: __, ...rest } = status;
  return {
    ...rest,
    ...(election === undefined ? {} : { ballot: ballotOf(election) }),
    ...(switchover === undefined ? {} : { switchover }),
    services: { ...status.services, mysql: { ...status.services['mysql'], ...reports.get(at) } },
  };
};

/** `agent switchover` on that host, where the agents perform it. */
export const orderSwitchover = (world: World, on: Host): void => {
  const { writer, store, now, hosts } = world;
  const to = hosts.find(({ server, agent }) => server.master === writer?.index && server.up && agent.alive);
  const epoch = store.record.writers.at(-1)?.epoch;
  if (to !== undefined && epoch !== undefined && on.agent.alive)
    on.agent.order = { at: now, order: { id: `${now}`, epoch, to: to.id } };
};
