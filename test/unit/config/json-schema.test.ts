import { describe, expect, it } from 'vitest';
import { configJsonSchema, withDefaults } from '../../../src/config/json-schema.ts';
import { valueAt } from '../../../src/config/path.ts';
import { shownConfig, shownConfigText } from '../../../src/config/show.ts';
import { base, load, main, profiles } from './sample.ts';

const schema = configJsonSchema(profiles);
const at = (...path: readonly (string | number)[]): unknown => valueAt(schema, path);
const service = (index: number, ...path: readonly string[]) =>
  at('properties', 'services', 'additionalProperties', 'anyOf', index, ...path);

describe('the JSON Schema', () => {
  it('says what must be there for a cluster', () => {
    expect(JSON.stringify(schema['allOf'])).toContain('"required":["cluster","secrets","roles"]');
    expect(JSON.stringify(schema['allOf'])).toContain('"required":["name","provider"]');
  });

  it('has the defaults as people write them', () => {
    expect(at('properties', 'cluster', 'properties', 'bootstrap_timeout', 'default')).toBe('15m');
    expect(at('properties', 'api', 'properties', 'listen', 'default')).toBe('127.0.0.1:8700');
    expect(at('properties', 'timing', 'properties', 'cycle', 'default')).toBe('30s');
  });

  it('has the options of each profile beside its name', () => {
    expect(service(0, 'properties', 'profile', 'const')).toBe('database');
    expect(service(0, 'properties', 'options', 'properties', 'durability', 'enum')).toEqual([
      'local',
      'semi-sync',
    ]);
    expect(service(1, 'properties', 'profile', 'const')).toBe('manager');
    expect(service(1, 'description')).toBe('a topology manager');
  });

  it('wants options only where a profile cannot do without', () => {
    expect(service(0, 'required')).toEqual(['profile']);
    expect(service(1, 'required')).toEqual(['profile', 'options']);
  });

  it('refuses unknown keys everywhere', () => {
    for (const section of ['cluster', 'secrets', 'roles', 'api', 'timing', 'host']) {
      expect(at('properties', section, 'additionalProperties')).toBe(false);
    }
    expect(service(0, 'additionalProperties')).toBe(false);
    expect(service(0, 'properties', 'options', 'additionalProperties')).toBe(false);
  });

  it('is plain JSON, without profiles too', () => {
    expect(JSON.parse(JSON.stringify(schema))).toEqual(schema);
    expect(configJsonSchema([])['type']).toBe('object');
  });
});

describe('the configuration in force', () => {
  const text = `${base}services:
  db: { profile: database, options: { buffer: 1GiB, raw: { a: "1" } } }
  web: { profile: manager, options: { port: 80 } }
`;

  it('has the defaults of each service by its profile', async () => {
    const { config, origins } = shownConfig(await load(text), profiles);
    expect(valueAt(config, ['services', 'db', 'options'])).toEqual({
      buffer: '1GiB',
      patience: '10s',
      durability: 'local',
      adopt: false,
      connections: 100,
      collation: 'utf8mb4',
      raw: { a: '1' },
    });
    expect(valueAt(config, ['services', 'web', 'options'])).toEqual({ port: 80 });
    expect(origins['services.db.options.raw.a']).toBe(`${main}:7:63`);
    expect(origins['services.db.options.patience']).toBe('default');
    expect(origins['services.web.stage.timeout']).toBe('default');
  });

  it('means the same when it is read again', async () => {
    const loaded = await load(text);
    const again = await load(shownConfigText(shownConfig(loaded, profiles), true));
    const { services, ...rest } = again.config;
    expect({ ...rest, services: Object.keys(services) }).toEqual({
      ...loaded.config,
      services: Object.keys(loaded.config.services),
    });
  });

  it('does not show as in force what may be absent, and is', () => {
    const probe = { type: 'object', properties: { every: { default: 5 } } };
    expect(withDefaults({ properties: { probe } }, { a: 1 })).toEqual({ a: 1 });
    expect(withDefaults({ properties: { probe } }, { probe: {} })).toEqual({ probe: { every: 5 } });
  });

  it('leaves what no schema knows as it is', () => {
    expect(withDefaults(undefined, { a: 1 })).toEqual({ a: 1 });
    expect(withDefaults({ properties: { b: { default: 2 } } }, { a: 1 })).toEqual({ b: 2, a: 1 });
    expect(withDefaults({ properties: { b: {} } }, undefined)).toBeUndefined();
  });
});
