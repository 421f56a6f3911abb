/**
 * Handles errant transactions, which the primary lacks (the rejoin rule in docs/internals/protocol.md). Unless the record proves that none
 * was acknowledged, the agent names them and waits for an operator.
 */

import type { Facts } from '../../../../model/facts.ts';
import { lastKnown } from '../../../../model/reading.ts';
import type { DesiredStage, Want } from '../../../../model/want.ts';
import { highestClaim } from '../../../../protocol/record/epochs.ts';
import { decideRole } from '../../../../protocol/role/decide.ts';
import { executedWhileWritable, peerOf } from '../../../../protocol/terms/voters.ts';
import { sideStage } from '../../../common/desired-stage.ts';
import { isUnattached } from '../../../common/replication/notes.ts';
import { note, refuse, waitFor } from '../../desired/steps.ts';
import { showErrant } from '../../gtid/select.ts';
import { errantNote } from '../../notes.ts';
import type { Observed } from '../../observed.ts';
import type { Input } from '../../options.ts';
import { findingStages } from '../../rejoin/finding.ts';
import { standInOf } from '../../rejoin/stand-in.ts';
import { repairStages, repairWant } from '../../rejoin/wants.ts';
import { untilOvertaken } from '../../source/desired-role.ts';
import { type Errant, errantBeside, remedyOf } from '../errant.ts';
import type { ReplicaContext } from './context.ts';
import { roleContextOf } from './context.ts';

/** The errant GTIDs when they were first seen, and the time of that in Unix ms. */
interface Seen {
  readonly gtids: readonly string[];
  readonly since: number;
}

const seenOf = ({ input, facts }: ReplicaContext): Seen | undefined => {
  const { gtids, since } = errantNote(input.service).read(facts.state);
  return gtids.length > 0 && since !== undefined ? { gtids, since } : undefined;
};

const noteSeen = ({ stage, input }: ReplicaContext, { gtids, since }: Seen): Want =>
  note(
    stage,
    'errant',
    { notes: errantNote(input.service).write({ gtids, since }) },
    'records when the errant transactions were first seen',
  );

/** The errant transactions of a replica of the primary. Once writable in its epoch, the primary receives no more from others. */
export const errantNow = ({
  dialect,
  facts,
  present,
  input,
  decision,
}: ReplicaContext): readonly Errant[] => {
  const { writer, address } = decision;
  const { executed, replication } = present.server;
  const record = lastKnown(facts.roles)?.value;
  const top = record && highestClaim(record);
  if (replication?.host !== address || top === undefined) return [];
  const reported = executedWhileWritable(peerOf(present.role, writer.instance), input.service, top);
  return (
    (reported === undefined ? undefined : errantBeside(dialect, record, writer, executed, reported)) ?? []
  );
};

const remedyFor = (
  { dialect, input, present, decision }: ReplicaContext,
  errant: readonly Errant[],
): string =>
  remedyOf(
    showErrant(dialect.name, errant, present.server.executed, decision.executed ?? ''),
    input.options.datadir,
  );

/**
 * Reports errant transactions in an optional stage. The role stage goes on until the primary's next transaction collides with
 * one of their numbers. The host still counts as healthy, so no other host has to delay a restart.
 */
const serverStages = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const context = roleContextOf(input, facts, observed);
  if (typeof context === 'string') return [];
  const { present } = context;
  const decision = decideRole(present.role);
  if (decision.kind !== 'follow') return standInOf(input.service, facts) ? repairStages(context) : [];
  const follow = { ...context, decision };
  const errant = errantNow(follow);
  if (errant.length === 0) return repairStages(follow);
  const isRunning = present.server.replication?.sql === 'running';
  const names = errant.map(({ name }) => name).join(', ');
  const consequence = isRunning ? 'replication may stop at any time' : 'replication is stopped';
  const because = `this server has transactions that the primary ${decision.writer.instance} lacks: ${names}; ${consequence}`;
  const name = `${input.service}/errant`;
  return [
    sideStage({ service: input.service, name, timeoutMs: 10_000, because: 'this server is a replica' }, [
      refuse(because, remedyFor(follow, errant)),
    ]),
  ];
};

export const errantStages: typeof serverStages = (input, facts, observed) => [
  ...serverStages(input, facts, observed),
  ...findingStages(input.service, facts),
];

/** Waits or refuses while this server may have errant transactions; undefined when it has none. */
export const errantWants = (follow: ReplicaContext): readonly Want[] | undefined => {
  const { dialect, facts, present, decision } = follow;
  const { blank, executed, replication } = present.server;
  // Replication from a primary that may be lost would end an abstention that its successor needs.
  const abstains = decision.executed === undefined && isUnattached(facts, follow.input.service);
  if (blank && !abstains) return undefined;
  const name = decision.writer.instance;
  const whom = [`${name} (${decision.address})`];
  const asked = (until: string, because: string): Want => waitFor('barrier', until, whom, because);
  const unknown = asked(
    `the agent of ${name} reports its executed GTIDs`,
    blank ? 'the primary may be lost' : 'this server has transactions of its own, which the primary may lack',
  );
  // MySQL lists a commit that still waits for a replica only once it is released.
  if (present.server.semiSync?.waitingSeconds !== undefined)
    return [waitFor('local', 'no commit waits on this server', [dialect.unit], 'it may become errant')];
  const primaryGtids = decision.executed;
  const record = lastKnown(facts.roles)?.value;
  const errant =
    primaryGtids === undefined
      ? undefined
      : errantBeside(dialect, record, decision.writer, executed, primaryGtids);
  if (primaryGtids === undefined || errant === undefined) return [unknown];
  // If this server already replicates from the primary, the primary's status may just be older than what it sent.
  if (replication?.host === decision.address) return undefined;
  if (errant.length === 0) return untilOvertaken(follow);
  const before = seenOf(follow);
  const missing = before === undefined ? [] : (dialect.errant(before.gtids.join(','), primaryGtids) ?? []);
  const still = before !== undefined && missing.length > 0 ? before : undefined;
  const first = { gtids: errant.map(({ gtid }) => gtid), since: facts.at.wall };
  const noted = still === undefined ? [noteSeen(follow, first)] : [];
  const gtids = errant.map(({ name }) => name).join(', ');
  const streams = replication !== undefined && replication.io !== 'stopped';
  if (streams && still === undefined) {
    // The transactions came from another server, and the primary's status may predate them.
    const again = `the agent of ${name} reports its executed GTIDs again`;
    return [...noted, asked(again, `its last report did not include ${gtids}`)];
  }
  const since = new Date((still ?? first).since).toISOString();
  const because = `this server has transactions that the primary ${name} lacks: ${gtids}; seen since ${since}`;
  const refusal = refuse(because, remedyFor(follow, errant));
  return [...noted, repairWant(follow, refusal)];
};
