/** What the delayed replica's lag is measured by. Pure. */

import type { Reading } from '../../../model/reading.ts';
import { unionOf } from '../../../protocol/durability/testimony.ts';
import type { ServerState } from '../observed.ts';

/** For the checks of lag: what a delayed replica holds back on purpose counts as applied. */
export const withoutDelay = (server: Reading<ServerState>): Reading<ServerState> => {
  if (server.kind === 'unknown' || server.value.replication?.lagSeconds === undefined) return server;
  const { executed, replication } = server.value;
  const { lagSeconds = 0, delaySeconds = 0, retrieved } = replication;
  const beyond = { ...replication, lagSeconds: Math.max(0, lagSeconds - delaySeconds) };
  return {
    ...server,
    value: { ...server.value, executed: unionOf(executed, retrieved), replication: beyond },
  };
};
