/** The server settings that `agent drill` needs to simulate a failover. Pure. */
import type { DrillSettings } from '../../model/drill.ts';
import type { Facts } from '../../model/facts.ts';
import type { ProfileInput } from '../profile.ts';
import { dialects } from './dialect/index.ts';
import type { Observed } from './observed.ts';
import { type MysqlOptions, tagsOf } from './options.ts';

export const drill = (
  input: ProfileInput<MysqlOptions>,
  _facts: Facts,
  { dialect }: Observed,
): DrillSettings => ({
  fencing: input.options.fencing,
  roleStore: input.config.roles.provider,
  lacks: (a, b) => dialects[dialect].errant(b, a),
  tags: tagsOf(input).length > 0,
  actions: input.options.actions.map(({ name, argv, user }) => ({
    name,
    argv,
    ...(user === undefined ? {} : { user }),
  })),
});
