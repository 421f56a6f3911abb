/** Finds the indexes of logs that a power loss has torn. With one, a server may not start, or not even reset its replication. */

import { basename } from 'node:path';
import type { Files } from '../../../host/files/port.ts';
import type { Observed } from '../observed.ts';

/** The index as it should be; undefined if it is whole. A binary log that is gone was synced, and its loss must not be hidden. */
export const mendedIndex = (log: string, text: string, entries: readonly string[]): string | undefined => {
  const files = entries.filter((name) => new RegExp(`^${log}\\.\\d{6,}$`).test(name));
  const isCut = text.includes('\0') || !text.endsWith('\n');
  const isAhead =
    log === 'relay' && text.split('\n').some((line) => line !== '' && !entries.includes(basename(line)));
  const whole = files
    .toSorted((a, b) => a.length - b.length || (a < b ? -1 : 1))
    .map((name) => `./${name}\n`)
    .join('');
  return (isCut || isAhead) && whole !== text ? whole : undefined;
};

/** Only for a server that does not run. Never throws. */
export const observeIndexes = async (
  files: Pick<Files, 'read'>,
  datadir: string,
  entries: readonly string[],
): Promise<Pick<Observed, 'mendedIndexes'>> => {
  const found = await Promise.all(
    ['binlog', 'relay']
      .filter((log) => entries.includes(`${log}.index`))
      .map(async (log) => {
        const path = `${datadir}/${log}.index`;
        const text = await files.read(path).catch(() => undefined);
        const content = text === undefined ? undefined : mendedIndex(log, text, entries);
        return content === undefined ? [] : [{ path, content }];
      }),
  );
  return found.flat().length === 0 ? {} : { mendedIndexes: found.flat() };
};
