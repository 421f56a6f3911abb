/** What a round of the fault soak is held to while its faults last. Pure. */
import type { Fault } from './fault-kinds.ts';

type Kind = Omit<Fault, 'begin'>;

export interface Situation {
  /** Whether status said that the primary's loss would be survived. */
  readonly forecast: boolean | undefined;
  readonly hosts: number;
  readonly trouble: Kind | undefined;
  readonly strikes: readonly {
    readonly fault: Kind;
    readonly isOnPrimary: boolean;
    readonly afterMs: number;
  }[];
}

/** Five hosts survive two losses that are this far apart, ms. */
const apartMs = 10_000;

/** True if commits have to go on, false if they have to stop, and undefined if the cluster promises neither. */
export const mustCommit = ({ forecast, hosts, trouble, strikes }: Situation): boolean | undefined => {
  const [first, second] = strikes;
  if (first === undefined || strikes.every(({ fault }) => fault.briefMs !== undefined)) return undefined;
  if (second !== undefined) return (forecast && hosts >= 5 && second.afterMs >= apartMs) || undefined;
  // No fault of one host is worse than the loss of the primary.
  if (forecast || (trouble?.sparesServers && !first.isOnPrimary)) return true;
  return first.fault.isLoss && first.isOnPrimary ? forecast : undefined;
};
