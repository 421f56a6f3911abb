/** The stages that keep events and accounts in step with the server's role. Pure. */
import type { Facts } from '../../../model/facts.ts';
import type { DesiredStage } from '../../../model/want.ts';
import type { ProfileInput } from '../../profile.ts';
import type { Observed } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';

export const contentStages = (
  _input: ProfileInput<MysqlOptions>,
  _facts: Facts,
  _observed: Observed,
): readonly DesiredStage[] => [];
