/** Files that tell whose the data beside them is: read strictly, because somebody's data hangs on them. Pure. */
import { type Fields, parseJson } from '../../lib/json.ts';

/** `broken`: there is one, and it cannot be understood; it counts as somebody else's. */
export type Parsed<T> =
  | { readonly kind: 'ok'; readonly value: T }
  | { readonly kind: 'absent' }
  | { readonly kind: 'broken'; readonly because: string };

/** `text` undefined: there is no such file. */
export const markerReader =
  <T>(isWhole: (fields: Fields) => boolean) =>
  (text: string | undefined): Parsed<T> => {
    if (text === undefined) return { kind: 'absent' };
    const value = parseJson(text);
    if (typeof value !== 'object' || value === null) return { kind: 'broken', because: 'it is not JSON' };
    const fields: Fields = { ...value };
    if (fields.v !== 1) return { kind: 'broken', because: 'it was written by a newer version' };
    return isWhole(fields)
      ? { kind: 'ok', value: fields as T }
      : { kind: 'broken', because: 'a field is missing or has another type' };
  };
