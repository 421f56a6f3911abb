/** Finds the remedy of a failing check: its own if it has one, else the one for its kind. Pure. */
import type { FailingCheck, Reasons } from '../../model/peer.ts';
import {
  acknowledgeRecovery,
  enableRecoveries,
  growDisk,
  noAction,
  rejoinRaft,
  runCycle,
} from '../../model/remedies.ts';

/** For a wait without a remedy of its own. */
export const goesOn = 'agent status --watch # the agent goes on by itself once that is so';

/** For what a running agent's next cycle does. */
export const isMended = 'agent status --watch # no action is needed: its agent is mending this';

/** For a cycle whose failure is shown. */
export const cycleAgain = 'agent once # after you have corrected that; the agent also keeps trying';

/** A failed unit's own remedy is its log, whose last lines the stage's reason quotes already. */
export const remedyOfFailedStage = (name: string, own: string | undefined): string => {
  const retry = `agent resume --retry ${name}`;
  if (own === undefined) return retry;
  return /^journalctl -u \S+$/.test(own)
    ? `${retry} # after you have corrected that; the whole log: ${own}`
    : own;
};

const restart = (service: string): string => `agent restart ${service}`;
const acknowledge = (): string => `${acknowledgeRecovery('UID')} # typed like this, it lists the UIDs`;

/** By the name of the check. */
const byCheck: ReadonlyMap<string, (service: string) => string> = new Map([
  ['process', () => runCycle],
  ...['health', 'store', 'serving', 'write', 'router'].map((check) => [check, restart] as const),
  ['disk', () => growDisk],
  ['backup', () => 'agent backup now'],
  ['backup-proof', () => 'agent backup verify'],
  ['quorum', () => rejoinRaft],
  ['leader', () => rejoinRaft],
  ['topology', () => noAction],
  ['recoveries', () => enableRecoveries(false)],
  ['active-recovery', acknowledge],
  ['blocked-recovery', acknowledge],
  ['last-recovery', acknowledge],
]);

type Checked = Pick<FailingCheck, 'service' | 'check' | 'level'>;
type Reason = Reasons['verdicts'][number];

/**
 * A check that is neither listed nor has a remedy says in its reason what to correct. `verdict`: absent if its host has sent no
 * reason.
 */
export const remedyOfCheck = ({ service, check, level }: Checked, verdict: Reason | undefined): string =>
  verdict?.remedy ??
  (byCheck.get(check) ?? (level === 'listen' ? restart : undefined))?.(service) ??
  (verdict === undefined
    ? `agent check ${service} # the reason was not sent`
    : 'agent once # after you have corrected what the check has found');
