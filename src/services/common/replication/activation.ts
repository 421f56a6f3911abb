/** The notes around the step that makes a server writable (the activation rule in docs/internals/protocol.md). Pure. */

import { type Activation, lacksDaemon, withLease } from '../../../guard/door.ts';
import type { Facts } from '../../../model/facts.ts';
import type { NoteWrites } from '../../../model/note.ts';
import { effectOf } from '../../../model/state.ts';
import type { Want } from '../../../model/want.ts';
import type { RoleInput } from '../../../protocol/terms/types.ts';
import type { Decided } from './driver.ts';
import { inIncarnation, openingNote, unattachedNote } from './notes.ts';
import { roleStage } from './role-stages.ts';
import { effected, note } from './steps.ts';

/** `along`: the service's own notes, which are stored in the same step. */
export const noteActivation = (
  facts: Facts,
  role: RoleInput,
  epoch: number,
  phase: 'opening' | 'open',
  along?: NoteWrites,
): Want => {
  const { service, local, incarnation } = role;
  const notes = {
    ...along,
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

/** Notes the activation, upon which the guard requests a lease, and wants the step once that is held. */
export const activate = (
  facts: Facts,
  role: RoleInput,
  { epoch, notAfter, because }: Decided<'open'>,
  how: Pick<Activation, 'before' | 'target' | 'file' | 'statements' | 'until'>,
): readonly Want[] => {
  const { opening, local, service } = role;
  const { start } = local;
  const isNoted = opening?.epoch === epoch && opening.start === start && opening.phase === 'opening';
  return [
    // Without a guard, nothing would act on the note.
    ...(isNoted || lacksDaemon(facts) ? [] : [noteActivation(facts, role, epoch, 'opening')]),
    ...withLease(facts, {
      ...how,
      stage: roleStage(service),
      subject: 'open',
      epoch,
      start,
      notAfter,
      because,
    }),
  ];
};
