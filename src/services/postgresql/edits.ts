/**
 * Merges the agent's lines into settings files that people edit too. A record of the lines that the agent last asked for
 * tells a changed option from an edit. Pure.
 */
import { isFields, parseJson } from '../../lib/json.ts';
import { isUserRule } from './declared/rules.ts';
import type { Lines } from './settings.ts';

export const fileNames = {
  settings: 'postgresql.conf',
  hba: 'pg_hba.conf',
  ident: 'pg_ident.conf',
  /** ALTER SYSTEM writes it. */
  auto: 'postgresql.auto.conf',
  record: '.hostkeel-settings.json',
} as const;

export type FileKey = keyof typeof fileNames;
export type Texts = { readonly [key in FileKey]?: string | undefined };

export interface Written extends Lines {
  /** How often edits were undone. A new count makes the server reload. */
  readonly corrections: number;
  /** How often that needed a restart. */
  readonly restarts: number;
}

const isTexts = (value: unknown): boolean =>
  Array.isArray(value) && value.every((one) => typeof one === 'string');

/** Undefined if there is no usable record. All options then count as changed. */
export const parseWritten = (text: string | undefined): Written | undefined => {
  const value = parseJson(text ?? '');
  if (!isFields(value) || !isFields(value.settings)) return undefined;
  const isWhole =
    [Object.values(value.settings), value.hba, value.ident].every(isTexts) &&
    [value.corrections, value.restarts].every(Number.isSafeInteger);
  return isWhole ? (value as unknown as Written) : undefined;
};

const heading = '# Written by hostkeel. Edits stay, unless the service has `drift: correct`.';

const joined = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');
const split = (text: string): readonly string[] => (text === '' ? [] : text.replace(/\n$/, '').split('\n'));
export const active = (text: string): readonly string[] =>
  split(text)
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));
const nameIn = (line: string): string => /^\s*([A-Za-z_][\w.$]*)/.exec(line)?.[1]?.toLowerCase() ?? '';

export const wholeFile = (lines: readonly string[]): string => joined([heading, ...lines]);

export const withoutSettings = (text: string, names: readonly string[]): string => {
  const kept = split(text).filter((line) => !names.includes(nameIn(line)));
  return kept.length === split(text).length ? text : joined(kept);
};

export const changedSettings = (before: Lines['settings'], now: Lines['settings']): readonly string[] =>
  [...new Set([...Object.keys(now), ...Object.keys(before)])].filter((name) => before[name] !== now[name]);

/**
 * `forced` settings replace every line of their name, at the end, where they win over included files. Others change only
 * while their line is as the agent wrote it.
 */
export const mergeSettings = (
  text: string,
  before: Lines['settings'],
  now: Lines['settings'],
  forced: readonly string[],
): string => {
  const changed = changedSettings(before, now);
  if (changed.length === 0) return text;
  const change = (lines: readonly string[], name: string): readonly string[] => {
    const wanted = Object.hasOwn(now, name) ? [now[name] ?? ''] : [];
    if (forced.includes(name)) return [...lines.filter((line) => nameIn(line) !== name), ...wanted];
    if (Object.hasOwn(before, name))
      return lines.flatMap((line) => (line.trim() === before[name] ? wanted : [line]));
    return lines.some((line) => nameIn(line) === name) ? lines : [...lines, ...wanted];
  };
  return joined(changed.reduce(change, split(text)));
};

/**
 * New rules go to the end, because the first rule that matches counts, and people's rules are meant to. A rule for one user goes
 * before those of the agent that it must win over, and comes back if it is deleted.
 */
export const mergeRules = (text: string, before: readonly string[], now: readonly string[]): string => {
  const gone = before.filter((rule) => !now.includes(rule));
  const present = new Set(active(text));
  const added = now.filter((rule) => (isUserRule(rule) || !before.includes(rule)) && !present.has(rule));
  if (gone.length + added.length === 0) return text;
  const insert = (lines: readonly string[], rule: string): readonly string[] => {
    const later = isUserRule(rule) ? now.slice(now.indexOf(rule) + 1) : [];
    const at = lines.findIndex((line) => later.includes(line.trim()));
    return lines.toSpliced(at < 0 ? lines.length : at, 0, rule);
  };
  return joined(
    added.reduce(
      insert,
      split(text).filter((line) => !gone.includes(line.trim())),
    ),
  );
};

export interface Edits {
  /** The names of the settings that were added, changed or deleted in postgresql.conf. */
  readonly settings: readonly string[];
  /** The names of those that ALTER SYSTEM has set. */
  readonly auto: readonly string[];
  readonly hba: boolean;
  readonly ident: boolean;
}

const differing = (text: string | undefined, lines: readonly string[]): readonly string[] => {
  const found = text === undefined ? lines : active(text);
  return [...found.filter((line) => !lines.includes(line)), ...lines.filter((line) => !found.includes(line))];
};

/** A restore writes these into postgresql.auto.conf. */
const isOfRecovery = (name: string): boolean => /^(restore_command|recovery_target\w*)$/.test(name);

/** What people have changed in the files since the agent wrote these lines. Comments are no edits. */
export const editsIn = (texts: Texts, written: Lines): Edits => ({
  settings: [...new Set(differing(texts.settings, Object.values(written.settings)).map(nameIn))],
  auto: [...new Set(active(texts.auto ?? '').map(nameIn))].filter(
    (name) => name !== '' && !isOfRecovery(name),
  ),
  hba: differing(texts.hba, written.hba).length > 0,
  ident: differing(texts.ident, written.ident).length > 0,
});

/** Names only, because a value may be a password. Empty without edits. */
export const describeEdits = ({ settings, auto, hba, ident }: Edits): string =>
  [
    ...(settings.length === 0
      ? []
      : [`${fileNames.settings} (${settings.map((name) => name || '?').join(', ')})`]),
    ...(auto.length === 0 ? [] : [`ALTER SYSTEM (${auto.join(', ')})`]),
    ...(hba ? [fileNames.hba] : []),
    ...(ident ? [fileNames.ident] : []),
  ].join('; ');
