/** The MariaDB programs that copy data, and their version check. All but the server come from Debian's package mariadb-backup. */
import { runChild } from '../../../../host/processes/child.ts';
import { OperatorError } from '../../../../model/errors.ts';
import { seriesOf } from '../series.ts';

export interface MariadbPrograms {
  readonly backup: string;
  readonly stream: string;
  readonly server: string;
}

export const mariadbPrograms: MariadbPrograms = {
  backup: '/usr/bin/mariadb-backup',
  stream: '/usr/bin/mbstream',
  server: '/usr/sbin/mariadbd',
};

export const pluginDirectory = '/usr/lib/mysql/plugin';

export const versionOf = async ({ server }: MariadbPrograms, signal: AbortSignal): Promise<string> => {
  const { stdout } = await runChild([server, '--version'], { signal, deadlineMs: 30_000 });
  return stdout.replace(/^.*?Ver /, '');
};

/** Refuses data from another release series. A server uses only data of its own series, and upgrades data only on request. */
export const assertSameSeries = async (theirs: string, programs: MariadbPrograms, signal: AbortSignal) => {
  const own = seriesOf(await versionOf(programs, signal));
  if (own === seriesOf(theirs)) return;
  throw new OperatorError(
    'refused',
    `the source server is ${theirs}, and this host has ${own}: data can be copied only within one release series`,
    `install a server of series ${seriesOf(theirs)} here`,
  );
};
