/**
 * Renews the lease of a writable server while its agent restarts (the lease rule in docs/internals/protocol.md). A busy host
 * needs longer for that than a lease lasts. The renewer only writes renewals, to the gate and a file of its own: it never touches the server,
 * so it needs no watchdog. The fencing unit and the next agent fence the server when the newest renewal expires.
 */

import type { Clock } from '../host/clock/port.ts';
import type { Guarded, LeaseRecord, LeaseTerms } from '../model/lease.ts';
import type { AgentState } from '../model/state.ts';
import type { RenewalResult } from '../protocol/lease/decide.ts';
import { leaseEnd } from '../protocol/lease/terms.ts';
import type { KeptGate } from './gate/kept-gate.ts';
import type { LeaseFile } from './lease-file/port.ts';

/** Not `hostkeel-renew`: that is the unit of a described service named `renew`. */
export const renewingUnit = 'hostkeel.renew.service';
/** How long the next agent has for its first renewal, ms. Until then load balancers get no answer, and no successor is elected. */
export const renewalMs = 20_000;
/** The restart goes on after this many failed renewals. */
const attempts = 3;

export interface RenewerDeps {
  readonly clock: Clock;
  readonly terms: LeaseTerms;
  readonly file: Pick<LeaseFile, 'read' | 'leaveRenewal'>;
  readonly gate: Pick<KeptGate, 'asAgentKept' | 'start' | 'write'>;
  /** Requests a renewal. Never rejects; answers within D. */
  readonly prove: (guarded: Guarded) => Promise<RenewalResult>;
  /** Lets the restart go on. */
  readonly ready: () => void;
}

/** A server without an epoch has its own deadline, which no renewal extends. */
export const isRenewable = (lease: LeaseRecord | undefined): lease is LeaseRecord =>
  lease?.guarded.open === true && lease.guarded.until === undefined;

/**
 * The renewer does not count its own host's vote. That is the agent's, which may acknowledge a higher epoch meanwhile, and
 * reports to a successor when it last granted a renewal.
 */
export const withoutVote = ({ acknowledged: _, ...state }: AgentState): AgentState => state;

/** Renews the lease until the next agent takes over. Returns why it stopped. */
export const renewForRestart = async (deps: RenewerDeps, signal: AbortSignal): Promise<string> => {
  const { clock, terms, file, gate, prove, ready } = deps;
  const leaving = file.read()?.pid;
  const until = clock.now().mono + renewalMs;
  let missing: string | undefined;
  for (let attempt = 1; !signal.aborted; attempt += 1) {
    const lease = file.read();
    if (!isRenewable(lease)) return 'no writable server has a lease';
    if (lease.pid !== leaving) return 'the next agent has renewed the lease';
    const t0 = clock.now().mono;
    if (t0 >= until) return `no other agent has renewed the lease in time${missing ? `; ${missing}` : ''}`;
    const kept = gate.asAgentKept(lease.guarded);
    const timer = gate.start(kept, terms.leaseMs);
    const renewal = await prove(lease.guarded);
    if (renewal.kind === 'higher') return renewal.because;
    missing = renewal.kind === 'none' ? renewal.because : undefined;
    const end = leaseEnd(t0, terms);
    const isProved = renewal.kind === 'proved';
    // The next agent may have fenced the server and lifted the gate meanwhile.
    const isGated = file.read() !== undefined && gate.write(kept, end, isProved ? timer : undefined);
    if (isProved && isGated) file.leaveRenewal({ ...lease, end });
    if (isProved || attempt >= attempts) ready();
    await clock.sleep(Math.max(0, terms.pollMs - (clock.now().mono - t0)), signal).catch(() => undefined);
  }
  return 'it was stopped';
};

export interface RestartDeps {
  readonly file: Pick<LeaseFile, 'read'>;
  /** Whether systemd stops this agent in order to start another. */
  readonly restarts: () => Promise<boolean>;
  /** Resolves when the renewer is ready. Has a timeout. */
  readonly startRenewer: () => Promise<void>;
  readonly failed: (error: unknown) => void;
}

/** The signal that stops the daemon. In a restart, an agent with a writable server works on until the renewer is ready. */
export const afterRenewal = (stop: AbortSignal, deps: RestartDeps): AbortSignal => {
  const end = new AbortController();
  const wait = async (): Promise<void> => {
    if (isRenewable(deps.file.read()) && (await deps.restarts())) await deps.startRenewer();
  };
  const onStop = (): void =>
    void wait()
      .catch(deps.failed)
      .finally(() => end.abort(stop.reason));
  if (stop.aborted) return stop;
  stop.addEventListener('abort', onStop, { once: true });
  return end.signal;
};
