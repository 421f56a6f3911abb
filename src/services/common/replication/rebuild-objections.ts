/** The reasons to refuse a rebuild that hold for any database (docs/operations.md). Pure. */

import { pauseInForce } from '../../../model/state.ts';
import type { Objection } from '../../../model/switchover.ts';
import { recoveryObjections } from '../../../protocol/arbiter/recoveries.ts';
import { nameOfVoter, quorumOf } from '../../../protocol/record/digest.ts';
import { activationOf, clusterStatuses } from '../../../protocol/record/epochs.ts';
import { clusterPause, describeClusterPause } from '../../../protocol/record/pause.ts';
import { newestVoters } from '../../../protocol/record/voters/listed.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import type { RebuildScope } from './rebuild-scope.ts';
import { reportedBy } from './rebuild-scope.ts';

const ifSo = (wrong: boolean, because: string, remedy: string): readonly Objection[] =>
  wrong ? [{ because, remedy }] : [];

const pauses = ({ facts }: RebuildScope): readonly Objection[] => {
  const pause = clusterPause(facts.roles, facts.at);
  return [
    ...ifSo(
      pauseInForce(facts.state.pause, facts.at) !== undefined,
      'the agent of this host is paused',
      'end the pause: agent resume',
    ),
    ...(pause === undefined
      ? []
      : [
          {
            because: `the cluster is ${describeClusterPause(pause)}`,
            remedy: 'end the pause: agent resume --cluster',
          },
        ]),
  ];
};

/** The primary is never rebuilt: it may have data that no other server has. */
const writes = ({ facts, self, top }: RebuildScope, isWritable: boolean): readonly Objection[] => {
  const remedy = 'make another host the primary first: agent switchover --yes';
  if (top.holder.instance === self.instance)
    return [{ because: `this host holds epoch ${top.epoch}: it is the primary`, remedy }];
  return ifSo(
    isWritable || facts.lease?.kind === 'held',
    'this server is writable, or about to be',
    'find out why, and try again once it is read-only: agent explain',
  );
};

/** A promotion, a switchover or a recovery may need this very server. */
const moving = (context: RebuildScope): readonly Objection[] => {
  const { facts, record, top, cluster, incarnation } = context;
  const peerStatuses = clusterStatuses(facts.peers, cluster, incarnation);
  const { acknowledged } = facts.state;
  const own = acknowledged?.incarnation === incarnation ? acknowledged.epoch : 0;
  const known = Math.max(own, top.epoch, ...peerStatuses.map((status) => status.acknowledged));
  const isFailing = [facts, ...peerStatuses].some((reported) => reported.failedSwitchover === top.epoch);
  return [
    ...ifSo(
      activationOf(record, top.epoch) === undefined || known > top.epoch,
      `epoch ${known} is not active yet: the primary is changing`,
      'wait until the epoch is active: agent failovers',
    ),
    ...ifSo(isFailing, 'a switchover has just failed, and is being undone', 'wait a minute'),
    ...ifSo(
      facts.promotion !== undefined,
      'an operator is promoting this server',
      'check the progress: agent failovers',
    ),
    ...recoveries(context),
  ];
};

/** A non-voter claims no epoch, even if a recovery names it. Its Orchestrator does not run until it is a voter. */
const isJoiner = ({
  record,
  self,
}: Pick<RebuildScope, 'record'> & { readonly self: { readonly instance: string } }): boolean =>
  newestVoters(record)?.members.every(({ instance }) => instance !== self.instance) === true;

/**
 * An Orchestrator that does not answer is no obstacle: the primary must be writable, and then no successor claims. A server that
 * repairs itself replicates from no server, so no recovery can name it.
 */
const recoveries = (context: RebuildScope): readonly Objection[] => {
  const { arbiter, rebuild } = context.facts;
  if (arbiter?.kind !== 'known' || (rebuild?.kind !== 'forget' && rebuild?.repairs === true)) return [];
  return recoveryObjections(context.record, arbiter.value);
};

/** The primary must be writable, or read-only only to give a copy, because all data comes from it in the end. */
const primaryIsWritable = (context: RebuildScope): readonly Objection[] => {
  const { top, primary, self } = context;
  if (primary.instance === self.instance) return [];
  const { server, readOnly, awaitsReplica } = reportedBy(context, primary.instance);
  return ifSo(
    server !== top.holder.server || (readOnly !== false && !awaitsReplica),
    `the primary ${nameOfVoter(primary)} is read-only or unreachable`,
    'run agent status on that host',
  );
};

/** A majority of the voters must have data while this server has none. With two voters, the other one must. */
const majority = (context: RebuildScope): readonly Objection[] => {
  const members = newestVoters(context.record)?.members ?? [];
  const others = members.filter(({ instance }) => instance !== context.self.instance);
  if (others.length === members.length) return [];
  const without = others.filter(({ instance }) => reportedBy(context, instance).blank !== false);
  const needed = Math.min(quorumOf(members.length), others.length);
  return ifSo(
    others.length - without.length < needed,
    `${needed} of the other voters must have data meanwhile, and ${without.map(nameOfVoter).join(', ')} has none or does not answer`,
    'wait until that voter replicates from the primary, or replace it: agent peers',
  );
};

/** A replica of this server would stall. And if two rebuilds start at once, neither knows which servers have data. */
const others = ({ facts, self, service, record }: RebuildScope): readonly Objection[] =>
  facts.peers.flatMap((peer) => {
    const name = nameOfVoter(peer);
    const { replicatesFrom, passive, rebuilds } = serverReport.anyAge(peer?.status, service);
    // Nothing rests on a read replica.
    if (passive !== undefined && isJoiner({ record, self: peer })) return [];
    return [
      ...ifSo(
        replicatesFrom === self.address,
        `${name} replicates from this server`,
        'wait until its agent repoints it to the primary: agent explain on that host shows why it has not',
      ),
      ...ifSo(
        rebuilds,
        `${name} is about to be rebuilt`,
        'rebuild one host at a time: try again when that host replicates from the primary',
      ),
    ];
  });

export const objectionsFrom = { pauses, writes, moving, primaryIsWritable, majority, others } as const;
