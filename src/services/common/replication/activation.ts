/** The notes and the lease around the step that makes a server writable (the activation rule in docs/internals/protocol.md). Pure. */

import type { Facts } from '../../../model/facts.ts';
import { effectOf } from '../../../model/state.ts';
import type { Want } from '../../../model/want.ts';
import type { RoleInput } from '../../../protocol/terms/types.ts';
import type { Decided } from './driver.ts';
import { leaseWait } from './lease-wait.ts';
import { inIncarnation, openingNote, unattachedNote } from './notes.ts';
import { roleStage } from './role-stages.ts';
import { effected, note } from './steps.ts';
export const noteActivation = (
  facts: Facts,
  role: RoleInput,
  epoch: number,
  phase: 'opening' | 'open',
): Want => {
  const { service, local, incarnation } = role;
  const notes = {
    ...openingNote(service).write({ epoch, start: local.start, phase }),
    ...(phase === 'open' && unattachedNote(service).write(inIncarnation(facts, { epoch }))),
  };
  const because =
    phase === 'opening'
      ? 'the activation is recorded before the server becomes writable'
      : `the server is writable in epoch ${epoch}`;
  const noted = note(roleStage(service), `opening-${phase}`, { notes }, because);
  const effect = { incarnation, epoch, name: 'open' };
  // A restarted server is made writable again, but the failover ended with the first activation.
  const isFirst = phase === 'open' && effectOf(facts.state, effect) === undefined;
  return isFirst ? effected(noted, effect) : noted;
};

/**
 * Notes the activation, upon which the guard requests a lease, and wants `activate` once that is held. Its argument is the deadline:
 * the decision and the lease must both still be valid.
 */
export const withLease = (
  facts: Facts,
  role: RoleInput,
  { epoch, notAfter }: Decided<'open'>,
  activate: (deadline: number) => readonly Want[],
): readonly Want[] => {
  const { opening, local } = role;
  const { lease } = facts;
  const isNoted = opening?.epoch === epoch && opening.start === local.start && opening.phase === 'opening';
  const noted = isNoted ? [] : [noteActivation(facts, role, epoch, 'opening')];
  const waiting = leaseWait(facts, local.start, epoch);
  // Without a guard, nothing would act on the note.
  if (waiting !== undefined) return lease === undefined ? [waiting] : [...noted, waiting];
  return [...noted, ...activate(lease?.kind === 'held' ? Math.min(lease.end, notAfter) : notAfter)];
};
