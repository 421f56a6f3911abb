/** What the check `read-only` says of accounts that read_only does not stop. Pure. */

import { shellWord } from '../../../lib/shell.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { ownUsers } from '../accounts/wanted.ts';
import type { Observed, ServerState } from '../observed.ts';
import type { Input } from '../options.ts';
import type { Grantee } from './observed.ts';
import { parseGrantee, remoteBypass, revokeStatement } from './privileges.ts';

export interface BypassRules {
  /** The option allow_read_only_writers. */
  readonly isAllowed: boolean;
  /** The roles through which remote accounts have READ_ONLY ADMIN. */
  readonly roles: readonly Grantee[];
}

export const bypassRules = ({ options }: Input, { server, contents }: Observed): BypassRules => {
  const state = lastKnown(server)?.value;
  const own = state === undefined ? [] : ownUsers(state);
  const holders = state && remoteBypass(state, contents?.privileges?.roles ?? [], own).holders;
  return {
    isAllowed: options.allow_read_only_writers,
    roles: holders?.filter(({ host }) => host === undefined) ?? [],
  };
};

/** Describes the accounts that bypass read_only; undefined if there are none. `counts`: they degrade a replica. */
export const evaluateBypass = (
  server: ServerState,
  { isAllowed, roles }: BypassRules = { isAllowed: false, roles: [] },
): { readonly counts: boolean; readonly because: string; readonly revoke?: string } | undefined => {
  const names = [...server.bypass, ...roles.map(({ user }) => `those with the role ${user}`)];
  // super_read_only stops every account.
  if (names.length === 0 || server.superReadOnly !== undefined) return undefined;
  const found = `these accounts can write on a replica: ${names.join(', ')}`;
  if (isAllowed) return { counts: false, because: `${found}; allow_read_only_writers permits that` };
  const revoke = revokeStatement(server, [...server.bypass.map(parseGrantee), ...roles]);
  return {
    counts: true,
    because: `${found}. Sessions keep a privilege until they reconnect. ${whereToWrite(server)}: ${revoke}`,
    revoke,
  };
};

/** Where a remedy's SQL is to run. A standby's own transaction would hold up its cutover. */
export const whereToWrite = (server: Pick<ServerState, 'standby'> | undefined): string =>
  server?.standby === undefined ? 'On the primary' : 'On the source, or on the primary after the cutover';

/** Adds the statements as a command to type, if the verdict is a problem. */
export const withSql = (verdict: CheckVerdict, statements: readonly string[], where: string): CheckVerdict =>
  verdict.outcome === 'pass' || statements.length === 0
    ? verdict
    : { ...verdict, remedy: `agent sql -e ${shellWord(statements.join('; '))} # ${where.toLowerCase()}` };
