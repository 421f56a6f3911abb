/**
 * Reads a record of any length in one or two calls: in full once, and then only the keys that can come next. SSM returns ten
 * entries per call, and allows 40 calls per second per account. Use this only for a store that lags anyway, where a missing
 * entry proves nothing (docs/internals/protocol.md, what a store proves).
 */
import { batches } from '../../lib/batches.ts';
import type { CallContext } from '../../model/call.ts';
import { hasFault, ProviderError } from '../../model/errors.ts';
import { allPages, type Page } from '../aws/pages.ts';
import type { RecordCopy } from './copy.ts';
import { byKey } from './key.ts';
import { nextKeys } from './next-keys.ts';
import type { StoreEntry } from './port.ts';

/** Entries of one call, asked for by page or by name. */
export const pageSize = 10;

/** The two kinds of query, by page and by name. They serve one reading and share its deadline. */
export interface RecordQueries {
  /** For messages. */
  readonly where: string;
  page(token: string | undefined): Promise<Page<StoreEntry>>;
  /** The entries with these keys that exist. */
  named(keys: readonly string[]): Promise<readonly StoreEntry[]>;
}

/** Ms between two pages of a slow background walk through the record. It finds keys that cannot be predicted. */
const walkMs = 60_000;
/** If reading by name is denied, whole records are read for this many ms before it is tried again. */
const deniedMs = 60_000;

/** A record with fewer entries is read whole, although this host has a copy. */
const longRecord = 100;

/** Names reserved in each reading for less likely keys. */
const spareNames = 2;

/** An entry that identifies the record: the newest claim of an epoch, or else another kind. Its timestamp makes it unique. */
const identifyingEntryIn = (entries: readonly StoreEntry[]): StoreEntry | undefined =>
  newestOf('writer/', entries) ?? newestOf('slots/', entries) ?? newestOf('once/', entries);

const newestOf = (kind: string, entries: readonly StoreEntry[]): StoreEntry | undefined =>
  entries
    .filter(({ key }) => key.startsWith(kind))
    .toSorted((a, b) => a.key.length - b.key.length || byKey(a, b))
    .at(-1);

export class IncrementalReader {
  readonly #questions: (ctx: CallContext) => RecordQueries;
  readonly #mono: () => number;
  readonly #copy: RecordCopy | undefined;
  readonly #known = new Map<string, string>();
  /** Keys that are known to exist, but were not read yet. */
  readonly #expected = new Set<string>();
  #wasWhole = false;
  /** The page token at which the first reading, and later the walk, continues. */
  #token: string | undefined;
  #walkedMono = 0;
  #deniedMono = Number.NEGATIVE_INFINITY;
  #turn = 0;

  constructor(questions: (ctx: CallContext) => RecordQueries, mono: () => number, copy?: RecordCopy) {
    this.#copy = copy;
    this.#questions = questions;
    this.#mono = mono;
  }

  /** The store has reported that this entry exists, so the next reading asks for it. */
  expect(key: string): void {
    if (!this.#known.has(key)) this.#expected.add(key);
  }

  async list(ctx: CallContext): Promise<readonly StoreEntry[]> {
    const questions = this.#questions(ctx);
    if (!this.#wasWhole && this.#token === undefined) await this.#takeCopy(questions, ctx);
    if (!this.#wasWhole) await this.#readFirst(questions);
    else await this.#readAgain(questions);
    return [...this.#known].map(([key, value]) => ({ key, value })).sort(byKey);
  }

  /** Loads the cache if the store has the same identifying entry. The record may have been deleted and a new one begun. */
  async #takeCopy(questions: RecordQueries, ctx: CallContext): Promise<void> {
    const entries = (await this.#copy?.load(ctx))?.entries ?? [];
    const identifying = identifyingEntryIn(entries);
    if (identifying === undefined || entries.length < longRecord) return;
    const [found] = await questions.named([identifying.key]).catch((error: unknown) => {
      if (hasFault(error, 'denied')) return [];
      throw error;
    });
    if (found?.value !== identifying.value) return;
    this.#keep(entries);
    this.#wasWhole = true;
    this.#walkedMono = this.#mono();
  }

  /** Returns whether any entry is new. */
  #keep(entries: readonly StoreEntry[]): boolean {
    const before = this.#known.size;
    for (const { key, value } of entries) {
      this.#known.set(key, value);
      this.#expected.delete(key);
    }
    return this.#known.size > before;
  }

  async #nextPage(questions: RecordQueries, token: string | undefined): Promise<Page<StoreEntry>> {
    try {
      const page = await questions.page(token);
      this.#keep(page.items);
      this.#token = page.next || undefined;
      return page;
    } catch (error) {
      // Page tokens expire.
      if (hasFault(error, 'invalid')) this.#token = undefined;
      throw error;
    }
  }

  /** A long record takes more than one deadline and gets throttled, so the next try continues where this one ended. */
  async #readFirst(questions: RecordQueries): Promise<void> {
    const from = this.#token;
    await allPages(questions.where, (token) => this.#nextPage(questions, token ?? from));
    this.#wasWhole = true;
    this.#walkedMono = this.#mono();
    if (from !== undefined) await this.#readNext(questions);
  }

  async #readAgain(questions: RecordQueries): Promise<void> {
    const result = await this.#readNext(questions);
    if (result === 'read') return;
    this.#keep(await allPages(questions.where, questions.page));
    // Set only now: briefly failing credentials are also `denied`, and a full read of a long record may always time out.
    if (result === 'denied') this.#deniedMono = this.#mono();
  }

  /** The keys to ask for; less likely ones fill the calls in turn. Undefined if a full read is as short, or needed. */
  #names(): readonly string[] | undefined {
    const isDenied = this.#mono() - this.#deniedMono < deniedMs;
    const next = isDenied ? undefined : nextKeys(this.#known);
    if (next === undefined) return undefined;
    const room = Math.ceil((next.likely.length + spareNames) / pageSize) * pageSize;
    if (this.#known.size < room) return undefined;
    const first = [...new Set([...next.likely, ...this.#expected])].slice(0, room);
    const from = this.#turn % Math.max(1, next.possible.length);
    const inTurn = [...next.possible.slice(from), ...next.possible.slice(0, from)];
    this.#turn = from + room - first.length;
    return [...new Set([...first, ...inTurn])].slice(0, room);
  }

  /** For any result but `read`, the caller must read the whole record instead. */
  async #readNext(questions: RecordQueries): Promise<'read' | 'denied' | 'unforeseeable'> {
    for (let isNews = true; isNews;) {
      const names = this.#names();
      if (names === undefined) return 'unforeseeable';
      try {
        const found = await Promise.all(batches(names, pageSize).map((some) => questions.named(some)));
        isNews = this.#keep(found.flat());
      } catch (error) {
        if (!hasFault(error, 'denied')) throw error;
        return 'denied';
      }
    }
    if (this.#mono() - this.#walkedMono < walkMs) return 'read';
    this.#walkedMono = this.#mono();
    await this.#nextPage(questions, this.#token).catch((error: unknown) => {
      // A failed page of the walk is ignored, because the reading itself has succeeded.
      if (!(error instanceof ProviderError)) throw error;
    });
    return 'read';
  }
}
