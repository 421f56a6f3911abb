/**
 * Decides what Orchestrator's recoveries mean while no agent reaches the role store, and so none can lead to an epoch (the
 * store-outage rule in docs/internals/protocol.md). Pure.
 */

import { lastKnown } from '../../model/reading.ts';
import type { RoleRecord, VotersEntry } from '../../model/roles.ts';
import { quorumOf } from '../record/digest.ts';
import { newestVoters } from '../record/voters/listed.ts';
import { freshServer, type ServerReport } from '../terms/server-report.ts';
import type { RoleInput } from '../terms/types.ts';
import { isGivenUp, peerOf } from '../terms/voters.ts';
import { isLongReadOnly, objectionMs } from './objections.ts';
import { isRunning } from './recoveries.ts';
import { rulesOutTakeovers } from './right.ts';
import { chainedTo } from './takeovers.ts';

type Seen = Pick<RoleInput, 'at' | 'roles' | 'peers' | 'service'>;

/** What this agent reports. */
export const noStoreOf = ({ at, roles }: Pick<Seen, 'at' | 'roles'>): ServerReport['noStore'] => {
  if (roles.kind === 'known') return undefined;
  return at.mono - (roles.since ?? at.mono) >= objectionMs ? 'lasting' : 'brief';
};

/** Whether every voter that answers lacks the store, and they are a majority. */
export const isStoreOut = (seen: Seen, self: string, least: 'brief' | 'lasting' = 'brief'): boolean => {
  const record = lastKnown(seen.roles)?.value;
  const voters = (record && newestVoters(record)?.members) ?? [];
  const reported = voters.flatMap(({ instance }) => {
    if (instance === self) return [noStoreOf(seen)];
    return peerOf(seen, instance)?.status === undefined ? [] : [freshServer(seen, instance).noStore];
  });
  return (
    reported.length >= quorumOf(voters.length) && reported.every((one) => one === least || one === 'lasting')
  );
};

/**
 * Whether the holder may be reactivated against Orchestrator's objection. By then the hook has been aborting recoveries for
 * `objectionMs`, so only a takeover that had passed it can have made another server writable.
 */
export const outlastsArbiter = (input: RoleInput, record: RoleRecord, entry: VotersEntry): boolean => {
  const { at, local, self, arbiter } = input;
  const isDue = local.closedSince !== undefined && at.mono - local.closedSince >= objectionMs;
  if (!isDue || !isStoreOut(input, self.instance, 'lasting')) return false;
  const readOnly = entry.members
    .filter(({ instance }) => instance !== self.instance && !isGivenUp(input, instance))
    .map(({ instance }) => freshServer(input, instance).readOnly);
  if (readOnly.includes(false)) return false;
  if (rulesOutTakeovers(input, record)) return true;
  const mayRun = arbiter?.kind !== 'known' || arbiter.value.recoveries.some(isRunning);
  const isInDoubt = readOnly.includes(undefined) || (mayRun && chainedTo(input, record).length > 0);
  return !isInDoubt || isLongReadOnly(input);
};
