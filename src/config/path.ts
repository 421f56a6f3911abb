/** Paths to values inside the configuration. */
import type { Json } from '../model/json.ts';

export type Path = readonly (string | number)[];

/** The "shown path", such as `services.mysql.options["a.b"][0]`. It is used in messages and as the key of maps. */
export const showPath = (path: Path): string =>
  path.reduce<string>((shown, part) => {
    if (typeof part === 'number') return `${shown}[${part}]`;
    if (!/^[\w-]+$/.test(part)) return `${shown}[${JSON.stringify(part)}]`;
    return shown === '' ? part : `${shown}.${part}`;
  }, '');

/** The value at a path, or undefined. Inherited properties are ignored. */
export const valueAt = (root: unknown, path: Path): unknown =>
  path.reduce<unknown>((value, part) => {
    if (Array.isArray(value))
      return typeof part === 'number' ? (value as readonly unknown[])[part] : undefined;
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, part)) return undefined;
    return (value as { readonly [key: string]: unknown })[part];
  }, root);

/** A copy with another value at an existing path. */
export const withValueAt = (root: Json, path: Path, replacement: Json): Json => {
  const [first, ...rest] = path;
  if (first === undefined) return replacement;
  if (Array.isArray(root)) {
    return (root as readonly Json[]).map((item, i) =>
      i === first ? withValueAt(item, rest, replacement) : item,
    );
  }
  if (typeof root !== 'object' || root === null) return root;
  const entries = Object.entries(root as { readonly [key: string]: Json });
  return Object.fromEntries(
    entries.map(([key, item]) => [key, key === first ? withValueAt(item, rest, replacement) : item]),
  );
};

/** Every scalar (and every empty list or mapping) with its path, in order. */
export const leavesOf = (
  value: Json,
  path: Path = [],
): readonly { readonly path: Path; readonly value: Json }[] => {
  const parts: readonly (readonly [string | number, Json])[] = Array.isArray(value)
    ? [...(value as readonly Json[]).entries()]
    : typeof value === 'object' && value !== null
      ? Object.entries(value as { readonly [key: string]: Json })
      : [];
  if (parts.length === 0) return [{ path, value }];
  return parts.flatMap(([part, item]) => leavesOf(item, [...path, part]));
};
