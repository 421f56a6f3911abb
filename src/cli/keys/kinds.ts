/** The keys that can be rotated, and what each of them needs. */
import { randomBytes } from 'node:crypto';
import { didYouMean } from '../../lib/suggest.ts';
import { OperatorError } from '../../model/errors.ts';
import { backupKey, otherOf } from '../../model/key-names.ts';
import { docPage } from '../../model/remedies.ts';
import type { KeysReport } from '../../status/reports/keys.ts';

export interface KeyKind {
  /** Of randomness. The value is twice as long. */
  readonly bytes: number;
  /** A server may demand every class of character. */
  readonly mixed?: true;
  /** No server has the key, so a member has applied it once it has read it. */
  readonly agentsOnly?: true;
  /** What may restart at each step. */
  readonly restarts?: string;
  /** What the operator has to do before the new value is used. */
  readonly task?: string;
  /** The task comes after the swap instead, so that clients find the new value under the key that they read. */
  readonly taskBefore?: 'remove';
}

/** MySQL takes at most 32 characters for replication. */
const password = { bytes: 16 };

const account: KeyKind = { ...password, mixed: true };

export const newValue = ({ bytes, mixed }: KeyKind): string =>
  mixed
    ? `Aa1_${randomBytes(bytes * 2).toString('base64url')}`.slice(0, bytes * 2)
    : randomBytes(bytes).toString('hex');

const kinds: { readonly [key: string]: KeyKind } = {
  peer: { bytes: 32, agentsOnly: true },
  tls: {
    restarts: 'Orchestrator or Pulsar',
    bytes: 32,
    task: 'give clients that verify the server both authorities, which agent authority prints; Pulsar\'s clients also need new tokens, unless the secret has "pulsar-tokens"',
  },
  monitor: account,
  replication: account,
  orchestrator: account,
  'orchestrator-api': { ...password, restarts: 'Orchestrator' },
  [backupKey]: {
    bytes: 32,
    agentsOnly: true,
    task: `copy "${otherOf(backupKey)}" from the secret to a safe place`,
  },
  'pulsar-tls': {
    restarts: 'Pulsar',
    bytes: 32,
    task: "give clients a broker's trust.pem, which now has both authorities",
  },
  'pulsar-tokens': {
    restarts: 'Pulsar',
    bytes: 32,
    task: 'give clients new tokens: agent token ROLE signs them with "pulsar-tokens-other"',
  },
};

export const kindOf = (key: string, reports: readonly KeysReport[]): KeyKind => {
  if (key === backupKey && reports.some(({ repository }) => repository))
    throw new OperatorError(
      'refused',
      "pgBackRest cannot change the key of a repository: PostgreSQL's backups would become unreadable",
      `begin a new repository: see PostgreSQL in ${docPage('keys')}`,
    );
  const passwords = reports.flatMap((report) => report.passwords);
  if (passwords.includes(key))
    return {
      ...password,
      task: `prepare other clients for the password in "${otherOf(key)}": the next step ends the old one, and restarts the dependent services`,
    };
  const userKeys = reports.flatMap((report) => report.userKeys ?? []);
  if (userKeys.includes(key))
    return {
      ...account,
      task: `give other clients the password in "${key}": both work until the next step, which ends the old one`,
      taskBefore: 'remove',
    };
  const kind = Object.hasOwn(kinds, key) ? kinds[key] : undefined;
  if (kind !== undefined) return kind;
  const all = [...Object.keys(kinds), ...passwords, ...userKeys];
  throw new OperatorError(
    'usage',
    `the agent cannot make a new value for "${key}"${didYouMean(key, all)}`,
    `name one of ${all.join(', ')}; change any other key in the secret itself`,
  );
};
