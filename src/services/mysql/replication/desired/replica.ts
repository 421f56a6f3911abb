/**
 * Makes this server replicate from the recorded primary: when an epoch begins, and again if it is repointed within the epoch.
 */

import type { NoteOf, NoteWrites } from '../../../../model/note.ts';
import { lastKnown } from '../../../../model/reading.ts';
import type { Credential } from '../../../../model/secret.ts';
import type { Want } from '../../../../model/want.ts';
import { serverReport } from '../../../../protocol/terms/server-report.ts';
import { witnessNote } from '../../../common/replication/notes.ts';
import { waitsToSwitch } from '../../accounts/rules.ts';
import { loginTag } from '../../accounts/wanted.ts';
import { evenPaused, note, sql, waitFor } from '../../desired/steps.ts';
import {
  astrayNote,
  drainNote,
  errantNote,
  followingNote,
  joinedNote,
  outOfSpaceNote,
  renewalNote,
  strandedNote,
  tornSourceNote,
} from '../../notes.ts';
import type { ReplicationState } from '../../observed.ts';
import { isDelayed, wantedDelay } from '../../readers/choice.ts';
import { ownStopWants } from '../../readers/turning.ts';
import { sourceTls, wrongTls } from '../../tls/replication.ts';
import { notesOf } from '../durability.ts';
import { attachWants, isLossless, stillWitness } from './acknowledging.ts';
import { applyWants } from './apply-received.ts';
import { catchUpWants, isAtTornEnd, isCaughtUp, needsData, resetName, resetOf } from './broken.ts';
import type { ReplicaContext } from './context.ts';
import { errantNow, errantWants } from './errant.ts';
import { disconnectWant } from './fence.ts';
import { openAlterWants } from './open-alter.ts';
import { repointedOf, takeover } from './repointed.ts';
import { fruitlessRecovery, isDrained, isDrainObsolete, isPrimaryWritable, isStranded } from './stranded.ts';

const isSlow = ({ present, facts }: ReplicaContext): boolean => {
  const { replication } = present.server;
  if (replication === undefined || replication.persistent || replication.sql !== 'running') return false;
  const { io, error, lagSeconds, user } = replication;
  const account = lastKnown(facts.secrets)?.value.credentials['replication']?.username;
  const hasGivenUp = io === 'stopped' && error !== '';
  // The replica receives nothing while it applies the rest, so its lag must be small.
  const isClose = io === 'running' && lagSeconds !== undefined && lagSeconds <= 1;
  return user === account && (hasGivenUp || isClose);
};

/**
 * Why replication must be reconfigured to reconnect quickly; undefined when it need not be. Orchestrator's takeover repoints
 * the old primary without retry settings, and the server's defaults are a minute between tries, or ten tries at most.
 *
 * These settings change only while replication is stopped, and a start deletes the unapplied relay log (the activation rule
 * in docs/internals/protocol.md). So the receiver is stopped first, and the relay log is applied.
 */
const slowToReconnect = (follow: ReplicaContext): string | undefined => {
  const { input, facts, present, decision } = follow;
  // Only the note shows that the agent stopped the receiver, and not somebody else.
  const begun = renewalNote(input.service).read(facts.state).epoch === decision.epoch;
  const isBegun = begun && present.server.replication?.io === 'stopped';
  if (!isBegun && (!isSlow(follow) || errantNow(follow).length > 0)) return undefined;
  if (!isPrimaryWritable(follow) || takeover(follow, present.role.arbiter) !== undefined) return undefined;
  return `its receiver is set to wait a minute before it reconnects to ${decision.address}, or to give up`;
};

const bothThreadsStopped = (r: ReplicationState | undefined): boolean =>
  r?.io === 'stopped' && r.sql === 'stopped';

/**
 * Whether the replica must be given a new replication password. A lossless primary needs its replicas to acknowledge the
 * password change, so they switch after it. The delayed replica would see that change too late.
 */
const hasNewPassword = (follow: ReplicaContext, credential: Credential, noted: Following): boolean => {
  const { decision, present } = follow;
  const { replication, accounts } = present.server;
  if (noted.epoch !== decision.epoch || decision.executed === undefined || bothThreadsStopped(replication))
    return false;
  const isKnown = accounts.some(({ username, tag }) => `${username} ${tag}` === loginTag(credential));
  return (
    noted.credential !== loginTag(credential) &&
    ((isKnown && !waitsToSwitch(follow)) ||
      isDelayed(follow) ||
      !isLossless(follow) ||
      replication?.io !== 'running')
  );
};

/**
 * Orchestrator makes a demoted primary replicate from its successor, with no account if it could not query one. Nobody
 * stopped such a receiver, as its applier still runs.
 */
const lacksLogin = (r: ReplicationState | undefined, { username }: Credential): r is ReplicationState =>
  r?.io === 'stopped' && r.sql === 'running' && r.user !== username;

const isRunning = (r: ReplicationState | undefined): boolean => r?.io === 'running' && r.sql === 'running';

/**
 * Notes that this server replicates from the primary. If replication stops after that, an operator stopped it. `credential`:
 * the tag of the replication login. `recovery`: the newest recovery that found no successor.
 */
const noteFollowing = (
  { stage, input, facts, decision }: ReplicaContext,
  credential: string,
  because: string,
  recovery = followingNote(input.service).read(facts.state).recovery ?? null,
): Want => {
  const { epoch, address } = decision;
  const following = { epoch, source: address, credential, recovery };
  return note(stage, 'following', { notes: followingNote(input.service).write(following) }, because);
};

const passing = [astrayNote, errantNote, strandedNote, renewalNote, drainNote];

type Clearable = Pick<ReturnType<typeof astrayNote>, 'isEmpty' | 'clear'>;
type Following = NoteOf<typeof followingNote>;

/** Clears the notes of conditions that have ended. */
const forget = (
  follow: ReplicaContext,
  which: readonly ((service: string) => Clearable)[] = passing,
): readonly Want[] => {
  const { stage, input, facts } = follow;
  const left = which.map((of) => of(input.service)).filter((one) => !one.isEmpty(facts.state));
  const notes: NoteWrites = Object.assign({}, ...left.map((one) => one.clear()));
  return left.length === 0 ? [] : [note(stage, 'over', { notes }, 'the recorded conditions have ended')];
};

/** Clients that came through a router keep their connections, and would read old rows. */
const beforeDelay = (follow: ReplicaContext, seconds: number, because: string): readonly Want[] => [
  ...(seconds > 0 && follow.present.server.replication?.delaySeconds === undefined
    ? [disconnectWant(follow, because)]
    : []),
  ...ownStopWants(follow, because),
];

const wrongDelay = (follow: ReplicaContext): string | undefined => {
  const wanted = wantedDelay(follow);
  const { delaySeconds = 0 } = follow.present.server.replication ?? {};
  // The change drops the relay log, which only a primary can send again.
  return wanted === undefined || wanted === delaySeconds || !isPrimaryWritable(follow)
    ? undefined
    : `its delay is ${delaySeconds} s, and is to be ${wanted} s`;
};

const staleLogin = (follow: ReplicaContext): string | undefined =>
  follow.present.server.replication?.loginStale && isPrimaryWritable(follow)
    ? 'the primary refuses the login with which the server has started'
    : undefined;

const setUp = (
  follow: ReplicaContext,
  credential: Credential,
  because: string,
  recovery?: string,
  demoted = follow.present.server.replication === undefined && !follow.present.server.blank,
): readonly Want[] => {
  const { stage, input, dialect, present, decision } = follow;
  const { replication, version } = present.server;
  const source = {
    address: decision.address,
    port: input.options.port,
    credential,
    tls: sourceTls(follow, decision.address),
  };
  const delay = wantedDelay(follow);
  const isReset = resetOf(follow) !== undefined;
  const statements = [
    // MariaDB shows no source if a power loss has emptied master.info, and takes none before a reset.
    ...(replication === undefined || replication.relayDamaged || isReset
      ? dialect.resetReplication
      : dialect.stopReplication),
    ...(delay === undefined ? [] : [dialect.delayBy(delay)]),
    ...(replication === undefined && present.marker.former !== undefined ? dialect.resumeAfterLog : []),
    ...dialect.replicateFrom(source, demoted, version),
  ];
  const noted = followingNote(input.service).read(follow.facts.state);
  // A new epoch is noted once replication is seen running; a new password, as soon as it is set.
  const handedOver =
    noted.epoch === decision.epoch
      ? [noteFollowing(follow, loginTag(credential), 'the replication password was set', recovery)]
      : [];
  const change = sql(
    stage,
    isReset ? resetName(follow) : 'follow',
    input.options.socket,
    statements,
    because,
  );
  const witness = isReset ? undefined : stillWitness(follow);
  return [
    ...(replication === undefined ? attachWants(follow) : []),
    ...(delay === undefined ? [] : beforeDelay(follow, delay, because)),
    // The change drops the relay log.
    ...(witness === undefined ? [...forget(follow, [witnessNote]), change] : [change, witness]),
    ...handedOver,
    ...forget(follow),
    waitFor(
      'local',
      `replication from ${decision.address} is seen`,
      [decision.writer.instance],
      'it was just set up',
    ),
  ];
};

const isHere = ({ input, decision, present }: ReplicaContext): boolean => {
  const { replication } = present.server;
  return replication?.host === decision.address && replication.port === input.options.port;
};

const whySetUp = (follow: ReplicaContext, noted: Following): string | undefined => {
  const { decision, present } = follow;
  const { replication } = present.server;
  const { writer, epoch } = decision;
  if (noted.epoch !== epoch && !isHere(follow))
    return `${writer.instance} holds epoch ${epoch}, and this server replicates from ${replication?.host ?? 'nobody'}`;
  // A receiver that was stopped for a failover, or refused by a successor that then had less than this server.
  const isLeft =
    noted.epoch !== epoch &&
    replication?.io === 'stopped' &&
    ((replication.sql === 'running' && replication.error === '') || isDrained(follow));
  return isLeft
    ? `${writer.instance} holds epoch ${epoch}, and the receiver was stopped for that`
    : undefined;
};

/** A pause does not hold a drain back, and so not its end: commits may wait for this replica. */
const endingDrain = (follow: ReplicaContext, wants: readonly Want[]): readonly Want[] =>
  notesOf(follow.facts, follow.input.service).drain?.resumes
    ? wants.map((want) => (want.kind === 'do' ? evenPaused(want) : want))
    : wants;

const waitToRun = ({ input, decision, present }: ReplicaContext, more?: string): Want => {
  const { replication } = present.server;
  const { writer, address } = decision;
  const found = `source ${replication?.host ?? 'none'}, receiver ${replication?.io ?? 'absent'}, applier ${replication?.sql ?? 'absent'}`;
  const seen = replication?.error ? `${found}: ${replication.error}` : found;
  const rest = more ?? (replication && needsData(replication, input.options.rebuild === 'automatic'));
  const because = rest === undefined ? seen : `${seen}; ${rest}`;
  return waitFor('barrier', `replication from ${address} runs`, [`${writer.instance} (${address})`], because);
};

/** Restarts replication. The relay log is applied first, as a start would delete it (the activation rule in docs/internals/protocol.md). */
const resume = (follow: ReplicaContext, credential: Credential, recovery: string): readonly Want[] => {
  const { stage, input, facts } = follow;
  const stopped = `recovery ${recovery} stopped it, and led to no epoch`;
  if (!input.options.restart_replicas) return [waitToRun(follow, `${stopped}, and restart_replicas is off`)];
  const stranded = strandedNote(input.service);
  const noted =
    stranded.read(facts.state).recovery === recovery
      ? []
      : [note(stage, 'stranded', { notes: stranded.write({ recovery }) }, stopped)];
  const because = `${stopped}, and the primary is writable`;
  const applying = applyWants(follow, because);
  if (applying.length > 0) return [...noted, ...applying];
  return [...noted, ...(errantWants(follow) ?? setUp(follow, credential, because, recovery))];
};

/** Sets replication up again. The receiver is stopped while the relay log is applied; a note says the agent did that. */
const reconfigure = (follow: ReplicaContext, credential: Credential, because: string): readonly Want[] => {
  const { stage, input, facts, decision } = follow;
  // Applying would take as long as the delay, and no commit rests on this relay log.
  if (isDelayed(follow)) return setUp(follow, credential, because);
  const renewal = renewalNote(input.service);
  const { epoch } = decision;
  const applying = applyWants(follow, because);
  // Set up as demoted: its position may be a transaction of its own, which the replica position lacks.
  if (applying.length === 0) return setUp(follow, credential, because, undefined, true);
  const isNoted = renewal.read(facts.state).epoch === epoch;
  const noted = isNoted ? [] : [note(stage, 'renewal', { notes: renewal.write({ epoch }) }, because)];
  return [...noted, ...applying];
};

/** Connects again once all before the torn event is applied, but only once for each position. */
const passTornEnd = (follow: ReplicaContext, credential: Credential): readonly Want[] => {
  const { stage, input, facts, present } = follow;
  const torn = tornSourceNote(input.service);
  const { executed } = present.server;
  const because = "the primary's binary log ends in an event that a crash has torn";
  const applying = applyWants(follow, because);
  if (applying.length > 0) return applying;
  if (torn.read(facts.state).executed === executed)
    return [
      waitToRun(
        follow,
        'a new connection has stopped there too, so it needs another primary: agent switchover --yes',
      ),
    ];
  const tried = note(stage, 'torn-source', { notes: torn.write({ executed }) }, because);
  const wants = setUp(follow, credential, because, undefined, true);
  return wants.toSpliced(-1, 0, tried);
};

/** Goes on once the disk has room, but only once for each position: a table may also be full by a limit of its own. */
const afterFullDisk = (follow: ReplicaContext, credential: Credential): readonly Want[] => {
  const { stage, input, facts, present } = follow;
  const noted = outOfSpaceNote(input.service);
  const { executed } = present.server;
  if (serverReport.own(facts, input.service).nearlyFull)
    return [waitToRun(follow, 'it goes on once 5 % of the disk are free')];
  if (noted.read(facts.state).executed === executed) return [waitToRun(follow)];
  const because = 'a full disk has stopped the applier, and there is room again';
  const tried = note(stage, 'out-of-space', { notes: noted.write({ executed }) }, because);
  return setUp(follow, credential, because, undefined, true).toSpliced(-1, 0, tried);
};

/** The wants of a server that replicates from the primary, or did when `noted` was written. */
const whileFollowing = (
  follow: ReplicaContext,
  credential: Credential,
  noted: Following,
): readonly Want[] => {
  const { stage, input, dialect, present, decision } = follow;
  const { replication } = present.server;
  const { epoch, address } = decision;
  const fruitless = fruitlessRecovery(follow)?.uid;
  const isAnswered = fruitless === undefined || noted.recovery === fruitless;
  const isNoted = noted.epoch === epoch && isAnswered;
  const wrong = slowToReconnect(follow) ?? wrongTls(follow) ?? wrongDelay(follow) ?? staleLogin(follow);
  if (wrong !== undefined) return reconfigure(follow, credential, wrong);
  if (isRunning(replication)) {
    const because = `it replicates from ${address} in epoch ${epoch}`;
    // Keep the noted password tag. A new password that was noted without being set would never be set.
    const { credential: handed = loginTag(credential) } = noted;
    const following = noteFollowing(follow, handed, because, fruitless);
    const over = isCaughtUp(follow) ? [...passing, joinedNote] : passing;
    return [...(isNoted ? [] : [following]), ...forget(follow, over), ...catchUpWants(follow)];
  }
  if (replication !== undefined && isAtTornEnd(replication) && isPrimaryWritable(follow))
    return passTornEnd(follow, credential);
  if (replication?.tableFull && replication.sql === 'stopped' && isPrimaryWritable(follow))
    return afterFullDisk(follow, credential);
  if (lacksLogin(replication, credential)) {
    const statements = [
      ...dialect.stopReplication,
      ...dialect.login(credential, sourceTls(follow, address)),
      ...dialect.startReplication,
    ];
    const because = `replication is set to log in to ${address} as "${replication.user}"`;
    return [sql(stage, 'login', input.options.socket, statements, because), waitToRun(follow)];
  }
  if (!isAnswered && isStranded(follow)) return resume(follow, credential, fruitless);
  if (isDrainObsolete(follow))
    return endingDrain(
      follow,
      reconfigure(
        follow,
        credential,
        'replication was stopped for a failover, but the primary did not change',
      ),
    );
  // No start if it ran in this epoch: a takeover stops its successor, and a start would delete the successor's relay log.
  if (!bothThreadsStopped(replication) || noted.epoch === epoch) return [waitToRun(follow)];
  const because = 'replication was configured but never started';
  return [sql(stage, 'start', input.options.socket, dialect.startReplication, because), waitToRun(follow)];
};

/** The wants of a server that was repointed within the epoch, to another source or to none. */
const repointedWants = (follow: ReplicaContext, credential: Credential): readonly Want[] => {
  const astray = repointedOf(follow);
  switch (astray.kind) {
    case 'stopped':
      return [waitToRun(follow)];
    case 'takeover':
      return [...forget(follow, [astrayNote]), waitToRun(follow, astray.because)];
    case 'waits': {
      const left = `it is moved back in ${Math.ceil(astray.ms / 1_000)} s unless a takeover runs`;
      if (astray.note === undefined) return [waitToRun(follow, left)];
      const notes = astrayNote(follow.input.service).write(astray.note);
      const because = 'records when the replica was found repointed';
      return [note(follow.stage, 'astray', { notes }, because), waitToRun(follow, left)];
    }
    case 'move':
      return errantWants(follow) ?? setUp(follow, credential, astray.because);
  }
};

const setUpAgain = (follow: ReplicaContext, credential: Credential, because: string): readonly Want[] =>
  (isHere(follow) ? undefined : errantWants(follow)) ?? setUp(follow, credential, because);

export const replicationWants = (follow: ReplicaContext): readonly Want[] => {
  const { input, facts } = follow;
  const credential = lastKnown(facts.secrets)?.value.credentials['replication'];
  if (credential === undefined) {
    const because = facts.secrets.kind === 'unknown' ? facts.secrets.because : 'it has no key replication';
    return [waitFor('barrier', 'the secret is read', ['the secret'], because)];
  }
  const passingAlter = openAlterWants(follow, (because) => setUpAgain(follow, credential, because));
  if (passingAlter !== undefined) return passingAlter;
  const reset = resetOf(follow);
  if (typeof reset === 'object') return [reset];
  if (reset !== undefined) return setUpAgain(follow, credential, reset);
  const noted = followingNote(input.service).read(facts.state);
  if (noted.epoch === follow.decision.epoch && !isHere(follow)) return repointedWants(follow, credential);
  const because = whySetUp(follow, noted);
  if (because !== undefined)
    return errantWants(follow) ?? endingDrain(follow, setUp(follow, credential, because));
  if (!hasNewPassword(follow, credential, noted)) return whileFollowing(follow, credential, noted);
  const again = isLossless(follow) ? reconfigure : setUp;
  return errantWants(follow) ?? again(follow, credential, 'the replication password has changed');
};
