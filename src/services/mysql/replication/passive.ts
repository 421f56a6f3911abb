/** Decides whether this server is passive: it replicates, but acknowledges only as a stand-in and is promoted only by an operator. Pure. */

import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { whyOutdated } from '../../../operations/upgrade/order.ts';
import { isReader } from '../../../protocol/record/readers.ts';
import type { ServerState } from '../observed.ts';
import type { Input } from '../options.ts';

/** The reason, for people; undefined if it is not passive. A passive voter keeps its vote, and remains a witness. */
export const whyPassive = (
  { config, service }: Input,
  facts: BaseFacts,
  server: ServerState | undefined,
): string | undefined =>
  isReader(config, facts) ? 'it is a read replica' : server && whyOutdated(facts, service, server.version);

export const publishPassive = (...given: Parameters<typeof whyPassive>): { readonly passive?: string } => {
  const passive = whyPassive(...given);
  return passive === undefined ? {} : { passive };
};
