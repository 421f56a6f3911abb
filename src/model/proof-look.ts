/** What this host last saw of the proofs of backups: left by its timed run, for the agent, whose loop asks no target. */

export interface ProofLook {
  readonly v: 1;
  /** Since when the cluster wants its backups proved: ms since 1970 by this host's clock, as all times of it. */
  readonly since: number;
  /** When the target was last seen. */
  readonly at: number;
  /** The last backup that was restored and checked, on whichever host. */
  readonly proved?: { readonly id: string; readonly at: number };
  /** What is restored here, and where; still there after a run that was killed. */
  readonly proving?: { readonly id: string; readonly at: number; readonly scratch: string };
  /** The last one that could not be proved here, if none was proved since. */
  readonly failed?: { readonly id: string; readonly at: number; readonly because: string };
  /** The last look failed. */
  readonly unseen?: { readonly at: number; readonly because: string };
  /** Until then it is for other hosts to prove one. */
  readonly rests?: number;
  /** Why this host proves none. */
  readonly idle?: string;
}

/** Below the agent's state directory. */
export const proofLookFile = 'backup-proofs.json';

/** Undefined where no run has looked yet. */
export const decodeProofLook = (text: string | undefined): ProofLook | undefined => {
  try {
    const value = JSON.parse(text ?? '') as ProofLook | null;
    return value?.v === 1 ? value : undefined;
  } catch {
    return undefined;
  }
};
