/**
 * A world for histories of the first epoch: agents with partial and old views, one store, crashes between steps. Only
 * what the decision is made of; whatever an agent does follows from `decideRole` alone.
 */

import { known } from '../../../src/model/reading.ts';
import { digest } from '../../../src/protocol/record/digest.ts';
import { decodeRecord } from '../../../src/protocol/record/entries.ts';
import { decideVoters } from '../../../src/protocol/record/voters/voters.ts';
import { decideRole } from '../../../src/protocol/role/decide.ts';
import type { ActivationNote, RoleDecision, RoleInput } from '../../../src/protocol/terms/types.ts';
import { addressOf, config, members, now, peer, serverOf, silent } from '../builders/mysql.ts';
import { words } from '../builders/role.ts';

interface Agent {
  readonly id: string;
  acknowledged: { epoch: number; voters: number } | undefined;
  note: ActivationNote | undefined;
  starts: number;
  open: boolean;
  reachable: boolean;
  blank: boolean;
  gone: boolean;
  /** What the others can see of it. */
  published: { acknowledged: number; voters: number; blank: boolean };
}

export interface View {
  /** Peers that do not answer, by index. */
  readonly silent: readonly number[];
  /** By how many entries the reading of the store is behind. */
  readonly behind: number;
  /** Its reading of the group does not show yet who is gone. */
  readonly goneUnseen: boolean;
  /** Dies after that many effects of this turn. */
  readonly effects: number;
}

export const clear: View = { silent: [], behind: 0, goneUnseen: false, effects: 9 };

export class World {
  readonly agents: Agent[];
  /** In the order of creation: a reading that is behind is a prefix. */
  readonly store: { key: string; value: string }[] = [];
  /** Epochs for which a server was made writable, with the server. */
  readonly openings: { epoch: number; id: string }[] = [];

  constructor(ids: readonly string[]) {
    this.agents = ids.map((id) => ({
      id,
      acknowledged: undefined,
      note: undefined,
      starts: 1,
      open: false,
      reachable: false,
      blank: true,
      gone: false,
      published: { acknowledged: 0, voters: 0, blank: true },
    }));
  }

  get openNow(): readonly string[] {
    return this.agents.filter((a) => a.open && !a.gone).map((a) => a.id);
  }

  input(index: number, view: View): RoleInput {
    const self = this.#agent(index);
    const ids = this.agents.map((a) => a.id);
    const gone = Object.fromEntries(this.agents.filter((a) => a.gone).map((a) => [a.id, 'gone' as const]));
    const list = members(ids, view.goneUnseen ? {} : gone);
    const entries = this.store.slice(0, Math.max(0, this.store.length - view.behind));
    const roles = known(decodeRecord(entries), now);
    const common = { digest: digest(list) };
    const peers = this.agents.flatMap((a, i) => {
      if (a === self) return [];
      if (a.gone || view.silent.includes(i)) return [silent(a.id)];
      const { acknowledged, voters, blank } = a.published;
      return [peer(a.id, { ...common, acknowledged, voters }, { blank })];
    });
    const membersReading = known(list, now);
    const identity = known(
      { instance: self.id, address: addressOf(self.id), hostname: self.id, tags: {} },
      now,
    );
    const stability = { digest: digest(list), stableForMs: 3_600_000 };
    const voters = decideVoters(
      { at: now, identity, members: membersReading, stability, peers, roles },
      config({}, { expected: ids.length }),
    );
    return {
      at: now,
      service: 'mysql',
      cluster: 'orders',
      incarnation: 'inc-1',
      self: { instance: self.id, server: serverOf(self.id), address: addressOf(self.id) },
      local: {
        open: self.open,
        blank: self.blank,
        executed: '',
        start: `s${self.starts}`,
        adopted: false,
        reachable: self.reachable,
        received: 'applied',
      },
      roles,
      voters,
      members: membersReading,
      digest: stability.digest,
      peers,
      ...(self.acknowledged === undefined ? {} : { acknowledged: self.acknowledged }),
      ...(self.note === undefined ? {} : { opening: self.note }),
      bootstrapTimeoutMs: 900_000,
      gtid: words,
      roleStore: 'dynamodb',
    };
  }

  /** One turn: look, decide, and carry out as many effects as the agent lives for. */
  turn(index: number, view: View): RoleDecision | undefined {
    const self = this.#agent(index);
    if (self.gone) return undefined;
    const decision = decideRole(this.input(index, view));
    for (const effect of this.#effects(self, decision).slice(0, view.effects)) effect();
    const { epoch = 0, voters = 0 } = self.acknowledged ?? {};
    self.published = { acknowledged: epoch, voters, blank: self.blank };
    return decision;
  }

  restartServer(index: number): void {
    const self = this.#agent(index);
    self.starts += 1;
    self.open = false;
  }

  lose(index: number): void {
    const self = this.#agent(index);
    self.gone = true;
    self.open = false;
  }

  #agent(index: number): Agent {
    const agent = this.agents[index];
    if (agent === undefined) throw new Error(`no agent ${index}`);
    return agent;
  }

  #effects(self: Agent, decision: RoleDecision): readonly (() => void)[] {
    switch (decision.kind) {
      case 'create':
        return [() => this.#create(decision.entry)];
      case 'acknowledge':
        return [
          () => {
            self.acknowledged = { epoch: decision.epoch, voters: decision.voters };
          },
        ];
      case 'admit':
        return [
          () => {
            self.reachable = true;
            self.starts += 1;
            self.open = false;
          },
        ];
      case 'open':
        return [
          () => {
            self.note = { epoch: decision.epoch, start: `s${self.starts}`, phase: 'opening' };
          },
          () => {
            self.open = true;
            self.blank = false;
            this.openings.push({ epoch: decision.epoch, id: self.id });
          },
        ];
      case 'serve':
        return [
          () => {
            self.note = { epoch: decision.epoch, start: `s${self.starts}`, phase: 'open' };
          },
        ];
      case 'close':
        return [
          () => {
            self.open = false;
          },
        ];
      case 'follow':
        return [
          () => {
            self.blank = false;
          },
        ];
      default:
        return [];
    }
  }

  #create(entry: { key: string; value: string }): void {
    if (!this.store.some((e) => e.key === entry.key)) this.store.push(entry);
  }
}
