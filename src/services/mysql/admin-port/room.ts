/**
 * Lets other members into a full server. Beyond `max_connections` it admits one privileged account, and no application. So while a
 * member needs a connection, the limit follows the number of those in use, which keeps that one connection free. Pure.
 */

import { adminUser } from '../../../model/admin-port.ts';
import type { Facts } from '../../../model/facts.ts';
import { field } from '../../../model/fields.ts';
import { declareNote } from '../../../model/note.ts';
import { processlistByAddress } from '../../../model/processlist.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { RoleRecord } from '../../../model/roles.ts';
import type { Text } from '../../../model/secret.ts';
import type { Want } from '../../../model/want.ts';
import { lastRemoval } from '../../../protocol/durability/witnesses.ts';
import { highestClaim } from '../../../protocol/record/epochs.ts';
import { type ServerReport, serverReport } from '../../../protocol/terms/server-report.ts';
import { evenPaused, note, sql, waitFor } from '../desired/steps.ts';
import { quote } from '../dialect/conditional.ts';
import type { DialectName, ServerState } from '../observed.ts';
import type { Input } from '../options.ts';

export const roomNote = declareNote(
  '<service>.room',
  'That `max_connections` is raised to let other members in',
  {
    start: field.text('the start of the server'),
    limit: field.number('the value to go back to'),
    ceiling: field.number('the highest value that the agent sets'),
  },
);

/** A client may take the place of a member that has left again. So the limit could creep, and is raised by no more than this. */
const mostAdded = 50;

/** Replicas try to connect once a second. */
const everyMs = 500;

/**
 * Counts the connections that `max_connections` applies to, without those that will be gone in a moment: a client would get their
 * places. MariaDB counts its admin port apart. `settled`: the highest id at an earlier look. A connection up to that is kept, however
 * often it asks, as those of Orchestrator's pool are.
 */
export const lastingQuestion = (dialect: DialectName, { accounts }: ServerState, settled = 0): Text => {
  const monitors = accounts.filter(({ purpose }) => purpose === 'monitor').map(({ username }) => username);
  const brief = [adminUser, ...monitors].map(quote).join(', ');
  return [
    `SELECT MAX(id) AS newest, COUNT(IF(id <> CONNECTION_ID() AND command NOT IN ('Connect', 'Daemon')`,
    " AND user NOT IN ('system user', 'event_scheduler', 'event', 'unauthenticated user')",
    dialect === 'mariadb' ? ` AND user <> '${adminUser}'` : '',
    ` AND NOT (id > ${settled} AND time < 2 AND (user IN (${brief}) OR (user = 'root' AND address = 'localhost'))), 1, NULL))`,
    ` AS lasting FROM ${processlistByAddress}`,
  ];
};

/** It has yet to get its data, to replicate, or to ask the primary what makes it a witness. */
const needsConnection = (report: ServerReport, record: RoleRecord | undefined): boolean => {
  const { dialect, readOnly, lagSeconds, passive, durability, rebuilds, server } = report;
  const isSilent = readOnly === undefined && server !== undefined && !rebuilds;
  if (dialect === undefined || readOnly === false || isSilent) return false;
  if (lagSeconds === undefined) return true;
  const top = record && highestClaim(record);
  if (record === undefined || top?.lossless === undefined || passive !== undefined) return false;
  const witness = durability?.witness;
  return witness?.epoch !== top.epoch || witness.voters < lastRemoval(record, top);
};

export interface Crowd {
  /** The start of the server. */
  readonly start: string;
  /** Its `max_connections` now. */
  readonly limit: number;
  /** The answer to `lastingQuestion`; absent unless it is full. */
  readonly lasting: number | undefined;
}

/** The note is written first and cleared last, so that the next run sets back what a killed one has raised. */
export const roomWants = (
  stage: string,
  { service, options }: Input,
  facts: Facts,
  { start, limit, lasting }: Crowd,
): readonly Want[] => {
  const room = roomNote(service);
  const noted = room.whole(facts.state);
  const forget = evenPaused(note(stage, 'room', { notes: room.clear() }, 'max_connections is not raised'));
  const setLimit = (value: number, because: string): readonly Want[] =>
    value === limit
      ? []
      : [
          evenPaused(
            sql(stage, 'limit', options.socket, [[`SET GLOBAL max_connections = ${value}`]], because),
          ),
        ];
  // A restart, or a person's own SET GLOBAL, has replaced the agent's value.
  if (noted !== undefined && (noted.start !== start || limit < noted.limit || limit > noted.ceiling))
    return [forget];
  const record = lastKnown(facts.roles)?.value;
  const outside = facts.peers
    .filter(({ status }) => needsConnection(serverReport.fresh(status, service), record))
    .map(({ instance }) => instance);
  if (outside.length === 0 || lasting === undefined)
    return noted === undefined ? [] : [...setLimit(noted.limit, 'no member needs a connection'), forget];
  const because = 'the server is full, and keeps a connection free for other members';
  const range = noted ?? { start, limit, ceiling: Math.max(limit, lasting) + mostAdded };
  return [
    ...(noted === undefined ? [evenPaused(note(stage, 'room', { notes: room.write(range) }, because))] : []),
    ...setLimit(Math.min(Math.max(lasting, range.limit), range.ceiling), because),
    { ...waitFor('barrier', 'they replicate', outside, because), due: facts.at.mono + everyMs, idle: true },
  ];
};
