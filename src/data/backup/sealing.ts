/**
 * What a change of the secret does to backups: a key that is dropped or misspelt ends encryption silently, and one that is replaced
 * and not kept leaves backups that nobody can open.
 */
import { OperatorError } from '../../model/errors.ts';
import { findKey, type Keys } from '../codec/key.ts';
import { isOfLife, type Life, type Manifest } from './manifest.ts';
import type { Shelved } from './shelf.ts';

/** For a backup without a key. */
export const refusePlain = (shelved: readonly Shelved[], life: Life): void => {
  const last = shelved.findLast(({ manifest }) => manifest !== undefined && isOfLife(manifest, life));
  if (last?.manifest?.encryption === undefined) return;
  throw new OperatorError(
    'refused',
    `backup ${last.id} was encrypted, and now the secret has no key "backup-encryption"`,
    'put it back there, or end encryption for good: agent backup now --unencrypted',
  );
};

type Sealed = Pick<Manifest, 'id' | 'encryption'>;

/** Whether the key that it was made with was replaced since, and not kept. Costs a tenth of a second for each key. */
export const isShut = async ({ id, encryption }: Sealed, keys: Keys): Promise<boolean> =>
  encryption !== undefined && keys.secret !== undefined && !(await findKey(encryption, id, keys));

/** For binary logs, which are of no use without the backup before them. */
export const refuseShut = async (backup: Sealed, keys: Keys): Promise<void> => {
  if (!(await isShut(backup, keys))) return;
  const anew = 'make a new backup: agent backup now';
  throw new OperatorError(
    'refused',
    `backup ${backup.id}, which binary logs go on from, opens neither with "backup-encryption" of the secret nor with "backup-encryption-before"`,
    // Where another one is kept already, the logs since then may need that.
    keys.former === undefined ? `add the replaced key as "backup-encryption-before", or ${anew}` : anew,
  );
};
