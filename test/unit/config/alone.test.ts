/** Which configurations may leave out `cluster`, `secrets` and `roles`. Validation, the schema and `config show` agree. */
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { configJsonSchema } from '../../../src/config/json-schema.ts';
import { isObject } from '../../../src/config/merge.ts';
import { shownConfig, shownConfigText } from '../../../src/config/show.ts';
import { loadText, problemsOf, withPlain } from './plain.ts';

/** The keywords of JSON Schema that say which sections are needed. */
interface Rule {
  readonly required?: readonly string[];
  readonly properties?: { readonly [key: string]: Rule };
  readonly additionalProperties?: Rule | false;
  readonly propertyNames?: Rule;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly not?: Rule;
  readonly anyOf?: readonly Rule[];
  readonly allOf?: readonly Rule[];
}

const holds = (rule: Rule | false, value: unknown): boolean =>
  rule !== false &&
  (rule.required ?? []).every((key) => isObject(value) && key in value) &&
  Object.entries(isObject(value) ? value : {}).every(
    ([key, inner]) =>
      holds(rule.properties?.[key] ?? rule.additionalProperties ?? {}, inner) &&
      holds(rule.propertyNames ?? {}, key),
  ) &&
  (rule.const === undefined || rule.const === value) &&
  (rule.enum?.includes(value) ?? true) &&
  !(rule.not && holds(rule.not, value)) &&
  (rule.anyOf?.some((one) => holds(one, value)) ?? true) &&
  (rule.allOf ?? []).every((one) => holds(one, value));

const schema = configJsonSchema(withPlain) as Rule;
const bySchema = (value: unknown): boolean => holds(schema, value);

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
