/** Detects secrets in the text of a file, and names their kind. Pure. */
import { attempt } from '../lib/attempt.ts';
import type { FindingKind } from '../model/image.ts';
import { parseBundle } from '../providers/secrets/parse.ts';

export interface FoundSecret {
  readonly kind: FindingKind;
  readonly what: string;
}

type Rule = readonly [FoundSecret, ...shapes: RegExp[]];

/** Key names that suggest a secret. `passwd` alone is the user database, `PWD` a directory, and `bypass` a word. */
const key =
  /(password|passphrase|(?<=[\w.-])passwd|(?<=[_.-])(pwd|pass)|secret_?(access_?)?key|(client|api|app)_?secret|api_?key|(auth|access|api|refresh)_?token)/
    .source;

/**
 * A reference to another place is not a secret: `${X}`, `$(x)`, `` `x` ``, `$X`, `<x>`, `%(x)s`, `%{x}`, `%X%`, `{{ x }}`,
 * `file:/x`, `arn:x`.
 */
const reference = /(\$[{(]|\$[A-Za-z_]+(?![^\s"',;)&])|<[^>\n]{0,200}>|%[({]|%\w+%|[{[(`]|file:|arn:)/.source;
const value = `(?!${reference})[^\\s"']{6,}`;

/** An assignment anywhere in a line: `export DB_PASSWORD=x`, `{"a": 1, "password": "x"}`. */
const assigned = (quote: string): RegExp => new RegExp(`${key}["']?[ \\t]*[=:][ \\t]*${quote}${value}`, 'i');
const quoted = assigned(`["']`);

/**
 * A value with a digit, for keys that also occur in prose or before names: `--password option`, `DB_SECRET=orders/mysql`.
 */
const random = `["']?(?=[^\\s"']{0,200}\\d)(?!/)${value}`;

const written: readonly RegExp[] = [
  assigned(`["']?`),
  new RegExp(`(SECRET|TOKEN)["']?[ \\t]*[=:][ \\t]*${random}`),
  new RegExp(`(?<!\\S)--([a-z]{1,20}-){0,2}(password|secret|token)[ \\t]+${random}`),
  // A URL's login; examples have `user:password`.
  /:\/\/[^\s:/@"'<>]{0,100}:(?![$<{[`]|%[({]|pass(word)?@)[^\s:/@"'<>]{3,200}@[\w.[]/,
  // .netrc, and apt's auth.conf.
  new RegExp(`\\bmachine\\s+\\S{1,300}\\s+login\\s+\\S{1,300}\\s+password\\s+(?!${reference})\\S`),
];

/** host:port:database:user:password */
const pgpass = /^([^:\n]*:){4}./m;

/** Comments. `--x` at the start of a line is not one: it continues a command. */
const comments = /^[ \t]*([#;*!]|\/[/*]|--(?![a-z])|<!--).*|[ \t]#.*/gm;

/** Source files. There, an unquoted word after `password =` is a variable. */
const program = /\.(py|js|mjs|ts|java|go|c|h|php|rb|p[lm])$/;
/** Sample files have dummy passwords, such as `orchestrator-sample.conf.json` in Orchestrator's package. */
const sample = /[.-](sample|example)\b[^/]*$/;
/** The documentation of libraries has dummy secrets. */
const manual = /\/(node_modules|\w+-packages)\/.*\.(md|rst|html)$/;

const secrets: readonly Rule[] = [
  [{ kind: 'private-key', what: 'a private key' }, /-----BEGIN [A-Z ]*PRIVATE KEY( BLOCK)?-----/],
  [{ kind: 'access-key', what: 'an AWS access key' }, /\b(AKIA|ASIA)(?!\w{9}EXAMPLE\b)[A-Z0-9]{16}\b/],
  [
    { kind: 'token', what: 'an access token' },
    /\b(gh[posu]_\w{30,}|github_pat_\w{30,}|xox[abprs]-[\w-]{20,}|npm_\w{30,})/,
    // A signed JWT, as Pulsar's brokers take it: header, claims, signature.
    /(?<![\w-])eyJ[\w-]{8,}\.eyJ[\w-]{4,}\.[\w-]{8,}/,
  ],
];

const hasPassword = (path: string, text: string): boolean => {
  if (sample.test(path)) return false;
  const uncommented = text.replaceAll(comments, '');
  if (program.test(path)) return quoted.test(uncommented);
  return (
    written.some((shape) => shape.test(uncommented)) ||
    (path.endsWith('/.pgpass') && pgpass.test(uncommented))
  );
};

/** Keys that identify a file as a cluster's secret. */
const purposes = ['orchestrator', 'orchestrator-api', 'replication', 'monitor', 'peer', 'pulsar-client'];

/** Whether the agent would accept the text as its secret. Such keys name only a purpose, and do not say "password". */
const isBundle = (text: string): boolean =>
  attempt(() => purposes.some((purpose) => purpose in parseBundle(text, '', '').credentials)) ?? false;

/** Returns each kind of secret that the text holds, the most specific first. Never the secret itself. */
export const secretsIn = (path: string, text: string): readonly FoundSecret[] => {
  if (/^\/etc\/g?shadow-?$/.test(path))
    return /^[^:]+:\$/m.test(text)
      ? [{ kind: 'password', what: 'the password of a user, which every host would share' }]
      : [];
  if (manual.test(path)) return [];
  const found = secrets.filter(([, ...shapes]) => shapes.some((shape) => shape.test(text))).map(([it]) => it);
  if (isBundle(text)) found.push({ kind: 'agent-credentials', what: "the passwords of a cluster's agents" });
  if (hasPassword(path, text)) found.push({ kind: 'password', what: 'a password' });
  return found;
};
