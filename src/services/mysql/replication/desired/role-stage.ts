/** The replication driver of MySQL and MariaDB, and what the stages of a role need besides the protocol's decision. */

import type { Facts } from '../../../../model/facts.ts';
import type { Want } from '../../../../model/want.ts';
import { decideRole } from '../../../../protocol/role/decide.ts';
import type { ReplicationDriver, ServerEvidence } from '../../../common/replication/driver.ts';
import { untilInSync } from '../../../common/replication/in-sync.ts';
import { isSeenClosed } from '../../../common/replication/record-stage.ts';
import {
  closeStage,
  fencingStageWants,
  resignStage,
  roleStageWants,
} from '../../../common/replication/role-stages.ts';
import { beforeChange } from '../../../common/replication/sessions.ts';
import { adoptionWants } from '../../datadir/desired/adoption.ts';
import { awaitsData } from '../../datadir/desired/beginning.ts';
import type { Marker } from '../../datadir/marker.ts';
import { refuse, waitFor } from '../../desired/steps.ts';
import { withTuning } from '../../desired/tuning-stage.ts';
import { markerOf, type Observed } from '../../observed.ts';
import type { Input } from '../../options.ts';
import { choiceWants } from '../../readers/choice.ts';
import { turningWants } from '../../readers/turning.ts';
import { markingWants, serverIdBase, unlinkWants, untilUnlinked } from '../../source/desired-role.ts';
import { untilCertificate } from '../../tls/desired.ts';
import { fencedEpoch } from '../durability.ts';
import { acknowledgeWants, attachWants, untilWitness, witnessWants } from './acknowledging.ts';
import { applyWants } from './apply-received.ts';
import { type ReplicaContext, type RoleContext, rewriteMarker, roleContextOf } from './context.ts';
import { driftWants } from './drift.ts';
import { fenceWant, sessionsOf } from './fence.ts';
import { disconnectWants, drainWants, fencedWants, fetchWants, resignWants } from './leaving.ts';
import { lockedOutWants } from './locked-out.ts';
import { activationWants, serveWants } from './primary.ts';
import { replicationWants } from './replica.ts';
import { incarnationOf, serverViewOf } from './role-input.ts';
import { identityWants } from './server-id.ts';
import { startWaitingWants, stopWaitingWants } from './waiting.ts';

const serverIdWants = (context: RoleContext): readonly Want[] => {
  const { stage, input, facts, present } = context;
  if (present.marker.serverId !== undefined) return [];
  const place = { stage, input, instance: present.role.self.instance };
  return identityWants(place, facts, present.marker, serverIdBase(context));
};

/** The witness's note comes before any wait for the applier: a replica that only receives acknowledges all the same. */
const replicaWants = (follow: ReplicaContext, observed: Observed): readonly Want[] => [
  ...stopWaitingWants(follow),
  ...acknowledgeWants(follow),
  ...witnessWants(follow, observed),
  ...choiceWants(follow),
  ...(turningWants(follow, observed) ?? replicationWants(follow)),
  ...untilWitness(follow, observed),
  ...untilInSync(follow.input, follow.facts, follow.decision.writer.instance),
];

const admitted = ({ input, facts, present }: RoleContext): Marker =>
  withTuning({ ...present.marker, decided: true }, input, facts, present.server);

const driverOf = (context: RoleContext, observed: Observed): ReplicationDriver => ({
  close: ({ because }) => [fenceWant(context, because)],
  disconnect: (decision) => disconnectWants(context, decision),
  resign: (decision) => resignWants(context, decision),
  beforeChange: (change) => beforeChange(context, change, sessionsOf(context.input, context.present.server)),
  drain: (decision) => drainWants(context, decision),
  fetch: (decision) => fetchWants(context, decision),
  'require-acks': (decision) => startWaitingWants(context, decision),
  admit: ({ because }) => [
    ...untilCertificate(context.tls),
    ...rewriteMarker(context, admitted(context), because),
  ],
  apply: ({ because }) => applyWants(context, because),
  open: (decision) => activationWants(context, decision),
  serve: ({ epoch, noted }) => serveWants(context, epoch, noted),
  follow: (decision) => replicaWants({ ...context, decision }, observed),
});

export const evidenceOf = (service: string, facts: Facts, observed: Observed): ServerEvidence => {
  const { server } = observed;
  return {
    incarnation: incarnationOf(facts, observed),
    server: markerOf(observed)?.server,
    answers: server.kind === 'known',
    isSeenClosed: isSeenClosed(serverViewOf(observed)),
    fenced: fencedEpoch(facts, service),
  };
};

/** Once the marker is decided the server still runs with its old settings. Nothing is decided until it has restarted. */
const restarting = ({ present }: RoleContext): readonly Want[] => {
  const { marker, server } = present;
  if (!marker.decided || (server.networking && server.serverId === marker.serverId)) return [];
  if (marker.serverId === undefined) return [];
  // A server in use restarts when it is this host's turn.
  const scope = server.networking ? 'barrier' : 'local';
  return [
    waitFor(scope, 'the server listens with its server_id', ['the unit'], 'it restarts with new settings'),
  ];
};

const identityProblem = ({ present }: RoleContext): readonly Want[] => {
  const { identity } = present.server;
  const { cluster, incarnation } = present.role;
  if (identity === undefined || (identity.cluster === cluster && identity.incarnation === incarnation))
    return [];
  return [
    refuse(
      `hostkeel.identity says that this data belongs to ${identity.cluster}/${identity.incarnation}, this host to ${cluster}/${incarnation}`,
      'move the data directory away, or set cluster.incarnation on all hosts when the data moved with them',
    ),
  ];
};

export const roleWants = (input: Input, facts: Facts, observed: Observed): readonly Want[] => {
  const context = roleContextOf(input, facts, observed);
  if (typeof context === 'string') {
    // Fetching data from another server may take hours.
    const isFilled = observed.copy !== undefined || observed.source !== undefined;
    const scope = isFilled || awaitsData(input, facts, observed) ? 'barrier' : 'local';
    return [waitFor(scope, `${context} is known`, [input.service], 'the role decision needs it')];
  }
  const problem = identityProblem(context);
  if (problem.length > 0) return problem;
  return [
    ...(context.present.server.replication === undefined ? [] : attachWants(context)),
    ...driftWants(context),
    ...restarting(context),
    ...serverIdWants(context),
    ...adoptionWants(context),
    ...markingWants(context),
    ...untilUnlinked(context),
    ...roleStageWants(input.service, decideRole(context.present.role), driverOf(context, observed)),
  ];
};

export const fencingWants = (input: Input, facts: Facts, observed: Observed): readonly Want[] => {
  const present = roleContextOf(input, facts, observed);
  const stage = closeStage(input.service);
  const lockedOut = lockedOutWants(stage, input.service, facts, observed);
  if (typeof present === 'string') return lockedOut;
  const context = { ...present, stage };
  const unlinking = unlinkWants(context);
  if (unlinking !== undefined) return unlinking;
  const decision = decideRole(context.present.role);
  if (decision.kind === 'open') return [];
  return fencingStageWants(decision, driverOf(context, observed)) ?? [...fencedWants(context), ...lockedOut];
};

export const resignStageWants = (input: Input, facts: Facts, observed: Observed): readonly Want[] => {
  const isOrdered = facts.switchover !== undefined || facts.peers.some(({ status }) => status?.switchover);
  const context = isOrdered ? roleContextOf(input, facts, observed) : 'no switchover';
  if (typeof context === 'string') return [];
  const decision = decideRole(context.present.role);
  const stage = resignStage(input.service);
  return decision.kind === 'resign' ? driverOf({ ...context, stage }, observed).resign(decision) : [];
};
