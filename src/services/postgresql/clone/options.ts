/** The option `clone` of PostgreSQL. Pure. */
import * as z from 'zod';
import { parsed } from '../../../config/values.ts';
import { isLabel } from '../../../model/repository.ts';
import { plainPath, text } from '../../common/backup-options.ts';
import { cloneFields } from '../../common/clone-option.ts';

export const cloneSchema = z.strictObject({
  ...cloneFields({
    of: "the origin's backup.name, which is by default the name of its service",
    isId: isLabel,
    exampleId: '20261224-020000F',
    endpoint: /^https:\/\/[\w.-]+(:[1-9]\d{0,4})?\/?$/,
  }),
  ca_file: parsed(
    'text',
    {
      wanted: 'an absolute path without spaces',
      example: '/placeholder',
      description: "the authority that signed the certificate of the origin's S3 server",
    },
    text(plainPath),
  ).optional(),
});
