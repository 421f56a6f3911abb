/**
 * Reads a record of any length by a call or two: all of it once, then only what can come next. SSM gives ten entries a call, and 40 calls a second
 * to a whole account. Only for a store that lags anyway: nothing rests on what its answers lack (docs/roles.md, what a store proves).
 */
import { batches } from '../../lib/batches.ts';
import type { CallContext } from '../../model/call.ts';
import { ProviderError } from '../../model/errors.ts';
import { allPages, type Page } from '../aws/pages.ts';
import type { RecordCopy } from './copy.ts';
import { byKey } from './key.ts';
import { nextKeys } from './next-keys.ts';
import type { StoreEntry } from './port.ts';

/** Entries of one call, asked for by page or by name. */
export const pageSize = 10;

/** Two ways to ask, for one reading and under its deadline. */
export interface Questions {
  /** For messages. */
  readonly where: string;
  page(token: string | undefined): Promise<Page<StoreEntry>>;
  /** Those of them that are there. */
  named(keys: readonly string[]): Promise<readonly StoreEntry[]>;
}

/** Between two pages of the slow walk through all of it, which finds what no number foretells, ms. */
const walkMs = 60_000;
/** For how long a host that may not ask by name reads whole records before it tries again, ms. */
const deniedMs = 60_000;

/** From so many entries on a record is worth a copy. */
const longRecord = 100;

const hasFault = (error: unknown, fault: ProviderError['fault']): boolean =>
  error instanceof ProviderError && error.fault === fault;

/** Names in each reading that are left for what is less likely. */
const spareNames = 2;

/** The newest epoch of a writer, else an epoch of another kind. Each has its time in it, so no other record has the same. */
const witnessIn = (entries: readonly StoreEntry[]): StoreEntry | undefined =>
  newestOf('writer/', entries) ?? newestOf('slots/', entries) ?? newestOf('once/', entries);

const newestOf = (kind: string, entries: readonly StoreEntry[]): StoreEntry | undefined =>
  entries
    .filter(({ key }) => key.startsWith(kind))
    .toSorted((a, b) => a.key.length - b.key.length || byKey(a, b))
    .at(-1);

export class IncrementalReader {
  readonly #questions: (ctx: CallContext) => Questions;
  readonly #mono: () => number;
  readonly #copy: RecordCopy | undefined;
  readonly #known = new Map<string, string>();
  /** Said to exist, and not read yet. */
  readonly #expected = new Set<string>();
  #wasWhole = false;
  /** Where the first reading, and after it the walk, goes on. */
  #token: string | undefined;
  #walkedMono = 0;
  #deniedMono = Number.NEGATIVE_INFINITY;
  #turn = 0;
  /** How many entries the copy has. */
  #copied = 0;

  constructor(questions: (ctx: CallContext) => Questions, mono: () => number, copy?: RecordCopy) {
    this.#copy = copy;
    this.#questions = questions;
    this.#mono = mono;
  }

  /** The store has said that there is such an entry: the next reading asks for it. */
  expect(key: string): void {
    if (!this.#known.has(key)) this.#expected.add(key);
  }

  async list(ctx: CallContext): Promise<readonly StoreEntry[]> {
    const questions = this.#questions(ctx);
    if (!this.#wasWhole && this.#token === undefined) await this.#takeCopy(questions, ctx);
    if (!this.#wasWhole) await this.#readFirst(questions);
    else await this.#readAgain(questions);
    const entries = [...this.#known].map(([key, value]) => ({ key, value })).sort(byKey);
    if (entries.length >= Math.max(longRecord, this.#copied + pageSize)) {
      this.#copied = entries.length;
      // No reading waits for the disk.
      void this.#copy?.save(entries);
    }
    return entries;
  }

  /** It counts where the store has the same witness: somebody may have deleted the record, and a new one begun in its place. */
  async #takeCopy(questions: Questions, ctx: CallContext): Promise<void> {
    const entries = (await this.#copy?.load(ctx)) ?? [];
    const witness = witnessIn(entries);
    if (witness === undefined) return;
    const [found] = await questions.named([witness.key]).catch((error: unknown) => {
      if (hasFault(error, 'denied')) return [];
      throw error;
    });
    if (found?.value !== witness.value) return;
    this.#keep(entries);
    this.#copied = entries.length;
    this.#wasWhole = true;
    this.#walkedMono = this.#mono();
  }

  /** Answers whether any is news. */
  #keep(entries: readonly StoreEntry[]): boolean {
    const before = this.#known.size;
    for (const { key, value } of entries) {
      this.#known.set(key, value);
      this.#expected.delete(key);
    }
    return this.#known.size > before;
  }

  async #nextPage(questions: Questions, token: string | undefined): Promise<Page<StoreEntry>> {
    try {
      const page = await questions.page(token);
      this.#keep(page.items);
      this.#token = page.next || undefined;
      return page;
    } catch (error) {
      // A token does not hold for ever.
      if (hasFault(error, 'invalid')) this.#token = undefined;
      throw error;
    }
  }

  /** A long record takes longer than one deadline, and is throttled on the way: the next try goes on where this one ended. */
  async #readFirst(questions: Questions): Promise<void> {
    const from = this.#token;
    await allPages(questions.where, (token) => this.#nextPage(questions, token ?? from));
    this.#wasWhole = true;
    this.#walkedMono = this.#mono();
    if (from !== undefined) await this.#readNext(questions);
  }

  async #readAgain(questions: Questions): Promise<void> {
    const result = await this.#readNext(questions);
    if (result === 'read') return;
    this.#keep(await allPages(questions.where, questions.page));
    // Only now: credentials that fail for a moment are denied, too, and a long record may never be read whole in time.
    if (result === 'denied') this.#deniedMono = this.#mono();
  }

  /** Undefined where a whole reading is as short, or the only way. What is less likely fills the calls, in turns. */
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

  /** Unless it is `read`, the record has to be read whole instead. */
  async #readNext(questions: Questions): Promise<'read' | 'denied' | 'unforeseeable'> {
    for (let isNews = true; isNews; ) {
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
      // The reading itself is done.
      if (!(error instanceof ProviderError)) throw error;
    });
    return 'read';
  }
}
