/** What the checks say of a full server, and of one without an admin port. Pure. */
import { docPage } from '../../../model/remedies.ts';
import type { Verdict } from '../../../model/verdict.ts';
import { type CheckVerdict, defineCheck } from '../../common/check-verdict.ts';
import type { ServerState } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';

/** In place of the result of a login, which a full server refuses whatever the password. A restart would cure nothing. */
export const fullVerdict = (port: number): CheckVerdict => {
  const say = defineCheck('login', 'self', 'the account monitor logs in', 'that data can be read or written');
  return {
    ...say('degraded', 'too many connections', 'the server serves connected clients, and refuses new ones'),
    remedy: `ss -tnp state established 'sport = :${port}' # lists the clients; shrink their pools, or raise max_connections in the option settings`,
  };
};

/** For the check `listen`. `isTaken`: another program listens on that port. */
export const adminPortWarning = (
  service: string,
  { admin_port: port }: MysqlOptions,
  { connections, networking, refusesHashes }: ServerState,
  isTaken: boolean,
): Verdict['warning'] => {
  if (port === false || connections === undefined || !networking) return undefined;
  const warning = (why: string, remedy: string): Verdict['warning'] => ({
    kind: 'limits',
    because: `clients that use all connections would shut the agent out: ${why}`,
    remedy: `${remedy} (${docPage('mysql/connections')})`,
  });
  if (refusesHashes)
    return warning(
      'the server refuses the hash of its password',
      'set strict_password_validation: false in the option settings, or admin_port: false',
    );
  if (connections.adminPort !== undefined) return undefined;
  return isTaken
    ? warning(`another program listens on the admin port ${port}`, 'set the option admin_port to a free port')
    : warning(
        'the server gets its admin port at its next start',
        `agent restart ${service} # on one host at a time, and on the primary after a switchover`,
      );
};
