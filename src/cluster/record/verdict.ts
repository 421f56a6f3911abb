/** Says from the role record alone whether a change of primary lost acknowledged commits. Pure. */
import type { ClaimEntry, Handover, ReturnedEntry, RoleRecord } from '../../model/roles.ts';
import { activationOf, sameHolder } from './epochs.ts';

export interface LossVerdict {
  readonly kind: 'nothing-lost' | 'may-be-lost' | 'unknown';
  readonly because: string;
  /** Only `may-be-lost`: what the old primary had and its successor lacks. */
  readonly transactions?: string;
  /** What only the old primary had, and saved before it repaired itself. */
  readonly saved?: { readonly instance: string; readonly file: string; readonly transactions: string };
}

const whyUnproved = (handover: Handover | undefined, old: string): string => {
  if (handover === undefined) return 'the agent that activated this epoch was too old to record the handover';
  const reasons = {
    async: `${old} did not always wait for a replica before it acknowledged a commit`,
    'given-up': 'an operator promoted the successor without a proof that it has every commit',
    takeover: 'a takeover made the successor writable without a proof that it has every commit',
  };
  return (
    (handover.kind === 'unproved' && Object.hasOwn(reasons, handover.why) && reasons[handover.why]) ||
    'the successor was not proved to have every commit'
  );
};

/** The replicas prove nothing about a commit that was answered without them. Only the old primary knows of those. */
const afterCancellable = (old: string, returned: ReturnedEntry | undefined): LossVerdict => {
  const proof = 'the successor has all that the replicas had received';
  if (returned === undefined)
    return {
      kind: 'unknown',
      because: `${proof}; only ${old} can tell whether it answered a commit that a client had killed or cancelled`,
    };
  const { lacks: transactions, cancelled } = returned;
  if (transactions === '')
    return { kind: 'nothing-lost', because: `${old} came back with nothing that the primary lacks` };
  if (cancelled === false)
    return {
      kind: 'nothing-lost',
      because: `${proof}, and no client had killed or cancelled a commit on ${old}`,
    };
  const because = cancelled
    ? `clients had killed or cancelled commits that waited on ${old}, which reports success for those`
    : `${proof}; the rest succeeded only if a client killed or cancelled a waiting commit, and ${old} died without a record of that`;
  return { kind: 'may-be-lost', because, transactions };
};

/** The verdict on the change to this epoch. Undefined if the epoch was never activated, or was the first. */
export const verdictOf = (record: RoleRecord, { epoch, holder }: ClaimEntry): LossVerdict | undefined => {
  const opened = activationOf(record, epoch);
  const before = record.writers.findLast(
    (w) => w.epoch < epoch && activationOf(record, w.epoch) !== undefined,
  );
  if (opened === undefined || before === undefined) return undefined;
  const { handover } = opened;
  const old = before.holder.instance;
  const returned = record.returned?.find((entry) => entry.epoch === epoch);
  if (sameHolder(before.holder, holder))
    return { kind: 'nothing-lost', because: `${old} stayed the primary` };
  if (handover?.kind === 'complete') {
    const what = handover.by === 'primary' ? `${old} had once it was read-only` : 'the replicas had received';
    const saved = returned?.saved && { instance: old, file: returned.saved, transactions: returned.lacks };
    return {
      ...(handover.cancellable
        ? afterCancellable(old, returned)
        : { kind: 'nothing-lost', because: `the successor has all that ${what}` }),
      ...(saved ? { saved } : {}),
    };
  }
  const transactions = returned?.lacks ?? handover?.lacks;
  if (transactions === '')
    return { kind: 'nothing-lost', because: `${old} came back with nothing that the primary lacks` };
  const why = whyUnproved(handover, old);
  return transactions === undefined
    ? { kind: 'unknown', because: `${why}, and ${old} has not reported its transactions` }
    : { kind: 'may-be-lost', because: why, transactions };
};
