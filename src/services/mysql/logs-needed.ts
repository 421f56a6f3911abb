/** Who needs binary logs of this server. Pure. */
import { beganWithData, kinOf } from '../../failover/record/epochs.ts';
import { lastKnown } from '../../model/reading.ts';
import type { BaseFacts, ProfileInput } from '../profile.ts';
import { noCloneBecause } from './clones.ts';
import { givesCopies } from './copies.ts';
import { archive, backupOn, byHand, othersOf } from './lacking.ts';
import type { Observed } from './observed.ts';
import type { MysqlOptions } from './options.ts';

type Input = ProfileInput<MysqlOptions>;

export interface LogNeed {
  /** An instance, or what else people know it by. */
  readonly whom: string;
  readonly because: string;
  /** What helps once some of them are gone. */
  readonly remedy: string;
  /** It needs what was written from then on, ms since 1970; absent: all from the first transaction on. */
  readonly since?: number;
  /** This data is nowhere else yet: not even a full disk lets it go. */
  readonly only?: true;
}

/** With the first logs gone nobody could join any more. */
const byJoiners = (observed: Observed): readonly LogNeed[] => {
  if (givesCopies(observed)) return [];
  const mariadb =
    observed.hasCopyTool === true ? 'its server has no data yet' : 'the package mariadb-backup is missing';
  const because = observed.dialect === 'mysql' ? noCloneBecause(observed) : mariadb;
  return [
    {
      whom: 'new members',
      because: `this host can give them no copy: ${because}`,
      remedy: 'mend that, or they find no data',
    },
  ];
};

/** Their servers, and those of new hosts with the same agent, begin with the first transaction. Who is silent may have such an agent. */
const byOlderAgents = (
  { service, config }: Input,
  base: BaseFacts,
  { ownLogs }: Observed,
): readonly LogNeed[] => {
  const incarnation = lastKnown(base.members)?.value.incarnation ?? '';
  const kin = kinOf(base.peers, config.cluster.name, incarnation);
  const remedy = 'upgrade it before its server gets other data';
  return othersOf(base).flatMap((instance) => {
    const told = kin.find((status) => status.instance === instance)?.services[service];
    // Without the first log its silence tells nothing that anybody could mend.
    if (told === undefined ? ownLogs === 'cut' : 'givesCopies' in told) return [];
    const because =
      told === undefined
        ? 'it is silent, and may be of an earlier release, which takes no copies'
        : 'it is of an earlier release, which takes no copies';
    return [{ whom: `the agent of ${instance}`, because, remedy }];
  });
};

/** Until the record says that the others get copies of adopted data, they may begin blank and read all its logs. */
const byAdoption = ({ options }: Input, { roles }: BaseFacts): readonly LogNeed[] => {
  if (!options.adopt || beganWithData(lastKnown(roles)?.value)) return [];
  const because = 'adopted data is nowhere else yet';
  const remedy = 'remove options.adopt once they follow';
  return [{ whom: 'members that begin blank', because, remedy, only: true }];
};

const byLaggards = ({ lacking = {} }: Observed): readonly LogNeed[] =>
  Object.entries(lacking).map(([whom, since]) => {
    const written = `what was written since ${new Date(since).toISOString()}`;
    if (whom === byHand)
      return { whom, because: `it stores ${written}, the newest backup`, remedy: 'make a new backup', since };
    return whom === archive
      ? { whom, because: `${written} is not stored`, remedy: 'agent backup now begins anew', since }
      : {
          whom,
          because: since === 0 ? 'it was not seen following yet' : `it lacks ${written}`,
          remedy: whom.startsWith(backupOn)
            ? 'that host gets a copy instead'
            : 'agent rebuild on that host gives it a copy',
          since,
        };
  });

/** Everybody, also who has all by now: one that goes away needs what comes from then on. */
export const logNeeds = (input: Input, base: BaseFacts, observed: Observed): readonly LogNeed[] => [
  ...byAdoption(input, base),
  ...byJoiners(observed),
  ...byOlderAgents(input, base, observed),
  ...byLaggards(observed),
];
