/** Lists who needs this server's binary logs, and from when on. Pure. */

import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { lastKnown } from '../../../model/reading.ts';
import { beganWithData } from '../../../protocol/record/epochs.ts';
import { noCloneBecause } from '../datadir/clones.ts';
import { givesCopies } from '../datadir/copies.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { archive, backupOn, byHand } from './lacking.ts';

export interface LogNeed {
  /** An instance id, or another name for messages. */
  readonly whom: string;
  readonly because: string;
  /** What to do once some of the needed logs are purged. */
  readonly remedy: string;
  /** Logs are needed from this time on, in Unix ms. Absent: all logs, from the first transaction. */
  readonly since?: number;
  /** The data exists nowhere else yet, so its logs are not purged even on a full disk. */
  readonly only?: true;
}

/** A host that cannot give copies needs all its logs: without the first ones, no new member could join. */
const byJoiners = (observed: Observed): readonly LogNeed[] => {
  if (givesCopies(observed)) return [];
  const mariadb =
    observed.hasCopyTool === true ? 'its server has no data yet' : 'the package mariadb-backup is missing';
  const because = observed.dialect === 'mysql' ? noCloneBecause(observed) : mariadb;
  return [
    {
      whom: 'new members',
      because: `this host cannot provide a copy: ${because}`,
      remedy: 'fix that, or new members cannot get the data',
    },
  ];
};

/** Until the record says that members get copies of adopted data, they may start blank and read all of its logs. */
const byAdoption = ({ options }: Input, { roles }: BaseFacts): readonly LogNeed[] => {
  if (!options.adopt || beganWithData(lastKnown(roles)?.value)) return [];
  const because = 'the adopted data exists only on this host';
  const remedy = 'remove options.adopt once all members replicate';
  return [{ whom: 'members that start without data', because, remedy, only: true }];
};

const byLaggards = ({ lacking = {} }: Observed): readonly LogNeed[] =>
  Object.entries(lacking).map(([whom, since]) => {
    const written = `what was written since ${new Date(since).toISOString()}`;
    const remedy = 'make a new backup: agent backup now';
    if (whom === byHand)
      return {
        whom,
        because: `it may still have to archive ${written}, when the newest backup began`,
        remedy,
        since,
      };
    if (whom === archive) return { whom, because: `the archive lacks ${written}`, remedy, since };
    return {
      whom,
      because: since === 0 ? 'it has not been seen replicating yet' : `it lacks ${written}`,
      remedy: whom.startsWith(backupOn)
        ? 'that host gets a copy instead'
        : 'agent rebuild on that host gives it a copy',
      since,
    };
  });

/**
 * Lists all needs for this server's binary logs. Includes members that are up to date: one that goes away needs the logs
 * from then on.
 */
export const logNeeds = (input: Input, base: BaseFacts, observed: Observed): readonly LogNeed[] => [
  ...byAdoption(input, base),
  ...byJoiners(observed),
  ...byLaggards(observed),
];
