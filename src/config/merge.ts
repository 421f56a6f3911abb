/** Merges several files into one value. Later files win, leaf by leaf, and each part records where it was set. */
import { isFields } from '../lib/json.ts';
import type { Json, JsonObject } from '../model/json.ts';
import type { ConfigDocument, Place } from './document.ts';
import { type Path, showPath, valueAt } from './path.ts';

export interface Merged {
  readonly raw: JsonObject;
  readonly places: ReadonlyMap<string, Place>;
}

export const isObject = (value: unknown): value is JsonObject => isFields(value);

/** The names in `services`, of a configuration that need not be valid. */
export const serviceNamesIn = (raw: unknown): readonly string[] => {
  const services = valueAt(raw, ['services']);
  return isObject(services) ? Object.keys(services) : [];
};

/**
 * Lists and scalars are replaced whole, and mappings are merged key by key. A key without a value leaves an earlier file's
 * mapping unchanged.
 */
const mergeInto = (
  base: Json | undefined,
  over: Json,
  path: Path,
  places: Map<string, Place>,
  from: ConfigDocument,
): Json => {
  const shown = showPath(path);
  const place = from.places.get(shown);
  if (isObject(base) && over === null) return base;
  if (isObject(base) && isObject(over)) {
    const result = new Map(Object.entries(base));
    for (const [key, value] of Object.entries(over)) {
      result.set(key, mergeInto(result.get(key), value, [...path, key], places, from));
    }
    return Object.fromEntries(result);
  }
  for (const inner of [...places.keys()]) if (inner === shown || isBelow(inner, shown)) places.delete(inner);
  if (place !== undefined) places.set(shown, place);
  for (const [inner, innerPlace] of from.places) if (isBelow(inner, shown)) places.set(inner, innerPlace);
  return over;
};

const isBelow = (inner: string, outer: string): boolean =>
  outer === '' || inner.startsWith(`${outer}.`) || inner.startsWith(`${outer}[`);

export const mergeDocuments = (documents: readonly ConfigDocument[]): Merged => {
  const places = new Map<string, Place>();
  let raw: Json = {};
  for (const document of documents) {
    if (document.value !== undefined) raw = mergeInto(raw, document.value, [], places, document);
  }
  return { raw: isObject(raw) ? raw : {}, places };
};

/** The position to show for a path: its own, or that of its nearest parent that some file sets. */
export const placeOf = (
  places: ReadonlyMap<string, Place>,
  path: Path,
  part: 'key' | 'value',
): Place['key'] | undefined => {
  const own = places.get(showPath(path));
  if (own !== undefined) return own[part];
  for (let length = path.length - 1; length > 0; length--) {
    const around = places.get(showPath(path.slice(0, length)));
    if (around !== undefined) return around.key;
  }
  return undefined;
};
