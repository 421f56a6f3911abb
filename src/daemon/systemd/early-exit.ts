/**
 * Slows down an agent that keeps exiting right after its start. Without a lease, it need not restart four times a second.
 */

import { writeFileSync } from 'node:fs';
import type { LeaseFile } from '../../guard/lease-file/port.ts';
import type { Clock } from '../../host/clock/port.ts';
import { textOrEmpty } from '../../host/files/text.ts';
import { fenceTime } from '../../protocol/lease/terms.ts';

/** Delay between two starts with the same configuration, ms. */
const delayMs = 10_000;
const pollMs = 500;
/** An agent that ran longer than this did not fail at its start, ms. */
const earlyMs = 30_000;
/** Longest gap from an exit to the automatic restart, ms: systemd's delay, plus time for a busy machine. */
const gapMs = 5_000;

export interface EarlyExit {
  /** The file that tells the next agent when this one exited, and with which configuration. */
  readonly mark: string;
  /** Digest of the configuration files. Rejects if they cannot be read. */
  readonly digest: () => Promise<string>;
  readonly lease: Pick<LeaseFile, 'read' | 'left'>;
  readonly clock: Clock;
  /** ms since boot. */
  readonly startedAt: number;
  readonly signal: AbortSignal;
}

/** The first failure exits at once. Repeated ones wait before they exit, but only until the configuration changes. */
export const delayEarlyExit = async (end: EarlyExit): Promise<void> => {
  const { mark, digest, lease, clock, startedAt, signal } = end;
  const now = (): number => clock.now().mono;
  // Do not delay while there is a lease: the exit starts the fencing unit, and the next agent may still renew the lease. A
  // lease that expired before this start is already being handled by the fencing unit.
  const held = lease.read();
  const isAwaited = (held ? fenceTime(held.end, held.guarded) : (lease.left() ?? 0)) > startedAt;
  if (isAwaited || signal.aborted || now() - startedAt > earlyMs) return;
  const readDigest = () => digest().catch(String);
  const present = await readDigest();
  const [at, ...known] = textOrEmpty(mark).split(' ');
  const until = known.join(' ') === present && startedAt - Number(at) < gapMs ? now() + delayMs : 0;
  while (now() < until && !signal.aborted && (await readDigest()) === present)
    await clock.sleep(pollMs, signal).catch(() => undefined);
  writeFileSync(mark, `${now()} ${present}`);
};
