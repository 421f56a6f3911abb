/** Resolves a configuration's references, validates it, and collects all errors and warnings. Pure. */

import * as z from 'zod';
import type { AgentConfig, ClusterConfig, Foreground, ServiceConfig } from '../model/config.ts';
import type { Json, JsonObject } from '../model/json.ts';
import { sampleHostOf } from '../model/sample-host.ts';
import { absentSections, aloneCluster, isAlone, withoutSecrets } from './alone.ts';
import { type Claims, findClashes } from './clashes.ts';
import { isObject, serviceNamesIn } from './merge.ts';
import { type Path, showPath, valueAt } from './path.ts';
import { managedByAgent, type ProfileSchema, profileOf } from './profiles.ts';
import { type Lookup, type Resolved, resolveWith } from './references.ts';
import { rehearse } from './rehearse.ts';
import { adviceOf, checkRules, type Finding, type Sections } from './rules.ts';
import { sections, serviceName, serviceSchema } from './schema.ts';
import { checkServices, withoutProfiles } from './services.ts';
import { templatedIn } from './templates.ts';
import { validateTyped } from './typed.ts';

/** The data, the backups and the peers of the other profiles know their service by its name. */
const renamable = 'service';

/** Validates `formerly`, the earlier names of a service. */
const checkFormerly = (value: unknown): readonly Finding[] => {
  const names = serviceNamesIn(value);
  const heirs = new Map<unknown, string>();
  return names.flatMap((service): readonly Finding[] => {
    const path = ['services', service, 'formerly'];
    const listed = valueAt(value, path);
    const profile = valueAt(value, ['services', service, 'profile']);
    if (!Array.isArray(listed) || listed.length === 0) return [];
    if (profile !== renamable) {
      const message = `only a service with profile ${renamable} can be renamed; the data of others is marked with their name: keep the name ${String(listed[0])}`;
      return [{ path, part: 'key', message }];
    }
    return listed.flatMap((former, at): readonly Finding[] => {
      const heir = heirs.get(former) ?? service;
      heirs.set(former, heir);
      const wrong = (message: string) => [{ path: [...path, at], part: 'value', message } as const];
      if (names.includes(former))
        return wrong(`${former} is still the name of a service: remove that service, or this entry`);
      return heir === service
        ? []
        : wrong(`${former} is a former name of ${heir} too: only one can have its data`);
    });
  });
};

export interface ValidatedConfig {
  /** Undefined when a section is wrong. */
  readonly config: AgentConfig | undefined;
  readonly findings: readonly Finding[];
  readonly advice: readonly Finding[];
  /** Shown paths of the leaves that hold a reference. */
  readonly references: readonly string[];
  /** Paths of the files that the services would write. */
  readonly rendered: readonly string[];
}

/** Keys that cannot hold references. They are needed to learn who this host is. */
const early: readonly string[] = ['cluster.provider', 'cluster.group', 'cluster.members'];

const referencesTooEarly = ({ leaves }: Resolved): readonly Finding[] =>
  leaves
    .filter(({ path }) => early.includes(showPath(path.slice(0, 2))))
    .map(({ path }) => ({
      path,
      part: 'value',
      message: 'references are not allowed here: this key is read before the host is identified',
    }));

/** Collects the problems of all parts, so that one run shows everything. */
class Validator {
  readonly findings: Finding[] = [];
  readonly #whole: ReadonlySet<string>;
  readonly #referring: ReadonlySet<string>;
  readonly #offline: boolean;

  constructor(resolved: Resolved, offline: boolean) {
    this.#whole = new Set(resolved.leaves.filter((l) => l.whole).map((l) => showPath(l.path)));
    this.#referring = new Set(resolved.leaves.map((l) => showPath(l.path)));
    this.#offline = offline;
  }

  /** `lenient`: ignores errors on placeholders. The real value may be valid, and is checked once it is known. */
  part<T>(schema: z.ZodType<T>, value: Json | undefined, base: Path, lenient = false) {
    const typed = validateTyped(schema, value, { base, whole: this.#whole, offline: this.#offline });
    const forgiven = ({ path, part }: Finding): boolean =>
      lenient && this.#offline && part !== 'key' && this.#referring.has(showPath(path));
    this.findings.push(...typed.problems.filter((p) => !forgiven(p)));
    return typed;
  }

  /** Adds a profile's findings, except those about placeholders. Returns whether any were added. */
  found(findings: readonly Finding[]): boolean {
    const known = findings.filter(
      ({ path, anyValue }) => anyValue || !this.#offline || !this.#referring.has(showPath(path)),
    );
    this.findings.push(...known);
    return known.length > 0;
  }
}

const own = (value: Json, ...path: Path): Json | undefined => valueAt(value, path) as Json | undefined;

const topLevel = z.strictObject(
  Object.fromEntries([...Object.keys(sections), 'services'].map((key) => [key, z.unknown().optional()])),
);

const validateSections = (
  validator: Validator,
  value: Json,
  alone: boolean,
  defaults: Sections,
): Sections => ({
  cluster: validator.part<ClusterConfig>(alone ? aloneCluster : sections.cluster, own(value, 'cluster'), [
    'cluster',
  ]).output,
  secrets: defaults.secrets ?? validator.part(sections.secrets, own(value, 'secrets'), ['secrets']).output,
  roles: defaults.roles ?? validator.part(sections.roles, own(value, 'roles'), ['roles']).output,
  configuration: validator.part(sections.configuration, own(value, 'configuration'), ['configuration'])
    .output,
  api: validator.part(sections.api, own(value, 'api'), ['api']).output,
  timing: validator.part(sections.timing, own(value, 'timing'), ['timing']).output,
  notify: validator.part(sections.notify, own(value, 'notify'), ['notify']).output,
  metrics: validator.part(sections.metrics, own(value, 'metrics'), ['metrics']).output,
  host: validator.part(sections.host, own(value, 'host'), ['host']).output,
});

interface ValidatedService {
  readonly name: string;
  readonly config: ServiceConfig | undefined;
  /** Absent if the options are invalid, or hold a reference that can only be resolved on the host. */
  readonly valid?: { readonly profile: ProfileSchema; readonly raw: JsonObject; readonly options: unknown };
}

/** The profile's schema validates the options even if the rest of the service is invalid. */
const validateService = (
  validator: Validator,
  value: Json,
  service: string,
  profiles: readonly ProfileSchema[],
): ValidatedService => {
  const base: Path = ['services', service];
  const config = validator.part(serviceSchema, own(value, ...base), base).output;
  const profile = profileOf(profiles, valueAt(value, base));
  const raw = own(value, ...base, 'options') ?? {};
  if (profile === undefined || !isObject(raw)) return { name: service, config };
  for (const [key, because] of profile.inapplicable ?? [])
    if (Object.hasOwn(raw, key))
      validator.findings.push({
        path: [...base, 'options', key],
        part: 'key',
        message: `does not apply to ${profile.name}: ${because}`,
      });
  const given = Object.fromEntries(Object.entries(raw).filter(([key]) => !profile.inapplicable?.has(key)));
  const typed = validator.part(profile.options, given, [...base, 'options'], true);
  const options = typed.output;
  return {
    name: service,
    config: config && { ...config, options: isObject(typed.value) ? typed.value : raw },
    ...(options !== undefined && { valid: { profile, raw, options } }),
  };
};

/** Attaches a message like "pass_through.RaftNodes: is reserved" to that key, if the key exists. */
const place = (value: Json, service: string, message: string): Finding => {
  const base: Path = ['services', service, 'options'];
  const named = /^([\w.-]+): /.exec(message)?.[1] ?? '';
  const rest = message.replace(/^[\w.-]+: /, '');
  const path = [...base, ...named.split('.')];
  if (named === '' || valueAt(value, path) === undefined) return { path: base, part: 'key', message };
  return { path, part: 'value', message: rest, ...(rest.includes(managedByAgent) && { anyValue: true }) };
};

const validateServices = (validator: Validator, value: Json, profiles: readonly ProfileSchema[]) => {
  const raw = own(value, 'services') ?? {};
  validator.part(z.record(serviceName, z.unknown()), raw, ['services']);
  const names = isObject(raw) ? Object.keys(raw) : [];
  return names.map((name) => validateService(validator, value, name, profiles));
};

/** `offline`: references hold placeholders. */
export const validateConfig = (
  raw: JsonObject,
  lookup: Lookup,
  offline: boolean,
  profiles: readonly ProfileSchema[],
  foreground?: Foreground,
): ValidatedConfig => {
  const resolved = resolveWith(raw, lookup, templatedIn(raw, profiles));
  const { value } = resolved;
  const validator = new Validator(resolved, offline);
  validator.findings.push(...resolved.problems.map((p): Finding => ({ ...p, part: 'value' })));
  validator.findings.push(...referencesTooEarly(resolved));
  validator.part(topLevel, value, []);
  const parts = validateSections(validator, value, isAlone(value, profiles), absentSections(value, profiles));
  const services = validateServices(validator, value, profiles);
  const names = profiles.map((p) => p.name);
  const votes = services.some(
    ({ name }) => profileOf(profiles, own(value, 'services', name))?.votes === true,
  );
  validator.findings.push(
    ...checkRules(value, parts, votes),
    ...checkServices(value, names),
    ...checkFormerly(value),
  );
  const filed = complete(parts, services);
  const config = filed && foreground ? { ...filed, foreground } : filed;
  const claims = config ? services.flatMap((s) => checkAndRender(validator, value, config, s)) : [];
  if (config !== undefined) validator.found(findClashes(claims, config));
  const advised = ({ name: service, valid }: ValidatedService): readonly Finding[] => {
    const messages = config && valid?.profile.advise?.({ service, options: valid.options, config });
    return (messages ?? []).map((message) => place(value, service, message));
  };
  const suspended = services.flatMap(
    ({ name: service, valid }) =>
      (config && valid?.profile.suspends?.({ service, options: valid.options, config })) ?? [],
  );
  return {
    config: config && withoutProfiles(config, suspended),
    findings: validator.findings,
    advice: [...adviceOf(value, parts), ...services.flatMap(advised)],
    references: resolved.leaves.map((l) => showPath(l.path)),
    rendered: claims.flatMap(({ files }) => files),
  };
};

/** Runs the profile's validation and, if that passes, renders its files as a test. Returns what the service claims. */
const checkAndRender = (
  validator: Validator,
  value: Json,
  config: AgentConfig,
  { name: service, valid }: ValidatedService,
): readonly Claims[] => {
  if (valid === undefined) return [];
  const { profile, raw, options } = valid;
  const given = { service, options, config };
  const lacking = config.secrets.provider === 'none' ? (profile.secretKeys?.(given) ?? []) : [];
  const problems = profile.validate(given).map((message) => place(value, service, message));
  if (validator.found([...problems, ...withoutSecrets(service, lacking)])) return [];
  const input = { ...given, specimen: sampleHostOf(config, profile.secretKeys?.(given)) };
  const base = ['services', service, 'options'];
  const { paths, findings } = rehearse(() => profile.render(input), raw, base, !profile.templating);
  validator.found(findings);
  const ports = profile.listens?.(given) ?? [];
  const footprint = profile.leaves?.(given);
  return [{ service, options: raw, clustered: profile.alone !== true, files: paths, ports, footprint }];
};

const complete = (
  { cluster, secrets, roles, api, timing, host, notify, metrics, configuration }: Sections,
  services: readonly ValidatedService[],
): AgentConfig | undefined => {
  const listed = services.flatMap(({ name, config }) =>
    config === undefined ? [] : [[name, config] as const],
  );
  if (listed.length < services.length) return undefined;
  if (!(cluster && secrets && roles && api && timing && host)) return undefined;
  return {
    cluster,
    secrets,
    roles,
    api,
    timing,
    host,
    ...(notify && { notify }),
    ...(metrics && { metrics }),
    ...(configuration && { configuration }),
    services: Object.fromEntries(listed),
  };
};
