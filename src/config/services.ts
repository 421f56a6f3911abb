/** Validates the services' profiles and dependencies, and selects the services that this host runs. */
import { didYouMean } from '../lib/suggest.ts';
import type { AgentConfig } from '../model/config.ts';
import { OperatorError } from '../model/errors.ts';
import { serviceNamesIn } from './merge.ts';
import { valueAt } from './path.ts';
import type { Finding } from './rules.ts';

/** The tag of an instance that says which services its host runs. */
const servicesTag = 'hostkeel:services';

type Graph = ReadonlyMap<string, readonly string[]>;

/** The dependency cycles, each once, as a path that ends where it began. */
export const findCycles = (graph: Graph): readonly (readonly string[])[] => {
  const done = new Set<string>();
  const cycles: (readonly string[])[] = [];
  const visit = (name: string, trail: readonly string[]): void => {
    const again = trail.indexOf(name);
    if (again >= 0) {
      cycles.push([...trail.slice(again), name]);
      return;
    }
    if (done.has(name)) return;
    for (const next of graph.get(name) ?? []) visit(next, [...trail, name]);
    done.add(name);
  };
  for (const name of graph.keys()) visit(name, []);
  return cycles;
};

const dependenciesOf = (value: unknown, service: string): readonly string[] => {
  const listed = valueAt(value, ['services', service, 'depends_on']);
  return Array.isArray(listed) ? listed.filter((d) => typeof d === 'string') : [];
};

/** Finds unknown dependencies, cycles and unknown profiles in the raw value. */
export const checkServices = (value: unknown, profiles: readonly string[]): readonly Finding[] => {
  const names = serviceNamesIn(value);
  const graph = new Map(names.map((n) => [n, dependenciesOf(value, n)]));
  const unknown = names.flatMap((service) =>
    (graph.get(service) ?? []).flatMap((dependency, i) => {
      if (names.includes(dependency)) return [];
      const meant = didYouMean(
        dependency,
        names.filter((n) => n !== service),
      );
      const known = meant || `: services are ${names.join(', ')}`;
      const message = `service ${service} depends on "${dependency}", which does not exist${known}`;
      return [{ path: ['services', service, 'depends_on', i], part: 'value', message } as const];
    }),
  );
  const cycles = findCycles(graph).map(
    (cycle): Finding => ({
      path: ['services', cycle[0] ?? '', 'depends_on'],
      part: 'value',
      message: `dependency cycle: ${cycle.join(' → ')}; remove one of these dependencies`,
    }),
  );
  return [...unknown, ...cycles, ...names.flatMap((n) => checkProfile(value, n, profiles))];
};

const checkProfile = (value: unknown, service: string, profiles: readonly string[]): readonly Finding[] => {
  const profile = valueAt(value, ['services', service, 'profile']);
  if (typeof profile !== 'string' || profiles.includes(profile)) return [];
  const known = didYouMean(profile, profiles) || `: profiles are ${profiles.join(', ')}`;
  const message = `there is no profile "${profile}"${known}`;
  return [{ path: ['services', service, 'profile'], part: 'value', message }];
};

/**
 * The services of this host in the order of the configuration: those that the instance tag
 * `hostkeel:services` lists, all of them without that tag. Throws OperatorError `config` for an unknown
 * name, and when a listed service depends on one that is not listed.
 */
export const selectServices = (
  config: AgentConfig,
  tags: { readonly [key: string]: string },
): readonly string[] => {
  const all = Object.keys(config.services);
  const tag = Object.hasOwn(tags, servicesTag) ? tags[servicesTag] : undefined;
  if (tag === undefined) return all;
  const wanted = tag
    .split(',')
    .map((n) => n.trim())
    .filter((n) => n !== '');
  const unknown = wanted.find((n) => !all.includes(n));
  if (unknown !== undefined) {
    const known = didYouMean(unknown, all) || `: services are ${all.join(', ')}`;
    const message = `instance tag ${servicesTag}: there is no service "${unknown}"${known}`;
    throw new OperatorError('config', message, 'correct the tag, or add the service to the configuration');
  }
  for (const service of wanted) {
    const absent = config.services[service]?.dependsOn.find((d) => !wanted.includes(d));
    if (absent !== undefined) {
      const message = `instance tag ${servicesTag}: ${service} depends on ${absent}, which the tag does not list`;
      throw new OperatorError(
        'config',
        message,
        `add ${absent} to the tag, or remove it from services.${service}.depends_on`,
      );
    }
  }
  return all.filter((n) => wanted.includes(n));
};

/** The configuration without the services of these profiles, and without dependencies on them. */
export const withoutProfiles = (config: AgentConfig, profiles: readonly string[]): AgentConfig => {
  if (profiles.length === 0) return config;
  const stays = (name: string): boolean => !profiles.includes(config.services[name]?.profile ?? '');
  const services = Object.entries(config.services)
    .filter(([name]) => stays(name))
    .map(([name, service]) => [name, { ...service, dependsOn: service.dependsOn.filter(stays) }]);
  return { ...config, services: Object.fromEntries(services) };
};
