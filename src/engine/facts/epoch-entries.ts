/**
 * The newest entries about epochs that the role store has confirmed: to this agent's create, or to a peer. They complete the last
 * reading, so that a change of primary waits only for the store's writes (the news rule in docs/internals/protocol.md). Pure.
 */
import type { Known } from '../../model/reading.ts';
import type { RoleRecord } from '../../model/roles.ts';
import type { StoreEntry } from '../../providers/role-store/port.ts';

type Decode = (entries: readonly StoreEntry[]) => RoleRecord;

const shape = /^(writer|opened)\/([1-9]\d*)$/;

export const isAboutEpoch = (key: string): boolean => shape.test(key);

const epochOf = ({ key }: StoreEntry): number => Number(shape.exec(key)?.[2]);
const isClaim = ({ key }: StoreEntry): boolean => key.startsWith('writer/');

const has = (entries: readonly { readonly epoch: number }[], epoch: number): boolean =>
  entries.some((entry) => entry.epoch === epoch);

const joined = <T extends { readonly epoch: number }>(some: readonly T[], more: readonly T[]): readonly T[] =>
  [...some, ...more].toSorted((a, b) => a.epoch - b.epoch);

interface Confirmed {
  /** The entry alone. */
  readonly record: RoleRecord;
  /** When it became known, ms since boot. */
  readonly mono: number;
}

/** How many are kept for a store that has not shown them. */
const mostKept = 64;

export class EpochEntries {
  readonly #confirmed = new Map<string, Confirmed>();
  #claim: StoreEntry | undefined;
  #activation: StoreEntry | undefined;

  /** The newest claim and the newest activation as the store has them, for the peers. A later release may have written more fields. */
  get newest(): readonly StoreEntry[] {
    return [this.#claim, this.#activation].filter((entry) => entry !== undefined);
  }

  /** For entries that the store has returned. */
  seen(entries: readonly StoreEntry[]): void {
    for (const entry of entries.filter(({ key }) => isAboutEpoch(key))) {
      const before = isClaim(entry) ? this.#claim : this.#activation;
      if (before !== undefined && epochOf(before) >= epochOf(entry)) continue;
      if (isClaim(entry)) this.#claim = entry;
      else this.#activation = entry;
    }
  }

  /** Takes the entries that `known` lacks, and that leave no gap in it. A gap is left to the next reading. */
  confirm(entries: readonly StoreEntry[], known: RoleRecord, decode: Decode, mono: number): void {
    let { writers } = known;
    for (const entry of entries.filter(({ key }) => isAboutEpoch(key) && !this.#confirmed.has(key))) {
      const epoch = epochOf(entry);
      const follows = isClaim(entry)
        ? !has(writers, epoch) && (epoch === 1 || has(writers, epoch - 1))
        : !has(known.opened, epoch) && has(writers, epoch);
      const record = follows ? decode([entry]) : undefined;
      if (record === undefined || record.foreign.length > 0) continue;
      this.#confirmed.set(entry.key, { record, mono });
      this.seen([entry]);
      writers = joined(writers, record.writers);
    }
    for (const key of [...this.#confirmed.keys()].slice(0, -mostKept)) this.#confirmed.delete(key);
  }

  /** The reading with what it lacks; the same object if that is nothing. Its time stays. Unless the store `lags`, a later reading lacks nothing. */
  complete(reading: Known<RoleRecord>, lags: boolean): Known<RoleRecord> {
    const { value, at } = reading;
    const since = [...this.#confirmed.values()].filter(({ mono }) => lags || mono >= at.mono);
    const writers = since
      .flatMap(({ record }) => record.writers)
      .filter(({ epoch }) => !has(value.writers, epoch));
    const opened = since
      .flatMap(({ record }) => record.opened)
      .filter(({ epoch }) => !has(value.opened, epoch));
    if (writers.length + opened.length === 0) return reading;
    return {
      ...reading,
      value: { ...value, writers: joined(value.writers, writers), opened: joined(value.opened, opened) },
    };
  }
}
