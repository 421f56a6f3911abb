/**
 * From MariaDB 11.5 on, a Unicode character set without COLLATE means uca1400_ai_ci. An older replica ignores that in the binary log,
 * and so creates other tables than its primary. Their unique keys then stop its applier, and the replay on its backups.
 */
import { reloadAgent } from '../model/remedies.ts';

export const collationsVariable = 'character_set_collations';

export const keepsCollations = (
  settings: readonly { readonly name: string; readonly value: string | undefined }[],
): boolean =>
  settings.findLast(({ name }) => name.replace(/^loose_/, '') === collationsVariable)?.value === '';

export const changedCollations = {
  because:
    'new tables would get uca1400_ai_ci, but not on the old primary, and joins with older tables would fail',
  remedy: `on every host, add loose_${collationsVariable}: "" to the settings, and character_set_server and collation_server with their present values (then ${reloadAgent})`,
};
