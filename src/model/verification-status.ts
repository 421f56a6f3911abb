/**
 * What this host last saw of the verifications (test restores) of backups. A scheduled run writes it for the agent, whose loop
 * never reads the target.
 */
import { decodeJobStatus } from './job-status.ts';

export interface VerificationJobStatus {
  readonly v: 1;
  /** Since when test restores are wanted for the cluster. Like all times here, ms since 1970 on this host's clock. */
  readonly since: number;
  /** When the target was last read. */
  readonly at: number;
  /** The last backup that was restored and checked, on whichever host. */
  readonly proved?: { readonly id: string; readonly at: number };
  /** The backup that this host is restoring, and where. It stays set if the run was killed. */
  readonly proving?: { readonly id: string; readonly at: number; readonly scratch: string };
  /** The last backup whose test restore failed on this host, if none has succeeded since. */
  readonly failed?: {
    readonly id: string;
    readonly at: number;
    readonly because: string;
    /** This host lacks something, such as room. That says nothing about the backup. */
    readonly isUnfit?: true;
  };
  /** The last check of the target failed. */
  readonly unseen?: { readonly at: number; readonly because: string };
  /** This host leaves test restores to other hosts until this time. */
  readonly rests?: number;
  /** Why this host runs no test restores. */
  readonly idle?: string | undefined;
}

/** Below the agent's state directory. */
export const verificationStatusFile = 'backup-proofs.json';

export const decodeVerificationStatus = decodeJobStatus<VerificationJobStatus>;
