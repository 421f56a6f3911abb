/**
 * For how long binary logs stay that nobody needs. Servers are told never to remove any: they go by their own clock, also right after
 * a start, when nobody can say yet who needs them. Their agent removes them instead (desired/log-expiry.ts). Pure.
 */
import { encodeText, type Text } from '../../model/secret.ts';
import { isExpiry } from './misread.ts';
import type { MysqlOptions } from './options.ts';
import { spellings, variableName } from './reserved.ts';

type Settings = Pick<MysqlOptions, 'settings'>;

/** By the variables that name an age, their unit, ms. */
const units: { readonly [name: string]: number } = {
  binlog_expire_logs_seconds: 1_000,
  expire_logs_days: 86_400_000,
};

const unitOf = (key: string): number | undefined =>
  spellings(variableName(key))
    .map((name) => units[name])
    .find((unit) => unit !== undefined);

/** An operator's age is the agent's to keep: the server has none of its own. */
export const isAge = (key: string): boolean => unitOf(key) !== undefined;

/** ms. */
const week = 604_800_000;

/** ms; infinite where the operator wants all, or limits their size, which the server does by itself. */
export const ageOf = ({ settings }: Settings): number => {
  const named = Object.entries(settings).filter(([key]) => spellings(variableName(key)).some(isExpiry));
  if (named.length === 0) return week;
  const [key = '', value] = named.findLast(([name]) => isAge(name)) ?? [];
  const age = Number(value) * (unitOf(key) ?? 0);
  return age > 0 ? age : Number.POSITIVE_INFINITY;
};

export const neverExpire: Text = ['SET GLOBAL binlog_expire_logs_seconds = 0'];

/** All before that file; none from the first one on that a connected replica still reads. */
export const purgeTo = (file: string): Text => [`PURGE BINARY LOGS TO '${encodeText(file, 'sql')}'`];
