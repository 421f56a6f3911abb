/** The role store of the model: create-only; reads that are not strong may be behind, some for as long as they like. */
import type { RoleRecord } from '../../../../src/model/roles.ts';
import type { Chance } from './chance.ts';
import { readRecord } from './versions.ts';

interface Entry {
  readonly key: string;
  readonly value: string;
  /** True ms. */
  readonly at: number;
}

export class Store {
  readonly #chance: Chance;
  #staleMs: number;
  readonly #entries: Entry[] = [];
  readonly #decoded = new Map<string, RoleRecord>();
  readonly #counts = new WeakMap<RoleRecord, number>();
  readonly #late = new Map<number, number>();
  away = false;
  /** Hosts that do not reach it. */
  readonly cut = new Set<number>();
  /** Hosts that read what stood there at that instant, true ms. */
  readonly still = new Map<number, number>();

  constructor(chance: Chance, staleMs: number) {
    this.#chance = chance;
    this.#staleMs = staleMs;
  }

  put(key: string, value: string, at: number): boolean {
    if (this.#entries.some((e) => e.key === key)) return false;
    this.#entries.push({ key, value, at });
    return true;
  }

  create(host: number, key: string, value: string, at: number): boolean {
    return !this.away && !this.cut.has(host) && this.put(key, value, at);
  }

  /** From now on no reading is behind. */
  catchUp(): void {
    this.#staleMs = 0;
  }

  /** All that stands there. */
  get record(): RoleRecord {
    return this.#upTo(this.#entries.length, true);
  }

  /** `isNext`: by an agent of the next version. */
  read(host: number, at: number, isNext = false): RoleRecord | undefined {
    if (this.away || this.cut.has(host)) return undefined;
    const behind = this.#behind(host);
    const still = this.#staleMs === 0 ? undefined : this.still.get(host);
    const seen = Math.min(at - behind, still ?? at);
    const count = this.#entries.filter((entry) => entry.at <= Math.max(0, seen)).length;
    return this.#upTo(count, isNext);
  }

  /** Those of a reading. */
  entriesOf(record: RoleRecord): readonly Entry[] {
    return this.#entries.slice(0, this.#counts.get(record) ?? 0);
  }

  /** Some hosts ask a replica of it that is always behind. */
  #behind(host: number): number {
    const share = this.#late.get(host) ?? this.#chance.number(3);
    this.#late.set(host, share);
    return this.#staleMs * Math.min(1, Math.max(0, share - 2) * 2);
  }

  /** Entries never change and times rise, so a reading that is behind is a beginning of the list. */
  #upTo(count: number, isNext: boolean): RoleRecord {
    const key = `${count} ${isNext}`;
    const found = this.#decoded.get(key);
    if (found !== undefined) return found;
    const record = readRecord(this.#entries.slice(0, count), isNext);
    this.#decoded.set(key, record);
    this.#counts.set(record, count);
    return record;
  }
}
