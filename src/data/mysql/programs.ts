/** MySQL's program by which data is copied: the server itself. */
import { runChild } from '../../host/processes/child.ts';

export interface MysqlPrograms {
  /** What to run for these arguments of mysqld; the first says which files it reads. */
  readonly server: (args: readonly string[]) => readonly string[];
}

export const mysqlPrograms: MysqlPrograms = { server: (args) => ['/usr/sbin/mysqld', ...args] };

export const versionOf = async ({ server }: MysqlPrograms, signal: AbortSignal): Promise<string> => {
  const { stdout } = await runChild(server(['--no-defaults', '--version']), { signal, deadlineMs: 30_000 });
  return stdout.replace(/^.*?Ver /, '');
};
