/** Which configurations may leave out `cluster`, `secrets` and `roles`. Validation, the schema and `config show` agree. */
import { Ajv2020 } from 'ajv/dist/2020.js';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { configJsonSchema } from '../../../src/config/json-schema.ts';
import { shownConfig, shownConfigText } from '../../../src/config/show.ts';
import { loadText, problemsOf, withPlain } from './plain.ts';

const bySchema = new Ajv2020({ strict: false }).compile(configJsonSchema(withPlain));

const web = 'services: { web: { profile: plain } }\n';
const both = 'services: { web: { profile: plain }, db: { profile: mysql } }\n';
const group = 'cluster: { name: shop, provider: aws-asg }\n';
const secrets = 'secrets: { provider: file, credentials: /s.json }\n';
const roles = 'roles: { provider: ssm }\n';

it.each([
  [web, 'local alone none none'],
  ['services: {}\n', 'local alone none none'],
  [`cluster: { name: shop }\n${web}`, 'shop alone none none'],
  [secrets + web, 'local alone file none'],
  [group + web, 'shop aws-asg none none'],
  [group + secrets + roles + both, 'shop aws-asg file ssm'],
])('takes %j, and shows it as a file that means the same', async (text, expected) => {
  const loaded = await loadText(text);
  const { cluster, secrets, roles } = loaded.config;
  expect([cluster.name, cluster.provider, secrets.provider, roles.provider].join(' ')).toBe(expected);
  expect(bySchema(parse(text))).toBe(true);
  const again = await loadText(shownConfigText(shownConfig(loaded, withPlain), false));
  expect({ ...again.config, services: {} }).toEqual({ ...loaded.config, services: {} });
});

it.each([
  [both, ['cluster', 'secrets', 'roles']],
  ['{}', ['cluster', 'secrets', 'roles']],
  [group + secrets + both, ['roles']],
  [`cluster: { name: shop }\n${secrets}${roles}${both}`, ['cluster.provider']],
  [`cluster: { name: shop, expected: 3 }\n${web}`, ['cluster.provider']],
  [roles + web, ['cluster']],
])('refuses %j', async (text, missing) => {
  const named = (await problemsOf(text)).map((line) => line.split(': ')[1]);
  expect(named.toSorted()).toEqual(missing.toSorted());
  expect(bySchema(parse(text))).toBe(false);
});

it('names only a misspelt profile, and no section that its service may not need', async () => {
  expect(await problemsOf('services: { web: { profile: plian } }')).toEqual([
    expect.stringContaining('there is no profile "plian"'),
  ]);
});

it('refuses a service that reads a key while there is no secret', async () => {
  const reading = 'services:\n  web: { profile: plain, options: { key: cache } }\n';
  expect(await problemsOf(reading)).toEqual([
    expect.stringMatching(/^\/agent.yaml:2:3: services.web: it reads the key "cache" .* add secrets:/),
  ]);
  expect(await problemsOf(secrets + reading)).toEqual([]);
});
