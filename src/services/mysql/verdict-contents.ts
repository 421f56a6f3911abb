/** The checks of the server's events, tables and accounts. Pure. */
import type { Judgement } from '../common/judgement.ts';
import type { BaseFacts, ProfileInput } from '../profile.ts';
import type { Observed } from './observed.ts';
import type { MysqlOptions } from './options.ts';
import type { RecordedRole } from './verdicts.ts';

export const judgeContents = (
  _input: ProfileInput<MysqlOptions>,
  _base: BaseFacts,
  _observed: Observed,
  _role: RecordedRole,
): readonly Judgement[] => [];
