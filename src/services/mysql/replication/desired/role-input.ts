/** Builds the input of the role decision from the facts and the observation of the server. */

import type { Facts } from '../../../../model/facts.ts';
import type { PromotionDecision, PromotionRequest } from '../../../../model/promotion.ts';
import { lastKnown } from '../../../../model/reading.ts';
import type { Origin } from '../../../../model/roles.ts';
import { releaseToRecord } from '../../../../operations/upgrade/order.ts';
import type { OwnDurability, RoleInput } from '../../../../protocol/terms/types.ts';
import type { ServerView } from '../../../common/replication/driver.ts';
import { activationIn } from '../../../common/replication/notes.ts';
import { promotionOf, roleInputOf } from '../../../common/replication/role-input.ts';
import type { Marker } from '../../datadir/marker.ts';
import { dialects } from '../../dialect/index.ts';
import { markerOf, type Observed, receivedOf, type ServerState } from '../../observed.ts';
import type { Input } from '../../options.ts';
import { refusalToForm } from '../../premises/variables.ts';
import { mayBePinned } from '../../tls/mode.ts';
import { gtidsOf, originOfData, reportOf, type Seen } from '../durability.ts';
import { declinedBy } from '../election.ts';
import { mayWaitForTwo } from '../failover-option.ts';
import { publishPassive } from '../passive.ts';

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
  readonly killedCommits?: Observed['killedCommits'];
}

export const serverViewOf = (observed: Observed): ServerView => ({
  identity: markerOf(observed)?.server,
  unit: observed.unit,
  state: observed.server.kind === 'known' ? observed.server.value : undefined,
});

/** Identifies this start of the server: systemd's invocation id, which is new at each start. */
const startOf = (observed: Observed): string | undefined =>
  observed.unit.kind === 'known' && observed.unit.value.invocation !== ''
    ? observed.unit.value.invocation
    : undefined;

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
  const stored = originOfData(seen.server, seen.marker);
  const getsTls = stored?.adopted && !mayBePinned(seen.dialect.name, seen.server);
  const origin: Origin | undefined = getsTls ? { ...stored, hadNoCertificate: true } : stored;
  const { closed } = facts.state;
  return {
    option: input.options.durability,
    report: reportOf(input, facts, seen),
    ...(origin === undefined ? {} : { origin }),
    released: closed?.incarnation === incarnation ? closed.epochs : [],
    cancellable: seen.dialect.name === 'mariadb',
    servesReplicasEarly: true,
    ...(seen.dialect.name === 'mysql' &&
      mayWaitForTwo(input, lastKnown(facts.roles)?.value) && { mostAcks: 2 }),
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
  const server = observed.server.value;
  const dialect = dialects[observed.dialect];
  const noted = activationIn(facts.state, input.service);
  // Only the agent closes a standby's primary. Its fence finds read_only on, and so notes nothing.
  const isFenced = server.standby !== undefined && server.readOnly && noted?.phase === 'open';
  const opening = isFenced ? { ...noted, phase: 'closed' as const } : noted;
  const declined = declinedBy(input, facts, observed);
  const role = roleInputOf(input, facts, {
    incarnation,
    self: { instance: self.instance, server: marker.server, address: self.address },
    local: {
      ...localOf(server, marker, start),
      ...publishPassive(input, facts, server),
      refusesToForm: refusalToForm(input.options),
      ...(declined === undefined ? {} : { declined }),
    },
    ...(opening === undefined ? {} : { opening }),
    ...releaseToRecord(facts, input.service, server.version),
    gtid: gtidsOf(dialect),
    durability: durabilityOf(input, facts, { dialect, marker, server }, incarnation),
  });
  return {
    marker,
    server,
    start,
    role,
    applierBlockers: observed.applierBlockers,
    killedCommits: observed.killedCommits,
  };
};

/** Decides whether an operator may promote this server, from the same input (the claim rule in docs/internals/protocol.md). */
export const promotion = (
  input: Input,
  facts: Facts,
  observed: Observed,
  request: PromotionRequest,
): PromotionDecision => promotionOf(presentOf(input, facts, observed), request);
