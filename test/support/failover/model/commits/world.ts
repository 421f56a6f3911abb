/** The world of the model with commits that are written, received, acknowledged and applied (the successor rule in docs/internals/protocol.md). */

import type { Elects } from '../../../../../src/model/election.ts';
import { formedNow } from '../../../../../src/model/formed.ts';
import type { ClaimEntry } from '../../../../../src/model/roles.ts';
import { decideInSync } from '../../../../../src/protocol/durability/in-sync/decide.ts';
import type { Durability } from '../../../../../src/protocol/terms/origin.ts';
import type { RoleDecision, RoleInput } from '../../../../../src/protocol/terms/types.ts';
import type { Host } from '../host.ts';
import { changeVoters } from '../voters.ts';
import { houseRules, type Rules, World } from '../world.ts';
import { act } from './act.ts';
import { Books } from './books.ts';
import { afterStart, type Dialect, disconnect, type Member, makeDatabase, marksOf } from './database.ts';
import { errantOf, repairsItself } from './follow.ts';
import { holdFileOf, passOf, statusIn } from './look.ts';
import { Orchestrator } from './orchestrator.ts';
import { apply, commit, receive } from './traffic.ts';

export interface Setting {
  readonly count: 3 | 5 | 7;
  /** Hosts that are no voters at first. */
  readonly spares: number;
  readonly seed: number;
  readonly dialect: Dialect;
  /** What the cluster begins with. */
  readonly durability: Durability;
  /** How Orchestrator picks a successor. Promotion rules and zones can make it any replica. */
  readonly picks: 'executed' | 'any';
  readonly roleStore: Rules['roleStore'];
  /** `never`: only Orchestrator replaces a primary. */
  readonly elects: Elects | 'never';
  /** How many hosts, from the last one down, have `failover_first: agents`. */
  readonly goingFirst?: number;
  /** The index of a host whose agent has to be upgraded. It counts itself among the candidates. */
  readonly outdated?: number;
  /** Orchestrator's right to change read_only is gone, as in a new cluster. Otherwise the agents must assume that it is not. */
  readonly noTakeovers?: true;
}

/** As each driver's `mostAcks`. */
const mostAcksOf = ({ dialect, elects }: Setting): number =>
  dialect !== 'mariadb' && elects === 'first' ? 2 : 1;

const acksOf = (setting: Setting): number => (setting.count === 3 ? 1 : mostAcksOf(setting));

/** The parts of the successor rule; a test breaks one of them. */
export interface CommitRules {
  readonly decide: Rules['decide'];
  /** The hook holds Orchestrator back. */
  readonly holds: boolean;
  readonly marks: (member: Member) => readonly string[];
  readonly onlyVotersAcknowledge: boolean;
  readonly inSync: typeof decideInSync;
  /** The parts of the lost-state rule. */
  readonly renewsSavedState: boolean;
  readonly asksVoters: boolean;
  readonly awaitsSets: boolean;
}

export const commitRules: CommitRules = {
  decide: houseRules.decide,
  holds: true,
  marks: marksOf,
  onlyVotersAcknowledge: true,
  inSync: decideInSync,
  renewsSavedState: true,
  asksVoters: true,
  awaitsSets: true,
};

export class CommitWorld extends World {
  override readonly arbiter: Orchestrator = new Orchestrator(
    this,
    Math.floor(this.chance.number(this.count)),
  );
  readonly setting: Setting;
  readonly commitRules: CommitRules;
  readonly members: readonly Member[];
  readonly books = new Books(this);
  /** The option `durability` on all hosts. */
  option: Durability;
  /** The share of the steps in which a client commits. */
  load = 0.25;
  /** True ms: when an agent last made a server writable. */
  openedAt = 0;
  /** To trace a history. */
  onDecision: ((member: Member, decision: RoleDecision) => void) | undefined;
  readonly #passes = new Map<Host, { act(): void }>();

  constructor(setting: Setting, rules: CommitRules = commitRules, claim: Partial<ClaimEntry> = {}) {
    const { count, seed, spares, dialect, durability, roleStore } = setting;
    const elects = setting.elects === 'never' ? 'backstop' : setting.elects;
    const goesFirst = ({ index }: Host): boolean => index >= count + spares - (setting.goingFirst ?? 0);
    super(
      count,
      seed,
      {
        ...houseRules,
        decide: rules.decide,
        roleStore,
        elects,
        goesFirst,
        castsNoVote: setting.elects === 'never',
        heedsLostState: rules.asksVoters,
      },
      spares,
      {
        ...claim,
        safeDefaults: true,
        ...(setting.noTakeovers && { noTakeovers: true }),
        origin: { defaults: formedNow.database, adopted: false },
        ...(durability === 'lossless' ? { lossless: { acks: acksOf(setting) } } : {}),
      },
    );
    this.setting = setting;
    this.commitRules = rules;
    this.option = durability;
    this.members = this.hosts.map((host) => Object.assign(host, { db: makeDatabase(dialect) }));
    for (const member of this.members) this.#settle(member);
    const outdated = this.members[setting.outdated ?? -1]?.agent;
    if (outdated !== undefined) {
      const { safeDefaults: _, ...status } = outdated.published;
      outdated.published = status;
    }
    for (const member of this.members) member.agent.published = statusIn(member, passOf(this, member));
    for (const member of this.members) member.db.hold = holdFileOf(member, passOf(this, member));
  }

  /** The cluster has run for a while: each voter acknowledges, and is a witness. */
  #settle(member: Member): void {
    const { db, index } = member;
    const isLossless = this.option === 'lossless';
    if (index === 0) {
      db.epoch = 1;
      db.notes.unattached = true;
      if (this.option !== 'async')
        db.waits = { acks: isLossless ? acksOf(this.setting) : 1, forever: isLossless };
      return;
    }
    db.applies = true;
    db.acknowledges = this.option !== 'async' && index < this.count;
    db.connection = { acknowledges: db.acknowledges };
    db.notes.following = 1;
    if (isLossless && index < this.count)
      db.notes.witness = { epoch: 1, voters: 1, needs: '', marks: this.commitRules.marks(member) };
  }

  get mostAcks(): number {
    return mostAcksOf(this.setting);
  }

  /** The server of `to` answers a connection from that host. */
  reaches(from: Host, to: Host): boolean {
    return to.powered && to.server.up && this.linked(from, to);
  }

  /** Undefined if it has none, or does not reach it. */
  sourceOf(member: Member): Member | undefined {
    const source = this.members[member.server.master ?? -1];
    return source !== undefined && this.reaches(member, source) ? source : undefined;
  }

  roleOf(member: Member): RoleInput | undefined {
    return passOf(this, member).input;
  }

  refusalsOf(member: Member): readonly string[] {
    const pass = passOf(this, member);
    const decision = this.rules.decide(pass.input);
    if (decision.kind === 'refuse') return [decision.because];
    const errant = decision.kind === 'follow' ? (errantOf({ ...pass, decision }) ?? []) : [];
    return errant.length > 0 && !repairsItself(member, pass, errant) ? [`${member.id} is errant`] : [];
  }

  override opened(member: Member, epoch: number): void {
    member.db.epoch = epoch;
    this.openedAt = this.now;
    this.arbiter.master = member.index;
    this.books.judge(member, epoch);
    this.openings.push({ epoch, id: member.id });
    this.observe();
  }

  override closed(member: Member): void {
    disconnect(member);
  }

  protected override start(member: Member): void {
    super.start(member);
    afterStart(member);
  }

  protected override work(member: Member): void {
    if (!member.powered || !member.server.up) return;
    commit(this, member);
    receive(this, member);
    apply(this, member);
  }

  /** An observation, and what the agent does upon it later. */
  protected look(member: Member): { readonly input: RoleInput; act(): void } {
    const pass = passOf(this, member);
    return {
      input: pass.input,
      act: () => {
        act(this, member, pass);
        this.arbiter.tidy(member, pass.input);
        changeVoters(this, member, pass.input);
      },
    };
  }

  protected override turn(member: Member): void {
    const { agent } = member;
    const pass = this.#passes.get(member);
    if (agent.turn !== undefined && pass !== undefined) {
      if (this.now < agent.turn.actAt) return;
      agent.turn = undefined;
      agent.nextTurnAt = this.now + this.chance.number(400);
      pass.act();
    } else if (this.now >= agent.nextTurnAt) {
      const next = this.look(member);
      this.#passes.set(member, next);
      agent.turn = { actAt: this.now + this.passMs(), input: next.input };
    }
  }
}
