/** A command that one host runs for the whole cluster, and the others wait for. Pure. */

import { decideOnce } from '../../cluster/once.ts';
import type { Facts } from '../../model/facts.ts';
import type { Identity } from '../../model/membership.ts';
import type { Want } from '../../model/want.ts';
import { encode } from '../../protocol/record/entries.ts';
import { create, waitFor } from './desired-steps.ts';
import { doStep } from './wants.ts';

export interface OnceCommand {
  readonly service: string;
  /** The condition that holds once the command has run. */
  readonly until: string;
  readonly subject: string;
  readonly argv: readonly string[];
  readonly user: string;
}

/** Wanted until the command's result is observed, so the command must be safe to run again. */
export const onceWants = (
  { service, until, subject, argv, user }: OnceCommand,
  { at, roles, members }: Facts,
  self: Identity,
): readonly Want[] => {
  const decision = decideOnce({ service, at, self, roles, members });
  switch (decision.kind) {
    case 'claim':
      return create(service, encode.once(decision.entry), `${until}: ${decision.because}`);
    case 'wait':
      return [waitFor('barrier', until, decision.for, decision.because)];
    case 'mine': {
      const because = `once for the whole cluster: ${decision.because}`;
      return [
        doStep(service, subject, { kind: 'command.run', argv, user, timeoutMs: 120_000, because }),
        waitFor('local', until, [subject], 'the next pass checks the result'),
      ];
    }
  }
};
