/** The server settings that `agent drill` and `agent status` need to foresee a failover. Pure. */

import type { DrillSettings } from '../../../model/drill.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import { tagsOf } from '../../common/replication/follow-up-options.ts';
import { dialects } from '../dialect/index.ts';
import type { DialectName, Observed } from '../observed.ts';
import type { Input, MysqlOptions } from '../options.ts';
import { isByAgents } from './failover-option.ts';

/** The client's own default socket differs between distributions. */
const clientOf = (dialect: DialectName, { socket }: MysqlOptions): string =>
  `${dialect} -S ${/^[\w/.-]+$/.test(socket) ? socket : `'${socket.replaceAll("'", "'\\''")}'`} -e`;

export const drill = (input: Input, { roles }: Facts, { dialect }: Observed): DrillSettings => ({
  ...(input.options.durability && { durability: input.options.durability }),
  ...(isByAgents(input, lastKnown(roles)?.value) ? { byAgents: true } : {}),
  client: clientOf(dialect, input.options),
  server: { socket: input.options.socket, port: input.options.port, unit: dialects[dialect].unit },
  roleStore: input.config.roles.provider,
  lacks: (a, b) => dialects[dialect].errant(b, a),
  tags: tagsOf(input).length > 0,
  actions: input.options.actions.map(({ name, argv, user }) => ({
    name,
    argv,
    ...(user === undefined ? {} : { user }),
  })),
});
