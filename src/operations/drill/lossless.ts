/** What a lossless epoch adds to a drill: a successor needs witnesses, and a primary needs replicas that acknowledge. Pure. */

import type { Block } from '../../model/drill.ts';
import { lastKnown } from '../../model/reading.ts';
import { noAction } from '../../model/remedies.ts';
import type { Voter } from '../../model/roles.ts';
import { nameOfVoter } from '../../protocol/record/digest.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { publishedOf, type SwitchoverSnapshot } from '../switchover/snapshot.ts';
import {
  type Acknowledger,
  acknowledgersOf,
  countWitnesses,
  type Reports,
  unableReplicas,
} from './acknowledgers.ts';

const reportsOf = ({ facts, top, service, statuses }: SwitchoverSnapshot): Reports | undefined => {
  const record = lastKnown(facts.roles)?.value;
  return record && top.lossless && { record, top, service, statuses, now: facts.at.wall };
};

const instancesOf = (replicas: readonly Acknowledger[]): readonly string[] =>
  replicas.map(({ voter }) => voter.instance);

const namesOf = (replicas: readonly Acknowledger[]): string =>
  replicas.map(({ voter }) => nameOfVoter(voter)).join(', ');

const remedyOf = ([first]: readonly Acknowledger[]): string =>
  first === undefined ? noAction : `on ${first.voter.instance}: ${first.remedy}`;

/** Each replica with its reason. */
export const reasonsOf = (replicas: readonly Acknowledger[]): string =>
  replicas.map(({ voter, because }) => `${nameOfVoter(voter)}: ${because}`).join('; ');

/** `doubt`: why the outcome is not known. */
export interface Unproved {
  readonly blocks: readonly Block[];
  readonly doubt?: Block;
}

/**
 * Finds replicas that acknowledge but cannot apply. A commit that only such replicas have received is on no server from which a
 * successor could fetch it.
 */
const unapplied = (reports: Reports): Pick<Unproved, 'doubt'> => {
  const { statuses, service, top } = reports;
  const broken = acknowledgersOf(reports).replicas.filter(
    ({ voter, acknowledges }) =>
      acknowledges && serverReport.anyAge(statuses.get(voter.instance), service).halted === 'broken',
  );
  if (broken.length < (top.lossless?.acks ?? 1)) return {};
  const because = `${namesOf(broken)} cannot apply the commits that it acknowledges, and no replica is promoted without them`;
  return { doubt: { because, remedy: remedyOf(broken), part: 'servers', instances: instancesOf(broken) } };
};

/** Finds that a successor would be left with too few replicas that could acknowledge its commits. */
const wouldStall = (reports: Reports): readonly Block[] => {
  const { replicas } = acknowledgersOf(reports);
  const isPassive = ({ voter }: Acknowledger): boolean =>
    publishedOf(reports, voter.instance).passive !== undefined;
  const idle = unableReplicas(reports);
  if (idle.length === 0 || replicas.length - idle.length > (reports.top.lossless?.acks ?? 1)) return [];
  const because = `a successor's commits would wait, because too few replicas would acknowledge them (${reasonsOf(idle)})`;
  const remedy = remedyOf(idle.toSorted((a, b) => Number(isPassive(a)) - Number(isPassive(b))));
  return [
    {
      because,
      remedy,
      part: 'servers',
      instances: instancesOf(idle),
      ...(!idle.every(isPassive) && { witnesses: true }),
    },
  ];
};

/** Whether a successor could be proved to have every acknowledged commit (the successor rule in docs/internals/protocol.md). */
export const withoutWitnesses = (snapshot: SwitchoverSnapshot): Unproved => {
  const reports = reportsOf(snapshot);
  if (reports === undefined) return { blocks: [] };
  const { missing, enough } = countWitnesses(reports);
  if (enough === true) return { blocks: wouldStall(reports), ...unapplied(reports) };
  const names = namesOf(missing);
  const about = { part: 'servers', instances: instancesOf(missing), witnesses: true } as const;
  if (enough === undefined) {
    const because = `${names} ${missing.length === 1 ? 'is not a witness' : 'are not witnesses'} of all acknowledged commits yet`;
    return {
      blocks: [],
      doubt: { because, remedy: 'agent status --watch # it takes seconds', ...about },
    };
  }
  const because = `no replica would be promoted, because none could be proved to have all acknowledged commits (${reasonsOf(missing)})`;
  return { blocks: [{ because, remedy: remedyOf(missing), ...about }] };
};

/** Whether commits would wait after the loss of a replica. */
export const withoutAcknowledgers = (snapshot: SwitchoverSnapshot, lost: Voter): readonly Block[] => {
  const reports = reportsOf(snapshot);
  if (reports === undefined) return [];
  const left = acknowledgersOf(reports).replicas.filter(({ voter }) => voter.instance !== lost.instance);
  const idle = left.filter(({ acknowledges, soon }) => acknowledges !== true && !soon);
  if (left.length - idle.length >= (snapshot.top.lossless?.acks ?? 1)) return [];
  const why = idle.length === 0 ? '' : ` (${reasonsOf(idle)})`;
  return [
    {
      because: `commits would wait: too few replicas would be left that acknowledge them${why}`,
      remedy: idle.length === 0 ? 'add hosts to the group' : remedyOf(idle),
      part: 'servers',
      instances: instancesOf(idle),
    },
  ];
};
