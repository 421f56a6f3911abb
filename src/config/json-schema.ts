/** Generates the configuration's JSON Schema for editors, and fills in defaults from it. */
import * as z from 'zod';
import type { Json, JsonObject } from '../model/json.ts';
import { isObject } from './merge.ts';
import { valueAt, withValueAt } from './path.ts';
import type { ProfileSchema } from './profiles.ts';
import { sections, serviceName, serviceShape } from './schema.ts';

const serviceOf = (profile: ProfileSchema): z.ZodType => {
  // `options` may be left out only if the profile requires none.
  const optional = profile.options.safeParse({}).success;
  return z
    .strictObject({
      ...serviceShape,
      profile: z.literal(profile.name),
      options: optional ? profile.options.prefault({}) : profile.options,
    })
    .describe(profile.summary);
};

/** When `cluster` with a provider, `secrets` and `roles` are needed: with a service of a cluster, or without `services`. */
const clusterRule = (profiles: readonly ProfileSchema[]): JsonObject => {
  const clustered = profiles.filter(({ alone }) => alone !== true).map(({ name }) => name);
  const other = { type: 'object', properties: { profile: { not: { enum: clustered } } } };
  const provided = { properties: { cluster: { type: 'object', required: ['name', 'provider'] } } };
  const named = { properties: { cluster: { type: 'object', propertyNames: { const: 'name' } } } };
  return {
    anyOf: [
      { required: ['cluster', 'secrets', 'roles'], ...provided },
      {
        required: ['services'],
        properties: { services: { type: 'object', additionalProperties: other } },
        anyOf: [
          { required: ['cluster'], ...provided },
          { not: { required: ['roles'] }, ...named },
        ],
      },
    ],
  };
};

/** JSON Schema (draft 2020-12) of the input: durations and sizes as people write them. */
export const configJsonSchema = (profiles: readonly ProfileSchema[]): JsonObject => {
  const [first, ...rest] = profiles.map(serviceOf);
  const service = first === undefined ? z.strictObject(serviceShape) : z.union([first, ...rest]);
  const whole = z
    .strictObject({
      ...sections,
      services: z
        .record(serviceName, service)
        .prefault({})
        .describe('the services that run on the hosts, by name'),
    })
    .describe('hostkeel agent configuration');
  const schema = z.toJSONSchema(whole, { io: 'input', unrepresentable: 'any' });
  // Drops zod's internal properties, which are not JSON.
  const { required: _, ...plain } = JSON.parse(JSON.stringify(schema)) as JsonObject;
  return {
    ...(withValueAt(plain, ['properties', 'cluster', 'required'], []) as JsonObject),
    allOf: [clusterRule(profiles)],
  };
};

const branchFor = (schema: JsonObject, value: Json | undefined): JsonObject => {
  const branches = schema['anyOf'];
  if (!Array.isArray(branches) || !isObject(value)) return schema;
  const found = (branches as readonly Json[]).find((branch) => {
    const profile = valueAt(branch, ['properties', 'profile']);
    return isObject(profile) && profile['const'] === value['profile'];
  });
  return isObject(found) ? found : schema;
};

/** The value with every default of the schema that it does not set. */
export const withDefaults = (schema: Json | undefined, value: Json | undefined): Json | undefined => {
  if (!isObject(schema)) return value;
  const chosen = branchFor(schema, value);
  const start = value ?? chosen['default'];
  const properties = chosen['properties'];
  const extra = chosen['additionalProperties'];
  // An optional key without a default stays absent.
  if (!isObject(start)) return start;
  return filled(start, isObject(properties) ? properties : {}, extra);
};

const filled = (value: JsonObject, properties: JsonObject, extra: Json | undefined): Json | undefined => {
  const known = Object.entries(properties).flatMap(([key, inner]) => {
    const complete = withDefaults(inner, value[key]);
    return complete === undefined ? [] : [[key, complete] as const];
  });
  const others = Object.entries(value)
    .filter(([key]) => !Object.hasOwn(properties, key))
    .map(([key, item]) => [key, withDefaults(extra, item) ?? item] as const);
  const all = [...known, ...others];
  return all.length === 0 ? undefined : Object.fromEntries(all);
};
