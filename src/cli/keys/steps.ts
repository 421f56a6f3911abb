/**
 * The three edits of the secret that rotate a key: add the new value as KEY-other, swap the two, remove the old one. KEY-rotation
 * names the last edit and is written with it, so that a rotation can go on from any machine.
 */
import { generateKeyPairSync } from 'node:crypto';
import { reveal } from '../../host/reveal.ts';
import { isFields } from '../../lib/json.ts';
import { OperatorError } from '../../model/errors.ts';
import { backupKey, formerBackupKey, formerBackupKeys, markerOf, otherOf } from '../../model/key-names.ts';
import { strongValue } from '../../model/key-strength.ts';
import { deriveSecret, keepOne, Secret, type SecretBundle } from '../../model/secret.ts';
import { maxSecretBytes, parseBundle } from '../../providers/secrets/parse.ts';
import { isOfKeyPair, pulsarSeedFrom, tlsSeedFrom } from '../../tls/keys.ts';
import { tokenKeyFrom } from '../../tls/tokens.ts';
import { type KeyKind, newValue } from './kinds.ts';

export type Step = 'add' | 'swap' | 'remove';

type Entries = { readonly [key: string]: unknown };

export const bundleOf = (text: Secret, key: string): SecretBundle =>
  parseBundle(reveal([text]), text.name, text.version, [key]);

/** Keeps the digits of other tools' numbers, which may not fit a double. */
const verbatim = (_key: string, value: unknown, context?: { readonly source?: string }): unknown =>
  typeof value === 'number' && context?.source ? JSON.rawJSON(context.source) : value;

const without = (entries: Entries, keys: readonly string[]): Entries =>
  Object.fromEntries(Object.entries(entries).filter(([key]) => !keys.includes(key)));

/** The keys that agents derive from another one while the secret lacks them. Stored, they outlast its rotation. */
const derivedKeys = (key: string, { credentials }: SecretBundle): Entries => {
  const peer = credentials['peer']?.password;
  const topology = credentials['orchestrator']?.password;
  if ((key === 'peer' || key === 'tls') && peer && !credentials['tls'])
    return { tls: reveal([tlsSeedFrom(peer)]) };
  const tls = credentials['tls']?.password ?? (peer && tlsSeedFrom(peer));
  if (key === 'pulsar-tls' && tls && !credentials[key]) return { [key]: reveal([pulsarSeedFrom(tls)]) };
  if (key === 'pulsar-tokens' && tls && !credentials[key]) return { [key]: reveal([tokenKeyFrom(tls)]) };
  const api = 'orchestrator-api';
  return (key === 'orchestrator' || key === api) && topology && !credentials[api]
    ? { [api]: { username: 'hostkeel', password: reveal([deriveSecret(topology, api)]) } }
    : {};
};

/** The stored key that anybody can compute who knows this key's old value. Ask before the old value is removed. */
export const exposedBy = (key: string, bundle: SecretBundle): string | undefined => {
  const old = bundle.credentials[otherOf(key)];
  const [name, value] =
    Object.entries(derivedKeys(key, { ...bundle, credentials: old ? { [key]: old } : {} }))[0] ?? [];
  const stored = name === undefined ? undefined : bundle.credentials[name];
  return stored && reveal([stored.password]) === (isFields(value) ? value.password : value)
    ? name
    : undefined;
};

const newPrivateKey = (): string =>
  generateKeyPairSync('ec', { namedCurve: 'P-256' })
    .privateKey.export({ type: 'pkcs8', format: 'pem' })
    .toString();

const add = (entries: Entries, key: string, bundle: SecretBundle, kind: KeyKind): Entries => {
  const derived = derivedKeys(key, bundle);
  const current = bundle.credentials[key]?.password;
  if (current === undefined && !(key in derived))
    throw new OperatorError(
      'config',
      `the secret ${bundle.name} has no key "${key}"`,
      'agent keys status lists its keys',
    );
  // With a shared secret in its place, the servers could make tokens.
  const isPrivate = key === 'pulsar-tokens' && (current === undefined || isOfKeyPair(current));
  return {
    ...entries,
    [otherOf(key)]: isPrivate ? newPrivateKey() : newValue(kind),
    [markerOf(key)]: 'added',
  };
};

const swap = (entries: Entries, key: string, bundle: SecretBundle): Entries => {
  const weak = bundle.weak?.find((one) => one.key === otherOf(key));
  if (weak !== undefined) throw new OperatorError('config', weak.because, `make it ${strongValue}`);
  const old = entries[key];
  const next = entries[otherOf(key)];
  const [before, after] = [key, otherOf(key)].map((name) => bundle.credentials[name]?.username);
  const login = (value: unknown) => (isFields(value) ? value : { password: value });
  return {
    ...entries,
    [key]: isFields(old) ? { ...old, ...login(next) } : next,
    [otherOf(key)]: before === after ? old : { ...login(old), username: before },
    [markerOf(key)]: 'swapped',
  };
};

/** No key of backups is ever dropped. The former ones are numbered from the newest. */
const remove = (entries: Entries, key: string): Entries => {
  const retired = [otherOf(key), ...(key === backupKey ? formerBackupKeys(entries) : [])];
  const kept = key === backupKey ? retired.map((name, at) => [formerBackupKey(at + 1), entries[name]]) : [];
  return { ...without(entries, [...retired, markerOf(key)]), ...Object.fromEntries(kept) };
};

const stepOf = (entries: Entries, key: string, { name, credentials }: SecretBundle): Step => {
  const marker = markerOf(key);
  const other = otherOf(key);
  if (!Object.hasOwn(entries, other)) return 'add';
  if (credentials[other] !== undefined && Object.hasOwn(entries, key)) {
    if (entries[marker] === 'added') return 'swap';
    if (entries[marker] === 'swapped') return 'remove';
  }
  throw new OperatorError(
    'refused',
    `the secret ${name} has "${other}", and it is not clear whether that is the new value or the old one`,
    `give "${key}" and "${other}" a value each, and set "${marker}" to "added" if "${other}" is the new one, or else to "swapped"`,
  );
};

/** The next step, and the secret after it. Throws if the secret does not allow it. */
export const nextEdit = (text: Secret, key: string, kind: KeyKind): { step: Step; edited(): Secret } => {
  const bundle = bundleOf(text, key);
  if (bundle.duplicates !== undefined)
    throw new OperatorError('config', `in the secret ${text.name}, ${bundle.duplicates.join('; ')}`, keepOne);
  const stored: Entries = JSON.parse(reveal([text]).replace(/^\uFEFF/, ''), verbatim);
  const derived = derivedKeys(key, bundle);
  const taken = Object.keys(derived).find((name) => Object.hasOwn(stored, name));
  if (taken !== undefined)
    throw new OperatorError(
      'config',
      `"${taken}" in the secret ${text.name} is not a key`,
      'rename it: the rotation needs that name',
    );
  const entries = { ...stored, ...derived };
  const step = stepOf(entries, key, bundle);
  const edited = (): Secret => {
    const after = `${JSON.stringify({ add, swap, remove }[step](entries, key, bundle, kind), null, 2)}\n`;
    if (Buffer.byteLength(after) <= maxSecretBytes) return new Secret(text.name, '', after);
    throw new OperatorError(
      'config',
      `the secret ${text.name} would be longer than ${maxSecretBytes} bytes`,
      'remove keys that are no longer used',
    );
  };
  return { step, edited };
};
