/**
 * A lossless standby of MySQL or MariaDB whose source never stops writing, and `agent cutover` on its primary (the standby rule in
 * docs/internals/protocol.md). The agents' real wants are carried out statement by statement, and a pass may stall or die after any.
 */
import { orderMs } from '../../../../../src/model/cutover-order.ts';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { LeaseView } from '../../../../../src/model/lease.ts';
import { describeText } from '../../../../../src/model/secret.ts';
import type { RoleInput } from '../../../../../src/protocol/terms/types.ts';
import { orderInForce } from '../../../../../src/services/common/replication/cutover-order.ts';
import { dialects } from '../../../../../src/services/mysql/dialect/index.ts';
import { roleChangeWants } from '../../../../../src/services/mysql/source/desired-cutover.ts';
import { marker } from '../../../builders/mysql.ts';
import { inputOf } from '../../../builders/mysql-stages.ts';
import { logOf, type Member } from '../commits/database.ts';
import { apply, commit, receive, release } from '../commits/traffic.ts';
import { CommitWorld, type Setting } from '../commits/world.ts';
import { killAgent, monoOf, setOpen } from '../host.ts';
import { began } from '../look.ts';
import {
  applierWaits,
  change,
  dialectNameOf,
  executedOf,
  hasTable,
  holds,
  isCutover,
  isFromSource,
  type Node,
  type StandbyState,
  stateOf,
} from './server.ts';

/** The parts of the rule; a test breaks one of them. */
export interface StandbyRules {
  /** The executor begins no statement after the end of the lease. */
  readonly keepsDeadline: boolean;
  /** An order holds for one position. */
  readonly heedsPosition: boolean;
  /** The table is dropped by a transaction, which a replica acknowledges. */
  readonly logsCutover: boolean;
}

export const standbyRules: StandbyRules = { keepsDeadline: true, heedsPosition: true, logsCutover: true };

/** The connection of one step. */
interface Session {
  readonly statements: string[];
  /** On the host's own clock. */
  readonly notAfter: number;
  /** Its server's start and state when it connected: a restart or a fence ends it. */
  readonly start: number;
  readonly wasOpen: boolean;
  /** True ms. */
  resumesAt: number;
}

const input = inputOf({ source: { hosts: ['source'] }, failover: 'agents' });

const fromSource = (executed: string): string => executed.split(',').filter(isFromSource).toSorted().join();

const leaseOf = ({ lease, server }: Node, now: number): LeaseView =>
  lease !== undefined && now < lease.end
    ? { kind: 'held', ...lease, start: `s${server.start}`, because: '' }
    : { kind: 'none', because: 'it has expired' };

export class StandbyWorld extends CommitWorld {
  readonly nodes: readonly Node[];
  /** The position that a command has reported with its success. */
  reported: string | undefined;
  /** How often a cutover was found half done, and finished. */
  finished = 0;
  readonly #rules: StandbyRules;
  readonly #sessions = new Map<Member, Session>();
  readonly #orders = new Map<Member, string>();
  #command: { readonly node: Node; readonly epoch: number; executed?: string } | undefined;
  #wasOrdered = false;

  constructor(setting: Setting, rules = standbyRules) {
    super(setting);
    this.#rules = rules;
    this.nodes = this.members.map((member) => {
      const standby: StandbyState = {
        ...{ isMarked: member.server.open, isWritable: false },
        ...{ link: 'none', relay: [], hasDropped: false },
      };
      return Object.assign(member, { standby });
    });
  }

  /** An operator runs the command on the primary, unless it is still running. */
  beginCommand(): void {
    const node = this.nodes.find(({ powered, server }) => powered && server.up && server.open);
    const epoch = node?.db.epoch;
    if (node !== undefined && epoch !== undefined) this.#command ??= { node, epoch };
  }

  /** It leaves its order behind. */
  killCommand(): void {
    this.#command = undefined;
  }

  /** As `cutOver` in src/moving-in/mysql/cutover.ts. */
  #poll(): void {
    const command = this.#command;
    if (command === undefined) return;
    const { node, epoch } = command;
    const isPrimary = node.powered && node.server.up && node.server.open;
    if (isPrimary && hasTable(node)) {
      const executed = executedOf(node);
      const until = began + this.now + orderMs;
      this.#orders.set(node, JSON.stringify({ v: 1, epoch, standby: false, until, executed }));
      command.executed = executed;
      this.#wasOrdered = true;
    }
    if (isPrimary && (hasTable(node) || node.standby.isMarked)) return;
    this.#orders.delete(node);
    this.#command = undefined;
    if (!isPrimary) return;
    this.reported ??= fromSource(command.executed ?? executedOf(node));
    this.#judge(node);
  }

  #judge(node: Node): void {
    if (this.reported === undefined) return;
    if (hasTable(node)) this.violations.push(`${node.id} is a standby's primary after the cutover`);
    else if (fromSource(executedOf(node)) !== this.reported)
      this.violations.push(`${node.id} has cut over at another position than was reported`);
  }

  override opened(member: Member, epoch: number): void {
    const node = member as Node;
    Object.assign(node.standby, { isMarked: hasTable(node), isWritable: !hasTable(node) });
    super.opened(member, epoch);
    this.#judge(node);
  }

  override step(): void {
    super.step();
    if (this.delays.happens(0.3)) this.#poll();
  }

  /** The cycle sets replication from the source up. Its plan may be older than the order. */
  #follow(node: Node): void {
    const { standby, server, db } = node;
    const mayLink = this.chance.happens(!this.#orders.has(node) ? 0.5 : this.isCalm ? 0 : 0.15);
    if (mayLink && standby.isMarked && hasTable(node) && !this.#sessions.has(node) && !this.#isLocked(node))
      standby.link = 'receives';
    const had = logOf(node).values().filter(isFromSource).toArray().length + standby.relay.length;
    const hasRoom = standby.link === 'receives' && standby.relay.length < 2;
    if (hasRoom && this.chance.happens(0.3)) standby.relay.push(`source:${had + 1}`);
    const row = applierWaits(node) || !this.chance.happens(0.7) ? undefined : standby.relay.shift();
    if (row === undefined) return;
    if (!hasTable(node)) this.violations.push(`${node.id} follows its source after the cutover`);
    if (db.dialect === 'mariadb') server.executed.add(row);
    db.waiting.push({ row, epoch: db.epoch, ackedBy: new Set() });
    release(this, node);
  }

  /** The cutover's connection keeps its lock while its commit waits, also if its caller has given up. */
  #isLocked({ db }: Node): boolean {
    return db.waiting.some(({ row }) => isCutover(row));
  }

  #dropTable(node: Node): void {
    const { server, db, standby } = node;
    const row = `${node.id}:cutover${this.now}`;
    standby.hasDropped = !this.#rules.logsCutover;
    if (standby.hasDropped) return;
    if (db.dialect === 'mariadb') server.executed.add(row);
    db.waiting.push({ row, epoch: db.epoch, ackedBy: new Set() });
    release(this, node);
  }

  /** False if the statement fails. */
  #execute(node: Node, statement: string): boolean {
    const [, condition] = /^SET @verdict = IF\((.*), '', '.*'\)$/.exec(statement) ?? [];
    if (condition !== undefined) return condition.startsWith('GET_LOCK') || holds(node, condition);
    const { standby } = node;
    if (statement.startsWith('CHANGE') && standby.link === 'receives') return false;
    const wasWritable = standby.isWritable;
    if (statement.startsWith('DROP TABLE')) this.#dropTable(node);
    else change(node, statement);
    if (standby.isWritable && !wasWritable && leaseOf(node, monoOf(node, this.now)).kind !== 'held')
      this.violations.push(`${node.id} became writable without a lease`);
    if (standby.isWritable || !standby.isMarked) setOpen(node, standby.isWritable, this.now);
    this.observe();
    return true;
  }

  /** Returns whether the step goes on. */
  #talk(node: Node, session: Session): boolean {
    const { server, agent } = node;
    while (session.statements.length > 0) {
      const isLate = this.#rules.keepsDeadline && monoOf(node, this.now) >= session.notAfter;
      const isKilled = server.start !== session.start || (session.wasOpen && !server.open);
      if (isLate || isKilled || !agent.alive) return false;
      const [statement = ''] = session.statements;
      const waits = this.#isLocked(node) || (/^STOP(?!.*IO_THREAD)/.test(statement) && applierWaits(node));
      if (waits || this.now < session.resumesAt) return true;
      if (!this.#execute(node, statement)) return false;
      session.statements.shift();
      if (this.isCalm) continue;
      const isLast = session.statements[0] === 'SET GLOBAL read_only = 0';
      if (this.delays.happens(isLast ? 0.6 : 0.02)) session.resumesAt = this.now + this.delays.number(6_000);
      if (this.delays.happens(0.01)) killAgent(node, this.now, this.now + this.delays.number(4_000));
    }
    return false;
  }

  protected override work(member: Member): void {
    const node = member as Node;
    const { standby, server, powered } = node;
    // A fence and a restart clear the mark, and any other server drops its replication from the source.
    if (!server.up || !server.open)
      Object.assign(standby, { isMarked: false, isWritable: false, link: 'none', relay: [] });
    const session = this.#sessions.get(node);
    if (session && !(powered && server.up && this.#talk(node, session))) this.#sessions.delete(node);
    if (!powered || !server.up) return;
    if (standby.isWritable && (hasTable(node) || !this.#wasOrdered))
      this.violations.push(`${node.id} takes writes as a standby`);
    if (standby.isWritable) commit(this, node);
    this.#follow(node);
    receive(this, node);
    apply(this, node);
  }

  #stepOf(node: Node, role: RoleInput) {
    const decision = node.server.up && node.server.open ? this.rules.decide(role) : undefined;
    if (decision?.kind !== 'serve') return undefined;
    const order = orderInForce(this.#orders.get(node), role);
    const [want] = roleChangeWants(
      {
        stage: 'mysql/standby-role',
        input,
        facts: { at: role.at, lease: leaseOf(node, role.at.mono) } as Facts,
        dialect: dialects[dialectNameOf(node)],
        present: { marker: marker(node.id), server: stateOf(node), start: role.local.start, role },
        epoch: decision.epoch,
      },
      order && { order: this.#rules.heedsPosition ? order : { ...order, executed: executedOf(node) } },
    );
    return want?.kind === 'do' && 'statements' in want.step ? want.step : undefined;
  }

  protected override look(member: Member) {
    const pass = super.look(member);
    const step = this.#stepOf(member as Node, pass.input);
    return {
      input: pass.input,
      act: () => {
        pass.act();
        if (step === undefined) return;
        if (step.id.endsWith('/open')) this.finished += 1;
        this.#sessions.set(member, {
          statements: step.statements.map(describeText),
          notAfter: step.notAfter ?? Number.POSITIVE_INFINITY,
          ...{ start: member.server.start, wasOpen: member.server.open, resumesAt: 0 },
        });
      },
    };
  }

  /** A pass that takes its time gives the cycle and the faults a chance. */
  protected override passMs(): number {
    const isSlow = this.#command !== undefined && !this.isCalm && this.delays.happens(0.3);
    return isSlow ? this.delays.number(2_000) : super.passMs();
  }

  /** Passes run one at a time. */
  protected override turn(member: Member): void {
    if (!this.#sessions.has(member)) super.turn(member);
  }
}
