/**
 * Reads who may change read_only among Orchestrator's accounts, and tells whether that right is gone from this server (the takeover rule in
 * docs/internals/protocol.md).
 */

import type { Ask } from '../../../host/sql/port.ts';
import type { Facts } from '../../../model/facts.ts';
import { field } from '../../../model/fields.ts';
import { declareNote } from '../../../model/note.ts';
import { processlist } from '../../../model/processlist.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Published } from '../../../model/report.ts';
import { arbiterRightReport } from '../../../protocol/terms/arbiter-right.ts';
import { accountsIn } from '../accounts/wanted.ts';
import { quote } from '../dialect/conditional.ts';
import { number, text } from '../dialect/rows.ts';
import { type DialectName, markerOf, type Observed, type ServerState } from '../observed.ts';
import type { ArbiterRight, BypassRole } from './observed.ts';
import { parseGrantee } from './privileges.ts';

/** SUPER does on MySQL, and on MariaDB before 10.11. */
const privileges = { mariadb: "'SUPER', 'READ_ONLY ADMIN'", mysql: "'SUPER', 'SYSTEM_VARIABLES_ADMIN'" };

/** The user names with which an Orchestrator may log in, during a rotation too. */
export const arbiterUsers = ({ secrets }: Pick<Facts, 'secrets'>, server: ServerState): readonly string[] => {
  const bundle = lastKnown(secrets)?.value;
  const all = [...server.accounts, ...(bundle === undefined ? [] : accountsIn(bundle))];
  return [
    ...new Set(all.filter(({ purpose }) => purpose === 'orchestrator').map(({ username }) => username)),
  ];
};

const isOneOf = (column: string, users: readonly string[]): string =>
  `CAST(${column} AS BINARY) IN (${users.map(quote).join(', ')})`;

export const sessionsOf = (users: readonly string[]): string =>
  `SELECT id FROM ${processlist} WHERE ${isOneOf('user', users)}`;

/** `roles`: those of MariaDB that have the right. What a role of MySQL has is not read, so any counts. The sessions are read last. */
export const readArbiterRight = async (
  ask: Ask,
  dialect: DialectName,
  users: readonly string[],
  roles: readonly BypassRole[],
): Promise<ArbiterRight> => {
  if (users.length === 0) return { grants: [], byRole: false, sessions: [] };
  const [granted = [], ...more] = await ask([
    `SELECT grantee AS grantee, privilege_type AS privilege FROM information_schema.user_privileges WHERE privilege_type IN (${privileges[dialect]})`,
    ...(dialect === 'mysql' ? [`SELECT 1 FROM mysql.role_edges WHERE ${isOneOf('to_user', users)}`] : []),
    sessionsOf(users),
  ]);
  const sessions = more.pop() ?? [];
  return {
    grants: granted
      .map((row) => ({ account: parseGrantee(text(row, 'grantee')), privilege: text(row, 'privilege') }))
      .filter(({ account }) => users.includes(account.user) && account.host !== 'localhost'),
    byRole:
      more.flat().length > 0 ||
      roles.some(({ members }) => members.some(({ user }) => user === '' || users.includes(user))),
    sessions: sessions.map((row) => number(row, 'id')),
  };
};

export const endedNote = declareNote(
  '<service>.orchestrator-sessions',
  "The end of Orchestrator's older sessions",
  {
    after: field.number('the last epoch until then that did not rule takeovers out; 0 if there was none'),
  },
);

/** The holder of such an epoch may have granted the right while this agent was not looking. */
export const lastGrantingEpoch = ({ roles }: Facts): number =>
  lastKnown(roles)?.value.writers.findLast(({ noTakeovers }) => !noTakeovers)?.epoch ?? 0;

export const isGranted = ({ grants, byRole }: ArbiterRight): boolean => grants.length > 0 || byRole;

export const hasEndedSessions = (service: string, facts: Facts): boolean =>
  endedNote(service).read(facts.state).after === lastGrantingEpoch(facts);

const stateOf = (service: string, facts: Facts, observed: Observed): 'gone' | 'held' | 'unknown' => {
  if (observed.server.kind === 'unknown') return 'unknown';
  const { blank, accounts } = observed.server.value;
  if (blank && accounts.length === 0 && markerOf(observed)?.adopted === false) return 'gone';
  const right = observed.contents?.arbiterRight;
  if (right === undefined) return 'unknown';
  const isGone = !isGranted(right) && (right.sessions.length === 0 || hasEndedSessions(service, facts));
  return isGone ? 'gone' : 'held';
};

export const publishArbiterRight = (service: string, facts: Facts, observed: Observed): Published =>
  arbiterRightReport.write({ arbiterRight: stateOf(service, facts, observed) });
