/**
 * Scheduled events, and whether each is meant to run. Pure.
 *
 * A replica stores every event as SLAVESIDE_DISABLED, whether it is enabled or disabled on the primary. So the primary's
 * agent notes the difference in the table hostkeel.event, which reaches replicas and backups like any other.
 */

import type { Row } from '../../../host/sql/port.ts';
import { sha256 } from '../../../lib/sha256.ts';
import { flag, number, text } from '../dialect/rows.ts';
import { qualified, quoteGrantee, quoteName } from './names.ts';
import type { EventsState, ScheduledEvent } from './observed.ts';

/** For a session in UTC. `execute_at` is given in the event's own time zone. */
export const eventsQuestion = `SELECT event_schema AS db, event_name AS name, definer AS definer, status AS status,
  UNIX_TIMESTAMP(last_altered) AS altered, character_set_client AS charset, collation_connection AS collated,
  on_completion = 'PRESERVE' AND execute_at <= CONVERT_TZ(NOW(), '+00:00', time_zone) AS past
  FROM information_schema.events ORDER BY 1, 2`;

export const notesQuestion = 'SELECT id, enabled FROM hostkeel.event';

export const readEvents = (rows: readonly Row[], noteRows: readonly Row[]): EventsState => {
  const notes = new Map(noteRows.map((row) => [text(row, 'id'), flag(row, 'enabled')]));
  const all = rows.map((row): ScheduledEvent => {
    const schema = text(row, 'db');
    const name = text(row, 'name');
    const status = text(row, 'status');
    const altered = number(row, 'altered');
    const id = sha256(JSON.stringify([schema, name, altered]));
    const noted = notes.get(id);
    return {
      id,
      schema,
      name,
      definer: text(row, 'definer'),
      altered,
      charset: text(row, 'charset'),
      collation: text(row, 'collated'),
      ...(status === 'ENABLED' || status === 'DISABLED' ? { enabled: status === 'ENABLED' } : {}),
      ...(noted === undefined ? {} : { noted }),
      isPast: flag(row, 'past'),
    };
  });
  const ids = new Set(all.map(({ id }) => id));
  return { all, stale: [...notes.keys()].filter((id) => !ids.has(id)), isSearching: false };
};

/** Whether an event is meant to run; undefined when only an operator can know. */
export const isMeantToRun = ({ enabled, noted, logged, isPast }: ScheduledEvent): boolean | undefined => {
  const before = noted ?? logged;
  // The former primary may have run it since.
  return enabled ?? (isPast && before === true ? undefined : before);
};

/**
 * The statement that enables or disables an event. Without DEFINER, the event would from then on run as the account that
 * altered it.
 */
export const alterEvent = (event: ScheduledEvent, enabled: boolean): string => {
  const at = event.definer.lastIndexOf('@');
  const user = event.definer.slice(0, at);
  const host = event.definer.slice(at + 1);
  const definer = quoteGrantee(host === '' ? { user } : { user, host });
  return `ALTER DEFINER = ${definer} EVENT ${qualified(event)} ${enabled ? 'ENABLE' : 'DISABLE'}`;
};

/**
 * Sets the status on this server alone, and changes nothing else: ALTER EVENT also stores the session's time and character
 * set. The scheduler must be off, or it would take that old time for the present and run the event at once.
 */
export const statusStatements = (event: ScheduledEvent, enabled: boolean): readonly string[] => [
  'SET SESSION sql_log_bin = 0, lock_wait_timeout = 1',
  `SET SESSION timestamp = ${event.altered}`,
  `SET NAMES ${quoteName(event.charset)} COLLATE ${quoteName(event.collation)}`,
  alterEvent(event, enabled),
];

/** Brings hostkeel.event up to date with what the primary itself knows; empty if it is. */
export const noteStatements = ({
  all,
  stale,
}: {
  readonly all: readonly Pick<ScheduledEvent, 'id' | 'enabled' | 'noted'>[];
  readonly stale: EventsState['stale'];
}): readonly string[] => {
  const rows = all.flatMap(({ id, enabled, noted }) =>
    enabled === undefined || enabled === noted ? [] : [`('${id}', ${Number(enabled)})`],
  );
  const gone = stale.map((id) => `x'${Buffer.from(id).toString('hex')}'`);
  return [
    ...(rows.length === 0
      ? []
      : [
          'CREATE TABLE IF NOT EXISTS hostkeel.event (id BINARY(64) NOT NULL PRIMARY KEY, enabled TINYINT NOT NULL) ENGINE=InnoDB',
          `REPLACE INTO hostkeel.event (id, enabled) VALUES ${rows.join(', ')}`,
        ]),
    ...(gone.length === 0 ? [] : [`DELETE FROM hostkeel.event WHERE id IN (${gone.join(', ')})`]),
  ];
};
