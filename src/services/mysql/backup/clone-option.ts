/** The option `clone` of MySQL and MariaDB. Pure. */
import * as z from 'zod';
import { isBackupId } from '../../../model/backup.ts';
import { cloneFields } from '../../common/clone-option.ts';

export const cloneSchema = z.strictObject({
  ...cloneFields({
    of: "the origin's cluster.name",
    isId: isBackupId,
    exampleId: '20261224-023000-3fa9c2d1',
    endpoint: /^https?:\/\/[\w.[\]:-]+\/?$/,
  }),
  accept_unencrypted: z
    .boolean()
    .optional()
    .describe("use the origin's unencrypted backups and logs although the secret has its key"),
});

export type CloneOption = z.output<typeof cloneSchema>;
