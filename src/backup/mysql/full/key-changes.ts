/**
 * Guards backups against changes of the secret. A dropped or misspelt key would turn encryption off silently. A key that is
 * replaced and not kept would leave backups that cannot be decrypted.
 */
import { OperatorError } from '../../../model/errors.ts';
import { findKey, type Keys } from '../codec/key.ts';
import type { CatalogEntry } from './catalog.ts';
import { belongsToIncarnation, type IncarnationId, type Manifest } from './manifest.ts';

/** Call before an unencrypted backup. Refuses if this incarnation's last backup was encrypted. */
export const refusePlain = (listing: readonly CatalogEntry[], incarnationId: IncarnationId): void => {
  const last = listing.findLast(
    ({ manifest }) => manifest !== undefined && belongsToIncarnation(manifest, incarnationId),
  );
  if (last?.manifest?.encryption === undefined) return;
  throw new OperatorError(
    'refused',
    `backup ${last.id} was encrypted, and now the secret has no key "backup-encryption"`,
    'put the key back into the secret, or turn encryption off: agent backup now --unencrypted',
  );
};

type Sealed = Pick<Manifest, 'id' | 'encryption'>;

/** Whether these keys do not open the backup, as when its key was replaced and not kept. Takes a tenth of a second for each key. */
export const isUndecryptable = async ({ id, encryption }: Sealed, keys: Keys): Promise<boolean> =>
  encryption === undefined
    ? keys.refusesPlain === true
    : keys.secret !== undefined && !(await findKey(encryption, id, keys));

/** Call before storing binary logs: they are useless if the backup before them cannot be decrypted. */
export const refuseUndecryptable = async (backup: Sealed, keys: Keys): Promise<void> => {
  if (!(await isUndecryptable(backup, keys))) return;
  const newBackup = 'make a new backup: agent backup now';
  throw new OperatorError(
    'refused',
    `backup ${backup.id}, the base for the binary logs, opens neither with "backup-encryption" of the secret nor with "backup-encryption-before"`,
    // If a former key is kept already, the logs stored since then may need it.
    keys.former === undefined
      ? `add the replaced key as "backup-encryption-before", or ${newBackup}`
      : newBackup,
  );
};
