/** A secret value that prints as its name. Only `host/reveal.ts` may reveal it, which the architecture test enforces. */

import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';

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

/** Never printed, but not searched for in a program's output: `DEBUG=1` would hide every 1 there. */
class CommonValue extends Secret {}

/** Any word may be a password, so only the name of its variable can say that it is none. */
const settingName =
  /(^|_|^PG)(ENV|ENVIRONMENT|STAGE|MODE|LEVEL|HOST|DB|DATABASE|SCHEMA|(APP|PROJECT|SERVICE|DB|DATABASE)_?NAME)$|^(PG|(DB|DATABASE|POSTGRES|MYSQL)_)USER(NAME)?$/i;
const plainWords = /^[A-Za-z][a-z]{0,11}([_-][a-z]{1,12})?$/;

/** The value of a variable in an environment file. */
export const variableSecret = (name: string, value: string): Secret => {
  const isSetting = settingName.test(name) && plainWords.test(value);
  const isCommon =
    (isSetting || /^(.{0,3}|\d{4,5}|true|false)$/i.test(value)) &&
    !/pass|pwd|secret|token|key|pin$/i.test(name);
  return new (isCommon ? CommonValue : Secret)(name, 'env_file', value);
};

/** The clear text. For `host/reveal.ts` and `keys.ts` alone. */
export const openSecret = (secret: Secret): string => values.get(secret) ?? '';

const encoders = {
  /** Between the double quotes of a JSON string. */
  json: (value: string): string => JSON.stringify(value).slice(1, -1),
  /** Between the single quotes of a SQL string, without NO_BACKSLASH_ESCAPES. */
  sql: (value: string): string => value.replaceAll('\\', '\\\\').replaceAll("'", "''"),
  /** Between the double quotes of a value in a my.cnf-like file. */
  cnf: (value: string): string =>
    value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n').replaceAll('\t', '\\t'),
  /** Between the double quotes of a value in a systemd EnvironmentFile=. */
  environment: (value: string): string => value.replaceAll(/[\\"$`]/g, '\\$&'),
  /** Between the double quotes of PgBouncer's list of users. */
  userlist: (value: string): string => value.replaceAll('"', '""'),
  /** As a field of PostgreSQL's password file. */
  pgpass: (value: string): string => value.replaceAll(/[\\:]/g, '\\$&'),
  /** As the user or the password of a URL. */
  url: (value: string): string => encodeURIComponent(value.toWellFormed()),
} as const;

export type Encoding = keyof typeof encoders;

/** Escapes a value so that it cannot break out of a quoted string of that language. */
export const encodeText = (value: string, encoding: Encoding): string => encoders[encoding](value);

/** The same secret, escaped for a quoted string of that language. */
export const encodeSecret = (secret: Secret, encoding: Encoding): Secret =>
  new Secret(secret.name, secret.version, encodeText(openSecret(secret), encoding));

/** Derives another secret from this one. It is the same on every host, and does not reveal the original. */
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

/** What MariaDB stores of a password for mysql_native_password. */
export const nativePasswordHash = (secret: Secret): Secret => {
  const sha1 = (data: string | Buffer): Buffer => createHash('sha1').update(data).digest();
  const clear = openSecret(secret);
  return new Secret(
    secret.name,
    secret.version,
    clear && `*${sha1(sha1(clear)).toString('hex').toUpperCase()}`,
  );
};

/** RFC 4013 maps these to a space, and these to nothing. */
const spaces = /[\u00a0\u1680\u2000-\u200b\u202f\u205f\u3000]/g;
const ignored = /\u034f|[\u180b-\u180d]|[\ufe00-\ufe0f]|\u200c|\u200d|[\u00ad\u1806\u2060\ufeff]/g;

/**
 * What PostgreSQL stores of a password for SCRAM-SHA-256 (RFC 5803). Its clients normalize a password, unless it has a
 * character that RFC 4013 forbids. Where that makes a difference there are two verifiers, and a login shows which one holds.
 */
export const scramVerifiers = (secret: Secret, salt: Buffer): readonly Secret[] => {
  const raw = openSecret(secret).toWellFormed();
  const prepared = raw.replaceAll(spaces, ' ').replaceAll(ignored, '').normalize('NFKC');
  return [...new Set([prepared, raw])].map((password) => {
    const salted = pbkdf2Sync(password, salt, 4096, 32, 'sha256');
    const key = (purpose: string): Buffer => createHmac('sha256', salted).update(purpose).digest();
    const stored = createHash('sha256').update(key('Client Key')).digest('base64');
    const verifier = `SCRAM-SHA-256$4096:${salt.toString('base64')}$${stored}:${key('Server Key').toString('base64')}`;
    return new Secret(`verifier of ${secret.name}`, secret.version, verifier);
  });
};

/** Tests the value for a form that its reader would misunderstand. Only the answer is revealed. */
export const secretMatches = (secret: Secret, form: RegExp): boolean => form.test(openSecret(secret));

/** For a protocol that sends the length before the value. */
export const secretBytes = (secret: Secret): number => Buffer.byteLength(openSecret(secret));

/** Text with secrets in it. The parts are joined without a separator when it is finally revealed. */
export type Text = readonly (string | Secret)[];

/** The base64 of a text, as HTTP basic authentication sends it. */
export const base64Secret = (name: string, text: Text): Secret => {
  const clear = text.map((part) => (part instanceof Secret ? openSecret(part) : part)).join('');
  return new Secret(name, '', Buffer.from(clear).toString('base64'));
};

/** This many consecutive characters count as part of a secret, because a server may echo only part of what it was sent. */
const pieceLength = 8;

/** Replaces these secrets with `[secret]` in a text from outside, even if they are escaped or truncated. */
export const withoutSecrets = (text: string, secrets: readonly Secret[]): string => {
  const hidden = new Uint8Array(text.length);
  const clear = secrets
    .filter((secret) => !(secret instanceof CommonValue))
    .map(openSecret)
    .filter((value) => value !== '');
  const forms = clear.flatMap((value) => [value, ...Object.values(encoders).map((encode) => encode(value))]);
  for (const form of new Set(forms)) {
    const length = Math.min(pieceLength, form.length);
    for (let at = 0; at + length <= text.length; at++)
      if (form.includes(text.slice(at, at + length))) hidden.fill(1, at, at + length);
  }
  return text.replaceAll(/./gs, (one, at: number) => (!hidden[at] ? one : hidden[at - 1] ? '' : '[secret]'));
};

/** Escapes every part of a text, secret or not. */
export const encodeAll = (text: Text, encoding: Encoding): Text =>
  text.map((part) => (typeof part === 'string' ? encodeText(part, encoding) : encodeSecret(part, encoding)));

/** The variables as the lines of a systemd EnvironmentFile=. */
export const environmentLines = (environment: { readonly [name: string]: Text }): Text =>
  Object.entries(environment).flatMap(([name, value]) => [
    `${name}="`,
    ...encodeAll(value, 'environment'),
    '"\n',
  ]);

const percentDecoded = (text: string): string =>
  text.replaceAll(/(%[\da-f]{2})+/gi, (run) => Buffer.from(run.replaceAll('%', ''), 'hex').toString());

/**
 * Takes the password out of a database URL, so that the rest may stand in argv. It is before the `@`, or the parameter
 * `password`.
 */
export const splitLogin = (text: Text): { readonly url: string; readonly password?: Secret } => {
  let password: string | undefined;
  const take = (_all: string, before: string, found: string): string => {
    password = percentDecoded(found);
    return before;
  };
  const whole = text.map((part) => (typeof part === 'string' ? part : openSecret(part))).join('');
  // Anything but a URL is left out whole, because its password could be anywhere.
  const rest = (/^postgres(ql)?:\/\//.test(whole) ? whole : '')
    .replace(/^(\w+:\/\/[^:/@]*):((?:[^@/]*@)*[^@/]*|[^@=]*)(?=@)/, take)
    .replaceAll(/([?&])password=([^&]*)&?/g, take)
    .replace(/[?&]$/, '');
  return password === undefined
    ? { url: rest }
    : { url: rest, password: new Secret('DATABASE_URL', '', password) };
};

/** How a text is shown to people: secrets by their names. */
export const describeText = (text: Text): string => text.map(String).join('');

export const hasSecret = (text: Text): boolean => text.some((part) => part instanceof Secret);

/** One login from a credentials secret. */
export interface Credential {
  readonly username: string;
  readonly password: Secret;
}

export interface WeakKey {
  readonly key: string;
  readonly because: string;
}

/** The credentials of a cluster, by purpose (`orchestrator`, `replication`, `monitor`, `peer`, …). */
export interface SecretBundle {
  readonly name: string;
  readonly version: string;
  readonly credentials: { readonly [purpose: string]: Credential };
  /** Probable mistakes in the secret. They name only keys, never values. */
  readonly doubts?: readonly string[];
  /** The keys that could be guessed. Absent if there is none. */
  readonly weak?: readonly WeakKey[];
  /** Each key that occurs twice, with both places. The last one counts. Absent if there is none. */
  readonly duplicates?: readonly string[];
}

export const keepOne = 'delete one of the two; a cluster that runs uses the last one';

/** The remedy for a missing key, followed by the probable mistakes in the other keys. */
export const withDoubts = (remedy: string, { doubts = [] }: Pick<SecretBundle, 'doubts'>): string =>
  [remedy, ...doubts].join('; ');
