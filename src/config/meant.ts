/** Brings a whole configuration into the schema's spelling, for all that reads it before or beside the schema. Pure. */
import type { z } from 'zod';
import type { Json, JsonObject } from '../model/json.ts';
import { serviceNamesIn } from './merge.ts';
import { type Path, valueAt, withValueAt } from './path.ts';
import { type ProfileSchema, profileOf } from './profiles.ts';
import { sections, serviceSchema } from './schema.ts';
import { keywordIn, respelled } from './spelling.ts';

const withPart = (value: Json, path: Path, schema: z.ZodType | undefined): Json =>
  valueAt(value, path) === undefined
    ? value
    : respelled(value, schema?.safeParse(valueAt(value, path)).error?.issues ?? [], path);

const withService = (value: Json, path: Path, profiles: readonly ProfileSchema[]): Json => {
  const names = profiles.map(({ name }) => name);
  const name = keywordIn(valueAt(value, [...path, 'profile']), names);
  const named = name === undefined ? value : withValueAt(value, [...path, 'profile'], name);
  const options = profileOf(profiles, valueAt(named, path))?.options;
  return withPart(withPart(named, path, serviceSchema), [...path, 'options'], options);
};

/** `raw` need be neither complete nor valid. */
export const asMeant = (raw: JsonObject, profiles: readonly ProfileSchema[]): JsonObject => {
  let value: Json = raw;
  for (const [name, schema] of Object.entries(sections)) value = withPart(value, [name], schema);
  for (const name of serviceNamesIn(raw)) value = withService(value, ['services', name], profiles);
  return value as JsonObject;
};
