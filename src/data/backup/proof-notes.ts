/** What a timed proof notes for the daemon and for the run after it. Pure; `now`: by this host's clock, ms since 1970. */
import type { ProofLook } from '../../model/proof-look.ts';
import type { Proofs } from './proofs.ts';

/** Each other host has had a look or more to do it instead, ms. */
const restMs = 24 * 3_600_000;

export const firstProofNotes = (now: number): ProofLook => ({ v: 1, since: now, at: now });

/** An end that is further off than any rest was set by a clock that has been put right since. */
export const isResting = ({ rests = 0 }: ProofLook, now: number): boolean =>
  now < rests && rests - now <= restMs;

export const unseen = (look: ProofLook, because: string, now: number): ProofLook => ({
  ...look,
  unseen: { at: now, because },
});

/** Nobody failed: it is left to a later look. */
export const leftProof = ({ proving: _, ...look }: ProofLook): ProofLook => look;

/** The next one is for others. */
export const failedProof = (look: ProofLook, because: string, now: number): ProofLook => ({
  ...leftProof(look),
  failed: { id: look.proving?.id ?? '', at: now, because },
  rests: now + restMs,
});

/** What is still being proved when a run begins was killed, or its host was. */
export const interrupted = (look: ProofLook, now: number): ProofLook =>
  look.proving === undefined ? look : failedProof(look, 'it was interrupted', now);

/** Times of the target become those of this host's clock. `idle`: why this host proves none. */
export const seenProofs = (
  { since, failed, rests }: ProofLook,
  { wanted, proved: last }: Proofs,
  there: number,
  idle: string | undefined,
  now: number,
): ProofLook => {
  const here = (at: number): number => now - Math.max(0, there - at);
  const proved = last && { id: last.id, at: here(last.at) };
  const isMended = failed !== undefined && failed.at <= (proved?.at ?? 0);
  return {
    v: 1,
    since: wanted === undefined ? since : here(wanted),
    at: now,
    ...(proved && { proved }),
    ...(failed && !isMended && { failed }),
    ...(rests === undefined || isMended ? {} : { rests }),
    ...(idle === undefined ? {} : { idle }),
  };
};

export const provedHere = (look: ProofLook, id: string, now: number): ProofLook => ({
  v: 1,
  since: look.since,
  at: now,
  proved: { id, at: now },
});
