/** Says from the role record whether a change of primary lost acknowledged commits. Pure. */
import { breachOf, forRecord, type RecordedPremise } from '../../model/premise.ts';
import type { ActivationEntry, ClaimEntry, Handover, ReturnedEntry, RoleRecord } from '../../model/roles.ts';
import { activationOf, sameHolder } from './epochs.ts';

export interface LossVerdict {
  readonly kind: 'nothing-lost' | 'may-be-lost' | 'unknown';
  readonly because: string;
  /** Only `may-be-lost`: what the old primary had and its successor lacks, if that is known. */
  readonly transactions?: string;
  /** What only the old primary had, and saved before it repaired itself. */
  readonly saved?: { readonly instance: string; readonly file: string; readonly transactions: string };
  /** The premises that were broken. With any, the kind is never `nothing-lost`. */
  readonly broken?: readonly RecordedPremise[];
  /**
   * The successor has all that a replica had received, so a commit is missing only if a client killed or cancelled it while it
   * waited. Whether the agents have ever seen a client do that in this cluster.
   */
  readonly onlyIfCancelled?: 'never-seen' | 'seen-before';
}

/** What became of an old primary that has not reported. `replicates`: it is a replica again. */
export type Fate = 'away' | 'replicates' | 'left';

/** `away` unless the record itself shows more. */
const fateInRecord = (record: RoleRecord, instance: string, epoch: number): Fate => {
  if (record.writers.some((later) => later.epoch > epoch && later.holder.instance === instance))
    return 'replicates';
  return record.voters.at(-1)?.members.some((voter) => voter.instance === instance) === false
    ? 'left'
    : 'away';
};

const silenceOf = (old: string, fate: Fate): string =>
  ({
    away: `${old} has not reported its transactions yet`,
    replicates: `${old} is back, but the record has no report of its last transactions; if that is still so in a few minutes, nobody can tell any more`,
    left: `${old} left the cluster before it had reported its transactions`,
  })[fate];

const whyUnproved = (handover: Handover | undefined, old: string): string => {
  const reasons = {
    async: `${old} did not always wait for a replica before it acknowledged a commit`,
    'given-up': 'an operator promoted the successor without a proof that it has every commit',
    takeover: 'a takeover made the successor writable without a proof that it has every commit',
  };
  return (
    (handover?.kind === 'unproved' && Object.hasOwn(reasons, handover.why) && reasons[handover.why]) ||
    'the successor was not proved to have every commit'
  );
};

interface Change {
  /** The old primary's instance. */
  readonly old: string;
  readonly handover: ActivationEntry['handover'];
  readonly returned: ReturnedEntry | undefined;
  readonly fate: Fate;
  /** A client of this cluster had killed or cancelled a waiting commit by then. */
  readonly cancelsSeen: boolean;
}

/** A primary that is cut off can report its clients' cancels only when it returns. */
const hadCancels = ({ opened, returned = [] }: RoleRecord, upTo: number): boolean =>
  opened.some(({ epoch, handover }) => epoch <= upTo && handover?.cancelsSeen) ||
  returned.some(({ epoch, cancelled }) => epoch <= upTo && cancelled);

/** The replicas prove nothing about a commit that was answered without them. Only the old primary knows of those. */
const afterCancellable = ({ old, returned, fate, cancelsSeen }: Change): LossVerdict => {
  const proof = 'the successor has all that the replicas had received';
  const onlyIfCancelled = cancelsSeen ? 'seen-before' : 'never-seen';
  if (returned === undefined)
    return { kind: 'unknown', because: `${proof}, and ${silenceOf(old, fate)}`, onlyIfCancelled };
  const { lacks: transactions, cancelled } = returned;
  if (transactions === '')
    return { kind: 'nothing-lost', because: `${old} came back with nothing that the primary lacks` };
  if (cancelled === false)
    return {
      kind: 'nothing-lost',
      because: `${proof}, and no client had killed or cancelled a commit on ${old}`,
    };
  if (cancelled) {
    const because = `clients had killed or cancelled commits that waited on ${old}, and saw one succeed if no agent held its answer back in time`;
    return { kind: 'may-be-lost', because, transactions };
  }
  const because = `${proof}, and the server of ${old} ended without a record of whether a client did that to the rest`;
  return { kind: 'may-be-lost', because, transactions, onlyIfCancelled };
};

/** The verdict if every premise held. */
const byProof = (change: Change): LossVerdict => {
  const { old, handover, returned, fate } = change;
  if (handover?.kind === 'complete') {
    const what = handover.by === 'primary' ? `${old} had once it was read-only` : 'the replicas had received';
    const saved = returned?.saved && { instance: old, file: returned.saved, transactions: returned.lacks };
    return {
      ...(handover.cancellable
        ? afterCancellable(change)
        : { kind: 'nothing-lost', because: `the successor has all that ${what}` }),
      ...(saved ? { saved } : {}),
    };
  }
  const transactions = returned?.lacks ?? handover?.lacks;
  if (transactions === '')
    return { kind: 'nothing-lost', because: `${old} came back with nothing that the primary lacks` };
  const why = whyUnproved(handover, old);
  return transactions === undefined
    ? { kind: 'unknown', because: `${why}, and ${silenceOf(old, fate)}` }
    : { kind: 'may-be-lost', because: why, transactions };
};

const causesOf = (broken: readonly RecordedPremise[]): string =>
  broken.map(({ instance, because }) => `on ${instance}, ${because}`).join('; ');

/** No proof holds without its premises. A comparison of the logs still shows whether anything is known to be missing. */
const withBroken = (change: Change, broken: readonly RecordedPremise[]): LossVerdict => {
  const { old, handover, returned } = change;
  const { saved, transactions: unproved } = byProof(change);
  const isWhole = handover?.kind === 'complete' && handover.by === 'primary';
  const transactions = returned?.lacks ?? (isWhole ? '' : unproved);
  if (transactions === '' && broken.every(({ name }) => breachOf(name).isInLog))
    return {
      kind: 'unknown',
      because: `the successor has all that the log of ${old} holds, but a premise was broken: ${causesOf(broken)}`,
      broken,
    };
  return {
    kind: 'may-be-lost',
    because: `${causesOf(broken)}${returned?.cancelled ? '; clients had also killed or cancelled commits that waited' : ''}`,
    ...(transactions && { transactions }),
    ...(saved && { saved }),
    broken,
  };
};

/**
 * The verdict on the change to this epoch. Undefined if the epoch was never activated, or was the first. `replicating`: the
 * instances that are known to be replicas now.
 */
export const verdictOf = (
  record: RoleRecord,
  { epoch, holder }: ClaimEntry,
  replicating: readonly string[] = [],
): LossVerdict | undefined => {
  const opened = activationOf(record, epoch);
  const before = record.writers.findLast(
    (w) => w.epoch < epoch && activationOf(record, w.epoch) !== undefined,
  );
  if (opened === undefined || before === undefined) return undefined;
  const { handover } = opened;
  const old = before.holder.instance;
  const returned = record.returned?.find((entry) => entry.epoch === epoch);
  const broken = forRecord([...(handover?.broken ?? []), ...(returned?.broken ?? [])]);
  if (sameHolder(before.holder, holder))
    return broken.length === 0
      ? { kind: 'nothing-lost', because: `${old} stayed the primary` }
      : {
          kind: 'unknown',
          because: `${old} stayed the primary, but a premise was broken: ${causesOf(broken)}`,
          broken,
        };
  const fate = replicating.includes(old) ? 'replicates' : fateInRecord(record, old, epoch);
  const change = { old, handover, returned, fate, cancelsSeen: hadCancels(record, epoch) };
  return broken.length === 0 ? byProof(change) : withBroken(change, broken);
};

/** What a reader needs first, without the details of `because`. */
export const lossSummary = ({ kind, transactions, broken, onlyIfCancelled }: LossVerdict): string => {
  if (onlyIfCancelled !== undefined) {
    const history =
      onlyIfCancelled === 'seen-before'
        ? 'clients of this cluster have done that before'
        : 'the agents have never seen that here';
    return `no loss is known: a commit is missing only if a client killed or cancelled it while it waited for a replica, and ${history}`;
  }
  if (kind === 'nothing-lost') return 'nothing acknowledged was lost';
  if (kind === 'unknown')
    return broken === undefined ? 'whether anything acknowledged was lost is not known' : 'no loss is known';
  if (broken === undefined) return `up to these transactions may be lost: ${transactions}`;
  return `acknowledged commits may be lost${transactions === undefined ? '' : `, such as ${transactions}`}`;
};
