/**
 * Orchestrator as it treats relay logs: it waits for the hook, stops the replicas, picks one by what it executed or any other,
 * and repoints the rest. A recovery goes on where it began, even if that host no longer leads.
 */

import type { ArbiterView } from '../../../../../src/model/arbiter.ts';
import type { Hold } from '../../../../../src/protocol/arbiter/hold.ts';
import { recordsNoTakeovers } from '../../../../../src/protocol/arbiter/right.ts';
import { activationOf, highestClaim } from '../../../../../src/protocol/record/epochs.ts';
import type { RoleInput } from '../../../../../src/protocol/terms/types.ts';
import type { Recovery as Row } from '../../../../../src/services/orchestrator/api.ts';
import { recoveriesWants } from '../../../../../src/services/orchestrator/desired-recoveries.ts';
import { addressOf } from '../../../builders/mysql.ts';
import { Arbiter, type Recovery } from '../arbiter.ts';
import { type Host, isServing } from '../host.ts';
import { began } from '../look.ts';
import { type Member, repoint, stopReceiver, stopReplication } from './database.ts';
import type { CommitWorld } from './world.ts';

/** Each `yield` lets one step pass. */
type Steps<T = void> = Generator<undefined, T>;

interface Run {
  readonly on: Member;
  readonly boot: number;
  readonly steps: Steps;
}

/** How Orchestrator fails the cluster, for good. What it has begun before goes on. */
export type Failing = 'is silent' | 'does nothing' | 'never ends a recovery' | 'has unknown analyses';

/** The default of `block_seconds`. */
const blockMs = 300_000;

export class Orchestrator extends Arbiter {
  readonly #world: CommitWorld;
  failing: Failing | undefined;
  /** The servers whose replication a recovery has stopped at some time. */
  readonly hasStopped = new Set<Member['db']>();
  #runs: Run[] = [];
  readonly #begun = new Map<string, { readonly at: number; readonly on: Member; readonly boot: number }>();

  constructor(world: CommitWorld, leader: number) {
    super(world, leader);
    this.#world = world;
  }

  #replicasOf(on: Member, source: number): readonly Member[] {
    const world = this.#world;
    return world.members.filter((m) => m.server.master === source && !m.server.open && world.reaches(on, m));
  }

  #pick(replicas: readonly Member[]): Member | undefined {
    const { chance, setting } = this.#world;
    const able = replicas.filter(({ index }) => this.peers.has(index));
    return setting.picks === 'any'
      ? able[Math.floor(chance.number(able.length))]
      : able.toSorted((a, b) => b.server.executed.size - a.server.executed.size)[0];
  }

  *#until(isDone: () => boolean, ms: number): Steps<boolean> {
    const end = this.#world.now + ms;
    while (!isDone() && this.#world.now < end) yield;
    return isDone();
  }

  /** As `hold_recovery` in packaging/launcher.sh. False if it aborts the recovery. */
  *#hook(on: Member, { uid, failed }: Recovery): Steps<boolean> {
    const until = this.#world.now + 10_000;
    const subjects = [uid, addressOf(`i-${failed + 1}`)];
    for (let unnamed: Hold = 'go'; this.#world.commitRules.holds; unnamed = 'abort') {
      const [, word = unnamed] = on.db.hold.find(([subject]) => subjects.includes(subject)) ?? [];
      if (word === 'abort') return false;
      if (word === 'go') break;
      if (word !== 'hold' && this.#world.now >= until) return word !== 'alive';
      yield;
    }
    return true;
  }

  #register(on: Member, failed: number, kind: Recovery['kind']): Recovery {
    const uid = `r${this.#begun.size + 1}`;
    const state = { successor: undefined, ended: false, acknowledged: false, orphaned: false };
    const recovery = { uid, kind, failed, chosen: failed, endsAt: this.#world.now, ...state };
    this.#begun.set(uid, { at: this.#world.now, on, boot: on.db.boot });
    this.recoveries.unshift(recovery);
    return recovery;
  }

  /** The host whose Orchestrator began it, while that process lives. */
  #processOf(uid: string): Member | undefined {
    const { on, boot } = this.#begun.get(uid) ?? {};
    return on?.db.boot === boot ? on : undefined;
  }

  /** Only the leader records an end. */
  #finish(recovery: Recovery, successor: Member | undefined): void {
    if (!recovery.orphaned && this.leads())
      Object.assign(recovery, { successor: successor?.index, ended: true, endsAt: this.#world.now });
  }

  *#recover(on: Member, recovery: Recovery): Steps {
    if (!(yield* this.#hook(on, recovery))) return;
    const replicas = this.#replicasOf(on, recovery.failed);
    replicas.forEach(stopReceiver);
    for (const { db } of replicas) this.hasStopped.add(db);
    const isApplied = (): boolean => replicas.every(({ server }) => server.received.length === 0);
    if (on.db.dialect === 'mysql') yield* this.#until(isApplied, 10_000);
    const reached = (): readonly Member[] => replicas.filter((m) => this.#world.reaches(on, m));
    reached().forEach(stopReplication);
    const best = this.#pick(reached());
    yield;
    for (const other of reached()) if (best !== undefined && other !== best) repoint(other, best.index);
    this.#finish(recovery, best);
  }

  /** A takeover puts the siblings below its successor before the hook vetoes it. */
  #chain(on: Member, old: Member, best: Member): void {
    if (!isServing(old) || best.db.connection === undefined) return;
    for (const other of this.#replicasOf(on, old.index)) if (other !== best) repoint(other, best.index);
  }

  override begin(failed: number, kind: Recovery['kind']): void {
    const on = this.#world.members[this.leader];
    const old = this.#world.members[failed];
    if (on === undefined || old === undefined || this.empty || !this.leads()) return;
    if (this.failing === 'is silent' || this.failing === 'does nothing') return;
    const isBusy = this.#runs.some((run) => run.on === on);
    const best = this.#pick(this.#replicasOf(on, failed));
    if (best === undefined || isBusy) return;
    if (kind === 'takeover') {
      this.#chain(on, old, best);
      return;
    }
    const recovery = this.#register(on, failed, kind);
    if (this.failing !== 'never ends a recovery')
      this.#runs.push({ on, boot: on.db.boot, steps: this.#recover(on, recovery) });
  }

  /** Each run ends its own recovery. */
  protected override end(): void {}

  /** Not one that could not record its end, nor one after which a primary has become writable. */
  protected override latest(): Recovery | undefined {
    const [last] = this.recoveries;
    if (last === undefined) return undefined;
    if (!last.ended) return this.#runs.length > 0 ? last : undefined;
    return last.endsAt < this.#world.openedAt ? undefined : last;
  }

  /** As `isReplaced` in src/services/orchestrator/arbiter.ts. */
  override view(host: Host, asked: ArbiterView['asked']): ArbiterView | undefined {
    const view = this.failing === 'is silent' ? undefined : super.view(host, asked);
    const isUnknown = this.failing === 'has unknown analyses';
    const recoveries = view?.recoveries.filter(
      ({ endedAt, failed }, i, all) =>
        endedAt !== undefined || all.slice(0, i).every((r) => r.failed.host !== failed.host),
    );
    const noTakeovers = recordsNoTakeovers(this.#world.store.record);
    const told = recoveries
      ?.map((one) => (noTakeovers && one.kind === 'takeover' ? { ...one, kind: 'master' as const } : one))
      .map((one) => (isUnknown && one.kind !== 'takeover' ? { ...one, kind: 'other' as const } : one));
    return view && told && { ...view, recoveries: told };
  }

  protected override isBlocked(): boolean {
    const { now } = this.#world;
    return this.recoveries.some((r) => !r.acknowledged && now - (this.#begun.get(r.uid)?.at ?? 0) < blockMs);
  }

  override step(): void {
    this.#runs = this.#runs.filter(({ on, boot, steps }) => boot === on.db.boot && !steps.next().done);
    super.step();
    for (const recovery of this.recoveries)
      recovery.orphaned = !recovery.ended && this.#processOf(recovery.uid)?.index !== this.leader;
  }

  /** The agent beside the leader acknowledges recoveries, by the real code. */
  tidy(leader: Member, { arbiter, roles, at, self, incarnation }: RoleInput): void {
    if (arbiter?.kind !== 'known' || roles.kind !== 'known' || arbiter.value.leader !== self.address) return;
    if (this.recoveries.every(({ acknowledged }) => acknowledged)) return;
    const top = highestClaim(roles.value);
    const rows = [...this.#begun].map(([UID, begun]) => ({
      UID,
      RecoveryStartTimestamp: new Date(began + begun.at).toISOString(),
    }));
    const wants = recoveriesWants({
      caller: { stage: '', port: 3000, auth: [] },
      at,
      incarnation,
      record: roles.value,
      view: arbiter.value,
      recoveries: rows as unknown as readonly Row[],
      instances: [],
      livesOn: (uid) => {
        const on = this.#processOf(uid);
        return on?.agent.alive === true && this.#world.linked(leader, on);
      },
      ...(top && activationOf(roles.value, top.epoch) ? { writer: addressOf(top.holder.instance) } : {}),
    });
    for (const recovery of this.recoveries) {
      if (wants.some((want) => want.kind === 'do' && want.step.id.endsWith(`/${recovery.uid}`)))
        recovery.acknowledged = true;
    }
  }
}
