/** `agent backup open`: the plain stream of a backup or binary log in a local folder. It needs no configuration and no cluster. */
import { readFile } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { explained } from '../../../host/files/errors.ts';
import { isFields, parseJson } from '../../../lib/json.ts';
import { OperatorError } from '../../../model/errors.ts';
import { Secret } from '../../../model/secret.ts';
import { directoryStore } from '../../store/directory.ts';
import { decodeLog } from '../binlogs/entry.ts';
import { findKey } from '../codec/key.ts';
import { hostZstd } from '../codec/zstd.ts';
import { decodeManifest, manifestName } from '../full/manifest.ts';
import { openBackup } from '../full/open.ts';

/** An editor ends the file with a line break, and some begin it with a byte order mark. */
const keyIn = async (path: string): Promise<Secret> => {
  const text = await explained('read', path, () => readFile(path, 'utf8'));
  return new Secret(path, '', text.replace(/^\uFEFF/, '').replace(/(\r?\n)+$/, ''));
};

/** The folder may have been renamed. The stream fails where the data differs from what was stored. */
export const openFolder = async (
  given: string,
  keyFile: string | undefined,
  signal: AbortSignal,
): Promise<AsyncIterable<Buffer>> => {
  const path = resolve(/^(manifest\.json|data\.\d+)$/.test(basename(given)) ? dirname(given) : given);
  const store = directoryStore(path);
  const text = await store.read(manifestName, signal);
  const fields = parseJson(text ?? '');
  const id = isFields(fields) ? String(fields['id']) : '';
  const manifest =
    text === undefined ? `there is no ${manifestName}` : (decodeLog(text, id) ?? decodeManifest(text, id));
  if (typeof manifest === 'string')
    throw new OperatorError(
      'failed',
      `${path}: ${manifest}`,
      'name the folder of one backup or binary log, with all its files',
    );
  if (manifest.encryption !== undefined && keyFile === undefined)
    throw new OperatorError(
      'usage',
      `${id} is encrypted`,
      'put the value of "backup-encryption" into a file, and name it: --key-file FILE',
    );
  const secret = keyFile === undefined ? undefined : await keyIn(keyFile);
  if (manifest.encryption !== undefined && (await findKey(manifest.encryption, id, { secret })) === undefined)
    throw new OperatorError(
      'refused',
      `${id} was encrypted with another key than that in ${keyFile}`,
      'put the value that "backup-encryption" had then into that file',
    );
  const flat = { ...store, get: (key: string, until: AbortSignal) => store.get(basename(key), until) };
  return openBackup({ store: flat, folder: '' }, manifest, { secret, zstd: await hostZstd(), signal });
};
