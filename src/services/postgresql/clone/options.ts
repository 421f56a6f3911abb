/** The option `clone` of PostgreSQL. Pure. */

import * as z from 'zod';
import { isLabel } from '../../../model/repository.ts';
import { cloneFields } from '../../common/clone-option.ts';
import { pathOption } from '../backup/options.ts';

export const cloneSchema = z.strictObject({
  ...cloneFields({
    of: "the origin's backup.name, which is by default the name of its service",
    isId: isLabel,
    exampleId: '20261224-020000F',
    endpoint: /^https:\/\/[\w.-]+(:[1-9]\d{0,4})?\/?$/,
  }),
  ca_file: pathOption("the authority that signed the certificate of the origin's S3 server").optional(),
});
