/** A value that prints as its name. Only `host/reveal.ts` may open it (held by the architecture test). */

import { createHmac } from 'node:crypto';

const values = new WeakMap<Secret, string>();
const inspect = Symbol.for('nodejs.util.inspect.custom');

export class Secret {
  readonly name: string;
  readonly version: string;

  constructor(name: string, version: string, value: string) {
    this.name = name;
    this.version = version;
    values.set(this, value);
  }

  toString(): string {
    return `[secret ${this.name} ${this.version}]`;
  }

  toJSON(): string {
    return this.toString();
  }

  [inspect](): string {
    return this.toString();
  }
}

/** The clear text. For `host/reveal.ts` alone. */
export const openSecret = (secret: Secret): string => values.get(secret) ?? '';

const encoders = {
  /** Between the double quotes of a JSON string. */
  json: (value: string): string => JSON.stringify(value).slice(1, -1),
  /** Between the single quotes of a SQL string, without NO_BACKSLASH_ESCAPES. */
  sql: (value: string): string => value.replaceAll('\\', '\\\\').replaceAll("'", "''"),
  /** Between the double quotes of a value in a my.cnf-like file. */
  cnf: (value: string): string =>
    value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n').replaceAll('\t', '\\t'),
} as const;

export type Encoding = keyof typeof encoders;

/** Clear text for one place: what surrounds it cannot be broken out of. */
export const encodeText = (value: string, encoding: Encoding): string => encoders[encoding](value);

/** The same secret, written so that it may stand in a quoted string of that language. */
export const encodeSecret = (secret: Secret, encoding: Encoding): Secret =>
  new Secret(secret.name, secret.version, encodeText(openSecret(secret), encoding));

/** Another secret made from this one, the same on every host; it does not lead back to the first. */
export const deriveSecret = (secret: Secret, purpose: string): Secret =>
  new Secret(
    `${purpose} from ${secret.name}`,
    secret.version,
    createHmac('sha256', openSecret(secret)).update(purpose).digest('hex'),
  );

/**
 * Tells whether a secret's value changed, whatever its version says: 24 bits, so that it is of little use for
 * guessing the value.
 */
export const secretTag = (secret: Secret): string =>
  createHmac('sha256', secret.name).update(openSecret(secret)).digest('hex').slice(0, 6);

/** Whether the value has a form that its reader would misunderstand; the answer is all that is learned. */
export const secretMatches = (secret: Secret, form: RegExp): boolean => form.test(openSecret(secret));

/** Text with secrets in it: parts are joined without a separator when it is opened at the very end. */
export type Text = readonly (string | Secret)[];

/** How a text is shown to people: secrets by their names. */
export const describeText = (text: Text): string => text.map(String).join('');

export const hasSecret = (text: Text): boolean => text.some((part) => part instanceof Secret);

/** One login from a credentials secret. */
export interface Credential {
  readonly username: string;
  readonly password: Secret;
}

/** The credentials of a cluster, by purpose (`orchestrator`, `replication`, `monitor`, `peer`, …). */
export interface SecretBundle {
  readonly name: string;
  readonly version: string;
  readonly credentials: { readonly [purpose: string]: Credential };
  /** What is probably a mistake in it, by names of keys alone. */
  readonly doubts?: readonly string[];
  /** Each key that stands twice in it, with both places. The last one counts. Absent when there is none. */
  readonly duplicates?: readonly string[];
}

export const keepOne = 'delete one of the two; a cluster that runs uses the last one';

/** What to do for want of a key, with what is probably a mistake in the others. */
export const withDoubts = (remedy: string, { doubts = [] }: Pick<SecretBundle, 'doubts'>): string =>
  [remedy, ...doubts].join('; ');
