/**
 * The timing of the lease and the fence wait, in ms (the lease rule in docs/internals/protocol.md). All instants are from one host's
 * monotonic clock; instants of different hosts are never compared. Pure.
 */
import type { Guarded, LeaseTerms } from '../../model/lease.ts';
import { defaultTerms, enforcement, gatedTerms } from '../../model/lease.ts';
import type { ClaimEntry, HolderTerms } from '../../model/roles.ts';

/**
 * The terms that a claimant records in its entry. Unix sockets and the server's own jobs pass no gate, so the short terms also need
 * a lossless epoch, in which their commits hang.
 */
export const holderTerms = (hasGate = false, lossless?: ClaimEntry['lossless']): HolderTerms => {
  const { leaseMs, noticeMs, closeMs, staleMs } = defaultTerms;
  return { leaseMs, noticeMs, closeMs, staleMs, named: true, ...(hasGate && lossless && gatedTerms) };
};

/** The terms by which a successor waits for the holder of this epoch. */
export const termsOf = ({ terms }: Pick<ClaimEntry, 'terms'>): LeaseTerms => ({ ...defaultTerms, ...terms });

/** When a renewed lease expires. `t0` is the instant before the renewal was requested. */
export const leaseEnd = (t0: number, terms: LeaseTerms): number => t0 + terms.leaseMs;

type Lapsing = Pick<Guarded, 'mayLapse'>;

const enforcementOf = ({ mayLapse }: Lapsing) => (mayLapse ? enforcement.lapsing : enforcement);

/** When the server of a lease with this end is fenced, unless the lease has been renewed. */
export const fenceTime = (end: number, { mayLapse }: Lapsing = {}): number =>
  end + (mayLapse ? enforcement.lapseMs : 0);

/** When it is killed, unless it has been fenced. */
export const killTime = (end: number, server: Lapsing = {}): number =>
  fenceTime(end, server) + enforcementOf(server).graceMs;

/** The timeout for systemd's watchdog. It never reaches beyond the time of the kill, so a successor need not wait for it. */
export const watchdogMs = (now: number, killAt: number, server: Lapsing = {}): number =>
  Math.max(0, Math.min(enforcementOf(server).watchdogMs, killAt - now));

/** The message for a lease that expired `ago` ms ago with no agent to renew it. */
export const unrenewed = (ago: number): string =>
  `no agent renewed its lease, which expired ${(ago / 1_000).toFixed(1)} s ago`;

/** No older primary acknowledges a write after this. `claimed` is t_claim (the claim rule) on the successor's clock. */
export const lastAcknowledgement = (claimed: number, terms: LeaseTerms): number => {
  const { staleMs, leaseMs, noticeMs, drift, closeMs } = terms;
  return claimed + staleMs + (leaseMs + noticeMs) * (1 + drift) + closeMs;
};

/** When the successor may become writable if nothing else proves the older primary fenced. Rounded up to whole ms. */
export const fenceEnd = (claimed: number, terms: LeaseTerms): number =>
  Math.ceil(lastAcknowledgement(claimed, terms) + terms.marginMs);
