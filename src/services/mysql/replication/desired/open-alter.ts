/**
 * Gets a replica of MariaDB past an ALTER that never ended. An applier that stops rolls it back, and a new connection begins behind
 * its START ALTER. Pure.
 *
 * - STOP SLAVE would wait for the blocked workers, so they are killed.
 * - The ALTER's own worker is not, because that crashes the server.
 * - The applier does not go on from its relay log, because it would commit out of order.
 */

import type { Want } from '../../../../model/want.ts';
import { note, sql, waitFor } from '../../desired/steps.ts';
import { openAlterNote } from '../../notes.ts';
import { hasApplierFailed } from './broken.ts';
import type { ReplicaContext } from './context.ts';
import { isPrimaryWritable } from './stranded.ts';

const because = 'the applier waits behind an ALTER that has no end in the binary log';

/** The first kill may end the other workers too. */
const kill = (id: number): string =>
  `BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR 1094 BEGIN END; KILL CONNECTION ${id}; END`;

/**
 * Undefined unless there is such an ALTER. `setUp` gives the wants that set replication up again, and end in a wait. They drop the
 * relay log, so all waits for a writable primary, which has its contents.
 */
export const openAlterWants = (
  follow: ReplicaContext,
  setUp: (because: string) => readonly Want[],
): readonly Want[] | undefined => {
  const { stage, input, facts, dialect, present } = follow;
  const { replication, executed } = present.server;
  if (replication === undefined || !isPrimaryWritable(follow)) return undefined;
  const open = openAlterNote(input.service);
  const stopped = waitFor('barrier', 'the applier has stopped', [dialect.unit], because);
  if (replication.standstill?.cause === 'alter') {
    const statements = ["SET SESSION sql_mode = ''", ...replication.standstill.blocked.map(kill)];
    return [
      note(stage, 'open-alter', { notes: open.write({ executed }) }, because),
      sql(
        stage,
        'stop-workers',
        input.options.socket,
        statements.map((one) => [one]),
        because,
      ),
      stopped,
    ];
  }
  const noted = open.read(facts.state).executed;
  if (noted === undefined) return undefined;
  const passed = note(stage, 'alter-passed', { notes: open.clear() }, because);
  if (hasApplierFailed(replication)) return setUp(because).toSpliced(-1, 0, passed);
  // The ALTER's worker ends only once it has done its work.
  return noted === executed && replication.sql === 'running' ? [stopped] : [passed];
};
