/** The difference of two configurations shows the names of secrets, and never a value. */
import { expect, it } from 'vitest';
import { configurationDiff } from '../../../src/config/diff.ts';

const shown = (text: string): string =>
  configurationDiff('stored', undefined, `${text}\n`)
    .split('\n')
    .slice(3)
    .map((line) => line.slice(1))
    .join('\n');
const reference = (key: string): string => `\${secret.${key}}`;
const service = (profile: string, options: string): string =>
  `services:\n  one:\n    profile: ${profile}\n    options:\n      ${options}`;

it.each([
  'secrets:\n  provider: aws-secrets-manager\n  credentials: orders/mysql # ours',
  'secrets: { provider: file, credentials: "/etc/hostkeel/secrets.json" }',
  service('postgresql', 'users: { app: { secret_key: app-2, database: shop } }'),
  service('broker', 'tokens: { anonymous: refused }'),
  service('service', `environment:\n        API_TOKEN: ${reference('api | url')}`),
])('shows %s', (text) => expect(shown(text)).toBe(text));

it.each([
  service('service', 'environment: { secret_key: hunter2 }'),
  service('service', 'environment:\n        credentials: hunter2'),
  service('service', `environment:\n        password: ${reference('api')} hunter2`),
  service('service', `environment: { token: "${reference('api')}", password: hunter2 }`),
  service('postgresql', 'users: { app: { secret_key: app, password: hunter2 } }'),
  'secrets: { provider: file, credentials: /secrets.json, password: hunter2 }',
  'no: [yaml\ncredentials: hunter2',
])('hides the value in %s', (text) => expect(shown(text)).not.toContain('hunter2'));
