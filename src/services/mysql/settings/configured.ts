/** Finds the value that a variable gets from the operator: from `settings`, else from the host's option files. I/O, reading only. */
import type { Files } from '../../../host/files/port.ts';
import type { Dialect } from '../dialect/dialect.ts';
import type { MysqlOptions } from '../options.ts';
import { settingFor } from './option-file.ts';
import { winnersIn } from './winning-line.ts';

/** As an option file has it. Undefined leaves the server's default. */
export type Configured = (variable: string) => string | undefined;

export const configuredIn = async (
  files: Files,
  { name, configPath }: Dialect,
  settings: MysqlOptions['settings'],
): Promise<Configured> => {
  const others: Files = {
    ...files,
    text: async (path) => (path === configPath ? undefined : files.text(path)),
  };
  const winnerOf = await winnersIn(others, name);
  return (variable) => settingFor(variable, settings) ?? winnerOf(variable)?.value;
};
