/** Stage `<service>/role`: decides this server's role from the record, and returns the wants that put it into effect. */
import { decideRole } from '../../../failover/role/decide.ts';
import type { RoleDecision } from '../../../failover/role/types.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import { effectOf } from '../../../model/state.ts';
import type { Want } from '../../../model/want.ts';
import type { ProfileInput } from '../../profile.ts';
import type { Observed } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { probeStatements } from '../probe.ts';
import { identityStatements } from './accounts.ts';
import { adoptionWants } from './adoption.ts';
import { applyWants } from './apply-received.ts';
import { awaitsData } from './beginning.ts';
import { driftWants } from './drift.ts';
import { fenceWant } from './fence.ts';
import { followWants } from './follow.ts';
import { leaseWait } from './lease-wait.ts';
import { lostAckWants } from './lost-ack.ts';
import { recordStage } from './record-stage.ts';
import { noteKeys } from './role-input.ts';
import { serverIdWants } from './server-id.ts';
import { create, effected, notAfter, note, refuse, sql, waitFor } from './steps.ts';
import { readBack, rewriteMarker, type Turn, turnOf } from './turn.ts';

const noteOpening = (turn: Turn, epoch: number, phase: 'opening' | 'open'): Want => {
  const { stage, input, facts, present } = turn;
  const notes = { [noteKeys.opening(input.service)]: { epoch, start: present.start, phase } };
  const because =
    phase === 'opening' ? 'an opening is noted before it happens' : `it is open for epoch ${epoch}`;
  const noted = note(stage, `opening-${phase}`, { notes }, because);
  const effect = { incarnation: present.role.incarnation, epoch, name: 'open' };
  // A later start of the server opens it again, but the failover ended with the first opening.
  const isFirst = phase === 'open' && effectOf(facts.state, effect) === undefined;
  return isFirst ? effected(noted, effect) : noted;
};

type OpenDecision = Extract<RoleDecision, { kind: 'open' }>;

/** Whether the opening is noted. From then on the guard requests a lease. */
const isNoted = ({ present }: Turn, epoch: number): boolean => {
  const { opening } = present.role;
  return opening?.epoch === epoch && opening.start === present.start && opening.phase === 'opening';
};

/** The last moment for an opening: the decision's proof and the guard's lease must both hold. */
const lastMoment = ({ facts: { lease } }: Turn, { notAfter }: OpenDecision): number =>
  lease?.kind === 'held' ? Math.min(lease.end, notAfter) : notAfter;

/** MySQL loads the plugin at its start. Until its pending restart, a server must still open and count as healthy. */
const isSemiSync = ({ input, present }: Turn): boolean =>
  input.options.durability === 'semi-sync' && present.server.lacksSemiSync !== true;

const openWants = (turn: Turn, decision: OpenDecision): readonly Want[] => {
  const { epoch, because } = decision;
  const { stage, input, dialect, present } = turn;
  const { replication } = present.server;
  const noted = isNoted(turn, epoch) ? [] : [noteOpening(turn, epoch, 'opening')];
  const waiting = leaseWait(turn, epoch);
  // Without a guard, nothing would act on the note.
  if (waiting !== undefined) return turn.facts.lease === undefined ? [waiting] : [...noted, waiting];
  // Everything received is applied by now. A leftover replication setup would resume at the server's next start.
  const reset = replication === undefined ? [] : dialect.resetReplication;
  // Semi-sync must be on before the first write.
  const before = isSemiSync(turn) ? dialect.semiSync(true) : [];
  const { socket } = input.options;
  const first = [...reset, ...before];
  const open = sql(stage, 'open', socket, dialect.open, because);
  return [
    ...noted,
    // A separate step, so that its duration cannot push the opening past the end of the lease.
    ...(first.length === 0 ? [] : [sql(stage, 'prepare', socket, first, because)]),
    notAfter(open, lastMoment(turn, decision)),
    waitFor('local', 'the server is seen open', [dialect.unit], because),
  ];
};

const semiSyncWants = (turn: Turn, writer: boolean): readonly Want[] => {
  const { stage, input, dialect, present } = turn;
  const wanted = writer && isSemiSync(turn);
  if (present.server.semiSyncSource === wanted) return [];
  const because = wanted ? 'durability: semi-sync, on the writer' : 'only the writer may wait for replicas';
  return [sql(stage, 'semi-sync', input.options.socket, dialect.semiSync(wanted), because)];
};

const serveWants = (turn: Turn, epoch: number, noted: boolean): readonly Want[] => {
  const { stage, input, facts, dialect, present } = turn;
  const bundle = lastKnown(facts.secrets)?.value;
  const first = noted ? [] : [noteOpening(turn, epoch, 'open')];
  const { cluster, incarnation } = present.role;
  if (bundle === undefined) {
    const because = facts.secrets.kind === 'unknown' ? facts.secrets.because : '';
    return [...first, waitFor('barrier', 'the secret is read', ['the secret'], because)];
  }
  const statements = [
    ...identityStatements(dialect, present.server, bundle, cluster, incarnation),
    ...probeStatements(input.options, present.server),
  ];
  const because = 'identity and accounts are written once, where writes are let in';
  return [
    ...first,
    ...semiSyncWants(turn, true),
    ...lostAckWants(turn),
    ...(statements.length === 0 ? [] : [sql(stage, 'accounts', input.options.socket, statements, because)]),
  ];
};

const byDecision = (turn: Turn, decision: RoleDecision): readonly Want[] => {
  const { stage, input, present } = turn;
  switch (decision.kind) {
    case 'close':
      return [waitFor('local', 'the server is seen closed', ['the server'], decision.because)];
    case 'create':
      return [create(stage, decision.entry, decision.because), readBack(decision.entry.key)];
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
      return [...semiSyncWants(turn, false), ...followWants({ ...turn, decision })];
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
    ...driftWants(turn),
    ...restarting(turn),
    ...serverIdWants(turn),
    ...adoptionWants(turn),
    ...byDecision(turn, decideRole(turn.present.role)),
  ];
};

/**
 * This stage exists only while the server must close. It has no dependencies: a service or package that failed, waits or is
 * paused must not keep a server open (the closing rule in docs/roles.md).
 */
export const closeStage = (service: string): string => `${service}/close`;

/** Closes the server when the role decision says so, whatever blocks the other stages. */
export const closeWants = (
  input: ProfileInput<MysqlOptions>,
  facts: Facts,
  observed: Observed,
): readonly Want[] => {
  const turn = turnOf(input, facts, observed);
  if (typeof turn === 'string') return [];
  const decision = decideRole(turn.present.role);
  if (decision.kind !== 'close') return [];
  return [fenceWant({ ...turn, stage: closeStage(input.service) }, decision.because)];
};
