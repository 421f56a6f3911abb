/**
 * Frees commits that wait for an acknowledgement which was lost on its way. A replica never repeats one, not even when it
 * reconnects. Pure.
 */

import type { BaseFacts } from '../../../../engine/profile/profile.ts';
import { doublingMs } from '../../../../lib/backoff.ts';
import { field } from '../../../../model/fields.ts';
import { declareNote } from '../../../../model/note.ts';
import { processlist } from '../../../../model/processlist.ts';
import { lastKnown } from '../../../../model/reading.ts';
import { encodeText } from '../../../../model/secret.ts';
import type { Want } from '../../../../model/want.ts';
import { freshServer } from '../../../../protocol/terms/server-report.ts';
import { note } from '../../desired/steps.ts';
import type { DialectName, Observed } from '../../observed.ts';
import type { RoleContext } from './context.ts';

/** How long a commit waits before the first attempt, ms. Each further attempt waits twice as long as the one before. */
const firstMs = 5_000;
/** How long an attempt may hold up the pass, ms. */
const attemptMs = 1_000;

const isWaiting = "state LIKE 'Waiting for semi-sync ACK%'";

interface Cure {
  /** Whether a replica that has executed `theirs` has the commit that waits. */
  readonly has: (context: RoleContext, theirs: string) => boolean;
  readonly statement: (context: RoleContext, attempt: number) => string;
}

const cures: { readonly [dialect in DialectName]: Cure } = {
  /**
   * Two waiting commits keep all others out of the binary log, so no write can help. KILL QUERY ends the wait with OK, which is
   * true if the replica has the whole binary log. The statement checks that nothing was logged since, and names the query
   * rather than its connection, which may have gone on to another commit.
   */
  mariadb: {
    has: ({ dialect, present: { server } }, theirs) =>
      dialect.behind(theirs, server.executed) === 0 && dialect.errant(theirs, server.executed)?.length === 0,
    statement: ({ present }) => `BEGIN NOT ATOMIC
  DECLARE stuck BIGINT DEFAULT (SELECT MIN(query_id) FROM information_schema.processlist WHERE ${isWaiting});
  IF stuck IS NOT NULL AND @@global.gtid_binlog_state = '${encodeText(present.server.executed, 'sql')}' THEN
    KILL QUERY ID stuck;
  END IF;
END`,
  },
  /**
   * The acknowledgement of another write covers all before it. An earlier attempt may still lock its row, so each has its own.
   * root writes despite read_only, but read_only cannot be set while a commit waits.
   */
  mysql: {
    // A waiting commit is not yet in the primary's executed set.
    has: ({ present: { role, server } }, theirs) =>
      (role.gtid.lacks(server.executed, theirs) ?? []).length > 0,
    statement: (_turn, attempt) => `REPLACE INTO hostkeel.probe (cluster, at)
  SELECT 'lost acknowledgement ${attempt}', UTC_TIMESTAMP(6) FROM ${processlist}
  WHERE ${isWaiting} AND NOT @@global.read_only LIMIT 1`,
  },
};

export const lostAckNote = declareNote(
  '<service>.lost-ack',
  'Attempts to free a commit whose acknowledgement was lost',
  {
    start: field.text("systemd's id of the server's start"),
    mono: field.number('when the last was made, ms since boot'),
    attempts: field.number('how many were made during this wait'),
    total: field.number('how many were made since that start'),
  },
);

/** How many replicas have the commit that waits, and should have acknowledged it. */
export const holders = (context: RoleContext): number => {
  const { role } = context.present;
  return role.peers.filter(({ instance }) => {
    const { executed, durability } = freshServer(role, instance);
    return (
      durability?.acknowledges && executed !== undefined && cures[context.dialect.name].has(context, executed)
    );
  }).length;
};

/** For the writable primary. Nothing is done while replicas are missing: their return frees the commits. */
export const lostAckWants = (context: RoleContext): readonly Want[] => {
  const { stage, input, facts, dialect, present } = context;
  const { semiSync } = present.server;
  const waitedMs = (semiSync?.waitingSeconds ?? 0) * 1_000;
  if (semiSync?.waitsForever !== true || waitedMs < firstMs || holders(context) < semiSync.acks) return [];
  const noted = lostAckNote(input.service);
  const { start, mono, attempts = 0, total = 0 } = noted.read(facts.state);
  const sinceMs = start === present.start && mono !== undefined ? facts.at.mono - mono : waitedMs;
  // Attempts count only if they were made during this wait.
  const made = sinceMs < waitedMs ? attempts : 0;
  if (sinceMs < doublingMs({ firstMs, capMs: Number.POSITIVE_INFINITY }, made + 1)) return [];
  const because = `a commit that already reached the replicas has waited for ${semiSync.waitingSeconds} s: its acknowledgement was lost`;
  const notes = noted.write({
    start: present.start,
    mono: facts.at.mono,
    attempts: made + 1,
    total: start === present.start ? total + 1 : 1,
  });
  return [
    note(stage, 'lost-ack', { notes }, because),
    {
      kind: 'do',
      step: {
        id: `${stage}/sql.run/lost-ack`,
        kind: 'sql.run',
        target: { socket: input.options.socket },
        statements: [[cures[dialect.name].statement(context, made + 1)]],
        attemptMs,
        because,
      },
    },
  ];
};

/** Whether MariaDB has answered more commits without a replica, since its start, than the agent has freed. */
export const clientsKillCommits = (
  service: string,
  { state }: BaseFacts,
  { server, dialect, unit }: Observed,
): boolean => {
  const { start, total = 0 } = lostAckNote(service).read(state);
  const freed = start === lastKnown(unit)?.value.invocation ? total : 0;
  return dialect === 'mariadb' && (lastKnown(server)?.value.semiSync?.unacknowledged ?? 0) > freed;
};
