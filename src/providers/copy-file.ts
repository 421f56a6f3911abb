/** A file of root's that keeps the last answer of an outside source for the next agent. */

import { readFile } from 'node:fs/promises';
import { ownerOnly, removeIfThere, replaceFile } from '../host/files/atomic.ts';
import { isFields, parseJson } from '../lib/json.ts';
import type { CallContext } from '../model/call.ts';
import { bounded } from './bounded.ts';

export interface CopyPlace {
  readonly path: string;
  /** Only the daemon writes a copy. Other commands change nothing. */
  readonly writes: boolean;
}

/** The timeout for loading, in case the disk has stalled, in ms. */
const loadMs = 2_000;

export const copyFileAt = ({ path, writes }: CopyPlace) => {
  const read = (): Promise<string> => readFile(path, 'utf8').catch(() => '');
  let wanted: string | undefined;
  let saving = Promise.resolve();
  const write = async (text: string): Promise<void> => {
    try {
      if (text === wanted && text !== (await read())) await replaceFile(path, text, ownerOnly());
    } catch {
      // An outdated copy is worse than none. The next answer is saved again.
      await removeIfThere(path).catch(() => false);
      if (text === wanted) wanted = undefined;
    }
  };
  return {
    /** No fields if the file is missing or damaged, or of another format. */
    async load(ctx: CallContext): Promise<{ readonly [field: string]: unknown }> {
      const found = parseJson(await bounded({ ...ctx, deadlineMs: loadMs }, path, read).catch(() => ''));
      return isFields(found) && found['v'] === 1 ? found : {};
    },
    /** Writes only what has changed. Never rejects. */
    save(fields: object): Promise<void> {
      const text = JSON.stringify({ v: 1, ...fields });
      if (writes && text !== wanted) {
        wanted = text;
        saving = saving.then(() => write(text));
      }
      return saving;
    },
  };
};
