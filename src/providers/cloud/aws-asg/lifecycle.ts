/** Maps the states of Auto Scaling and EC2 to a member's lifecycle. Pure. */
import type { Lifecycle } from '../../../model/membership.ts';

/** Substates count like their state: `Pending:Wait` under a launch hook is joining, just like `Pending`. */
const meanings: readonly (readonly [RegExp, Lifecycle])[] = [
  [/^Warmed:/, 'reserve'],
  [/^Pending(:|$)/, 'joining'],
  [/^InService$/, 'active'],
  [/^(EnteringStandby|Standby)$/, 'standby'],
  // Terminated and Detached are states in the group. Only EC2 can say that the machine is gone.
  [/^(Terminating(:|$)|Terminated$|Detaching$|Detached$)/, 'leaving'],
];

/** EC2's state takes precedence over the group's if the instance is shutting down or terminated. */
export const classify = (group: string, machine: string): Lifecycle => {
  if (machine === 'terminated') return 'gone';
  if (machine === 'shutting-down') return 'leaving';
  return meanings.find(([words]) => words.test(group))?.[1] ?? 'unknown';
};

/** `arn:aws:autoscaling:REGION:ACCOUNT:autoScalingGroup:UNIQUE:autoScalingGroupName/NAME` → UNIQUE. */
export const uniquePart = (arn: string): string | undefined => /:autoScalingGroup:([^:]+):/.exec(arn)?.[1];
