/** Finds the installed version of a Java service that does not report it. */
import type { Files } from '../../host/files/port.ts';
import { listIf } from '../common/look.ts';
import type { Distribution } from './places.ts';

/**
 * Reads the version from a jar's name. `jar` is `bookkeeper-server` for org.apache.bookkeeper-bookkeeper-server-4.17.2.jar.
 */
export const versionOf = async (
  files: Files,
  { libraries }: Pick<Distribution, 'libraries'>,
  jar: string,
): Promise<string | undefined> => {
  const named = new RegExp(`(?:^|-)${jar}-(\\d[\\w.-]*)\\.jar$`);
  const found = (await listIf(files, libraries)).map((name) => named.exec(name)?.[1]);
  return found.find((version) => version !== undefined);
};
