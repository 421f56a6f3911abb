/** Stage `<service>/role`: decides this server's role from the record, and returns the wants that put it into effect. */
import { decideRole } from '../../../failover/role/decide.ts';
import type { RoleDecision } from '../../../failover/role/types.ts';
import type { Facts } from '../../../model/facts.ts';
import type { Want } from '../../../model/want.ts';
import type { ProfileInput } from '../../profile.ts';
import type { Observed } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { acknowledgeWants, attachWants, untilWitness, witnessWants } from './acknowledging.ts';
import { adoptionWants } from './adoption.ts';
import { applyWants } from './apply-received.ts';
import { awaitsData } from './beginning.ts';
import { driftWants } from './drift.ts';
import { fenceWant } from './fence.ts';
import { followWants } from './follow.ts';
import { disconnectWants, drainWants, fencedWants, fetchWants, resignWants } from './leaving.ts';
import { lockedOutWants } from './locked-out.ts';
import { openWants, serveWants } from './primary.ts';
import { recordStage } from './record-stage.ts';
import { serverIdWants } from './server-id.ts';
import { create, refuse, waitFor } from './steps.ts';
import { type FollowInput, readBack, rewriteMarker, type Turn, turnOf } from './turn.ts';
import { startWaitingWants, stopWaitingWants } from './waiting.ts';

/** The witness's note comes before any wait for the applier: a replica that only receives acknowledges all the same. */
const replicaWants = (follow: FollowInput, observed: Observed): readonly Want[] => [
  ...stopWaitingWants(follow),
  ...acknowledgeWants(follow),
  ...witnessWants(follow, observed),
  ...followWants(follow),
  ...untilWitness(follow, observed),
];

const byDecision = (turn: Turn, decision: RoleDecision, observed: Observed): readonly Want[] => {
  const { stage, input, present } = turn;
  switch (decision.kind) {
    case 'close':
      return [waitFor('local', 'the server is seen closed', ['the server'], decision.because)];
    case 'disconnect':
      return [waitFor('local', 'its clients are disconnected', ['the server'], decision.because)];
    case 'resign':
      return [waitFor('local', 'the server is seen read-only', ['the server'], decision.because)];
    case 'drain':
      return [waitFor('local', 'what it has received is noted', ['the server'], decision.because)];
    case 'fetch':
      return fetchWants(turn, decision);
    case 'require-acks':
      return [
        ...startWaitingWants(turn, decision),
        waitFor('local', 'its commits wait for replicas', ['the server'], decision.because),
      ];
    case 'create':
      // Two candidates may claim at once. The loser reads who has won.
      return [
        create(stage, decision.entry, decision.because, decision.entry.key.startsWith('writer/')),
        readBack(decision.entry.key),
      ];
    case 'acknowledge': {
      const until = `the acknowledgement of ${decision.epoch} is on disk`;
      return [waitFor('local', until, [recordStage(input.service)], decision.because)];
    }
    case 'admit':
      return rewriteMarker(turn, { ...present.marker, decided: true }, decision.because);
    case 'apply':
      return applyWants(turn, decision.because);
    case 'open':
      return openWants(turn, decision);
    case 'serve':
      return serveWants(turn, decision.epoch, decision.noted);
    case 'follow':
      return replicaWants({ ...turn, decision }, observed);
    case 'wait':
      return [{ ...decision, scope: 'barrier' }];
    case 'refuse':
      return [decision];
  }
};

/** Once the marker is decided the server still runs with its old settings. Nothing is decided until it has restarted. */
const restarting = ({ present }: Turn): readonly Want[] => {
  const { marker, server } = present;
  if (!marker.decided || (server.networking && server.serverId === marker.serverId)) return [];
  if (marker.serverId === undefined) return [];
  // A server in use restarts when it is this host's turn.
  const scope = server.networking ? 'barrier' : 'local';
  return [
    waitFor(scope, 'the server listens with its server_id', ['the unit'], 'it restarts with new settings'),
  ];
};

const identityProblem = ({ present }: Turn): readonly Want[] => {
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

export const roleWants = (
  input: ProfileInput<MysqlOptions>,
  facts: Facts,
  observed: Observed,
): readonly Want[] => {
  const turn = turnOf(input, facts, observed);
  if (typeof turn === 'string') {
    // Fetching data from another server may take hours.
    const isFilled = observed.copy !== undefined || observed.source !== undefined;
    const scope = isFilled || awaitsData(input, observed) ? 'barrier' : 'local';
    return [waitFor(scope, `${turn} is known`, [input.service], 'no role without it')];
  }
  const problem = identityProblem(turn);
  if (problem.length > 0) return problem;
  return [
    ...(turn.present.server.replication === undefined ? [] : attachWants(turn)),
    ...driftWants(turn),
    ...restarting(turn),
    ...serverIdWants(turn),
    ...adoptionWants(turn),
    ...byDecision(turn, decideRole(turn.present.role), observed),
  ];
};

/**
 * This stage exists only while the server must close, lose its clients or leave its primary. It has no dependencies: a service
 * or package that failed, waits or is paused must delay none of that (the closing and successor rules in docs/roles.md).
 */
export const closeStage = (service: string): string => `${service}/close`;

export const closeWants = (
  input: ProfileInput<MysqlOptions>,
  facts: Facts,
  observed: Observed,
): readonly Want[] => {
  const present = turnOf(input, facts, observed);
  const stage = closeStage(input.service);
  const lockedOut = lockedOutWants(stage, input.service, facts, observed);
  if (typeof present === 'string') return lockedOut;
  const turn = { ...present, stage };
  const decision = decideRole(turn.present.role);
  if (decision.kind === 'close') return [fenceWant(turn, decision.because)];
  if (decision.kind === 'disconnect') return disconnectWants(turn, decision);
  if (decision.kind === 'drain') return drainWants(turn, decision);
  return decision.kind === 'open' ? [] : [...fencedWants(turn), ...lockedOut];
};

/** Stage `<service>/resign` exists only in the pass that tries a switchover. Its failure must delay no other stage. */
export const resignStageWants = (
  stage: string,
  input: ProfileInput<MysqlOptions>,
  facts: Facts,
  observed: Observed,
): readonly Want[] => {
  const isOrdered = facts.switchover !== undefined || facts.peers.some(({ status }) => status?.switchover);
  const turn = isOrdered ? turnOf(input, facts, observed) : 'no switchover';
  if (typeof turn === 'string') return [];
  const decision = decideRole(turn.present.role);
  return decision.kind === 'resign' ? resignWants({ ...turn, stage }, decision) : [];
};
