/** Whether the other replicas can do without this one while it is rebuilt: for the newest rows, and to acknowledge. Pure. */

import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Voter } from '../../../model/roles.ts';
import type { Objection } from '../../../model/switchover.ts';
import { maxLagSeconds } from '../../../model/verdict.ts';
import { nameOfVoter } from '../../../protocol/record/digest.ts';
import { acknowledgersOf, otherReplicas, reportedBy } from '../../common/replication/rebuild-scope.ts';
import { haltOf } from '../replication/desired/broken.ts';
import type { RebuildContext } from './rebuild-context.ts';
import { donorReportOf } from './report.ts';

/** Whether replication is broken or stands still on all replicas. Waiting will not help then, so one of them has to be rebuilt first. */
const allAreBroken = (context: RebuildContext): boolean => {
  const server = lastKnown(context.observed.server)?.value;
  const others = otherReplicas(context);
  const isBroken = ({ instance }: Voter): boolean => {
    const { halted, standstill } = donorReportOf(peerStatus(context.facts, instance), context.service);
    return halted === 'broken' || standstill !== undefined;
  };
  const applies = (voter: Voter): boolean =>
    !isBroken(voter) && reportedBy(context, voter.instance).lagSeconds !== undefined;
  return (
    server !== undefined &&
    (haltOf(server).halted === 'broken' || server.replication?.standstill !== undefined) &&
    others.some(isBroken) &&
    !others.some(applies)
  );
};

/**
 * While the other replicas lag, acknowledged commits may exist only here and on the primary. If the primary were lost during
 * the copy, a lagging replica would take over without them. With two voters there is no such replica.
 */
const receiver = (context: RebuildContext): readonly Objection[] => {
  const { observed, primary } = context;
  const io = lastKnown(observed.server)?.value.replication?.io ?? 'stopped';
  const others = otherReplicas(context);
  const isClose = ({ instance }: Voter): boolean => {
    const { replicatesFrom, lagSeconds = Number.POSITIVE_INFINITY } = reportedBy(context, instance);
    return replicatesFrom === primary.address && lagSeconds <= maxLagSeconds;
  };
  if (io === 'stopped' || others.length === 0 || others.some(isClose) || allAreBroken(context)) return [];
  return [
    {
      because: `this server receives what ${nameOfVoter(primary)} writes, and no other replica is caught up: the newest rows may be on no other replica`,
      remedy: `fix another replica first, or wait until it has caught up: agent status on ${others.map(nameOfVoter).join(' or ')}`,
    },
  ];
};

const goAsync =
  'set durability: async and run systemctl reload --no-block hostkeel on every host, rebuild, and set it back: meanwhile a failover can lose commits';

/** Where commits wait already, a rebuild may be what ends that, unless it needs a copy of the primary. */
const acknowledgements = (context: RebuildContext): readonly Objection[] => {
  const { observed, seed, primary } = context;
  const { acknowledging } = acknowledgersOf(context);
  if (acknowledging === undefined || acknowledging.others.length >= acknowledging.needed) return [];
  const { replication, semiSync } = lastKnown(observed.server)?.value ?? {};
  if (replication?.io === 'running' && semiSync?.acknowledges === true) {
    const silent = otherReplicas(context).filter((voter) => !acknowledging.others.includes(voter));
    const fixOther = `fix another replica first: agent status on ${silent.map(nameOfVoter).join(' or ')}`;
    return [
      {
        because: `without this server, too few replicas would acknowledge: every commit on ${nameOfVoter(primary)} would wait`,
        remedy: silent.length > 0 ? fixOther : goAsync,
      },
    ];
  }
  if (reportedBy(context, primary.instance).awaitsReplica) return [];
  // While commits wait, MariaDB does not even say what its binary logs hold.
  if (seed.kind === 'blank' || (seed.kind === 'copy' && seed.from.instance !== primary.instance)) return [];
  const because = `too few replicas acknowledge the commits of ${nameOfVoter(primary)}, so a copy of it would never finish`;
  return [{ because, remedy: goAsync }];
};

export const replicaObjections = (context: RebuildContext): readonly Objection[] => [
  ...receiver(context),
  ...acknowledgements(context),
];
