/** The servers and systems that have run on hosts, as docs/supported.md lists them. Pure. */
import type { HostFacts } from './host.ts';

/** Series, as an image's tag names them. */
export const testedServers: readonly string[] = [
  'postgresql-15',
  'postgresql-17',
  'postgresql-18',
  'mariadb-10.11',
  'mariadb-11.8',
  'mysql-8.4',
  'mysql-9.7',
  'pulsar-4.0',
];

/** Debian's unstable has no version. */
const testedSystems = ['debian 12', 'debian 13', 'debian'];

export interface Platform extends Pick<HostFacts, 'distribution'> {
  readonly servers: readonly string[];
  /** As Node names it. */
  readonly processor: string;
}

/** The parts of a host on which no test has run. */
export const untestedOf = ({ servers, distribution, processor }: Platform): readonly string[] => {
  const system = `${distribution.id} ${distribution.version}`.trim();
  return [
    ...servers.filter((series) => !testedServers.includes(series)),
    ...(testedSystems.includes(system) ? [] : [system || 'this system']),
    ...(processor === 'x64' ? [] : [processor]),
  ];
};
