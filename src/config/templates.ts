/**
 * The further references in the options of a user-defined service: `${secret.KEY}`, `${vars.NAME}`, `${service.data}`,
 * `${service.settings}`, and an escape after `|`. Pure.
 */
import { didYouMean } from '../lib/suggest.ts';
import type { Json, JsonObject } from '../model/json.ts';
import type { Encoding } from '../model/secret.ts';
import { isObject, serviceNamesIn } from './merge.ts';
import { type Path, valueAt } from './path.ts';
import type { ProfileSchema, Templating } from './profiles.ts';
import { encodeMarked, folderMark, secretKeysIn, secretMark } from './secret-text.ts';

export type Scalar = string | number | boolean;

/** `fixed`: the value is the same on every host, so it is no placeholder. */
export type Answer = { readonly value: Scalar; readonly fixed?: boolean } | { readonly missing: string };

export const templateNames = ['secret.KEY', 'vars.NAME', 'service.data', 'service.settings'];

const escapes: ReadonlyMap<string, Encoding> = new Map([
  ['json', 'json'],
  // YAML reads the escapes of JSON between double quotes.
  ['yaml', 'json'],
  ['url', 'url'],
  ['shell', 'environment'],
]);

export interface Templated {
  readonly base: Path;
  readonly options: JsonObject;
  readonly templating: Templating;
}

/** The services whose options are templates. */
export const templatedIn = (raw: Json, profiles: readonly ProfileSchema[]): readonly Templated[] =>
  serviceNamesIn(raw).flatMap((name) => {
    const base = ['services', name, 'options'];
    const templating = profiles.find(
      (p) => p.name === valueAt(raw, ['services', name, 'profile']),
    )?.templating;
    const options = valueAt(raw, base);
    return templating === undefined || !isObject(options) ? [] : [{ base, options, templating }];
  });

export interface Scope {
  readonly service: Templated;
  /** Where the text stands, below the options. */
  readonly path: Path;
  /** Answers a reference to a fact, or says that the name is unknown. */
  readonly fact: (name: string) => Answer;
  /** Resolves the text of a variable. Its own problems are reported at its own line. */
  readonly variable: (name: string, text: string) => Answer;
}

const secret = (name: string): Answer => {
  const [, key, field = 'password'] = /^secret\.([^\s.]+)(?:\.(username|password))?$/.exec(name) ?? [];
  if (key !== undefined)
    return { value: secretMark(key, field === 'username' ? field : 'password'), fixed: true };
  return { missing: `unknown reference \${${name}}: write \${secret.KEY} or \${secret.KEY.username}` };
};

const variable = (name: string, { service, path, variable: resolve }: Scope): Answer => {
  if (path[0] === 'vars') return { missing: `one variable cannot use another: write out \${vars.${name}}` };
  const value = valueAt(service.options, ['vars', name]);
  if (typeof value === 'string') return resolve(name, value);
  if (typeof value === 'number' || typeof value === 'boolean') return { value, fixed: true };
  if (value !== undefined) return { missing: `vars.${name} must be text, a number, true or false` };
  const known = Object.keys(isObject(service.options['vars']) ? service.options['vars'] : {});
  const listed = known.length === 0 ? ': this service has no vars' : `: vars has ${known.join(', ')}`;
  return { missing: `unknown reference \${vars.${name}}${didYouMean(name, known) || listed}` };
};

const plain = (name: string, scope: Scope): Answer => {
  if (name === 'service.data') return { value: folderMark('data'), fixed: true };
  if (name === 'service.settings') return { value: folderMark('settings'), fixed: true };
  if (/^secrets?\./.test(name)) return secret(name);
  return name.startsWith('vars.') ? variable(name.slice('vars.'.length), scope) : scope.fact(name);
};

/** `written`: what stands between the braces. */
export const answerIn = (written: string, scope: Scope): Answer => {
  const [name = '', ...wanted] = written.split('|').map((part) => part.trim());
  const answer = plain(name, scope);
  if ('missing' in answer) return answer;
  const isSecret = secretKeysIn(String(answer.value)).length > 0;
  const refusal = isSecret ? scope.service.templating.refusesSecret(scope.path) : undefined;
  if (refusal !== undefined) return { missing: `\${${name}} is not allowed here: ${refusal}` };
  let { value } = answer;
  for (const one of wanted) {
    const encoding = escapes.get(one);
    if (encoding === undefined)
      return {
        missing: `unknown escape "${one}" in \${${written}}: known are ${[...escapes.keys()].join(', ')}`,
      };
    value = encodeMarked(String(value), encoding);
  }
  return { ...answer, value };
};
