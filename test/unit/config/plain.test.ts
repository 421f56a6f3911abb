import { expect, it } from 'vitest';
import { isPlain } from '../../../src/config/up/plain.ts';
import type { JsonObject } from '../../../src/model/json.ts';

const web = { profile: 'service', depends_on: [], options: { command: 'web', environment: { A: 'b' } } };
const withOptions = (more: JsonObject): JsonObject => ({
  services: { web: { ...web, options: { ...web.options, ...more } } },
});

it('calls commands plain, whatever the services are that do not run', () => {
  const raw = { services: { web, db: { profile: 'postgresql' } } };
  expect(isPlain({ raw, references: [] }, ['web'])).toBe(true);
  expect(isPlain({ raw, references: [] }, ['web', 'db'])).toBe(false);
  expect(isPlain({ raw, references: ['services.web.options.command'] }, ['web'])).toBe(false);
});

it.each<readonly [string, JsonObject]>([
  ...['checks', 'tasks', 'wait_for', 'files', 'packages', 'user', 'directories', 'before_start'].map(
    (key) => [key, withOptions({ [key]: [] })] as const,
  ),
  ['a secret', { ...withOptions({}), secrets: { provider: 'file' } }],
  ['a former name', { services: { web: { ...web, formerly: ['www'] } } }],
  ['no command', { services: { web: { ...web, options: {} } } }],
])('needs the engine for a service with %s', (_, raw) => {
  expect(isPlain({ raw, references: [] }, ['web'])).toBe(false);
});
