/** Stage `<service>/source` of a physical standby: every server of the source keeps WAL for it, because it may follow any. Pure. */

import { parseLsn } from '../../../lib/postgresql-wal.ts';
import type { Facts } from '../../../model/facts.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { activeEpoch } from '../../../protocol/record/epochs.ts';
import { isMoving } from '../../../protocol/succession/election/outage.ts';
import { stagesFor } from '../../common/desired-stage.ts';
import { evenPaused, waitFor } from '../../common/wants.ts';
import type { SourceServer } from '../cluster/observed.ts';
import { standbySlotPrefix } from '../cluster/places.ts';
import { earlier, showLsn } from '../cluster/position.ts';
import { otherWitnesses, reportBy, serverOf } from '../cluster/reports.ts';
import type { Pass } from '../cluster/steps.ts';
import { sqlStep } from '../cluster/steps.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { serverCommand } from '../steps.ts';
import { conflictOf, endOf, slotOf, sourceConninfo } from './link.ts';
import { linkProblem } from './verdict.ts';

/** A slot is moved once the standby is this far ahead, in bytes. */
const strideBytes = 128n << 20n;
/** A receiver that connects wakes nobody, so the agent looks again after this time, ms. */
const againMs = 2_000;

/** From where any successor here could need the WAL. 0 during the first copy. */
const neededFrom = ({ input, facts, observed }: Pass): bigint =>
  otherWitnesses(input, facts)
    .map(({ instance }) => endOf(reportBy(input, facts, instance)))
    .reduce(earlier, endOf(serverOf(observed) ?? {}));

const dropping = (pattern: string): string =>
  `SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name ~ '^${pattern}'`;

const slotWants = (pass: Pass, { host, keepsFrom, isReader }: SourceServer): readonly Want[] => {
  const { stage, input, observed } = pass;
  const slot = slotOf(pass.input);
  const needs = neededFrom(pass);
  if (isReader || (keepsFrom !== null && needs - parseLsn(keepsFrom) <= strideBytes)) return [];
  // The survey may be older than the last step.
  const own = `FROM pg_replication_slots WHERE slot_name = '${slot}'`;
  const statements = [
    `${dropping(slot)} AND restart_lsn IS NULL`,
    `SELECT pg_create_physical_replication_slot('${slot}', true) WHERE NOT EXISTS (SELECT ${own})`,
    `SELECT pg_replication_slot_advance(slot_name, '${showLsn(needs)}') ${own} AND restart_lsn < '${showLsn(needs)}'`,
  ];
  const argv = [
    `${observed.binaries?.bin}/psql`,
    '-Xwq',
    `--dbname=${sourceConninfo(input, host)} replication=database`,
    `--command=${statements.join('; ')}`,
  ];
  const because = `${host} keeps WAL for this cluster, and no longer`;
  return [evenPaused(serverCommand(input, host, { argv, timeoutMs: 15_000, because }, stage))];
};

export const sourceStages = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const { service } = input;
  const server = serverOf(observed);
  const servers = observed.cluster?.outside?.servers ?? [];
  const pass = { stage: `${service}/source`, input, facts, observed };
  const primary = servers.find(({ readOnly }) => !readOnly);
  const isFollowed =
    primary !== undefined && (server === undefined || conflictOf(server, primary) === undefined);
  const problem =
    server?.leads !== undefined && !server.streams ? linkProblem(input, observed, server) : undefined;
  const keepsWal =
    activeEpoch(facts)?.standby &&
    server?.streams &&
    server.slotState.all.some(({ name }) => name.startsWith(standbySlotPrefix));
  const demoted = 'a demoted cluster keeps no WAL for its successor';
  const until = (because: string): Want => ({
    ...waitFor('barrier', 'it follows the source', ['the source'], because),
    idle: true,
    due: facts.at.mono + againMs,
  });
  const wants = [
    ...(keepsWal ? [sqlStep(pass, 'slots', [dropping(standbySlotPrefix)], demoted)] : []),
    ...(isFollowed ? servers.flatMap((one) => slotWants(pass, one)) : []),
    ...(problem === undefined ? [] : [until(problem)]),
  ];
  return isMoving(facts) ? [] : stagesFor(service, pass.stage, wants);
};
