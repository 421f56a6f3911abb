/** Turns the environment that Orchestrator passes to a hook into an event. A malformed value never loses the event. Pure. */
import { isFields, parseJson } from '../../../lib/json.ts';
import { phaseOf } from './phases.ts';
import { hostAndPort, isHost, isPlaceholder, isPrintable, portOf, printable } from './shapes.ts';

export interface HookEvent {
  readonly v: 1;
  /** A name from `phases`, or `unknown`. */
  readonly phase: string;
  /** ms since the Unix epoch, the caller's clock. */
  readonly at: number;
  readonly pid: number;
  /** ORC_* without the prefix; values are cut at `maxValue` characters. */
  readonly values: { readonly [name: string]: string };
  /** What is wrong with a value, in words: "SUCCESSOR_HOST is a literal placeholder". */
  readonly invalid: readonly string[];
  /** Why this hook stopped a takeover or a recovery; absent when it did not. */
  readonly veto?: string;
}

/** Longest value kept, in characters: a replica list of 100 hosts is about 2,500. */
export const maxValue = 16_384;
/** Most values kept; Orchestrator passes about 25. */
export const maxValues = 64;
/** Limit for all values together, in characters: ten times what Orchestrator passes for a hundred replicas. */
export const maxTotal = 65_536;
/** Longest message about an invalid value or a veto, in characters. */
export const maxMessage = 300;

const nameShape = /^[A-Z0-9_]{1,64}$/;

/** Orchestrator passes an empty string for a missing value. A phase's `needs` says where that is a fault. */
const shapeFault = (name: string, value: string, phase: string): string | undefined => {
  const suffix = `: ${JSON.stringify(value.slice(0, 60))}`;
  const isHostName = name === 'FAILED_HOST' || name === 'SUCCESSOR_HOST';
  if (isHostName && phase === 'take-master')
    return hostAndPort(value) === undefined ? `${name} is not host:port${suffix}` : undefined;
  if (isHostName && !isHost(value)) return `${name} is not a host${suffix}`;
  const isPort = name === 'FAILED_PORT' || name === 'SUCCESSOR_PORT';
  if (isPort && portOf(value) === undefined) return `${name} is not a port${suffix}`;
  return undefined;
};

const faultOf = (name: string, value: string, phase: string): string | undefined => {
  if (isPlaceholder(value)) return `${name} is a literal placeholder`;
  if (!isPrintable(value)) return `${name} holds control characters or bytes that are not UTF-8`;
  return value === '' ? undefined : shapeFault(name, value, phase);
};

/** Truncates without splitting a surrogate pair. */
const cut = (value: string, length: number): string =>
  value.length <= length ? value : value.slice(0, length).replace(/[\ud800-\udbff]$/, '');

interface Bounded {
  readonly values: Record<string, string>;
  readonly invalid: readonly string[];
}

/** At most `maxValues` values, each at most `limit` characters, all of them at most `maxTotal`. */
const bounded = (entries: readonly (readonly [string, string])[], phase: string, limit: number): Bounded => {
  const values: Record<string, string> = {};
  const invalid: string[] = [];
  const known = entries.filter(([name]) => nameShape.test(name)).slice(0, maxValues);
  let room = maxTotal;
  for (const [name, value] of known) {
    const kept = cut(value, Math.min(limit, room));
    room -= kept.length;
    values[name] = kept.toWellFormed();
    if (kept !== value) invalid.push(`${name} was cut from ${value.length} characters`);
    const fault = faultOf(name, value, phase);
    if (fault !== undefined) invalid.push(fault);
  }
  const left = entries.length - known.length;
  if (left > 0) invalid.push(`${left} more ORC_ values were left out`);
  return { values, invalid };
};

/** Only the ORC_* variables of `env` are read. `limit`: the longest value kept, which is smaller on a full disk. */
export const makeEvent = (
  phase: string,
  env: { readonly [name: string]: string | undefined },
  at: number,
  pid: number,
  limit = maxValue,
): HookEvent => {
  const entries = Object.keys(env)
    .filter((name) => name.startsWith('ORC_'))
    .sort()
    .map((name) => [name.slice('ORC_'.length), env[name] ?? ''] as const);
  const known = phaseOf(phase);
  const { values, invalid } = bounded(entries, phase, limit);
  const missing = (known?.needs ?? []).filter((name) => (values[name] ?? '') === '');
  return {
    v: 1,
    phase: known?.name ?? 'unknown',
    at,
    pid,
    values,
    invalid: [
      ...(known === undefined ? [`the phase ${JSON.stringify(printable(phase, 60))} is unknown`] : []),
      ...invalid,
      ...missing.map((name) => `${name} is missing or empty`),
    ],
  };
};

const textsOf = (x: unknown): readonly (readonly [string, string])[] | undefined => {
  if (!isFields(x)) return undefined;
  const texts = Object.entries(x).flatMap(([name, value]) =>
    typeof value === 'string' ? [[name, value] as const] : [],
  );
  return texts.length === Object.keys(x).length ? texts : undefined;
};

const messagesOf = (x: unknown): readonly string[] =>
  Array.isArray(x) ? x.slice(0, 2 * maxValues).map((message) => printable(String(message), maxMessage)) : [];

/** Notes another format version. The file is still read as far as possible, because an event only wakes the agent. */
const newerOf = (version: unknown): readonly string[] =>
  typeof version === 'number' && version !== 1 ? [`the file has format version ${version}`] : [];

/** A journaled event. */
export interface JournaledEvent extends HookEvent {
  /** The file's name: unique, and the same for the same event. */
  readonly id: string;
}

/** Returns an event for any content, within the same size limits. `id` contains the time and the pid of its hook. */
export const parseEvent = (id: string, content: string): JournaledEvent => {
  const [at, pid] = id.split('-').map(Number);
  const origin = { v: 1 as const, id, at: at ?? 0, pid: pid ?? 0 };
  const fields = parseJson(content);
  if (!isFields(fields)) {
    const why = fields === undefined ? 'the file is not JSON' : 'the file is not an object';
    return { ...origin, phase: 'unknown', values: {}, invalid: [why] };
  }
  const phase = phaseOf(String(fields['phase']))?.name ?? 'unknown';
  const texts = textsOf(fields['values']);
  const { values, invalid } = bounded(texts ?? [], phase, maxValue);
  const problems = [
    ...newerOf(fields['v']),
    ...messagesOf(fields['invalid']),
    ...invalid,
    ...(texts !== undefined ? [] : ['values is not a map of texts']),
  ];
  const veto = typeof fields['veto'] === 'string' ? { veto: printable(fields['veto'], maxMessage) } : {};
  return { ...origin, phase, values, invalid: [...new Set(problems)], ...veto };
};
