/** The option `source`: the outside server that a standby cluster follows. */
import * as z from 'zod';
import { sourceFields } from '../../common/source-option.ts';

export const sourceSchema = z.strictObject(sourceFields(3306));

export type SourceOptions = z.output<typeof sourceSchema>;

interface Options {
  readonly source?: SourceOptions | undefined;
  readonly durability?: string | undefined;
}

export const sourceProblems = ({ source, durability }: Options): readonly string[] =>
  source !== undefined && durability === 'semi-sync'
    ? ["durability: with semi-sync, a server would acknowledge the source's commits: use lossless or async"]
    : [];
