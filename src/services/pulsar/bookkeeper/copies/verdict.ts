/** The check `copies`. Pure. */

import { type Copies, describeWork, ledgersReport } from '../../../../cluster/reports/ledgers.ts';
import type { BaseFacts } from '../../../../engine/profile/profile.ts';
import { counted } from '../../../../lib/style.ts';
import { clusterPause, describeClusterPause } from '../../../../protocol/record/pause.ts';
import type { CheckVerdict } from '../../../common/check-verdict.ts';
import { definePulsarCheck } from '../../define-check.ts';
import { nameOfBookie } from '../holders.ts';
import type { Observed } from '../observed.ts';
import { restartHoldIn } from '../restart-hold.ts';
import { mostTopics } from './census.ts';
import type { Standing } from './standing.ts';
import { copiesOf, type LedgerView, ledgerViewOf, type Subject } from './view.ts';

const say = definePulsarCheck(
  'copies',
  'quorum',
  'no ledger lacks a copy, and autorecovery is running',
  'that each copy can be read',
);

export const lostMeasure = {
  name: 'ledgers_lost',
  help: 'Ledgers whose copies were all on hosts that are gone.',
};

/** The names of the bookies with these standings. */
type Named = (...standings: readonly Standing[]) => string;

const unreadable = ({ lost, unreachable, topics }: Copies, named: Named): CheckVerdict => {
  const shown = topics.slice(0, mostTopics - 1);
  const whose = `${shown.join(', ') || 'ledgers without a topic'}${topics.length > shown.length ? ' and more' : ''}`;
  if (lost > 0)
    return {
      ...say(
        'fail',
        `${counted(lost, 'ledger')} lost`,
        `readers stop in ${whose}: all copies were on ${named('gone') || 'decommissioned bookies'}`,
      ),
      remedy: 'agent ledgers # lists them, and says how to bring a kept volume back or to give them up',
    };
  return {
    ...say('fail', `${counted(unreachable, 'ledger')} unreachable`, `readers wait in ${whose}`),
    remedy: `bring the bookie of ${named('down')} back; do not terminate its host`,
  };
};

const nextStep = ({ leftMs }: Copies, named: Named, isListed: boolean): string => {
  if (leftMs !== undefined) return 'the copies are being made';
  if (isListed) return 'autorecovery has listed them for copying';
  if (named('gone') !== '')
    return 'they are copied once a new host is in service, or after lostBookieRecoveryDelay';
  return named('down') === ''
    ? 'the agent verifies them'
    : 'they are copied after lostBookieRecoveryDelay, unless the bookie comes back';
};

const verdictOf = (
  { registry }: LedgerView,
  copies: Copies | undefined,
  named: Named,
  offBecause: string | undefined,
): CheckVerdict => {
  if (copies !== undefined && copies.lost + copies.unreachable > 0) return unreadable(copies, named);
  const found = registry.underReplicated || copies?.short ? 'some do' : 'none';
  if (!registry.recovers)
    return say('degraded', `${found}, and autorecovery is off`, offBecause ?? 'autorecovery was turned off');
  if (!registry.hasAuditor)
    return say(
      'degraded',
      'no auditor',
      'lost copies would be neither detected nor restored: take autoRecoveryDaemonEnabled out of the settings of the bookies; if it is not there, restart one',
    );
  if (copies?.short) {
    const work = describeWork({ ...copies, ledgers: copies.short });
    return {
      ...say(
        'degraded',
        'copies are missing',
        `without ${named('gone', 'down', 'doubted') || 'a decommissioned bookie'}, ${work}`,
      ),
      remedy: `agent status --watch # take no other host away; ${nextStep(copies, named, registry.underReplicated)}`,
    };
  }
  if (registry.underReplicated)
    return say(
      'degraded',
      found,
      'autorecovery is restoring the copies; losing another bookie now may lose data',
    );
  return copies === undefined && named('gone', 'down', 'doubted') !== ''
    ? say('unknown', 'not counted', 'a bookie is missing or in doubt, and the ledgers are being counted')
    : say('pass', found, 'no ledger is on a missing bookie, and the auditor has listed none');
};

export const evaluateCopies = (subject: Subject, base: BaseFacts, observed: Observed): CheckVerdict => {
  const { service } = subject;
  const view = ledgerViewOf(subject, base, observed);
  if (view === undefined) return say('unknown', 'not told', 'see the check zookeeper');
  // A command does not run for as long as the census of a large cluster takes.
  const reported =
    observed.count === undefined
      ? base.peers.flatMap(({ status }) => ledgersReport.fresh(status, service).copies ?? [])
      : [];
  const copies = copiesOf(service, base, view) ?? reported[0];
  const named: Named = (...standings) =>
    view.registry.known
      .filter((id) => standings.includes(view.standingOf(id)))
      .map((id) => nameOfBookie(service, base, id))
      .join(', ');
  const pause = clusterPause(base.roles, base.at);
  const hold = restartHoldIn(observed.zookeeper.nodes);
  const restart =
    hold && `the agents turn it on when ${nameOfBookie(service, base, hold.bookie)} has restarted`;
  return {
    ...(hold && !pause && { remedy: 'agent status --watch' }),
    ...verdictOf(view, copies, named, pause ? describeClusterPause(pause) : restart),
    ...(copies && { measure: { ...lostMeasure, value: copies.lost } }),
  };
};
