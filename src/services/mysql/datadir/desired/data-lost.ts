/**
 * Stops an empty server whose group has lost its primary and all voters at once. No host is left to give it data, so an
 * operator must decide. The agent cannot: the record needs a majority of its voters, an instance that the cloud no longer
 * lists may still run, and a terminated instance's volume may have newer data than any backup. Pure.
 */

import type { Facts } from '../../../../model/facts.ts';
import { docPage } from '../../../../model/remedies.ts';
import { lastActivated } from '../../../../protocol/record/epochs.ts';
import { newestVoters } from '../../../../protocol/record/voters/listed.ts';
import { startOverRemedy } from '../../../../protocol/role/remaining-voters.ts';
import { isGivenUp, isTerminated } from '../../../../protocol/terms/voters.ts';
import { refuse } from '../../desired/steps.ts';
import type { MysqlOptions } from '../../options.ts';
import type { Beginning } from './scratch.ts';

/**
 * The refusal when all data is lost. Undefined while any host may still have data, according to the record and a complete
 * member list from the cloud.
 */
export const dataLost = (
  facts: Facts,
  { backup, clone }: Pick<MysqlOptions, 'backup' | 'clone'>,
): Beginning | undefined => {
  const { roles, members } = facts;
  if (roles.kind === 'unknown' || members.kind === 'unknown') return undefined;
  const primary = lastActivated(roles.value)?.holder.instance;
  const voters = newestVoters(roles.value)?.members.map(({ instance }) => instance) ?? [];
  if (primary === undefined || voters.length === 0) return undefined;
  const lost = [...new Set([primary, ...voters])].toSorted();
  const isThere = (instance: string): boolean =>
    members.value.members.some(({ id }) => id === instance) && !isGivenUp(facts, instance);
  // A non-voter that has data shows up by its server_id.
  const alive = roles.value.serverIds.some(({ holder }) => isThere(holder.instance));
  if (alive || !lost.every((instance) => isGivenUp(facts, instance))) return undefined;
  const forgotten = lost.filter((instance) => !isTerminated(facts, instance));
  const unproved =
    forgotten.length === 0
      ? ''
      : ` (the cloud no longer knows ${forgotten.join(', ')}: make sure that none is still running)`;
  const remedy =
    backup === undefined
      ? `${startOverRemedy}; it begins ${clone === undefined ? 'empty' : 'as a new clone'}`
      : 'begin again from the backups: agent rewind --to latest';
  return {
    kind: 'wait',
    wants: [
      refuse(
        `all data of this group is gone: its primary ${primary} and all its voters are terminated, ${lost.join(', ')}${unproved}`,
        `${remedy} (${docPage('mysql/backups')})`,
      ),
    ],
  };
};
