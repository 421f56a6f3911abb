/** What this host's server adds to the agents' election (the election rule in docs/internals/protocol.md). Pure. */
import { highestClaim } from '../../../cluster/record/epochs.ts';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import { peerOf, publishedBy } from '../../../failover/role/voters.ts';
import type { Facts } from '../../../model/facts.ts';
import type { JsonObject } from '../../../model/json.ts';
import { lastKnown } from '../../../model/reading.ts';
import { pauseInForce } from '../../../model/state.ts';
import { dialects } from '../dialect/index.ts';
import { noteKeys } from '../notes.ts';
import type { Observed } from '../observed.ts';
import { electsOf, type MysqlOptions } from '../options.ts';
import { gtidsOf } from './durability.ts';

type Input = ProfileInput<MysqlOptions>;

/** How long the successor of a switchover may take to apply the primary's last commits, ms. */
const catchUpMs = 2_000;

/** The switchover that this host gives up: as a primary that has tried and is still writable, or as a successor that lags. */
export const declinedBy = (
  { service }: Input,
  facts: Facts,
  { server, dialect }: Observed,
): string | undefined => {
  if (server.kind === 'unknown') return undefined;
  const orders = [facts.switchover, ...facts.peers.map(({ status }) => status?.switchover)];
  const tried = facts.state.notes[noteKeys.resigning(service)]?.['id'];
  if (!server.value.readOnly) return orders.find((order) => order?.id === tried)?.id;
  const { outage } = facts.election ?? {};
  const self = lastKnown(facts.identity)?.value.instance;
  const order = orders.find((one) => one !== undefined && one.to === self && one.epoch === outage?.epoch);
  const record = lastKnown(facts.roles)?.value;
  const top = record && highestClaim(record);
  if (order === undefined || top === undefined || outage?.cause !== 'closed') return undefined;
  const { executed = '' } = publishedBy(peerOf(facts, top.holder.instance), service);
  const isLate = facts.at.mono - outage.causeSince >= catchUpMs;
  return isLate && !gtidsOf(dialects[dialect]).contains(server.value.executed, executed)
    ? order.id
    : undefined;
};

/** Whether another party set read_only after the agent made the server writable, or the agent is paused. */
const isHeld = ({ service }: Input, facts: Facts, { unit, server }: Observed): boolean => {
  const { epoch, start, phase } = facts.state.notes[noteKeys.opening(service)] ?? {};
  const record = lastKnown(facts.roles)?.value;
  const isSame =
    epoch === (record && highestClaim(record)?.epoch) && start === lastKnown(unit)?.value.invocation;
  return (
    (isSame && phase === 'open' && !lastKnown(server)?.value.standby) ||
    pauseInForce(facts.state.pause, facts.at) !== undefined
  );
};

export const publishElection = (input: Input, facts: Facts, observed: Observed): JsonObject => {
  const elects = electsOf(input);
  if (elects === undefined) return {};
  const { server, unit } = observed;
  if (server.kind === 'unknown') {
    const isDown = unit.kind === 'known' && !['active', 'reloading'].includes(unit.value.active);
    return { elects, ...(isDown ? { down: true } : {}), ...(observed.connectionsFull ? { full: true } : {}) };
  }
  const { readOnly, replication } = server.value;
  const declined = declinedBy(input, facts, observed);
  return {
    elects,
    port: input.options.port,
    ...(replication?.io === 'running' ? { streams: true } : {}),
    ...(readOnly && isHeld(input, facts, observed) ? { held: true } : {}),
    ...(readOnly && facts.lease?.kind === 'held' ? { leased: true } : {}),
    ...(declined === undefined ? {} : { declined }),
  };
};
