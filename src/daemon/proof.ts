/**
 * Asks for the proof that no epoch above the writer's exists: the other voters' agents, then a role store that proves it
 * (the lease rule).
 */

import { type Proof, proofFromStore, proofFromVoters } from '../failover/lease/decide.ts';
import { kinOf } from '../failover/record/epochs.ts';
import type { Clock } from '../host/clock/port.ts';
import type { Units } from '../host/units/port.ts';
import { budget, withDeadline } from '../lib/deadline.ts';
import { messageOf } from '../lib/message.ts';
import { newestVoters } from '../membership/listed.ts';
import type { CallContext } from '../model/call.ts';
import type { Facts } from '../model/facts.ts';
import type { Guarded } from '../model/lease.ts';
import type { PeerAnswer } from '../model/peer.ts';
import { lastKnown } from '../model/reading.ts';
import { type RoleRecord, roleKeys, type VotersEntry, type WriterEntry } from '../model/roles.ts';
import type { SecretBundle } from '../model/secret.ts';
import type { AgentState } from '../model/state.ts';
import type { Peers } from '../providers/peers/port.ts';
import type { RoleStore } from '../providers/roles/port.ts';
import { type Environment, missingCloser } from './closers.ts';

/** The ports that a proof is asked from. */
export interface Witnesses {
  readonly peers: Peers;
  readonly store: (incarnation: string) => RoleStore;
  readonly decode: (entries: readonly { readonly key: string; readonly value: string }[]) => RoleRecord;
  /** Who would close the server in this agent's place stands there. */
  readonly service?: { readonly units: Pick<Units, 'commands'> };
}

/** What has to have been read before. */
export type Ground = Pick<Facts, 'identity' | 'members' | 'roles' | 'secrets'>;

export interface ProofDeps {
  readonly clock: Clock;
  readonly state: () => AgentState;
  readonly cluster: string;
  readonly witnesses: Witnesses;
  /** The agent's own, in which systemd tells whether it watches it. */
  readonly environment: Environment;
}

interface Asking {
  readonly deps: ProofDeps;
  readonly epoch: number;
  readonly self: string;
  readonly incarnation: string;
  readonly list: VotersEntry;
  /** As far as the record was read. */
  readonly writers: readonly WriterEntry[];
  readonly key: SecretBundle | undefined;
}

/** What share of the deadline is the voters' before the store is asked as well, or where it proves nothing. */
const votersShare = { withStore: 0.5, alone: 0.95 };

const none = (because: string): Proof => ({ kind: 'none', because });

/** The state is read anew for each judgement: a cycle may acknowledge a higher epoch meanwhile. */
const judge = ({ deps, epoch, self, incarnation, list }: Asking, answers: readonly PeerAnswer[]): Proof => {
  const { acknowledged } = deps.state();
  const own = acknowledged?.incarnation === incarnation ? acknowledged : undefined;
  return proofFromVoters({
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
 * Voters take up a new list one after the other, and this host's next pass may come late: an entry that is found in the store
 * stands there, however far its answers are behind.
 */
const withNewestList = async (
  asking: Asking,
  answers: readonly PeerAnswer[],
  ctx: CallContext,
): Promise<Asking> => {
  const { deps, incarnation, list } = asking;
  const { store, decode } = deps.witnesses;
  const number = Math.max(...kinOf(answers, deps.cluster, incarnation).map(({ voters }) => voters), 0);
  if (number <= list.number) return asking;
  const key = roleKeys.voters(number);
  const value = await store(incarnation)
    .get(key, ctx)
    .catch(() => undefined);
  const found = value === undefined ? undefined : newestVoters(decode([{ key, value }]));
  return found === undefined ? asking : { ...asking, list: found };
};

/** Resolves with the first answer that decides; with what is lacking when nobody is left to answer or time is up. */
const fromVoters = async (question: Asking, ctx: CallContext, ms: number): Promise<Proof> => {
  const { deps, epoch, self, list, key } = question;
  const answers: PeerAnswer[] = [];
  let asking = question;
  const first = judge(asking, answers);
  if (first.kind !== 'none' || key === undefined) return first;
  const decided = Promise.withResolvers<Proof>();
  const asked = list.members
    .filter((v) => v.instance !== self)
    .map(async (voter) => {
      answers.push(...(await deps.witnesses.peers.ask([voter], key, { wake: false, lease: epoch }, ctx)));
      if (judge(asking, answers).kind === 'none') asking = await withNewestList(asking, answers, ctx);
      const proof = judge(asking, answers);
      if (proof.kind !== 'none') decided.resolve(proof);
    });
  const all = Promise.allSettled(asked).then(() => judge(asking, answers));
  const { signal } = ctx;
  const late = deps.clock.sleep(ms, signal).then(() => judge(asking, answers));
  late.catch(() => undefined);
  return Promise.race([decided.promise, all, late]);
};

/**
 * Epochs are claimed one after the other and never removed: where the next one is not there, no higher one is. One
 * question, however long the record is. That the own one stands in this very store is asked only while no reading of it
 * says so: a store that is empty or another one proves nothing.
 */
const fromStore = async (asking: Asking, ctx: CallContext): Promise<Proof> => {
  const { deps, epoch, incarnation, writers } = asking;
  const { store, decode } = deps.witnesses;
  const own = writers.filter((entry) => entry.epoch === epoch);
  const keys = [...(own.length > 0 ? [] : [epoch]), epoch + 1].map(roleKeys.writer);
  const read = async (key: string) => ({ key, value: await store(incarnation).get(key, ctx) });
  const found = (await Promise.all(keys.map(read))).flatMap(({ key, value }) =>
    value === undefined ? [] : [{ key, value }],
  );
  const record = decode(found);
  return proofFromStore(epoch, { ...record, writers: [...own, ...record.writers] });
};

const askAll = async (asking: Asking, ctx: CallContext): Promise<Proof> => {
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

/** For an agent that starts while the store is silent: a list that was replaced meanwhile proves nothing, by its number. */
const rememberedVoters = (
  { voters }: AgentState,
  incarnation: string | undefined,
): VotersEntry | undefined => (voters?.incarnation === incarnation ? voters?.entry : undefined);

/** Never rejects; answers within the deadline. A store that throttles or fails proves nothing. */
export const askForProof = async (
  guarded: Guarded,
  facts: Ground,
  deps: ProofDeps,
  deadlineMs: number,
): Promise<Proof> => {
  const self = lastKnown(facts.identity)?.value.instance;
  const incarnation = lastKnown(facts.members)?.value.incarnation;
  const record = lastKnown(facts.roles)?.value;
  const list = record === undefined ? rememberedVoters(deps.state(), incarnation) : newestVoters(record);
  if (self === undefined || incarnation === undefined || list === undefined)
    return none('this agent has not read yet who the voters are');
  const key = lastKnown(facts.secrets)?.value;
  const asking = { deps, epoch: guarded.epoch, self, incarnation, list, writers: record?.writers ?? [], key };
  const limits = { signal: new AbortController().signal, deadlineMs };
  try {
    return await withDeadline(limits, async (signal) => {
      const { clock, witnesses } = deps;
      const units = list.members.length > 1 ? witnesses.service?.units : undefined;
      const closer = units === undefined ? undefined : missingCloser(units, guarded, clock, deps.environment);
      const [proof, missing] = await Promise.all([askAll(asking, { signal, deadlineMs }), closer]);
      return proof.kind === 'proved' && missing !== undefined ? none(missing) : proof;
    });
  } catch (error) {
    return none(`no proof in time: ${messageOf(error)}`);
  }
};
