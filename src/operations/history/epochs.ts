/**
 * The role record's epochs, with what this host and its peers know of each. `agent failovers` merges them with the hooks.
 */

import type { Facts } from '../../model/facts.ts';
import type { Outcome, StageResult } from '../../model/plan.ts';
import { lastKnown } from '../../model/reading.ts';
import type { ActivationEntry, ClaimEntry } from '../../model/roles.ts';
import type { EffectRecord } from '../../model/state.ts';
import { type LossVerdict, verdictOf } from '../../protocol/record/verdict.ts';
import { formerAddressOf } from '../../protocol/record/voters/listed.ts';
import { serverIn } from '../../protocol/terms/server-report.ts';

export interface EpochReport {
  readonly epoch: number;
  /** Instance of the server that claimed it. */
  readonly holder: string;
  readonly address?: string;
  readonly reason: string;
  /** A takeover led to it. */
  readonly takeover?: boolean;
  /** With `takeover`: nobody asked for one, and the old primary had failed. */
  readonly unplanned?: true;
  readonly recoveryUid: string | null;
  /** The agents chose the holder, for this reason. */
  readonly elected?: NonNullable<ClaimEntry['elected']>;
  /** When the claimant last had a sign of the primary that the agents replaced. */
  readonly lostAt?: string;
  /** By the claimant's clock. */
  readonly claimedAt: string;
  /** Absent until the epoch is activated. Before that, it has taken no write. */
  readonly opened?: Pick<ActivationEntry, 'previousClosed' | 'at'>;
  /** What became of the commits before it. Absent until it is activated, and for a cluster's first primary. */
  readonly verdict?: LossVerdict;
  /** The actions taken for this epoch, timed by the acting host's clock. `by`: that instance, if it is not this one. */
  readonly effects: readonly ({ readonly name: string; readonly by?: string } & EffectRecord)[];
}

export interface EpochsReport {
  readonly schema: 'hostkeel/epochs/1';
  /** Why the role record could not be read, or not read again. */
  readonly unread?: string;
  readonly epochs: readonly EpochReport[];
  /** Highest epoch that each agent is known to have persisted. */
  readonly acknowledged: readonly { readonly instance: string; readonly epoch: number }[];
  /** What this host's role is waiting for. */
  readonly waiting?: string;
  /** Why this host's server has no role: it was refused, or setting it up failed. */
  readonly trouble?: { readonly because: string; readonly remedy?: string };
}

/** This host's effects, and those that the other agents reported. */
const effectsOf = (facts: Facts, epoch: number): EpochReport['effects'] => {
  const incarnation = lastKnown(facts.members)?.value.incarnation;
  const { effects } = facts.state;
  const own = effects?.incarnation === incarnation ? (effects?.epochs[epoch] ?? {}) : {};
  const others = facts.peers.flatMap(({ instance, status }) => {
    const reported = status?.incarnation === incarnation ? (status?.effects?.[epoch] ?? {}) : {};
    return Object.entries(reported).map(([name, record]) => ({ name, by: instance, ...record }));
  });
  return [...Object.entries(own).map(([name, record]) => ({ name, ...record })), ...others];
};

/** The instances whose servers replicate now. */
const replicasIn = ({ identity, published, peers }: Facts): readonly string[] =>
  [
    { instance: lastKnown(identity)?.value.instance ?? '', services: published },
    ...peers.map(({ instance, status }) => ({ instance, services: status?.services })),
  ]
    .filter(({ services }) => serverIn(services).lagSeconds !== undefined)
    .map(({ instance }) => instance);

const epochReport = (facts: Facts, entry: ClaimEntry): EpochReport => {
  const record = lastKnown(facts.roles)?.value;
  const opened = record?.opened.find((o) => o.epoch === entry.epoch);
  const verdict = record && verdictOf(record, entry, replicasIn(facts));
  const address = formerAddressOf(facts, entry.holder.instance);
  return {
    epoch: entry.epoch,
    holder: entry.holder.instance,
    ...(address === undefined ? {} : { address }),
    reason: entry.reason,
    ...(entry.takeover === undefined ? {} : { takeover: entry.takeover }),
    ...(entry.unplanned && { unplanned: true }),
    recoveryUid: entry.recoveryUid,
    ...(entry.elected === undefined ? {} : { elected: entry.elected }),
    ...(entry.lostAt === undefined ? {} : { lostAt: entry.lostAt }),
    claimedAt: entry.at,
    ...(opened === undefined ? {} : { opened: { previousClosed: opened.previousClosed, at: opened.at } }),
    ...(verdict === undefined ? {} : { verdict }),
    effects: effectsOf(facts, entry.epoch),
  };
};

const acknowledgements = (facts: Facts): EpochsReport['acknowledged'] => {
  const self = lastKnown(facts.identity)?.value.instance;
  const own = facts.state.acknowledged?.epoch;
  return [
    ...(self === undefined || own === undefined ? [] : [{ instance: self, epoch: own }]),
    ...facts.peers.flatMap(({ instance, status }) =>
      status === undefined ? [] : [{ instance, epoch: status.acknowledged }],
    ),
  ];
};

const roleProblemOf = ({ result, reason, remedy }: StageResult): Pick<EpochsReport, 'trouble'> =>
  result === 'failed' ? { trouble: { because: reason, ...(remedy === undefined ? {} : { remedy }) } } : {};

/** Pure. */
export const epochsReport = (facts: Facts, outcome?: Outcome): EpochsReport => {
  const role = outcome?.stages.find((s) => s.name.endsWith('/role'));
  return {
    schema: 'hostkeel/epochs/1',
    ...(facts.roles.kind === 'unknown' ? { unread: facts.roles.because } : {}),
    epochs: (lastKnown(facts.roles)?.value.writers ?? []).map((entry) => epochReport(facts, entry)),
    acknowledged: acknowledgements(facts),
    ...(role?.result === 'waiting' ? { waiting: role.reason } : {}),
    ...(role === undefined ? {} : roleProblemOf(role)),
  };
};
