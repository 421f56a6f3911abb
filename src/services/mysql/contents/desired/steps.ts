/** Builds the SQL steps of the stages in stages.ts, none of which may hold a pass up. Pure. */

import type { Text } from '../../../../model/secret.ts';
import type { Want } from '../../../../model/want.ts';
import { decideRole } from '../../../../protocol/role/decide.ts';
import type { RoleDecision } from '../../../../protocol/terms/types.ts';
import { notAfter, sql } from '../../desired/steps.ts';
import type { ServerState } from '../../observed.ts';
import type { RoleContext } from '../../replication/desired/context.ts';
import type { Contents } from '../observed.ts';

export interface ContentContext extends RoleContext {
  readonly contents: Contents;
  /** `serve`: this server is the writable primary. */
  readonly decision: RoleDecision['kind'];
  /** It is writable, and that is not noted yet. */
  readonly hasOpened: boolean;
}

/** From the reading to the end of a step, in ms. */
const patienceMs = 8_000;

/** SQL that is true while the server is writable. From MariaDB 12 on the variable is a text. */
export const isWritable = "CONCAT(@@global.read_only) IN ('0', 'OFF')";

/** Statements that the binary log does not get. An operator's sql_mode may change the syntax. */
export const local = (
  { stage, input, facts }: RoleContext,
  subject: string,
  statements: readonly (string | Text)[],
  because: string,
): Want => {
  const texts = ["SET SESSION sql_mode = ''", ...statements].map((statement) => [statement].flat());
  return notAfter(sql(stage, subject, input.options.socket, texts, because), facts.at.mono + patienceMs);
};

/** Whether a commit would be answered without waiting for a replica to connect. */
const commitsFlow = ({ semiSyncSource, semiSync }: ServerState): boolean =>
  !semiSyncSource ||
  (semiSync !== undefined &&
    (!semiSync.active || semiSync.replicas >= semiSync.acks) &&
    (semiSync.waitingSeconds ?? 0) < 2);

/** MariaDB lets root write on a server that was fenced since the reading. */
export const refuseIfFenced = `IF NOT ${isWritable} THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'the server is read-only'; END IF`;

/** Statements that replicate. Empty unless this is the writable primary, it has the agent's database, and it can commit now. */
export const replicated = (
  context: RoleContext & Partial<Pick<ContentContext, 'decision'>>,
  subject: string,
  statements: readonly (string | Text)[],
  because: string,
): readonly Want[] => {
  const { server, role } = context.present;
  if (statements.length === 0 || (context.decision ?? decideRole(role).kind) !== 'serve') return [];
  if (server.identity === undefined || !commitsFlow(server)) return [];
  const guard = context.dialect.name === 'mariadb' ? [refuseIfFenced] : [];
  const guarded = statements.flatMap((statement) => [...guard, statement]);
  return [
    local(context, subject, ['SET SESSION autocommit = 1, lock_wait_timeout = 1', ...guarded], because),
  ];
};
