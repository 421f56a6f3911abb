/**
 * Finds the position of a JSON syntax error, and duplicate keys. JSON.parse cannot: its message quotes the input and often
 * has no position, and the last duplicate silently wins. No result here contains a value from the text. Pure.
 */
import { isUtf16, lineAndColumn, oddCharacter } from '../../lib/characters.ts';

export interface Duplicate {
  /** The path to the key, including the key. It is text from the secret, so only known keys may be shown. */
  readonly path: readonly string[];
  readonly first: string;
  readonly again: string;
}

export interface JsonFaults {
  /** `line 3, column 5: a comma is missing before this`. Absent for valid JSON. */
  readonly error?: string;
  readonly duplicates: readonly Duplicate[];
}

const blank = /[ \t\n\r]*/y;
const literal = /true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
/** Matches the valid beginning of a string. */
const opened = /"(?:[ !#-[\]-\uffff]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*/y;

/** Far deeper than any secret. The limit bounds the stack. */
const maxDepth = 200;
const maxDuplicates = 10;

const strangers: readonly (readonly [RegExp, string])[] = [
  [/^$/, 'it ends too early: a closing brace or quote is missing'],
  [/^(```|~~~)/, 'this is the fence of a Markdown code block: delete the line'],
  [/^(#|\/[/*])/, 'JSON has no comments: delete this one'],
  [/^'/, 'JSON has only double quotes: write " for this one'],
];

/** A specific hint for an unexpected character outside strings, if there is a better one than "expected …". */
const strangerIn = (rest: string): string | undefined => {
  const odd = oddCharacter(rest);
  if (odd === undefined) return strangers.find(([shape]) => shape.test(rest))?.[1];
  return `this is ${odd}: ${odd.includes('quote') ? 'write a straight one (")' : 'delete it'}`;
};

class Stumble extends Error {}

class Walk {
  readonly duplicates: Duplicate[] = [];
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  whole(): void {
    this.#value([], 0);
    this.#take(blank);
    if (this.#at < this.#text.length) this.#expected('the JSON has ended before this: delete the rest');
  }

  #place(offset: number): string {
    const { line, column } = lineAndColumn(this.#text, offset);
    return `line ${line}, column ${column}`;
  }

  #fail(why: string, offset = this.#at): never {
    throw new Stumble(`${this.#place(offset)}: ${why}`);
  }

  #expected(why: string): never {
    return this.#fail(strangerIn(this.#text.slice(this.#at)) ?? why);
  }

  #take(shape: RegExp): string | undefined {
    shape.lastIndex = this.#at;
    const found = shape.exec(this.#text)?.[0];
    this.#at += found?.length ?? 0;
    return found;
  }

  #eat(sign: string): boolean {
    this.#take(blank);
    const isThere = this.#text[this.#at] === sign;
    if (isThere) this.#at += 1;
    return isThere;
  }

  /** Errors point at the opening quote. The exact column would reveal where a character is in a password. */
  #string(): string | undefined {
    const start = this.#at;
    const taken = this.#take(opened);
    if (taken === undefined) return undefined;
    const next = this.#text[this.#at];
    if (next === '\\')
      this.#fail('this text has an escape that JSON does not know: double each backslash', start);
    if (next === undefined || next === '\n' || next === '\r')
      this.#fail('this text has no closing straight quote (") in its line', start);
    if (next !== '"')
      this.#fail('this text has a tab or another control character: delete or escape it', start);
    this.#at += 1;
    return JSON.parse(`${taken}"`) as string;
  }

  #value(path: readonly string[], depth: number): void {
    if (depth > maxDepth) this.#fail('it is nested too deeply');
    if (this.#eat('{')) this.#object(path, depth);
    else if (this.#eat('[')) this.#entries(']', () => this.#value([...path, ''], depth + 1));
    else if (this.#string() === undefined && this.#take(literal) === undefined)
      this.#expected(
        depth === 0 ? 'it has to begin with "{"' : 'a value is expected: text stands in double quotes',
      );
  }

  #object(path: readonly string[], depth: number): void {
    const seen = new Map<string, number>();
    this.#entries('}', () => {
      const start = this.#at;
      const key = this.#string() ?? this.#expected('a key in double quotes is expected');
      const first = seen.get(key);
      if (first === undefined) seen.set(key, start);
      else if (this.duplicates.length < maxDuplicates)
        this.duplicates.push({ path: [...path, key], first: this.#place(first), again: this.#place(start) });
      if (!this.#eat(':')) this.#expected('a colon is expected after the key');
      this.#value([...path, key], depth + 1);
    });
  }

  #entries(end: string, entry: () => void): void {
    if (this.#eat(end)) return;
    for (;;) {
      entry();
      if (this.#eat(end)) return;
      if (!this.#eat(','))
        this.#expected(`a comma or "${end}" is expected; a quote within a text is written \\"`);
      const comma = this.#at - 1;
      if (this.#eat(end)) this.#fail('no comma may follow the last entry: delete it', comma);
    }
  }
}

export const jsonFaults = (text: string): JsonFaults => {
  if (isUtf16(text)) return { error: 'it is UTF-16 text: save it as UTF-8', duplicates: [] };
  if (text.trim() === '') return { error: 'it is empty', duplicates: [] };
  const walk = new Walk(text);
  try {
    walk.whole();
    return { duplicates: walk.duplicates };
  } catch (error) {
    if (!(error instanceof Stumble)) throw error;
    return { error: error.message, duplicates: walk.duplicates };
  }
};
