/**
 * Finds the status of events that changed after the former primary's last note, which is up to a cycle old. A replica
 * remembers a position in its own binary log at which it knew all events. Once promoted, it reads on from there.
 */
import type { Ask } from '../../../host/sql/port.ts';
import { ProviderError } from '../../../model/errors.ts';
import { number, text } from '../dialect/rows.ts';
import type { ServerState } from '../observed.ts';
import { afterChanges, type EventChange, eventChange, eventKey, type Statuses } from './event-changes.ts';
import type { EventsState, ScheduledEvent } from './observed.ts';

export interface Position {
  readonly file: string;
  readonly offset: number;
}

interface Checkpoint {
  readonly position: Position;
  readonly statuses: Statuses;
  /** The ids of all events at that position. */
  readonly ids: ReadonlySet<string>;
}

interface Search {
  /** What is left to read: in each file from `offset` to `end`. */
  readonly left: (Position & { readonly end: number })[];
  readonly changes: EventChange[];
  /** The ids of the events for which it began. Later changes were made here, and need no search. */
  readonly ids: ReadonlySet<string>;
}

export interface LogMemory {
  checkpoint?: Checkpoint | undefined;
  search?: Search | undefined;
}

/** Rows per statement, and statements per observation. A longer search continues at the next observation. */
const pageRows = 1_000;
const pagesPerLook = 20;

/** A search of more bytes is not begun. */
const maxBytes = 1024 ** 3;

const logsOf = async (ask: Ask): Promise<readonly Position[]> =>
  ((await ask(['SHOW BINARY LOGS']))[0] ?? []).map((row) => ({
    file: text(row, 'Log_name'),
    offset: number(row, 'File_size'),
  }));

/**
 * The end of the binary log. Must be read before the events. Never on a server whose commits may wait: they hold the lock of
 * the binary log.
 */
export const logEnd = async (ask: Ask, server: ServerState): Promise<Position | undefined> =>
  server.readOnly && !server.semiSyncSource && server.logBase !== undefined
    ? (await logsOf(ask)).at(-1)
    : undefined;

const keyOf = ({ schema, name }: ScheduledEvent): string => eventKey(schema, name);

const statusOf = ({ enabled, noted }: ScheduledEvent): boolean | undefined => enabled ?? noted;

/** The events that changed since the checkpoint, and have no note. */
const unexplained = ({ checkpoint }: LogMemory, { all }: EventsState): readonly ScheduledEvent[] =>
  all.filter((event) => statusOf(event) === undefined && checkpoint?.ids.has(event.id) === false);

/** For a read-only server: moves the checkpoint to `position`, unless the log before it is still needed. */
export const remember = (memory: LogMemory, position: Position, events: EventsState): void => {
  memory.search = undefined;
  if (unexplained(memory, events).length > 0) return;
  memory.checkpoint = {
    position,
    statuses: new Map(events.all.map((event) => [keyOf(event), statusOf(event)])),
    ids: new Set(events.all.map(({ id }) => id)),
  };
};

const partsSince = (logs: readonly Position[], from: Position): Search['left'] => {
  const first = logs.findIndex(({ file, offset }) => file === from.file && offset >= from.offset);
  const parts = (first < 0 ? [] : logs.slice(first)).map(({ file, offset }) => ({
    file,
    offset: file === from.file ? from.offset : 4,
    end: offset,
  }));
  return parts.reduce((sum, { offset, end }) => sum + end - offset, 0) > maxBytes ? [] : parts;
};

const readPage = async (ask: Ask, { left, changes }: Search): Promise<void> => {
  const [part] = left;
  if (part === undefined) return;
  const [rows = []] = await ask([
    `SHOW BINLOG EVENTS IN '${part.file}' FROM ${part.offset} LIMIT ${pageRows + 1}`,
  ]);
  // A concurrent observation has read this page meanwhile.
  if (left[0] !== part) return;
  for (const row of rows.slice(0, pageRows)) {
    const info = text(row, 'Info');
    const change = /^Query/.test(text(row, 'Event_type')) && /EVENT/i.test(info) && eventChange(info);
    if (change) changes.push(change);
  }
  const offset = rows.length > pageRows ? number(rows[pageRows], 'Pos') : part.end;
  left.splice(0, 1, ...(offset < part.end ? [{ ...part, offset }] : []));
};

/** For the writable primary: adds `logged` to the events that need it. Never rejects. */
export const withLogged = async (
  ask: Ask,
  memory: LogMemory,
  server: ServerState,
  events: EventsState,
): Promise<EventsState> => {
  const { checkpoint } = memory;
  const ids = new Set(unexplained(memory, events).map(({ id }) => id));
  if (checkpoint === undefined || ids.size === 0) {
    memory.checkpoint = undefined;
    memory.search = undefined;
    return events;
  }
  const searching = { ...events, isSearching: true };
  if ((server.semiSync?.waitingSeconds ?? 0) > 0) return searching;
  try {
    memory.search ??= { left: partsSince(await logsOf(ask), checkpoint.position), changes: [], ids };
    const { search } = memory;
    for (let page = 0; page < pagesPerLook; page += 1) await readPage(ask, search);
    if (search.left.length > 0) return searching;
    const after = afterChanges(checkpoint.statuses, search.changes);
    const all = events.all.map((event) => {
      const logged = search.ids.has(event.id) ? after.get(keyOf(event)) : undefined;
      return logged === undefined ? event : { ...event, logged };
    });
    return { ...events, all };
  } catch (error) {
    // The log was purged or reset. What was read of it may have been undone by the rest.
    if (error instanceof ProviderError && error.fault === 'invalid')
      memory.search = { left: [], changes: [], ids };
    return searching;
  }
};
