/** The MySQL program that copies data: the server itself. */
import { runChild } from '../../host/processes/child.ts';

export interface MysqlPrograms {
  /** The command line for these mysqld arguments. The first argument says which option files are read. */
  readonly server: (args: readonly string[]) => readonly string[];
}

export const mysqlPrograms: MysqlPrograms = { server: (args) => ['/usr/sbin/mysqld', ...args] };

export const versionOf = async ({ server }: MysqlPrograms, signal: AbortSignal): Promise<string> => {
  const { stdout } = await runChild(server(['--no-defaults', '--version']), { signal, deadlineMs: 30_000 });
  return stdout.replace(/^.*?Ver /, '');
};
