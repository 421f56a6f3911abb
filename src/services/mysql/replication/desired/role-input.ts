/** Builds the input of the role decision from the facts and the observation of the server. */

import { decideVoters } from '../../../../cluster/voters/voters.ts';
import type { ProfileInput } from '../../../../engine/profile/profile.ts';
import { decidePromotion } from '../../../../failover/promotion/decide.ts';
import type { ActivationNote, OwnDurability, RoleInput } from '../../../../failover/role/types.ts';
import { releaseToRecord } from '../../../../failover/upgrade/order.ts';
import type { Facts, Writability } from '../../../../model/facts.ts';
import type { JsonObject } from '../../../../model/json.ts';
import type { PromotionDecision, PromotionRequest } from '../../../../model/promotion.ts';
import { lastKnown } from '../../../../model/reading.ts';
import { pauseInForce } from '../../../../model/state.ts';
import { acknowledgedIn } from '../../../common/replication/record-stage.ts';
import type { Marker } from '../../datadir/marker.ts';
import { dialects } from '../../dialect/index.ts';
import { noteKeys } from '../../notes.ts';
import { type Observed, receivedOf, type ServerState } from '../../observed.ts';
import type { MysqlOptions } from '../../options.ts';
import { gtidsOf, originOfData, reportOf, type Seen } from '../durability.ts';
import { declinedBy } from '../election.ts';
import { publishPassive } from '../passive.ts';

type Input = ProfileInput<MysqlOptions>;

/** This host's incarnation: from the cloud's member list, otherwise from its data's marker. */
export const incarnationOf = (facts: Facts, observed: Observed): string | undefined =>
  lastKnown(facts.members)?.value.incarnation ?? markerOf(observed)?.incarnation;

/** Everything that must be known before the server's role can be decided. */
export interface Present {
  readonly marker: Marker;
  readonly server: ServerState;
  readonly start: string;
  readonly role: RoleInput;
  readonly applierBlockers?: Observed['applierBlockers'];
}

export { noteKeys };

export const parseActivationNote = (note: JsonObject | undefined): ActivationNote | undefined => {
  const { epoch, start, phase } = note ?? {};
  return typeof epoch === 'number' &&
    typeof start === 'string' &&
    (phase === 'opening' || phase === 'open' || phase === 'closed')
    ? { epoch, start, phase }
    : undefined;
};

export const markerOf = (observed: Observed): Marker | undefined => {
  const marker = observed.datadir.kind === 'known' ? observed.datadir.value.marker : undefined;
  return marker?.kind === 'ok' ? marker.value : undefined;
};

/** Identifies this start of the server: systemd's invocation id, which is new at each start. */
const startOf = (observed: Observed): string | undefined =>
  observed.unit.kind === 'known' && observed.unit.value.invocation !== ''
    ? observed.unit.value.invocation
    : undefined;

const sinceOf = (seen: Writability | undefined): Pick<RoleInput['local'], 'openSince' | 'closedSince'> => {
  if (seen === undefined) return {};
  return seen.open ? { openSince: seen.since } : { closedSince: seen.since };
};

const localOf = (server: ServerState, marker: Marker, start: string): RoleInput['local'] => {
  const { replication } = server;
  return {
    open: !server.readOnly,
    blank: server.blank,
    executed: server.executed,
    version: server.version,
    start,
    adopted: marker.adopted,
    ...(marker.restored === undefined ? {} : { restored: marker.restored }),
    ...(marker.unpreceded === undefined ? {} : { unpreceded: marker.unpreceded }),
    reachable:
      marker.decided &&
      server.networking &&
      marker.serverId !== undefined &&
      server.serverId === marker.serverId,
    received: receivedOf(server),
    receives: replication !== undefined && replication.io !== 'stopped',
    ...(replication === undefined
      ? {}
      : {
          source: replication.host,
          streams: replication.io === 'running',
          retrieved: replication.retrieved ?? '',
        }),
  };
};

const durabilityOf = (input: Input, facts: Facts, seen: Seen, incarnation: string): OwnDurability => {
  const origin = originOfData(seen.server, seen.marker);
  const { closed } = facts.state;
  return {
    option: input.options.durability,
    report: reportOf(input, facts, seen),
    ...(origin === undefined ? {} : { origin }),
    released: closed?.incarnation === incarnation ? closed.epochs : [],
  };
};

/** The input of the role decision, or the name of what is still missing. */
export const presentOf = (input: Input, facts: Facts, observed: Observed): Present | string => {
  const self = lastKnown(facts.identity)?.value;
  const marker = markerOf(observed);
  const start = startOf(observed);
  const incarnation = incarnationOf(facts, observed);
  if (self === undefined || incarnation === undefined) return 'the identity of this host';
  if (marker === undefined) return 'the marker of the data directory';
  if (observed.server.kind === 'unknown') return `the server (${observed.server.because})`;
  if (start === undefined) return 'the unit of the server';
  const [server, dialect] = [observed.server.value, dialects[observed.dialect]];
  const noted = parseActivationNote(facts.state.notes[noteKeys.opening(input.service)]);
  // Only the agent closes a standby's primary. Its fence finds read_only on, and so notes nothing.
  const isFenced = server.standby !== undefined && server.readOnly && noted?.phase === 'open';
  const opening = isFenced ? { ...noted, phase: 'closed' as const } : noted;
  const declined = declinedBy(input, facts, observed);
  const role: RoleInput = {
    at: facts.at,
    service: input.service,
    cluster: input.config.cluster.name,
    incarnation,
    self: { instance: self.instance, server: marker.server, address: self.address },
    local: {
      ...localOf(server, marker, start),
      ...publishPassive(input, facts, server),
      ...sinceOf(facts.writability?.[input.service]),
      ...(declined === undefined ? {} : { declined }),
    },
    roles: facts.roles,
    voters: decideVoters(facts, input.config),
    members: facts.members,
    digest: facts.stability.digest,
    peers: facts.peers,
    ...(facts.peersAsked === undefined ? {} : { peersAsked: facts.peersAsked }),
    ...acknowledgedIn(facts, incarnation),
    ...(opening === undefined ? {} : { opening }),
    ...(facts.arbiter === undefined ? {} : { arbiter: facts.arbiter }),
    ...(facts.failedSwitchover === undefined ? {} : { failedSwitchover: facts.failedSwitchover }),
    ...(facts.claimed === undefined ? {} : { claimed: facts.claimed }),
    ...(facts.promotion === undefined ? {} : { promotion: facts.promotion }),
    ...(facts.election === undefined ? {} : { election: facts.election }),
    ...(facts.switchover === undefined ? {} : { switchover: facts.switchover }),
    paused: pauseInForce(facts.state.pause, facts.at) !== undefined,
    unproved: input.config.cluster.provider === 'static',
    ...releaseToRecord(facts, input.service, server.version),
    gtid: gtidsOf(dialect),
    bootstrapTimeoutMs: input.config.cluster.bootstrapTimeoutMs,
    roleStore: input.config.roles.provider,
    fencing: input.options.fencing,
    durability: durabilityOf(input, facts, { dialect, marker, server }, incarnation),
  };
  return { marker, server, start, role, applierBlockers: observed.applierBlockers };
};

/** Decides whether an operator may promote this server, from the same input (the claim rule in docs/internals/protocol.md). */
export const promotion = (
  input: Input,
  facts: Facts,
  observed: Observed,
  request: PromotionRequest,
): PromotionDecision => {
  const present = presentOf(input, facts, observed);
  if (typeof present === 'string')
    return {
      kind: 'unknown',
      because: `${present} is not known`,
      remedy: 'see what this host lacks: agent explain',
    };
  return decidePromotion(present.role, request);
};
