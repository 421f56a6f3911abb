/** The MySQL program that copies data: the server itself. */
import { hasAppArmorProfile } from '../../../../host/confinement.ts';
import { runChild } from '../../../../host/processes/child.ts';

export interface MysqlPrograms {
  /** The command line for these mysqld arguments. The first argument says which option files are read. */
  readonly server: (args: readonly string[]) => readonly string[];
  /** A command prefix for private servers, under which the programs are those of another version. */
  readonly prefix?: readonly string[];
  /** Where the server has to see restored data, if it may not work everywhere. */
  readonly dataPlace?: () => string | undefined;
}

const mysqld = '/usr/sbin/mysqld';

/**
 * A program loses its parent-death signal when it enters an AppArmor profile. So `timeout`, without a limit, gets one in its
 * place: it answers ALRM by killing the server, and passes TERM and the exit code on.
 */
const keeper = ['setpriv', '--pdeathsig=ALRM', '--', 'timeout', '--foreground', '--signal=KILL', '0'];

export const mysqlPrograms: MysqlPrograms = {
  server: (args) => [...(hasAppArmorProfile(mysqld) ? keeper : []), mysqld, ...args],
  // The packages' profiles let the server work on its own files below /tmp.
  dataPlace: () => (hasAppArmorProfile(mysqld) ? '/tmp/restored' : undefined),
};

export const versionOf = async ({ server }: MysqlPrograms, signal: AbortSignal): Promise<string> => {
  const { stdout } = await runChild(server(['--no-defaults', '--version']), { signal, deadlineMs: 30_000 });
  return stdout.replace(/^.*?Ver /, '');
};
