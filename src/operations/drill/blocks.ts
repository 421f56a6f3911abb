/** Finds the current problems that would keep any successor from becoming writable. Pure. */

import { raftReport } from '../../cluster/reports/raft.ts';
import type { Block, DrillSettings } from '../../model/drill.ts';
import type { Election } from '../../model/election.ts';
import { lastKnown } from '../../model/reading.ts';
import { enableRecoveries, endDowntime, restoreAccess } from '../../model/remedies.ts';
import type { Voter } from '../../model/roles.ts';
import type { Objection } from '../../model/switchover.ts';
import { nameOfVoter, quorumOf } from '../../protocol/record/digest.ts';
import { clusterPause } from '../../protocol/record/pause.ts';
import { notLosslessYet } from '../../protocol/succession/election/outage.ts';
import { moving } from '../switchover/decide.ts';
import { publishedOf, type SwitchoverSnapshot, seenAt } from '../switchover/snapshot.ts';
import type { DrillInput } from './case.ts';
import type { DrillSnapshot } from './world.ts';

/** Orchestrator's raft needs its own majority. A node is counted out only if its agent reports it outside the quorum. */
const withoutRaft = (
  { statuses, list }: SwitchoverSnapshot,
  answering: readonly Voter[],
): readonly Block[] => {
  const isOut = ({ instance }: Voter): boolean =>
    raftReport
      .ofEach(statuses.get(instance)?.services)
      .some(({ raft }) => raft !== undefined && raft.quorum !== true);
  const out = answering.filter(isOut);
  const needed = quorumOf(list.members.length);
  if (out.length === 0 || answering.length - out.length >= needed) return [];
  const names = out.map(nameOfVoter).join(', ');
  return [
    {
      because: `Orchestrator would be left without a quorum: it is outside the quorum on ${names}`,
      remedy: 'systemctl restart orchestrator # on those hosts',
      part: 'raft',
      instances: out.map(({ instance }) => instance),
    },
  ];
};

/** Each agent that answers must take part in an election. */
const withoutBallots = (
  { statuses, service }: SwitchoverSnapshot,
  answering: readonly Voter[],
): readonly Block[] => {
  const out = answering.filter(({ instance }) => {
    const { server, elects } = publishedOf({ statuses, service }, instance);
    return server !== undefined && elects === undefined;
  });
  return out.map((voter) => ({
    because: `the agent of ${nameOfVoter(voter)} takes no part in elections`,
    remedy: 'upgrade that agent, and give mysql there the same option failover as on the other hosts',
    part: 'agents',
    instances: [voter.instance],
  }));
};

/** `first`: why one of the replicas is excluded. One candidate is enough. */
export const noCandidate = ({ list, writer, byAgents }: SwitchoverSnapshot, first?: Objection): Block => ({
  because: `${byAgents ? 'the agents' : 'Orchestrator'} would find no replica to promote${first ? `; ${first.because}` : ''}`,
  remedy: first?.remedy ?? 'make sure that a voter replicates from the primary',
  part: 'servers',
  instances: list.members.map(({ instance }) => instance).filter((id) => id !== writer.instance),
});

const unknownPrimary = ({ writer }: SwitchoverSnapshot): Objection => ({
  because: `Orchestrator does not know ${nameOfVoter(writer)}`,
  remedy: 'agent once # it has Orchestrator discover the servers',
});

/** Why Orchestrator could not recover the primary, though no operator has forbidden that. */
export const withoutArbiter = (snapshot: SwitchoverSnapshot): Block | undefined => {
  const { list, statuses, writer } = snapshot;
  const answering = list.members.filter(
    ({ instance }) => instance !== writer.instance && statuses.has(instance),
  );
  const isKnown = seenAt(snapshot, writer.address) !== undefined;
  return withoutRaft(snapshot, answering)[0] ?? (isKnown ? undefined : unknownPrimary(snapshot));
};

const liftBan = ({ orders }: Election, primary: Pick<Voter, 'address'>): string => {
  if (orders?.disabled) return enableRecoveries(false);
  return orders?.spared?.until === undefined ? 'change that option' : endDowntime(primary.address);
};

/** An operator's ban on recoveries, which the agents obey even while Orchestrator is unreachable. */
export const bansOf = (
  election: Election | undefined,
  primary: Pick<Voter, 'address'>,
): readonly Objection[] =>
  election?.forbidden === undefined
    ? []
    : [
        {
          because: `the agents would not elect a primary: ${election.forbidden}`,
          remedy:
            election.forbidden === notLosslessYet
              ? 'agent status # it says what that waits for'
              : `${liftBan(election, primary)} # if Orchestrator is down, start it first`,
        },
      ];

/** A pause is reported separately. */
const forbidden = ({ facts, view, writer }: DrillSnapshot): readonly Objection[] =>
  view.enabled === false ? [] : bansOf(facts.election, writer);

/** Why Orchestrator would not recover a dead primary. */
const unrecovered = (
  { unrecovered: settings }: DrillSettings,
  snapshot: DrillSnapshot,
): readonly Objection[] => {
  const name = nameOfVoter(snapshot.writer);
  const seen = seenAt(snapshot, snapshot.writer.address);
  if (snapshot.backstop !== undefined) return forbidden(snapshot);
  if (snapshot.byAgents) return [];
  if (seen === undefined) return [unknownPrimary(snapshot)];
  if (seen.downtimed)
    return [
      {
        because: `Orchestrator has ${name} in downtime, so it would not recover that server`,
        remedy: endDowntime(snapshot.writer.address),
      },
    ];
  const option = settings?.(snapshot.writer.address);
  return option === undefined
    ? []
    : [
        {
          because: `the option ${option} keeps Orchestrator from recovering ${name}`,
          remedy: 'change that option',
        },
      ];
};

/** The problems that block a failover whichever successor is chosen. */
export const blocksOf = (
  input: Pick<DrillInput, 'facts' | 'settings'>,
  snapshot: DrillSnapshot,
  lost: Voter | undefined,
): readonly Block[] => {
  const { view, statuses, list, facts } = snapshot;
  const record = lastKnown(facts.roles)?.value;
  const { roles } = input.facts;
  const rest = list.members.filter(({ instance }) => instance !== lost?.instance);
  const answering = rest.filter(({ instance }) => statuses.has(instance));
  const needed = quorumOf(list.members.length);
  return [
    ...(roles.kind === 'unknown'
      ? [
          {
            because: `the role store does not answer (${roles.because}): no successor can claim an epoch`,
            remedy: roles.remedy ?? restoreAccess,
            part: 'store' as const,
          },
        ]
      : []),
    ...(view.enabled === false
      ? [
          {
            because: snapshot.byAgents
              ? 'the cluster is paused'
              : "Orchestrator's recoveries are disabled for all clusters",
            remedy: enableRecoveries(snapshot.byAgents || clusterPause(roles, facts.at) !== undefined),
            part: 'recoveries' as const,
          },
        ]
      : []),
    ...(answering.length >= needed
      ? []
      : [
          {
            because: `only ${answering.length} of ${list.members.length} voters' agents would still answer, ${needed} are needed`,
            remedy: 'systemctl start --no-block hostkeel # on the voters that do not answer',
            part: 'agents' as const,
            instances: rest.map(({ instance }) => instance),
          },
        ]),
    ...(snapshot.byAgents ? withoutBallots(snapshot, answering) : withoutRaft(snapshot, answering)),
    ...(lost?.instance === snapshot.writer.instance ? unrecovered(input.settings, snapshot) : []),
    ...(record === undefined ? [] : moving(record, snapshot.backstop?.arbiter ?? snapshot)),
  ];
};

/** Warns if the lost host is also the raft leader: a new leader must be elected first. */
export const aboutLeader = (snapshot: SwitchoverSnapshot, lost: Voter | undefined): readonly Objection[] =>
  lost === undefined || lost.address !== snapshot.view.leader
    ? []
    : [
        {
          because: `raft's leader is on ${nameOfVoter(lost)} too: Orchestrator must first elect another leader, which then runs the hooks`,
          remedy: 'wait: its agent moves raft leadership within a minute, if another host is healthy',
        },
      ];
