/**
 * Requests a lease renewal: the confirmation that no epoch above the primary's exists (the lease rule). Asks the other voters'
 * agents first, then the role store if it is of a kind that can confirm this.
 */

import type { Clock } from '../host/clock/port.ts';
import type { Units } from '../host/units/port.ts';
import { budget, withDeadline } from '../lib/deadline.ts';
import { messageOf } from '../lib/message.ts';
import type { CallContext } from '../model/call.ts';
import type { Facts } from '../model/facts.ts';
import { defaultTerms, type Guarded } from '../model/lease.ts';
import type { PeerAnswer } from '../model/peer.ts';
import { lastKnown } from '../model/reading.ts';
import { type ClaimEntry, type RoleRecord, roleKeys, type VotersEntry } from '../model/roles.ts';
import type { SecretBundle } from '../model/secret.ts';
import type { AgentState } from '../model/state.ts';
import {
  type RenewalResult,
  renewalFromStore,
  renewalFromVoters,
  type VoterAnswers,
} from '../protocol/lease/decide.ts';
import { clusterStatuses } from '../protocol/record/epochs.ts';
import { newestVoters } from '../protocol/record/voters/listed.ts';
import type { Peers } from '../providers/peers/port.ts';
import type { RoleStore } from '../providers/role-store/port.ts';
import { type Environment, missingFenceUnit } from './fence-unit-check.ts';

/** The sources of a renewal. */
export interface RenewalSources {
  readonly peers: Peers;
  readonly store: (incarnation: string) => RoleStore;
  readonly decode: (entries: readonly { readonly key: string; readonly value: string }[]) => RoleRecord;
  /** For checking the units that would fence the server in this agent's place. */
  readonly service?: { readonly units: Pick<Units, 'commands'> };
}

/** The facts that must have been read before a renewal. */
export type RenewalFacts = Pick<Facts, 'identity' | 'members' | 'roles' | 'secrets'>;

export interface RenewalDeps {
  readonly clock: Clock;
  readonly state: () => AgentState;
  readonly cluster: string;
  readonly witnesses: RenewalSources;
  /** The agent's environment variables, in which systemd says whether its watchdog is on. */
  readonly environment: Environment;
}

interface RenewalRequest {
  readonly deps: RenewalDeps;
  readonly epoch: number;
  readonly self: string;
  readonly incarnation: string;
  readonly list: VotersEntry;
  /** The claims that have been read from the role record. */
  readonly writers: readonly ClaimEntry[];
  readonly key: SecretBundle | undefined;
}

/** The voters' share of the deadline: if the store is asked after them, and if the store can prove nothing. */
const votersShare = { withStore: 0.5, alone: 0.95 };

const none = (because: string): RenewalResult => ({ kind: 'none', because });

/** Evaluates the answers so far. Reads the state again each time: a cycle may have acknowledged a higher epoch meanwhile. */
const evaluate = (
  { deps, epoch, self, incarnation, list }: RenewalRequest,
  answers: readonly PeerAnswer[],
): RenewalResult => {
  const { acknowledged } = deps.state();
  const own = acknowledged?.incarnation === incarnation ? acknowledged : undefined;
  return renewalFromVoters({
    epoch,
    self,
    cluster: deps.cluster,
    incarnation,
    list,
    acknowledged: own,
    answers,
  });
};

/**
 * Fetches a newer list of voters if an answer names one. Voters adopt a new list one by one, and this host's next pass may
 * be late. An entry that the store returns does exist, however stale the store's answers are.
 */
const withNewestList = async (
  asking: RenewalRequest,
  answers: readonly PeerAnswer[],
  ctx: CallContext,
): Promise<RenewalRequest> => {
  const { deps, incarnation, list } = asking;
  const { store, decode } = deps.witnesses;
  const number = Math.max(
    ...clusterStatuses(answers, deps.cluster, incarnation).map(({ voters }) => voters),
    0,
  );
  if (number <= list.number) return asking;
  const key = roleKeys.voters(number);
  const value = await store(incarnation)
    .get(key, ctx)
    .catch(() => undefined);
  const found = value === undefined ? undefined : newestVoters(decode([{ key, value }]));
  return found === undefined ? asking : { ...asking, list: found };
};

/** Resolves with the first decisive answer. If all have answered or time is up, resolves with what is lacking. */
const fromVoters = async (question: RenewalRequest, ctx: CallContext, ms: number): Promise<RenewalResult> => {
  const { deps, epoch, self, list, key } = question;
  const answers: PeerAnswer[] = [];
  let asking = question;
  const first = evaluate(asking, answers);
  if (first.kind !== 'none' || key === undefined) return first;
  const decided = Promise.withResolvers<RenewalResult>();
  const asked = list.members
    .filter((v) => v.instance !== self)
    .map(async (voter) => {
      answers.push(...(await deps.witnesses.peers.ask([voter], key, { wake: false, lease: epoch }, ctx)));
      if (evaluate(asking, answers).kind === 'none') asking = await withNewestList(asking, answers, ctx);
      const renewal = evaluate(asking, answers);
      if (renewal.kind !== 'none') decided.resolve(renewal);
    });
  const all = Promise.allSettled(asked).then(() => evaluate(asking, answers));
  const { signal } = ctx;
  const late = deps.clock.sleep(ms, signal).then(() => evaluate(asking, answers));
  late.catch(() => undefined);
  return Promise.race([decided.promise, all, late]);
};

/**
 * Asks the store for the next epoch. Epochs are claimed in sequence and never removed, so if the next one is absent, no higher
 * one exists. That takes one request, however long the record is. The primary's own epoch is fetched too, unless a reading has
 * shown it in this store: an empty or different store proves nothing.
 */
const fromStore = async (asking: RenewalRequest, ctx: CallContext): Promise<RenewalResult> => {
  const { deps, epoch, incarnation, writers } = asking;
  const { store, decode } = deps.witnesses;
  const own = writers.filter((entry) => entry.epoch === epoch);
  const keys = [...(own.length > 0 ? [] : [epoch]), epoch + 1].map(roleKeys.writer);
  const read = async (key: string) => ({ key, value: await store(incarnation).get(key, ctx) });
  const found = (await Promise.all(keys.map(read))).flatMap(({ key, value }) =>
    value === undefined ? [] : [{ key, value }],
  );
  const record = decode(found);
  return renewalFromStore(epoch, { ...record, writers: [...own, ...record.writers] });
};

const askAll = async (asking: RenewalRequest, ctx: CallContext): Promise<RenewalResult> => {
  const { clock, witnesses } = asking.deps;
  const left = budget(ctx, () => clock.now().mono);
  const { lags } = witnesses.store(asking.incarnation);
  const share = lags ? votersShare.alone : votersShare.withStore;
  const voters = await fromVoters(asking, ctx, ctx.deadlineMs * share);
  if (voters.kind !== 'none' || lags) return voters;
  try {
    const store = await fromStore(asking, left());
    return store.kind === 'none' ? none(`${voters.because}; ${store.because}`) : store;
  } catch (error) {
    return none(`${voters.because}; the role store: ${messageOf(error)}`);
  }
};

/** For an agent that starts while the store is down. If the list was replaced meanwhile, its old number voids the renewal. */
const rememberedVoters = (
  { voters }: AgentState,
  incarnation: string | undefined,
): VotersEntry | undefined => (voters?.incarnation === incarnation ? voters?.entry : undefined);

/** Requests one renewal. Never rejects; answers within the deadline. A store that throttles or fails proves nothing. */
export const requestRenewal = async (
  guarded: Guarded,
  facts: RenewalFacts,
  deps: RenewalDeps,
  deadlineMs: number,
): Promise<RenewalResult> => {
  const self = lastKnown(facts.identity)?.value.instance;
  const incarnation = lastKnown(facts.members)?.value.incarnation;
  const record = lastKnown(facts.roles)?.value;
  const list = record === undefined ? rememberedVoters(deps.state(), incarnation) : newestVoters(record);
  if (self === undefined || incarnation === undefined || list === undefined)
    return none('this agent has not read the list of voters yet');
  const key = lastKnown(facts.secrets)?.value;
  const asking = { deps, epoch: guarded.epoch, self, incarnation, list, writers: record?.writers ?? [], key };
  const limits = { signal: new AbortController().signal, deadlineMs };
  try {
    return await withDeadline(limits, async (signal) => {
      const { clock, witnesses } = deps;
      const units = list.members.length > 1 ? witnesses.service?.units : undefined;
      const closer =
        units === undefined ? undefined : missingFenceUnit(units, guarded, clock, deps.environment);
      const [renewal, missing] = await Promise.all([askAll(asking, { signal, deadlineMs }), closer]);
      return renewal.kind === 'proved' && missing !== undefined
        ? { kind: 'none', because: missing, isWithheld: true }
        : renewal;
    });
  } catch (error) {
    return none(`the lease renewal timed out: ${messageOf(error)}`);
  }
};

/** For the keeper, which has no vote and no store. Never rejects; answers within D. */
export const renewalFromOthers = (
  { key, ...question }: Omit<VoterAnswers, 'acknowledged' | 'answers'> & Pick<RenewalRequest, 'key'>,
  peers: Peers,
): Promise<RenewalResult> => {
  const { epoch, self, list } = question;
  const answers: PeerAnswer[] = [];
  const result = (): RenewalResult => renewalFromVoters({ ...question, acknowledged: undefined, answers });
  const decided = Promise.withResolvers<unknown>();
  const ctx = { signal: AbortSignal.timeout(defaultTerms.deadlineMs), deadlineMs: defaultTerms.deadlineMs };
  const asked = list.members
    .filter(({ instance }) => instance !== self)
    .map(async (voter) => {
      if (key) answers.push(...(await peers.ask([voter], key, { wake: false, lease: epoch }, ctx)));
      if (result().kind !== 'none') decided.resolve(undefined);
    });
  return Promise.race([decided.promise, Promise.allSettled(asked)]).then(result);
};
