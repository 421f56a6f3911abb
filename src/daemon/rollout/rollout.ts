/** Follows the stored configuration: tries each new version in this host's turn, and keeps it or goes back. */
import { faultsIn, heldRestarts, type Judgement, judgeTrial } from '../../cluster/rollout/trial.ts';
import { decideTurn, peersAtWork, type RolloutPeer, ranks } from '../../cluster/rollout/turn.ts';
import { type StoredCopy, versionInForce } from '../../config/stored-copy.ts';
import type { Snapshot, StatusBoard } from '../../engine/cycle/snapshot.ts';
import type { Clock } from '../../host/clock/port.ts';
import { messageOf } from '../../lib/message.ts';
import { showDuration } from '../../lib/quantity.ts';
import { OperatorError, ProviderError } from '../../model/errors.ts';
import type { ScheduledRestart } from '../../model/maintenance.ts';
import {
  type ConfigurationDetails,
  type ConfigVersion,
  isSameVersion,
  nameOfVersion,
  type RolloutState,
  type RolloutStatus,
  type TrialOutcome,
  type VersionName,
} from '../../model/stored-config.ts';
import { needsSwitchover } from '../../operations/switchover/maintenance.ts';
import { lastPassed, type StoredPorts } from '../../providers/config-store/trials.ts';

/** This host in its cluster, as of the newest pass. */
export interface RolloutMember {
  readonly role: 'replica' | 'leader' | 'primary';
  /** Why it may change nothing now. */
  readonly hindrance: string | undefined;
  /** Its agent works with others in a cluster that has formed. */
  readonly hasJoined: boolean;
  /** All other members answer, and none is still joining. */
  readonly isWhole: boolean;
  /** The service that has a primary. */
  readonly database: string | undefined;
  readonly restartIntervalMs: number;
  isGone(instance: string): boolean;
}

export interface RolloutDeps extends StoredPorts {
  readonly instance: string;
  readonly clock: Pick<Clock, 'now'>;
  readonly board: Pick<StatusBoard, 'latest' | 'failure'>;
  readonly member: () => RolloutMember;
  readonly askPeers: () => Promise<readonly RolloutPeer[]>;
  /** Rejects with an OperatorError if this host cannot load the version. Returns the changed services that it does not run. */
  readonly validate: (version: ConfigVersion) => Promise<{ readonly elsewhere: readonly string[] }>;
  readonly save: (copy: StoredCopy) => Promise<void>;
  /** Loads the saved copy. */
  readonly reload: () => Promise<void>;
  readonly loaded: () => VersionName | undefined;
  readonly announce: (sentence: string) => void;
}

/** How long a judgement must last, ms. A failover, or a check just after a start, ends sooner than `failing`. */
const lasting = { failing: 60_000, blocked: 30_000, quiet: 10_000 } as const;

const isRefusal = (error: unknown): boolean =>
  error instanceof OperatorError && !(error instanceof ProviderError);

export class Rollout {
  readonly #deps: RolloutDeps;
  #copy: StoredCopy;
  #newest: ConfigVersion | undefined;
  #outcome: TrialOutcome | undefined;
  #target: ConfigVersion | undefined;
  /** What is the target instead of a newest version that has failed. */
  #fallback: { readonly version: ConfigVersion | undefined } | undefined;
  /** ms since boot, as is `since`. */
  #loadedAt = Number.NEGATIVE_INFINITY;
  #judged: { readonly kind: Judgement['kind']; readonly since: number } | undefined;
  #trialState: RolloutState = 'trying';
  #waitsFor: string | undefined;
  #failure: string | undefined;
  /** The primary's restart, once only a switchover is missing. */
  dueRestart: ScheduledRestart | undefined;

  constructor(deps: RolloutDeps, copy: StoredCopy) {
    this.#deps = deps;
    this.#copy = copy;
  }

  get status(): RolloutStatus {
    const canTakeTurn = this.#failure === undefined && this.#deps.member().hindrance === undefined;
    return {
      loaded: this.#deps.loaded(),
      newest: this.#newest && nameOfVersion(this.#newest),
      target: this.#target && nameOfVersion(this.#target),
      outcome: this.#outcome,
      state: this.#state,
      rank: canTakeTurn ? this.#rank : undefined,
    };
  }

  get details(): Omit<ConfigurationDetails, 'digests'> {
    const { rejected } = this.#copy;
    const isCurrent = [this.#newest, this.#target].some((version) =>
      isSameVersion(rejected?.version, version),
    );
    return {
      waitsFor: this.#state === 'taken' ? undefined : this.#waitsFor,
      rejection: isCurrent ? rejected?.because : undefined,
      failure: this.#failure,
    };
  }

  get #state(): RolloutState {
    const { good, trial, rejected } = this.#copy;
    if (trial) return isSameVersion(trial.version, this.#target) ? this.#trialState : 'waiting';
    if (this.#target === undefined || isSameVersion(good, this.#target)) return 'taken';
    return isSameVersion(rejected?.version, this.#target) ? 'rejected' : 'waiting';
  }

  get #rank(): number {
    const { role } = this.#deps.member();
    if (role === 'primary') return ranks.primary;
    return ranks[this.#copy.isNew ? 'newcomer' : this.#hasFaults ? 'failing' : role];
  }

  get #hasFaults(): boolean {
    const { latest } = this.#deps.board;
    return latest !== undefined && faultsIn(latest).length > 0;
  }

  /** Whether it has work left, without a new version. */
  get isBusy(): boolean {
    return this.#copy.isNew === true || !['taken', 'rejected'].includes(this.#state);
  }

  /** Never rejects. Each part runs although another has failed: a trial must end without AWS too. */
  async step(readsStore: boolean): Promise<void> {
    const failures: string[] = [];
    const attempt = (work: Promise<void>) => work.catch((error: unknown) => failures.push(messageOf(error)));
    await attempt(this.#load());
    await attempt(this.#read(readsStore || this.#failure !== undefined));
    if (this.#copy.trial) await attempt(this.#judge(this.#copy.trial));
    else if (failures.length === 0) await attempt(this.#copy.isUnproven ? this.#form() : this.#advance());
    this.#failure = failures[0];
  }

  async #read(readsStore: boolean): Promise<void> {
    const { store, trials } = this.#deps;
    const known = this.#newest ?? versionInForce(this.#copy);
    const read = readsStore ? await store.newest() : this.#newest;
    if (read === undefined) throw new Error('no configuration is stored');
    const isStale =
      known?.store === read.store && (read.at - known.at || Number(read.id) - Number(known.id)) < 0;
    const newest = isStale ? known : read;
    const outcome = await trials.outcome(newest);
    if (!isSameVersion(newest, this.#newest)) this.#fallback = undefined;
    if (outcome?.result === 'failed') this.#fallback ??= { version: await lastPassed(this.#deps) };
    this.#newest = newest;
    this.#outcome = outcome;
    this.#target = this.#fallback ? this.#fallback.version : newest;
  }

  async #load(): Promise<void> {
    const { loaded, reload, clock } = this.#deps;
    const wanted = versionInForce(this.#copy);
    if (wanted === undefined ? loaded() === undefined : isSameVersion(wanted, loaded())) return;
    await reload();
    this.#loadedAt = clock.now().mono;
  }

  async #change(copy: StoredCopy, sentence?: string): Promise<void> {
    await this.#deps.save(copy);
    this.#copy = copy;
    this.#judged = undefined;
    this.#waitsFor = undefined;
    this.dueRestart = undefined;
    this.#trialState = 'trying';
    if (sentence) this.#deps.announce(sentence);
    await this.#load();
  }

  #conclude(version: VersionName, result: TrialOutcome['result']): Promise<void> {
    return this.#deps.trials.conclude(version, { result, instance: this.#deps.instance });
  }

  async #reject(version: VersionName, because: string): Promise<void> {
    const copy = { ...this.#copy, trial: undefined, rejected: { version: nameOfVersion(version), because } };
    await this.#change(copy, `version ${version.id} of the configuration is rejected`);
    await this.#conclude(version, 'failed');
    await this.#read(false);
  }

  /** The last cycle, if it began with the loaded version. */
  get #cycle(): Snapshot | undefined {
    const { latest } = this.#deps.board;
    const wanted = versionInForce(this.#copy);
    const isLoaded = wanted === undefined || isSameVersion(wanted, this.#deps.loaded());
    return latest && isLoaded && latest.at.mono > this.#loadedAt ? latest : undefined;
  }

  /** Until a cluster has formed, its agents may be unable to take turns, so each takes a correction at once. */
  async #form(): Promise<void> {
    const { good } = this.#copy;
    const { member, validate } = this.#deps;
    if (good && (this.#cycle?.converged || member().hasJoined)) {
      await this.#conclude(good, 'passed');
      return this.#change({ good });
    }
    if (this.#target === undefined || this.#state === 'taken') return;
    const next = (await lastPassed(this.#deps)) ?? this.#target;
    if (isSameVersion(next, good)) return this.#change({ good, isNew: true });
    await validate(next);
    await this.#change({ ...this.#copy, good: next }, `version ${next.id} of the configuration is in force`);
  }

  async #advance(): Promise<void> {
    const version = this.#target;
    const cycle = this.#cycle;
    const { trials, instance: self, askPeers } = this.#deps;
    if (this.#copy.isNew && cycle?.converged) await this.#change({ ...this.#copy, isNew: undefined });
    if (version === undefined || this.#state === 'taken') return;
    if (this.#state === 'rejected') return this.#conclude(version, 'failed');
    const member = this.#deps.member();
    this.#waitsFor = member.hindrance;
    if (member.hindrance !== undefined || cycle === undefined) return;
    const hasPassed = this.#outcome !== undefined;
    const first = hasPassed ? undefined : await trials.first(version);
    const isFirstGone = first !== undefined && member.isGone(first);
    const peers = await askPeers();
    const { restartIntervalMs } = member;
    const turn = decideTurn({
      self,
      rank: this.#rank,
      version,
      hasPassed,
      first,
      isFirstGone,
      peers,
      restartIntervalMs,
    });
    if (turn.kind === 'wait') this.#waitsFor = turn.because;
    else if (turn.kind === 'fail')
      await trials.conclude(version, { result: 'failed', instance: turn.instance });
    else if (turn.kind === 'claim') await trials.claim(version, self);
    else await this.#begin(version, cycle);
  }

  async #begin(version: ConfigVersion, before: Snapshot): Promise<void> {
    try {
      const isPartial = (await this.#deps.validate(version)).elsewhere.length > 0;
      const trial = { version, faults: faultsIn(before).map(({ id }) => id), starts: 0, isPartial };
      await this.#change({ ...this.#copy, trial });
    } catch (error) {
      if (!isRefusal(error)) throw error;
      await this.#reject(version, messageOf(error));
    }
  }

  /** The judgement, and for how many ms it has been the same. */
  #judgement(faults: readonly string[]): Judgement & { readonly forMs: number } {
    const cycle = this.#cycle;
    const { board, clock, member } = this.#deps;
    const { hindrance, isWhole } = member();
    const now = clock.now();
    const judgement: Judgement =
      board.failure !== undefined
        ? { kind: 'failing', because: board.failure }
        : cycle === undefined || hindrance !== undefined
          ? { kind: 'working', because: hindrance ?? 'it applies the change' }
          : judgeTrial(cycle, faults, now.wall);
    const seenAt = board.failure === undefined && cycle ? cycle.at.mono : now.mono;
    // What waits while a member is missing may wait for that one, and not for the version to spread.
    if (this.#judged?.kind !== judgement.kind || (judgement.kind === 'blocked' && !isWhole))
      this.#judged = { kind: judgement.kind, since: seenAt };
    return { ...judgement, forMs: seenAt - this.#judged.since };
  }

  async #judge({ version, faults }: NonNullable<StoredCopy['trial']>): Promise<void> {
    if (this.#newest && !isSameVersion(version, this.#target))
      return this.#change(
        { ...this.#copy, trial: undefined },
        `the trial of version ${version.id} of the configuration is withdrawn`,
      );
    const { kind, because, forMs } = this.#judgement(faults);
    if (kind === 'refused' || (kind === 'failing' && forMs >= lasting.failing))
      return this.#reject(version, because);
    if (kind === 'quiet' && forMs >= Math.min(lasting.quiet, this.#deps.member().restartIntervalMs))
      return this.#keep(version);
    const isBlocked = kind === 'blocked' && forMs >= lasting.blocked;
    this.#trialState = kind === 'scheduled' || isBlocked ? kind : 'trying';
    this.dueRestart = kind === 'blocked' ? await this.#primaryRestart(version) : undefined;
    this.#waitsFor = (kind === 'blocked' ? this.#switchoverText() : undefined) ?? because;
  }

  /** The database's restart that no turn would allow, and for which no window is set. */
  get #heldRestart() {
    const { database } = this.#deps.member();
    const cycle = this.#cycle;
    return cycle && heldRestarts(cycle.plan).find(({ service, window }) => service === database && !window);
  }

  /** Stands in for the reason of the primary's held restart, which tells a person to switch over. */
  #switchoverText(): string | undefined {
    const { role, restartIntervalMs } = this.#deps.member();
    const cycle = this.#cycle;
    if (cycle === undefined || this.#heldRestart === undefined) return undefined;
    if (role !== 'primary')
      return needsSwitchover(cycle.facts, this.#deps.instance)
        ? 'its agent has switched over, and restarts the server next'
        : undefined;
    const when = this.dueRestart
      ? `once all voters have been healthy for ${showDuration(restartIntervalMs)}`
      : 'once the other hosts have this version';
    return `its agent switches over by itself ${when}, and then restarts the server`;
  }

  async #isLast(version: VersionName): Promise<boolean> {
    return peersAtWork({ version, peers: await this.#deps.askPeers() }).length === 0;
  }

  /** A host that was failing anyway, or lacks a changed service, proves nothing. It decides only if no other is left to. */
  async #keep(version: ConfigVersion): Promise<void> {
    const isConclusive = !this.#hasFaults && !this.#copy.trial?.isPartial;
    if (isConclusive || (await this.#isLast(version))) await this.#conclude(version, 'passed');
    await this.#change({ good: version }, `version ${version.id} of the configuration is in force`);
  }

  /** Without a maintenance window, the time since the version was stored is one. */
  async #primaryRestart(version: VersionName): Promise<ScheduledRestart | undefined> {
    const { role } = this.#deps.member();
    const held = this.#heldRestart;
    if (role !== 'primary' || held === undefined || !(await this.#isLast(version))) return undefined;
    return { unit: held.subject, opens: version.at, closes: Number.POSITIVE_INFINITY };
  }
}
