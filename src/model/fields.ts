/** Declared fields of JSON that another agent, or an earlier run, has written: the base of reports and notes. Pure. */
import * as z from 'zod';
import type { JsonObject } from './json.ts';

/** Each has a description, which docs/reference/reports.md shows. */
export type Fields = { readonly [name: string]: z.ZodType };

export const field = {
  text: (meaning: string) => z.string().describe(meaning),
  number: (meaning: string) => z.number().describe(meaning),
  /** Absent is neither true nor false. */
  boolean: (meaning: string) => z.boolean().describe(meaning),
  /** Absent is false. */
  flag: (meaning: string) => z.boolean().default(false).describe(meaning),
  /** Absent is empty. */
  list: (meaning: string) => z.array(z.string()).readonly().default([]).describe(meaning),
};

type DeepReadonly<T> = T extends object ? { readonly [K in keyof T]: DeepReadonly<T[K]> } : T;

/** A field that is absent or invalid has its default, or is undefined. */
export type Decoded<F extends Fields> = {
  readonly [K in keyof F]: z.output<F[K]> | (F[K] extends z.ZodDefault ? never : undefined);
};

/** Undefined is left out. Null is written, and reads as absent unless the field is nullable. */
export type Encoded<F extends Fields> = {
  readonly [K in keyof F]?: DeepReadonly<z.input<F[K]>> | null | undefined;
};

type KeysOf<T> = T extends unknown ? keyof T : never;

/** Refuses undeclared fields also where they come from a spread, which TypeScript does not check by itself. */
export type Exact<T, F> = T & { readonly [K in Exclude<KeysOf<T>, keyof F>]: never };

/** Decodes field by field, so that a bad one loses only itself. The input must not change afterwards: results are kept. */
export const decoderOf = <F extends Fields>(fields: F): ((json: object | undefined) => Decoded<F>) => {
  const types = new Map(Object.entries(fields));
  const defaults: { [name: string]: unknown } = {};
  for (const [name, type] of types) if (type instanceof z.ZodDefault) defaults[name] = type.parse(undefined);
  const kept = new WeakMap<object, object>();
  const decode = (json: object): object => {
    const decoded = { ...defaults };
    for (const [name, value] of Object.entries(json)) {
      const type = types.get(name);
      const result = value === null && !(type instanceof z.ZodNullable) ? undefined : type?.safeParse(value);
      if (result?.success) decoded[name] = result.data;
    }
    kept.set(json, decoded);
    return decoded;
  };
  return (json) => (json === undefined ? defaults : (kept.get(json) ?? decode(json))) as Decoded<F>;
};

/** As it is stored or sent, so without what is undefined. */
export const encode = (values: object): JsonObject => JSON.parse(JSON.stringify(values));
