/**
 * One incarnation with hosts and compactors. Readings lack any entry and show removed ones. Creates and removals land late, in any
 * order, also after their sender died. Hosts know nothing of compaction, and open with less proof than real ones need.
 */

import { known } from '../../../src/model/reading.ts';
import type { VotersEntry } from '../../../src/model/roles.ts';
import { quorumOf } from '../../../src/protocol/record/digest.ts';
import { decodeRecord } from '../../../src/protocol/record/entries.ts';
import { lookUpVoters } from '../../../src/protocol/record/voters/listed.ts';
import {
  compact,
  planCompaction,
  type Records,
  type Users,
} from '../../../src/providers/role-store/compaction.ts';
import type { StoreEntry } from '../../../src/providers/role-store/port.ts';
import { votersEntry, writerEntry } from './entries.ts';

/** A rule of compaction, taken away. */
export type Flaw =
  'no seal' | 'the first list goes' | 'new instances count as gone' | 'only one voter is asked for';

interface Host {
  readonly id: string;
  readonly born: number;
  readonly seen: Map<string, string>;
  /** Its readings lack every seal, for as long as it lives. */
  readonly missesSeals: boolean;
  /** Of ten readings, so many are of an earlier time. */
  readonly lag: number;
}

const hourMs = 3_600_000;

export class CompactionModel {
  readonly store = new Map<string, string>();
  readonly faults = new Set<string>();
  removed = 0;
  readonly #history: StoreEntry[] = [];
  readonly #underWay: (() => void)[] = [];
  readonly #primaries = new Map<number, string>();
  /** Compactors that have not been killed. */
  readonly #running = new Set<object>();
  readonly #flaw: Flaw | undefined;
  #hosts: Host[] = [];
  #born = 0;
  #now = 0;
  #random: number;

  constructor(seed: number, flaw?: Flaw) {
    this.#random = (seed % 2_147_483_646) + 1;
    this.#flaw = flaw;
  }

  #below(bound: number): number {
    this.#random = (this.#random * 48_271) % 2_147_483_647;
    return this.#random % bound;
  }

  #pick<T>(items: readonly T[]): T | undefined {
    return items[this.#below(items.length || 1)];
  }

  /** What stands there now, or what once stood there, or only some of it. */
  #reading(lag: number): readonly StoreEntry[] {
    if (this.#below(10) < lag) return this.#history.slice(0, this.#below(this.#history.length + 1));
    const present = [...this.store].map(([key, value]) => ({ key, value }));
    return this.#below(4) === 0 ? present.filter(() => this.#below(4) > 0) : present;
  }

  #create(entry: StoreEntry): 'created' | 'exists' {
    if (this.store.has(entry.key)) return 'exists';
    this.store.set(entry.key, entry.value);
    this.#history.push(entry);
    return 'created';
  }

  #lives(id: string): boolean {
    return this.#hosts.some((host) => host.id === id);
  }

  #hasMajority({ members }: VotersEntry): boolean {
    return members.filter(({ instance }) => this.#lives(instance)).length >= quorumOf(members.length);
  }

  #claim(host: Host, list: VotersEntry, epoch: number): void {
    this.#underWay.push(() => {
      const isCreated = this.#create(writerEntry(epoch, host.id)) === 'created';
      if (!isCreated || !this.#lives(host.id) || !this.#hasMajority(list)) return;
      if ((this.#primaries.get(epoch) ?? host.id) !== host.id) this.faults.add('two primaries in one epoch');
      this.#primaries.set(epoch, host.id);
    });
  }

  #propose(number: number, ids: readonly string[]): void {
    const entry = votersEntry(number, ids, new Date(this.#now).toISOString());
    this.#underWay.push(() => this.#create(entry));
  }

  /** One that has gone is removed, or one that has come is added. */
  #change(list: VotersEntry): void {
    const ids = list.members.map(({ instance }) => instance);
    const gone = ids.find((id) => !this.#lives(id));
    const joiner = this.#pick(this.#hosts.filter(({ id }) => !ids.includes(id)));
    const without = ids.filter((id) => id !== gone);
    if (gone !== undefined && ids.length > 2) this.#propose(list.number + 1, without);
    else if (joiner !== undefined && ids.length < 3) this.#propose(list.number + 1, [...ids, joiner.id]);
  }

  #act(host: Host): void {
    for (const { key, value } of this.#reading(host.lag))
      if (!host.missesSeals || !value.includes('sealed')) host.seen.set(key, value);
    const record = decodeRecord([...host.seen].map(([key, value]) => ({ key, value })));
    const self = { instance: host.id, address: host.id, hostname: host.id, tags: {} };
    const place = lookUpVoters(known(record, { wall: this.#now, mono: 0 }), self);
    const ids = this.#hosts.map(({ id }) => id);
    if (place === undefined && ids.length === 3) this.#propose(1, ids);
    if (place?.kind !== 'agreed') return;
    if (this.#below(4) === 0) this.#claim(host, place.entry, (record.writers.at(-1)?.epoch ?? 0) + 1);
    else if (this.#hasMajority(place.entry)) this.#change(place.entry);
  }

  #users(): Users {
    let asked = 0;
    return {
      userOf: async () => undefined,
      fateOf: async (id) => {
        const host = this.#hosts.find((one) => one.id === id);
        asked += 1;
        if (this.#flaw === 'only one voter is asked for' && asked > 1) return 'terminated';
        if (host !== undefined) return this.#now - host.born < hourMs ? 'unknown' : 'exists';
        return this.#below(4) === 0 ? 'unknown' : 'terminated';
      },
    };
  }

  #records(entries: readonly StoreEntry[], send: <T>(effect: () => T) => Promise<T>): Records {
    return {
      read: async () => new Map([['first', entries]]),
      create: (_, entry) => send(() => (this.#flaw === 'no seal' ? 'created' : this.#create(entry))),
      remove: (_, keys) =>
        send(() => {
          for (const key of this.#flaw === 'the first list goes' ? [...keys, 'voters/1'] : keys)
            this.removed += Number(this.store.delete(key));
        }),
    };
  }

  async #compactor(entries: readonly StoreEntry[], send: <T>(effect: () => T) => Promise<T>): Promise<void> {
    const records = this.#records(entries, send);
    const now = this.#now + (this.#flaw === 'new instances count as gone' ? 24 * hourMs : 0);
    for (const plan of await planCompaction(records, this.#users(), now)) await compact(records, plan);
  }

  /** A killed one hears no answer, but what it has sent still lands. */
  #startCompactor(): void {
    const self = {};
    this.#running.add(self);
    void this.#compactor(
      this.#reading(5),
      (effect) =>
        new Promise((resolve) =>
          this.#underWay.push(() => {
            const answer = effect();
            if (this.#running.has(self)) resolve(answer);
          }),
        ),
    );
  }

  #launch(): void {
    const missesSeals = this.#below(4) > 0;
    const lag = this.#below(4) === 0 ? 5 : 0;
    this.#hosts.push({ id: `i-${++this.#born}`, born: this.#now, seen: new Map(), missesSeals, lag });
  }

  /** Mostly one at a time, when the last one is replaced, so that clusters outlive their founders. Now and then any one, or all. */
  #terminate(host: Host | undefined): void {
    const dice = this.#below(40);
    const newest = this.#history.findLast(({ key }) => key.startsWith('voters/'))?.value ?? '';
    const isWhole = this.#hosts.filter(({ id }) => newest.includes(`"${id}"`)).length === 3;
    if (dice === 0) this.#hosts = [];
    else if (dice === 1 || isWhole) this.#hosts = this.#hosts.filter((one) => one !== host);
  }

  #check(): void {
    const isTouched = this.removed > 0 || this.#history.some(({ value }) => value.includes('sealed'));
    if (isTouched && decodeRecord(this.#history).voters.some((list) => this.#hasMajority(list)))
      this.faults.add('a record was sealed or cleared that a majority can use');
  }

  async step(): Promise<void> {
    const dice = this.#below(100);
    const host = this.#pick(this.#hosts);
    if (dice < 40 && host !== undefined) this.#act(host);
    else if (dice < 72) this.#underWay.splice(this.#below(this.#underWay.length || 1), 1)[0]?.();
    else if (dice < 78 && this.#hosts.length < 3) this.#launch();
    else if (dice >= 78 && dice < 87) this.#terminate(host);
    else if (dice >= 87 && dice < 95) this.#startCompactor();
    else if (dice === 95) this.#running.clear();
    else if (dice > 95) this.#now += this.#below(48 * hourMs);
    // Enough turns for a compactor to come to its next call; one that needs more goes on in the next step.
    for (let turn = 0; turn < 8; turn += 1) await Promise.resolve();
    if (dice % 16 === 0) this.#check();
  }

  /** All hosts end, all that is under way lands, and days later one compactor with a fresh reading runs to its end. */
  async end(): Promise<void> {
    this.#check();
    this.#hosts = [];
    this.#running.clear();
    for (const land of this.#underWay.splice(0)) land();
    this.#now += 48 * hourMs;
    const present = [...this.store].map(([key, value]) => ({ key, value }));
    await this.#compactor(present, async (effect) => effect());
  }
}
