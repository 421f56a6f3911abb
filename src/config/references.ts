/**
 * Resolves references to facts in strings: `${instance.tags.NAME}`, `${instance.address}`, `${host.memory}`, … `$${` is a
 * literal `${`. They are resolved as data, never by a shell.
 */
import { didYouMean } from '../lib/suggest.ts';
import type { HostFacts } from '../model/host.ts';
import type { Json } from '../model/json.ts';
import type { Identity } from '../model/membership.ts';
import { leavesOf, type Path, withValueAt } from './path.ts';

/** All references except tags, each with the placeholder that offline validation uses. */
export const referenceNames = {
  'instance.id': { placeholder: 'i-00000000000000000', summary: 'the instance id, or the static member id' },
  'instance.address': { placeholder: '192.0.2.1', summary: 'the private IPv4 address' },
  'instance.zone': { placeholder: 'us-east-1a', summary: 'the availability zone' },
  'instance.region': { placeholder: 'us-east-1', summary: 'the region' },
  'host.hostname': { placeholder: 'placeholder', summary: 'the host name' },
  'host.memory': { placeholder: 4 * 1024 ** 3, summary: 'the usable memory in bytes: a number' },
} as const;

type ReferenceName = keyof typeof referenceNames;
const tagPrefix = 'instance.tags.';

/** Returns a reference's value, or why it has none. */
export type Lookup = (
  reference: string,
) => { readonly value: string | number } | { readonly missing: string };

export interface ReferenceProblem {
  readonly path: Path;
  readonly message: string;
}

export interface Resolved {
  readonly value: Json;
  /** Leaves that held a reference. `whole`: the leaf is exactly one reference, so its type may change. */
  readonly leaves: readonly { readonly path: Path; readonly whole: boolean }[];
  readonly problems: readonly ReferenceProblem[];
}

const isReferenceName = (name: string): name is ReferenceName => Object.hasOwn(referenceNames, name);

/** The lookup for offline validation: a placeholder of the right type for each reference. */
export const placeholders: Lookup = (reference) => ({
  value: isReferenceName(reference) ? referenceNames[reference].placeholder : 'placeholder',
});

/** The lookup with this host's real facts. Pure. */
export const factsLookup =
  (identity: Identity, host: HostFacts): Lookup =>
  (reference) => {
    if (reference.startsWith(tagPrefix)) return tag(identity, reference.slice(tagPrefix.length));
    const values: { readonly [name in ReferenceName]: string | number | undefined } = {
      'instance.id': identity.instance,
      'instance.address': identity.address,
      'instance.zone': identity.zone,
      'instance.region': identity.region,
      'host.hostname': host.hostname,
      'host.memory': host.memoryBytes,
    };
    const value = isReferenceName(reference) ? values[reference] : undefined;
    return value === undefined ? { missing: `\${${reference}} is not known on this host` } : { value };
  };

const tag = (identity: Identity, name: string): ReturnType<Lookup> => {
  const value = Object.hasOwn(identity.tags, name) ? identity.tags[name] : undefined;
  if (value !== undefined) return { value };
  const meant = didYouMean(name, Object.keys(identity.tags));
  return { missing: `instance ${identity.instance} has no tag "${name}"${meant}` };
};

/** A literal `$${`, a reference, or an unclosed `${`. */
const pattern = /\$\$\{|\$\{([^}]*)\}|\$\{/g;

const checkName = (written: string): string | undefined => {
  const name = written.trim();
  if (isReferenceName(name) || (name.startsWith(tagPrefix) && name.length > tagPrefix.length))
    return undefined;
  const known = [...Object.keys(referenceNames), `${tagPrefix}NAME`];
  const meant = didYouMean(name, known);
  if (meant !== '') return `unknown reference \${${written}}${meant}`;
  // A plain name is probably a variable of a shell script or an action.
  const literal = /^\w+$/.test(name) ? `; write $\${${written}} when it is meant literally` : '';
  return `unknown reference \${${written}}: known are ${known.join(', ')}${literal}`;
};

/** Resolves one string. A string that is exactly one reference gets its type: `${host.memory}` becomes a number. */
const resolveText = (text: string, lookup: Lookup) => {
  const problems: string[] = [];
  let found = 0;
  let only: string | number | undefined;
  const value = text.replaceAll(pattern, (all: string, name: string | undefined) => {
    if (all === '$${') return '${';
    found += 1;
    const wrong =
      name === undefined ? 'a "${" is not closed; write "$${" for the two characters' : checkName(name);
    const answer = wrong === undefined ? lookup((name ?? '').trim()) : { missing: wrong };
    if ('missing' in answer) {
      problems.push(answer.missing);
      return all;
    }
    only = answer.value;
    return String(answer.value);
  });
  const whole = found === 1 && /^\$\{[^}]*\}$/.test(text);
  return { value: whole && only !== undefined ? only : value, found, whole, problems };
};

/** Resolves the references in all string values. Keys are left alone. Pure. */
export const resolveWith = (raw: Json, lookup: Lookup): Resolved => {
  let value = raw;
  const leaves: { path: Path; whole: boolean }[] = [];
  const problems: ReferenceProblem[] = [];
  for (const leaf of leavesOf(raw)) {
    if (typeof leaf.value !== 'string' || !leaf.value.includes('${')) continue;
    const resolved = resolveText(leaf.value, lookup);
    value = withValueAt(value, leaf.path, resolved.value);
    if (resolved.found > 0) leaves.push({ path: leaf.path, whole: resolved.whole });
    problems.push(...resolved.problems.map((message) => ({ path: leaf.path, message })));
  }
  return { value, leaves, problems };
};
