/** What a clone remembers of its beginning. */
import * as z from 'zod';

const disabledSchema = z.object({
  /** In the plural, such as `events`. */
  what: z.string(),
  count: z.number(),
  /** The first few. */
  names: z.array(z.string()).readonly(),
  /** How to turn one on. */
  remedy: z.string(),
});

export type Disabled = z.output<typeof disabledSchema>;

/** It is stored in the data, so it reaches replicas and backups, and outlasts the option. */
export const cloneRecordSchema = z.object({
  of: z.string(),
  from: z.string(),
  backup: z.string(),
  /** The data is the origin's at this moment, in ISO 8601. */
  at: z.string(),
  /** The origin's archive has later logs, behind a gap. */
  cut: z.boolean().optional(),
  recovery: z.boolean().optional(),
  /** The file that has run. */
  task: z.string().optional(),
  disabled: z.array(disabledSchema).readonly(),
});

export type CloneRecord = z.output<typeof cloneRecordSchema>;
