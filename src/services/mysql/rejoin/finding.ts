/** What an old primary of MySQL notes for the verdict on its failover. Pure. */

import type { Facts } from '../../../model/facts.ts';
import type { NoteWrites } from '../../../model/note.ts';
import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { awaitsReturn, returnedNote, returnedStages } from '../../common/replication/returned.ts';
import { note } from '../desired/steps.ts';
import type { Dialect } from '../dialect/dialect.ts';
import type { KilledCommits } from '../observed.ts';
import type { RoleContext } from '../replication/desired/context.ts';
import { gtidsOf } from '../replication/durability.ts';
import { type Errant, errantApart, serverIdsOf } from '../replication/errant.ts';
import { saveFailure } from './repair.ts';
import type { Returned } from './returned.ts';

/** What a finding is made from. It needs no running server. */
interface Source {
  readonly service: string;
  readonly facts: Facts;
  readonly dialect: Dialect;
  readonly killedCommits: KilledCommits | undefined;
}

export const sourceOf = ({ input, facts, dialect, present }: RoleContext): Source => ({
  service: input.service,
  facts,
  dialect,
  killedCommits: present.killedCommits,
});

/** Whether a transaction that the primary lacks was answered because a client killed its wait. Undefined without evidence. */
const wasCancelled = ({ killedCommits, dialect }: Source, primaryHas = ''): boolean | undefined => {
  if (killedCommits === undefined) return undefined;
  const { upTo, hadSome, later } = killedCommits;
  if (gtidsOf(dialect).contains(primaryHas, upTo)) return later;
  return hadSome || later === true ? true : undefined;
};

export const findingNote = (
  source: Source,
  returned: Pick<Returned, 'next' | 'primaryHas'>,
  errant: readonly Errant[],
  saved?: string,
): NoteWrites => {
  const cancelled = errant.length === 0 ? undefined : wasCancelled(source, returned.primaryHas);
  return returnedNote(source.service, source.facts, {
    epoch: returned.next.epoch,
    lacks: errant.map(({ name }) => name).join(', '),
    ...(saved !== undefined && { saved }),
    ...(cancelled !== undefined && { cancelled }),
  });
};

/** Notes the finding where `opened/<epoch>` does not know what was lost. A server that repairs itself does so with its saved file. */
export const findingWants = (context: RoleContext, returned: Returned): readonly Want[] => {
  const { stage, input, facts, dialect, present } = context;
  const { next, later, primaryHas } = returned;
  if (!awaitsReturn(input.service, facts, next.epoch)) return [];
  // A server that lacks nothing replicates at once, even on a report from before the primary became writable.
  const { holder } = later.at(-1) ?? next;
  const { server, executed } = serverReport.fresh(peerStatus(present.role, holder.instance), input.service);
  if (server !== holder.server || executed === undefined) return [];
  const errant = errantApart(dialect, present.server.executed, executed);
  if (errant === undefined || (errant.length > 0 && primaryHas === undefined)) return [];
  if (errant.length > 0 && returned.unacknowledged && saveFailure(context, returned) === undefined) return [];
  // A server that has lost transactions of its own, to a restored volume for instance, proves nothing.
  const own = returned.held.holder.server;
  const ids = serverIdsOf(lastKnown(facts.roles)?.value, own);
  if (dialect.errant(executed, present.server.executed)?.some((gtid) => dialect.madeBy(gtid, own, ids)))
    return [];
  const because = `the transactions that epoch ${next.epoch} lacks are now known`;
  return [note(stage, 'returned', { notes: findingNote(sourceOf(context), returned, errant) }, because)];
};

export const findingStages = (service: string, facts: Facts): readonly DesiredStage[] =>
  facts.roles.kind === 'known' ? returnedStages(service, facts) : [];
