/** What the primary knows of each voter when it decides on the in-sync set (the in-sync rule in docs/internals/protocol.md). Pure. */

import { isUnobserved } from '../../../model/report.ts';
import type { VotersEntry } from '../../../model/roles.ts';
import { quorumOf } from '../../record/digest.ts';
import { diskReport } from '../../terms/disk-report.ts';
import type { InSyncSet } from '../../terms/in-sync-set.ts';
import { freshServer, serverReport } from '../../terms/server-report.ts';
import type { RoleInput } from '../../terms/types.ts';
import { isTerminated, peerOf, recordStatusOf } from '../../terms/voters.ts';
import { unionOf } from '../testimony.ts';
import type { SetVoter } from './voters.ts';

export const inSyncPatienceMs = {
  /** Its host or its server does not answer, so it may have lost what it acknowledged. */
  lost: 2_500,
  /** It could still testify, and a takeover or an agent's restart may be all that is wrong. */
  unfit: 10_000,
  /** A muted voter whose agent answers gets this long to confirm, before the primary locks it out. */
  confirming: 3_000,
};

/** What the driver has read of the primary's server, after this agent had read its notes. */
export interface PrimaryState {
  /** The voters whose acknowledgements it cannot get or does not count. */
  readonly shutOut: readonly string[];
  /** The addresses to which it sends its log. Empty where a muted replica goes on receiving anyway. */
  readonly sendsTo: readonly string[];
  /** Read after `shutOut`. It includes every commit that any replica had acknowledged by then. */
  readonly position: string;
}

export interface Context {
  readonly input: RoleInput;
  readonly primary: PrimaryState;
  readonly list: VotersEntry;
  readonly set: InSyncSet;
  /** w: the acknowledgements that a commit waits for. */
  readonly acks: number;
  /** All but the primary, as `set` has them. */
  readonly voters: readonly SetVoter[];
  /** The primary that a failover has just replaced. It has been waited for already. */
  readonly replaced: string | undefined;
}

const isWitness = ({ input, set }: Context, instance: string): boolean =>
  freshServer(input, instance).durability?.witness?.epoch === set.epoch;

export const isFit = (context: Context, instance: string): boolean => {
  const { inSync } = freshServer(context.input, instance);
  const { diskStalled } = diskReport.anyAge(peerOf(context.input, instance)?.status, context.input.service);
  return inSync !== undefined && inSync.unfit === undefined && !diskStalled && isWitness(context, instance);
};

export const isPassive = ({ input }: Context, instance: string): boolean =>
  freshServer(input, instance).passive !== undefined;

/** Whether it could acknowledge if too few are fit. A replica that lags, is nearly full or runs an older series is better than none. */
export const canHelp = (context: Context, instance: string): boolean => {
  const { streams, replicatesFrom, inSync } = freshServer(context.input, instance);
  // While commits wait, a MySQL replica cannot become a witness.
  const isReceiving =
    isWitness(context, instance) || (streams && replicatesFrom === context.input.self.address);
  return isReceiving && (!isPassive(context, instance) || inSync?.unfit === 'outdated');
};

/** How long it may be unfit. Undefined for a replica whose agent alone is stopped, where no failover could do without that agent's vote. */
export const patienceFor = ({ input, primary, list }: Context, instance: string): number | undefined => {
  const { status, isRefused, address = '' } = peerOf(input, instance) ?? {};
  if (freshServer(input, instance).inSync?.unfit === 'stopping') return 0;
  const isVoteNeeded = list.members.length - 2 < quorumOf(list.members.length);
  if (isRefused && isVoteNeeded && primary.sendsTo.includes(address)) return undefined;
  const isThere = status
    ? isUnobserved(status, input.service) || freshServer(input, instance).readOnly !== undefined
    : isRefused;
  return isThere ? inSyncPatienceMs.unfit : inSyncPatienceMs.lost;
};

/** A voter's report counts at any age, but only from before it acknowledged a successor, which relies on that report. */
const notedBy = ({ input, set }: Context, instance: string) => {
  const status = recordStatusOf(input, instance);
  const report = serverReport.anyAge(status?.acknowledged === set.epoch ? status : undefined, input.service);
  const { epoch, number } = report.inSync?.set ?? {};
  const has = epoch === set.epoch && number === set.number;
  return { has, confirms: has && report.inSync?.mute === true };
};

/** Its agent has stored this version of the set, and has then seen that its server cannot acknowledge. */
export const hasConfirmed = (context: Context, instance: string): boolean =>
  notedBy(context, instance).confirms;

/** For a voter that is not `in-sync`. */
export const cannotAcknowledge = ({ input, primary }: Context, voter: SetVoter): boolean =>
  !voter.isUnconfirmed || primary.shutOut.includes(voter.instance) || isTerminated(input, voter.instance);

/** Whether a majority of the voters, with the primary, has stored this version of the set. */
export const isOnMajority = (context: Context): boolean => {
  const { set, list, voters } = context;
  const having = voters.filter(({ instance }) => notedBy(context, instance).has);
  return set.voters === list.number && having.length + 1 >= quorumOf(list.members.length);
};

/** Whether w replicas that stay have all that the leaving ones may have acknowledged. */
export const isHandedOver = (context: Context): boolean => {
  const { input, set, voters, acks } = context;
  const holders = voters.filter(({ instance, state }) => {
    if (state !== 'in-sync') return false;
    const { executed, durability, halted, passive } = freshServer(input, instance);
    const holds = input.gtid.contains(unionOf(executed, durability?.received?.gtids), set.needs);
    return holds && halted !== 'broken' && passive === undefined && isWitness(context, instance);
  });
  return holders.length >= acks;
};
