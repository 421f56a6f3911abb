/**
 * Decides whether a cluster that never had a primary begins from a backup (`backup.begin`). The first voter that is not
 * terminated fetches it. The others stay empty until there is a primary, and then get copies, because the primary's binary
 * logs do not reach back to the first transaction. Pure.
 */

import { isCloneBegin } from '../../../../model/backup.ts';
import type { Facts } from '../../../../model/facts.ts';
import { peerStatus } from '../../../../model/peer.ts';
import { lastKnown } from '../../../../model/reading.ts';
import { docPage } from '../../../../model/remedies.ts';
import type { Published } from '../../../../model/report.ts';
import type { Voter } from '../../../../model/roles.ts';
import { sourceBegin } from '../../../../model/source.ts';
import type { Want } from '../../../../model/want.ts';
import { nameOfVoter } from '../../../../protocol/record/digest.ts';
import { activeEpoch } from '../../../../protocol/record/epochs.ts';
import type { VotersDecision } from '../../../../protocol/record/voters/listed.ts';
import { decideVoters } from '../../../../protocol/record/voters/voters.ts';
import { majorityLost, remainingVoters, whyOff } from '../../../../protocol/role/remaining-voters.ts';
import type { ServerReport } from '../../../../protocol/terms/server-report.ts';
import { serverReport } from '../../../../protocol/terms/server-report.ts';
import { beginOfClone } from '../../../common/clone-option.ts';
import { beginOfRewind } from '../../../common/replication/rewind.ts';
import { create, refuse, waitFor } from '../../desired/steps.ts';
import type { Observed } from '../../observed.ts';
import type { Input } from '../../options.ts';
import { isFetched } from '../marker.ts';
import { describeCopy, failuresOf } from './copy.ts';
import { foreignEntries } from './foreign.ts';
import type { Beginning } from './scratch.ts';

const waiting = (...wants: readonly Want[]): Beginning => ({ kind: 'wait', wants });

const waitBecause = (until: string, whom: readonly string[], because: string): Beginning =>
  waiting(waitFor('barrier', until, whom, because));

/** The backup that this incarnation starts from: that of the rewind which created it, else the source, the origin or `backup.begin`. */
export const beginOf = ({ options }: Pick<Input, 'options'>, facts: Facts): string | undefined =>
  beginOfRewind(facts) ??
  (options.source && sourceBegin) ??
  (options.clone && beginOfClone(options.clone, options.backup?.begin)) ??
  options.backup?.begin;

/** The data directory is empty, and stays so until the cluster has a primary or a backup is restored here. */
export const awaitsData = (input: Pick<Input, 'options'>, facts: Facts, { datadir }: Observed): boolean => {
  if (beginOf(input, facts) === undefined || datadir.kind === 'unknown') return false;
  const { marker, init } = datadir.value;
  const isUntouched =
    init.kind === 'absent' || isFetched(init) || (init.kind === 'ok' && init.value.phase === 'aside');
  return marker.kind === 'absent' && isUntouched && foreignEntries(datadir.value).length === 0;
};

/** Publishes that this host takes part although no server answers here, and how far its restore has come. */
export const publishBeginning = (
  input: Pick<Input, 'options' | 'service'>,
  observed: Observed,
  facts: Facts,
): Published => {
  if (!awaitsData(input, facts, observed)) return {};
  const init = lastKnown(observed.datadir)?.value.init;
  const isRestoring = init?.kind === 'ok' && init.value.restored !== undefined;
  const progress = isRestoring && observed.copy?.kind === 'known' ? observed.copy.value.progress : undefined;
  if (progress !== undefined)
    return serverReport.write({ awaitsData: true, restoring: describeCopy(progress) });
  // Between two attempts.
  const { count, because } = failuresOf(facts, input.service);
  return serverReport.write({
    awaitsData: true,
    restoring: count === 0 ? undefined : `${because}; it is tried again`,
  });
};

const withoutList = (
  stage: string,
  voters: Exclude<VotersDecision, { readonly kind: 'agreed' }>,
): Beginning => {
  if (voters.kind === 'refuse') return waiting(voters);
  if (voters.kind === 'wait') return waitBecause(voters.until, voters.for, voters.because);
  const { key, value, because } = voters;
  return waiting(
    create(stage, { key, value }, because),
    waitFor('local', `${key} is read back`, ['the role store'], 'another host may have been first'),
  );
};

const restoresHere = (which: string, others: readonly Voter[], reportOf: (voter: Voter) => ServerReport) => {
  const option = which === sourceBegin ? 'source' : isCloneBegin(which) ? 'clone' : 'backup.begin';
  const reason = `${option} is ${option === 'backup.begin' ? which : 'set'}`;
  // A voter that has not answered may have data, or be about to create an empty server.
  const unanswered = others.filter((voter) => {
    const { awaitsData: awaits, server } = reportOf(voter);
    return !awaits && server === undefined;
  });
  if (unanswered.length > 0)
    return waitBecause(
      'all voters have answered',
      unanswered.map(nameOfVoter),
      'whether they have data is not known',
    );
  const served = others.filter((voter) => reportOf(voter).server !== undefined);
  if (served.length === 0) {
    const because = `no server of this cluster has data, and ${reason}`;
    return { kind: 'restore', which, because } as const;
  }
  const names = served.map(nameOfVoter);
  if (served.some((voter) => reportOf(voter).blank !== true))
    return waitBecause('the cluster has a primary', names, 'there is a server with data already');
  return waiting(
    refuse(
      `${reason}, and ${names.join(', ')} began with an empty server`,
      `set ${option} on all hosts and empty the data directories of those servers (${docPage('mysql/backups')}); or leave it out for a cluster without data`,
    ),
  );
};

/** Whether this host restores the first backup or waits. Undefined if the data directory is filled as in any other cluster. */
export const beginningOf = (input: Input, facts: Facts, observed: Observed): Beginning | undefined => {
  const { service, config } = input;
  const which = beginOf(input, facts);
  if (which === undefined || !awaitsData(input, facts, observed)) return undefined;
  if (activeEpoch(facts) !== undefined) return undefined;
  if (facts.roles.kind === 'unknown')
    return waitBecause('the role store is read', ['the role store'], facts.roles.because);
  const voters = decideVoters(facts, config);
  if (voters.kind !== 'agreed') return withoutList(service, voters);
  const lost = majorityLost(facts, voters.entry.members);
  if (lost !== undefined) return waiting(lost);
  const self = lastKnown(facts.identity)?.value.instance;
  const present = remainingVoters(facts, voters.entry.members);
  const off = present.find((voter) => whyOff(facts, voter) !== undefined);
  if (off !== undefined)
    return waitBecause('all voters have answered', [nameOfVoter(off)], whyOff(facts, off) ?? '');
  const first = present.toSorted((a, b) => (a.instance < b.instance ? -1 : 1))[0];
  const reportOf = ({ instance }: Voter) => serverReport.anyAge(peerStatus(facts, instance), service);
  if (first === undefined || first.instance === self)
    return restoresHere(
      which,
      present.filter(({ instance }) => instance !== self),
      reportOf,
    );
  const { restoring } = reportOf(first);
  const [what, how] =
    which === sourceBegin
      ? ["its source's data", 'copies the source']
      : ['its backup', 'restores the backup'];
  const because = restoring ?? `that host ${how} first`;
  return waitBecause(`the cluster begins with ${what}, and has a primary`, [nameOfVoter(first)], because);
};
