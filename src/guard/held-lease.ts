/** Stores the lease of this host's server: in memory for this agent, and in the runtime directory for after its exit. */

import { messageOf } from '../lib/message.ts';
import type { Guarded, LeaseRecord } from '../model/lease.ts';
import { killTime } from '../protocol/lease/terms.ts';
import type { LeaseFile } from './lease-file/port.ts';

export interface Lease {
  readonly guarded: Guarded;
  /** ms since boot. */
  readonly end: number;
  readonly because: string;
}

/** One activation: an epoch and a start of the server. */
export type Activation = Pick<Guarded, 'epoch' | 'start'>;

export const isSameActivation = (a: Activation, b: Activation): boolean =>
  a.epoch === b.epoch && a.start === b.start;

/** As the launcher compares them. */
const isSameText = (a: Guarded, b: Guarded): boolean => JSON.stringify(a) === JSON.stringify(b);

export class HeldLease {
  #lease: Lease | undefined;
  /** End of a lease left by an agent of another version, ms since boot. No lease without a renewal lasts longer. */
  #limit = Number.POSITIVE_INFINITY;
  /** The lease is in the file, where the fencing unit finds it if this agent dies. */
  #isInFile = false;
  /** This agent has not written the lease yet. */
  #isInherited = false;
  readonly #file: LeaseFile;
  readonly #pid: number;

  readonly #onChange: () => void;

  constructor(file: LeaseFile, pid: number, onChange: () => void) {
    this.#file = file;
    this.#pid = pid;
    this.#onChange = onChange;
  }

  get now(): Lease | undefined {
    return this.#lease;
  }

  /** The lease that this agent itself keeps. One that is only inherited is ended by the fencing unit. */
  get own(): LeaseRecord | undefined {
    const lease = this.#isInherited ? undefined : this.#lease;
    return lease && { guarded: lease.guarded, end: lease.end, pid: this.#pid };
  }

  /** When the server of that lease must have been fenced, ms since boot. For one without an epoch, a successor waits by the longest terms. */
  get killAt(): number | undefined {
    const { own } = this;
    return (
      own && (own.guarded.until === undefined ? killTime(own.end, own.guarded) : Number.POSITIVE_INFINITY)
    );
  }

  /** Takes over the previous agent's lease with its expiry unchanged. */
  inherit(): Guarded | undefined {
    const record = this.#file.read();
    if (record === undefined) {
      this.#limit = this.#file.left() ?? Number.POSITIVE_INFINITY;
      return undefined;
    }
    const { guarded, end } = record;
    this.#isInFile = true;
    this.#isInherited = true;
    this.#lease = { guarded, end, because: 'the previous agent renewed it' };
    return guarded;
  }

  /**
   * The lease, extended by any renewal of the keeper or of hostkeel.renew.service. The extension is not written: the fencing unit reads
   * the renewal too, and keeps waiting until this agent has renewed the lease itself.
   */
  renewed(): Lease | undefined {
    const lease = this.#lease;
    const renewal = lease && this.#file.renewal();
    if (lease && renewal && renewal.end > lease.end && isSameText(renewal.guarded, lease.guarded)) {
      const because = `it was renewed while the agent ${this.#isInherited ? 'restarted' : 'was late'}`;
      this.#lease = { ...lease, end: renewal.end, because };
      this.#onChange();
    }
    return this.#lease;
  }

  /**
   * Sets the lease, or returns why it cannot. A lease must be in the file before a server becomes writable or it is renewed, or
   * nothing would fence the server if the agent died. With an older lease still in the file, the server would only be fenced
   * earlier.
   */
  set(lease: Lease): string | undefined {
    const { guarded, end } = lease;
    const before = { lease: this.#lease, isInherited: this.#isInherited };
    // The watchdog is set first, because the fencing unit ends when it sees the new file.
    this.#keep(lease, false);
    try {
      this.#file.write({ guarded, end, pid: this.#pid });
      this.#isInFile = true;
    } catch (error) {
      const because = `the lease cannot be written: ${messageOf(error)}`;
      const isFoundOpen = before.lease === undefined && guarded.open;
      // Somebody may have removed the file since.
      this.#isInFile &&= this.#file.read() !== undefined;
      if (!this.#isInFile && !isFoundOpen) {
        this.#keep(before.lease, before.isInherited);
        return because;
      }
    }
    this.#limit = Number.POSITIVE_INFINITY;
    return undefined;
  }

  #keep(lease: Lease | undefined, isInherited: boolean): void {
    this.#lease = lease;
    this.#isInherited = isInherited;
    this.#onChange();
  }

  /**
   * Gives a server found writable without a lease the time until `end`, once. An operator or a takeover made it writable, or an
   * agent that kept no lease. A server without an epoch has its own deadline. A lease that this version cannot read is not
   * extended.
   */
  adopt(guarded: Guarded, now: number, end: number): void {
    this.set({
      guarded,
      end: guarded.until ?? Math.max(now, Math.min(end, this.#limit)),
      because: 'the server was found writable',
    });
  }

  drop(): void {
    this.#lease = undefined;
    this.#isInherited = false;
    this.#isInFile = false;
    this.#file.remove();
    this.#onChange();
  }
}
