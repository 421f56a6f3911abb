/** The check `durability`: whether the primary commits as its epoch promises, and whether commits wait. Pure. */

import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { lastKnown } from '../../../model/reading.ts';
import { acknowledgersOf, type Reports } from '../../../operations/drill/acknowledgers.ts';
import { reasonsOf } from '../../../operations/drill/lossless.ts';
import { clusterStatuses, highestClaim } from '../../../protocol/record/epochs.ts';
import { type CheckVerdict, defineCheck } from '../../common/check-verdict.ts';
import { cancelledWarning } from '../../common/replication/cancelled-commits.ts';
import type { RecordedRole } from '../../common/replication/recorded-role.ts';
import type { Observed, SemiSyncState, ServerState } from '../observed.ts';
import type { Input } from '../options.ts';
import { clientsKillCommits } from './desired/lost-ack.ts';
import { isStalled } from './durability.ts';

const expecting = (expected: string) =>
  defineCheck('durability', 'write', expected, 'that a failover would find its witnesses: see agent status');

const reportsOf = ({ service, config }: Input, base: BaseFacts): Reports | undefined => {
  const record = lastKnown(base.roles)?.value;
  const top = record && highestClaim(record);
  const peerStatuses = clusterStatuses(
    base.peers,
    config.cluster.name,
    lastKnown(base.members)?.value.incarnation ?? '',
  );
  const statuses = new Map(peerStatuses.map((status) => [status.instance, status]));
  return record && top && { record, top, service, statuses, now: base.at.wall };
};

const ofLossless = (server: ServerState, reports: Reports, acks: number): CheckVerdict => {
  const say = expecting(`a commit waits for ${acks} of the replicas, and gets its answer`);
  const { semiSync, readOnly } = server;
  const { replicas, count, enough, soon } = acknowledgersOf(reports);
  const found = `${count} of ${replicas.length} replicas acknowledge`;
  const why = reasonsOf(replicas.filter(({ acknowledges }) => acknowledges !== true));
  if (readOnly)
    return enough === false
      ? say('fail', found, `it takes no commit until a replica has the data and acknowledges (${why})`)
      : say('unknown', 'read-only', 'it takes no commit');
  if (!server.semiSyncSource || !semiSync?.active || !semiSync.waitsForever || semiSync.acks < acks)
    return say(
      'fail',
      'commits do not wait, or the wait can time out',
      `epoch ${reports.top.epoch} is lossless, but rpl_semi_sync_* was changed: the agent restores the settings`,
    );
  if (isStalled(server))
    return say('fail', found, `a commit has waited for ${semiSync.waitingSeconds} s${why && ` (${why})`}`);
  if (enough === false) return say('fail', found, `commits wait (${why})`);
  // The server notices at once that a replica has left, but only after minutes that one is cut off.
  if (semiSync.replicas < acks)
    return say(
      soon && enough !== true ? 'unknown' : 'fail',
      `${semiSync.replicas} connected`,
      'commits wait',
    );
  if (enough === undefined) return say(soon ? 'unknown' : 'degraded', found, `commits may wait (${why})`);
  return say('pass', found, 'their agents say so');
};

const ofLossy = ({ semiSyncSource, semiSync }: ServerState): CheckVerdict => {
  const say = expecting('commits as configured');
  if (!semiSyncSource) return say('pass', 'async', 'a failover can lose the last commits');
  if (semiSync?.active !== false)
    return say('pass', 'semi-sync', 'it falls back after 10 s without a replica');
  return say(
    'degraded',
    'semi-sync has fallen back to async',
    'until a replica has caught up, a failover can lose the last commits',
  );
};

/** The count never falls while the server runs, and those commits are safe once a replica has them. So it fails nothing. */
const withUnacknowledged = (verdict: CheckVerdict, { unacknowledged }: SemiSyncState): CheckVerdict => ({
  ...verdict,
  found:
    unacknowledged === 0
      ? verdict.found
      : `${verdict.found}; unacknowledged commits since its start: ${unacknowledged}`,
  measure: {
    name: 'unacknowledged_commits',
    help: 'Commits since the start of this primary that it answered without the acknowledgement that it was to wait for.',
    value: unacknowledged,
  },
});

/** Checks only the primary. A replica's problems, or an unknown role, are left to the other checks. */
export const durabilityVerdict = (
  input: Input,
  base: BaseFacts,
  observed: Observed,
  role: RecordedRole,
): CheckVerdict => {
  const say = expecting('commits as configured');
  const reports = reportsOf(input, base);
  const { server } = observed;
  if (role.kind === 'unknown' || role.kind === 'undecided') return say('unknown', 'no role', role.because);
  if (server.kind === 'unknown') return say('unknown', 'not seen', server.because);
  if (role.kind === 'replica' || reports === undefined)
    return say('pass', 'a replica', `another server holds epoch ${role.epoch}`);
  const { lossless } = reports.top;
  const verdict =
    lossless === undefined ? ofLossy(server.value) : ofLossless(server.value, reports, lossless.acks);
  const { semiSync } = server.value;
  if (semiSync === undefined) return verdict;
  const isKilling = lossless !== undefined && clientsKillCommits(input.service, base, observed);
  const what = `since its start the primary has answered ${semiSync.unacknowledged} commits without a replica, as it does after KILL QUERY`;
  return { ...withUnacknowledged(verdict, semiSync), ...(isKilling && cancelledWarning(what)) };
};
