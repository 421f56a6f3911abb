/**
 * Parses the credentials secret into logins. Only the keys that agents use are read, because tools that create and rotate
 * secrets add others of any shape. Errors quote nothing from the secret except those keys: a password may have been pasted
 * as a key. Pure.
 */

import { invisible } from '../../lib/characters.ts';
import { isFields, parseJson } from '../../lib/json.ts';
import { distance } from '../../lib/suggest.ts';
import { ProviderError } from '../../model/errors.ts';
import { cloneKeysIn, derivableKeys, formerBackupKeys, otherOf } from '../../model/key-names.ts';
import { weakKeys } from '../../model/key-strength.ts';
import { webhookKey } from '../../model/notification.ts';
import { type Credential, Secret, type SecretBundle } from '../../model/secret.ts';
import { adminKey, sourceKey } from '../../model/source.ts';
import { type Duplicate, jsonFaults } from './json-faults.ts';

export const maxSecretBytes = 65_536;

/** The keys that are read on every host, whichever services it has. A service names further ones in its profile. */
export const purposes = [
  'orchestrator',
  'orchestrator-api',
  'replication',
  'monitor',
  'peer',
  'backup-encryption',
  'backup-encryption-before',
  'pulsar-client',
  'pulsar-admin',
] as const;

/** The example has the keys that this configuration reads. */
const remedy = (name: string, keys: readonly string[]): string => {
  const entries = [...new Set(keys.length === 0 ? ['KEY'] : keys)].map(
    (key) => `${JSON.stringify(key)}: "…"`,
  );
  return `make ${name} a JSON object: {${entries.join(', ')}}; a value may also be {"username": "…", "password": "…"}`;
};

type Wrong = (what: string) => ProviderError;

const isFilled = (value: unknown): value is string => typeof value === 'string' && value !== '';

/** The user name defaults to the purpose. Undefined if the value is neither a password nor {username, password}. */
const loginOf = (purpose: string, value: unknown): { username: string; password: string } | undefined => {
  if (isFilled(value)) return { username: purpose, password: value };
  if (!isFields(value)) return undefined;
  const { username, password } = value;
  const user = username ?? purpose;
  return isFilled(user) && isFilled(password) ? { username: user, password } : undefined;
};

/** Says why a value is unusable, without quoting it. */
const unfit = (value: unknown): string => {
  const forms = 'neither a password nor {username, password}';
  if (value === '') return `${forms}: it is empty`;
  return typeof value === 'number' ? `${forms}: it is a number, and has to be in quotes` : forms;
};

const parseObject = (text: string, wrong: Wrong): { readonly [key: string]: unknown } => {
  const parsed = parseJson(text);
  // The message of JSON.parse would quote what it read.
  if (parsed === undefined) throw wrong(`is not JSON: ${jsonFaults(text).error}`);
  if (!isFields(parsed)) throw wrong('is not a JSON object');
  return parsed;
};

/** Accounts on the same servers. If two share a user name, the one written last overwrites the password. */
const accounts = ['orchestrator', 'replication', 'monitor'] as const;

/** An unknown key may be a misplaced password. So it is named only if it is nearly the same as a known key. */
const misspelt = (ours: readonly string[], keys: readonly string[]): readonly string[] =>
  ours.flatMap((purpose) => {
    const letters = purpose.length < 8 ? 1 : 2;
    const plain = (key: string): string => key.toLowerCase().replaceAll(/[_ ]/g, '-');
    const isNear = (key: string): boolean =>
      Math.abs(key.length - purpose.length) <= letters && distance(plain(key), purpose) <= letters;
    const found = keys.includes(purpose) ? undefined : keys.find((key) => !ours.includes(key) && isNear(key));
    return found === undefined ? [] : [`key "${found}" is not read: rename it if "${purpose}" is meant`];
  });

/**
 * Warns of odd characters. The login is still used, since a cluster may depend on it. But a client that is given the
 * password as it looks is refused.
 */
const damaged = (key: string, value: unknown): readonly string[] => {
  const { username = '', password = '' } = loginOf(key, value) ?? {};
  const has = (shape: RegExp): boolean => shape.test(username) || shape.test(password);
  // Certificates and keys have lines.
  if (password.includes('-----BEGIN ')) return [];
  if (has(/\ufffd/)) return [`key "${key}" has bytes that are not UTF-8: save the secret as UTF-8`];
  return has(invisible) || has(/^\s|\s$/)
    ? [`key "${key}" has an invisible character, or a space at one end: it counts as a part of the login`]
    : [];
};

const doubtsOf = (
  ours: readonly string[],
  keys: readonly string[],
  credentials: SecretBundle['credentials'],
): readonly string[] => {
  const shared = accounts.flatMap((one, at) =>
    accounts
      .slice(at + 1)
      .filter((other) => credentials[one] && credentials[one].username === credentials[other]?.username)
      .map((other) => `"${one}" and "${other}" have the same username: give each its own`),
  );
  return [...misspelt(ours, keys), ...shared];
};

/** Names only known keys, because an unknown key may be a misplaced password. */
const twice = (ours: readonly string[], { path, first, again }: Duplicate): string => {
  const [top = '', inner, ...deeper] = path;
  const isOurs = ours.includes(top) && deeper.length === 0 && /^(username|password|)$/.test(inner ?? '');
  return `${isOurs ? `key "${path.join('.')}"` : 'a key'} appears twice: ${first} and ${again}`;
};

/** `keys`: those that the configured services read. `mayBeEmpty`: without a cluster each service names the key that it lacks. */
export const parseBundle = (
  saved: string,
  name: string,
  version: string,
  keys: readonly string[] = [],
  mayBeEmpty = false,
): SecretBundle => {
  const main = [...new Set([...purposes, ...keys])];
  // Editors on Windows save a byte order mark.
  const text = saved.replace(/^\uFEFF/, '');
  const wrong: Wrong = (what) =>
    new ProviderError('invalid', `the secret ${name} ${what}`, remedy(name, keys));
  const parsed = parseObject(text, wrong);
  const extra = [
    ...derivableKeys,
    webhookKey,
    ...[...main, ...derivableKeys].map(otherOf),
    ...formerBackupKeys(parsed),
    ...cloneKeysIn(parsed),
  ];
  // These keys are optional, so a secret may have them in any shape, for another tool.
  const isRead = (key: string): boolean => keys.includes(key) || loginOf(key, parsed[key]) !== undefined;
  // A standby's login tells the source cluster that it has one. A plain text there is more likely another tool's remark.
  const standby = [sourceKey, adminKey].filter((key) => isFields(parsed[key]));
  const ours = [...new Set([...main, ...[...extra, ...standby].filter(isRead)])];
  const used = ours.filter((purpose) => Object.hasOwn(parsed, purpose));
  if (used.length === 0 && !mayBeEmpty) throw wrong(`has none of the keys ${ours.join(', ')}`);
  const logins = used.map((purpose): readonly [string, Credential] => {
    const owner = [...main, ...derivableKeys].find((key) => otherOf(key) === purpose) ?? purpose;
    const login = loginOf(loginOf(owner, parsed[owner])?.username ?? owner, parsed[purpose]);
    if (login === undefined) throw wrong(`has a key "${purpose}" that is ${unfit(parsed[purpose])}`);
    const password = new Secret(`${name}/${purpose}`, version, login.password);
    return [purpose, { username: login.username, password }];
  });
  const credentials = Object.fromEntries(logins);
  const doubts = [
    ...doubtsOf(ours, Object.keys(parsed), credentials),
    ...extra
      .filter((key) => Object.hasOwn(parsed, key) && !ours.includes(key))
      .map((key) => `key "${key}" is not read, being ${unfit(parsed[key])}`),
    ...used.flatMap((key) => damaged(key, parsed[key])),
  ];
  const weak = weakKeys(credentials);
  const duplicates = jsonFaults(text).duplicates.map((found) => twice(ours, found));
  return {
    name,
    version,
    credentials,
    ...(weak.length === 0 ? {} : { weak }),
    ...(doubts.length === 0 ? {} : { doubts }),
    ...(duplicates.length === 0 ? {} : { duplicates }),
  };
};
