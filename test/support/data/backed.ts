/** A server that the built program backs up, for one test. */
import { onTestFinished } from 'vitest';
import type { DialectName } from '../../../src/backup/mysql/full/manifest.ts';
import { startBacked } from './backed-server.ts';

export { nextSecond } from './backed-server.ts';

export const secretWith = (key: string): string =>
  JSON.stringify({ monitor: 'a', peer: 'b', 'backup-encryption': key });

/** `settings` gets the test's own directory. */
export const backed = async (
  settings: (top: string) => readonly string[] = () => [],
  options = 'logs: 1m',
  dialect: DialectName = 'mariadb',
) => {
  const found = await startBacked(dialect, settings, options);
  onTestFinished(found.stop);
  return found;
};
