/** When this host's image was built, and what hostkeel-image.service found at boot: whether the host still matches it. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { textOrEmpty } from '../../host/files/text.ts';
import { parseJson } from '../../lib/json.ts';
import { counted } from '../../lib/style.ts';
import { recordPath } from '../../model/image.ts';
import type { Log } from '../../model/log.ts';
import type { ImageReport } from '../../status/reports/image.ts';

/** The file that holds the service's result once it is done. */
export const imageCheckFile = 'image.json';

/**
 * Unix time in ms; undefined without a record. The build writes the record last, so the file's time is the image's.
 * Tools for reproducible builds set it to 1970, which tells nothing.
 */
export const imageBuiltAt = (root: string): number | undefined => {
  try {
    const { mtimeMs } = statSync(join(root, recordPath));
    return mtimeMs < 86_400_000 ? undefined : Math.floor(mtimeMs);
  } catch {
    return undefined;
  }
};

/** Undefined while the file is still being written. */
const decode = (text: string) => parseJson(text) as ImageReport | undefined;

export class ImageCheck {
  #logged = '';
  readonly #path: string;
  readonly #log: Log;

  constructor(path: string, log: Log) {
    this.#path = path;
    this.#log = log;
  }

  /** Undefined if the image was not built from a specification, or while the comparison runs. */
  read(): ImageReport | undefined {
    return decode(textOrEmpty(this.#path));
  }

  /** Logs each result once. */
  logResult(): void {
    const text = textOrEmpty(this.#path);
    const found = text === this.#logged ? undefined : decode(text);
    if (found === undefined) return;
    this.#logged = text;
    const { image, findings } = found;
    if (findings.length === 0) this.#log.info({ image }, `this host matches its image ${image}`);
    else
      this.#log.warn(
        { image, findings },
        `this host differs from its image ${image}: ${counted(findings.length, 'difference')}; see agent image verify`,
      );
  }
}
