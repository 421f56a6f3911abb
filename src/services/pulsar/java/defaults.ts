/** Finds the settings file that a server's distribution came with. The agent's own file replaces it, so a copy is kept beside it. */
import { basename, dirname } from 'node:path';
import type { Files } from '../../../host/files/port.ts';
import type { Reading } from '../../../model/reading.ts';
import type { Instant } from '../../../model/time.ts';
import { heading } from '../../common/desired-files.ts';
import { attempt } from '../../common/observe.ts';
import { copyOf, type SettingsFiles } from './desired-defaults.ts';
import { parseProperties } from './properties.ts';

const shipped = (text: string | undefined): string | undefined =>
  text?.startsWith(heading) ? undefined : text;

/** Reads a file, following links; undefined if it does not exist. */
const textOf = async (files: Files, path: string): Promise<string | undefined> =>
  (await files.changedAt(path, { follow: true })) === undefined
    ? undefined
    : (await files.bytes(path)).toString();

/** `folders`: of the jars in use, and of those that an upgrade will bring. */
export const readSettingsFiles = (
  files: Files,
  { home, config }: { readonly home: string; readonly config: string },
  folders: readonly string[],
  at: Instant,
): Promise<Reading<SettingsFiles>> =>
  attempt(at, async () => {
    const [present, copy] = await Promise.all([textOf(files, config), textOf(files, copyOf(config))]);
    // On a host without a copy, the first rollback file is one.
    const original = shipped(present) ?? copy ?? shipped(await files.kept(config));
    const found = [...new Set(folders)].map(async (folder) => {
      const top = dirname(folder);
      const text = top === home ? original : await textOf(files, `${top}/conf/${basename(config)}`);
      return [folder, text === undefined ? undefined : parseProperties(text)] as const;
    });
    return {
      defaults: Object.fromEntries(await Promise.all(found)),
      toKeep: original === copy ? undefined : original,
      written: present?.startsWith(heading) ? parseProperties(present) : undefined,
    };
  });
