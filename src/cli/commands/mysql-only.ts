/** Refuses a command for MySQL on a host whose database is PostgreSQL. */
import { OperatorError } from '../../model/errors.ts';
import type { CommandContext } from '../command.ts';

/** Files that cannot be loaded refuse nothing: the daemon may run with earlier ones. */
export const refuseOnPostgresql = async (
  { paths }: CommandContext,
  because: string,
  remedy: string,
): Promise<void> => {
  const { loadFiles } = await import('./on-disk.ts');
  const loaded = await loadFiles(paths.config).catch(() => undefined);
  const profiles = Object.values(loaded?.config.services ?? {}).map(({ profile }) => profile);
  if (profiles.includes('postgresql') && !profiles.includes('mysql'))
    throw new OperatorError('refused', because, remedy);
};
