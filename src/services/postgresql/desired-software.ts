/** Gets PostgreSQL's programs onto the host, without the cluster that Debian's package would make. Pure. */
import type { HostFacts } from '../../model/host.ts';
import type { Want } from '../../model/want.ts';
import { textFile } from '../common/desired-files.ts';
import { directoryWant, lasting, refuse, waitFor } from '../common/wants.ts';
import type { Input } from './options.ts';
import { type Binaries, majors } from './places.ts';

const dropIns = '/etc/postgresql-common/createcluster.d';

/** It exists only while the agent installs, so that people's own installations behave as they always do. */
export const noClusterPath = (service: string): string => `${dropIns}/hostkeel-${service}.conf`;

const usesRpm = ({ distribution }: HostFacts): boolean =>
  /^(amzn|rhel|fedora|centos|rocky|almalinux|ol)$/.test(distribution.id);

export const listed = (found: readonly Binaries[]): string =>
  found.map(({ bin, major }) => `version ${major} in ${bin}`).join(', ');

/** For a host without the wanted programs. `major`: the version that the options or the data ask for. */
export const softwareWants = (
  { service, options, config }: Input,
  host: HostFacts,
  major: number | undefined,
  others: readonly Binaries[],
): readonly Want[] => {
  const name = major === undefined ? 'PostgreSQL' : `PostgreSQL ${major}`;
  if (options.bin !== undefined || config.foreground?.account !== undefined) {
    const where = options.bin ?? 'PATH or the folders of packages';
    const instead = others.length === 0 ? '' : `; there is ${listed(others)}`;
    const because = `postgres, initdb, pg_ctl and psql of ${name} are not in ${where}${instead}`;
    return [
      { ...refuse(because, `install ${name}, or name its folder in the option bin`), exit: 'unavailable' },
    ];
  }
  const choice = major === undefined ? majors : [major];
  const source = "the PostgreSQL project's repositories have every version";
  const install = (anyOf: readonly string[]): readonly Want[] => [
    { kind: 'package', anyOf, source, because: 'it provides the server' },
    waitFor('local', `the programs of ${name} are found`, anyOf, 'they are looked for again'),
  ];
  if (usesRpm(host))
    return install([
      ...choice.map((one) => `postgresql${one}-server`),
      ...(major ? [] : ['postgresql-server']),
    ]);
  const because = 'the package would make and start a cluster of its own';
  return [
    directoryWant(dropIns, 0o755, 'root', because),
    lasting(textFile(noClusterPath(service), 'create_main_cluster = false\n', because)),
    ...install(choice.map((one) => `postgresql-${one}`)),
  ];
};
