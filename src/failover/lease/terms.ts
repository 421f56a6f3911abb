/**
 * The arithmetic of lease and fence wait (the lease rule in docs/roles.md), in ms. Pure: instants are readings of one host's
 * monotonic clock; no instant of another host is ever compared.
 */
import type { RolesConfig } from '../../model/config.ts';
import type { HolderTerms, WriterEntry } from '../../model/roles.ts';

export interface LeaseTerms extends HolderTerms {
  /** P: how often the writer asks for a proof. */
  readonly pollMs: number;
  /** D: until an asked proof counts as failed. */
  readonly deadlineMs: number;
  /** G: worst pause of the event loop. */
  readonly pauseMs: number;
  /** M: margin of the successor. */
  readonly marginMs: number;
  /** ρ: by what share two hosts' monotonic clocks may differ; 500 ppm is the kernel's limit for each. */
  readonly drift: number;
}

/** An epoch outlives its agent's version, and its entry tells these: L, W, F and C never grow from one version to the next. */
export const defaultTerms: LeaseTerms = {
  pollMs: 500,
  deadlineMs: 700,
  pauseMs: 500,
  leaseMs: 3_000,
  noticeMs: 1_500,
  closeMs: 2_000,
  staleMs: 0,
  marginMs: 500,
  drift: 0.001,
};

/** What a claimant's entry says of them. */
export const holderTerms = (): HolderTerms => {
  const { leaseMs, noticeMs, closeMs, staleMs } = defaultTerms;
  return { leaseMs, noticeMs, closeMs, staleMs, named: true };
};

/** Of release f010111, whose entries tell none; it takes SSM for a proof that is at most so old. */
export const formerTerms: LeaseTerms = {
  ...defaultTerms,
  leaseMs: 5_000,
  noticeMs: 2_000,
  closeMs: 2_000,
  staleMs: 2_000,
  marginMs: 1_000,
};

/** By which the holder of an epoch is waited for. */
export const termsOf = (
  { terms }: Pick<WriterEntry, 'terms'>,
  store: RolesConfig['provider'],
): LeaseTerms => {
  if (terms !== undefined) return { ...defaultTerms, ...terms };
  return store === 'dynamodb' ? { ...formerTerms, staleMs: 0 } : formerTerms;
};

/** End of the lease that a proof gives; `t0` is the instant before the proof was asked for. */
export const leaseEnd = (t0: number, terms: LeaseTerms): number => t0 + terms.leaseMs;

/** What a person reads of a lease that ended without an agent, ms ago. */
export const unrenewed = (ago: number): string =>
  `no agent renewed its lease, which was over since ${(ago / 1_000).toFixed(1)} s`;

/** After this instant no older writer acknowledges anything; `claimed` is t_claim (the claim rule), on the successor's clock. */
export const lastAcknowledgement = (claimed: number, terms: LeaseTerms): number => {
  const { staleMs, leaseMs, noticeMs, drift, closeMs } = terms;
  return claimed + staleMs + (leaseMs + noticeMs) * (1 + drift) + closeMs;
};

/** When the successor may open where nothing else proves the older writer closed. Whole ms, never early. */
export const fenceEnd = (claimed: number, terms: LeaseTerms): number =>
  Math.ceil(lastAcknowledgement(claimed, terms) + terms.marginMs);
