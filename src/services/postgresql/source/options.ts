/** The option `source`: the outside server that a standby cluster follows. */
import * as z from 'zod';
import { sourceFields } from '../../common/source-option.ts';

export const sourceSchema = z.strictObject({
  ...sourceFields(5432),
  backups: z.unknown().optional().describe('refused: PostgreSQL copies from the source itself'),
  replication: z
    .enum(['logical', 'physical'])
    .default('logical')
    .describe('logical: to move in, or to a later version; physical: a standby in another region'),
});

export type SourceOptions = z.output<typeof sourceSchema>;
