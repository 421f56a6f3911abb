/** What a standby adds to the stages of the role (the standby rule in docs/internals/protocol.md). Pure. */
import { sha256 } from '../../../lib/sha256.ts';
import { lastKnown } from '../../../model/reading.ts';
import { sourceBegin } from '../../../model/source.ts';
import type { Want } from '../../../model/want.ts';
import { passwordTag } from '../../../tls/keys.ts';
import { loginRow } from '../accounts/wanted.ts';
import { hadPrimary } from '../datadir/desired/adoption.ts';
import { beginOf } from '../datadir/desired/beginning.ts';
import { evenPaused, refuse, sql, waitFor } from '../desired/steps.ts';
import { stopWaiting } from '../dialect/semi-sync.ts';
import { identityRow } from '../replication/desired/accounts.ts';
import type { ReplicaContext, RoleContext } from '../replication/desired/context.ts';
import { primaryFollows } from './dialect.ts';
import {
  accountsTable,
  createStandbyTable,
  removeLink,
  standbyTable,
  texts,
  unlogged,
} from './statements.ts';

/** A server skips transactions that carry its own id, and sources count from 1 too. */
export const serverIdBase = ({ input, present: { role } }: RoleContext): number =>
  input.options.source === undefined
    ? 0
    : 100_000 + (Number.parseInt(sha256(`${role.cluster}/${role.incarnation}`).slice(0, 8), 16) % 800_000);

/** The keys of this cluster's secret that the accounts of a source cluster do not accept. */
const foreignKeys = ({ facts, present: { server } }: RoleContext): readonly string[] =>
  ['replication', 'monitor'].filter((key) => {
    const login = lastKnown(facts.secrets)?.value.credentials[key];
    if (login === undefined || server.logins === undefined) return false;
    return loginRow(server, login.username)?.passwords.includes(passwordTag(login.password)) !== true;
  });

/** Marks the first data as a standby's, before it claims an epoch. Every copy then has the mark. */
export const markingWants = (context: RoleContext): readonly Want[] => {
  const { stage, input, facts, dialect, present } = context;
  const { marker, server, role } = present;
  if (beginOf(input, facts) !== sourceBegin || !marker.adopted) return [];
  if (server.standby !== undefined || hadPrimary(facts) !== false) return [];
  const foreign = foreignKeys(context).join(' and ');
  if (foreign !== '')
    return [
      refuse(
        `a standby shares the accounts of its source cluster, whose secret has other logins for ${foreign}`,
        `copy ${foreign} from the source's secret into this cluster's`,
      ),
    ];
  const table = standbyTable(role);
  const tables = [...(server.accounts.length === 0 ? [accountsTable(table)] : []), table];
  const statements = [
    ...identityRow(role.cluster, role.incarnation),
    ...texts(...tables.map(createStandbyTable)),
  ];
  const because = 'the cluster follows its source, and stays read-only until agent cutover';
  return [
    sql(stage, 'standby', input.options.socket, unlogged(dialect.name, statements), because),
    waitFor('local', "the data is marked as a standby's", [dialect.unit], because),
  ];
};

const onlyPrimary = 'only the primary replicates from the source';

const hasStrayLink = ({ present: { server } }: RoleContext): boolean =>
  server.readOnly && server.standby?.link !== undefined;

/** An applier that waits for a replica cannot be stopped. No client's commit waits here, so semi-sync may go first. */
export const unlinkWants = (context: RoleContext): readonly Want[] | undefined => {
  const { stage, input, dialect, present } = context;
  if (!hasStrayLink(context)) return undefined;
  const statements = [
    ...(present.server.semiSyncSource ? stopWaiting(dialect.name) : []),
    ...removeLink(dialect.name),
  ];
  return [evenPaused(sql(stage, 'unlink', input.options.socket, statements, onlyPrimary))];
};

export const untilUnlinked = (context: RoleContext): readonly Want[] =>
  hasStrayLink(context)
    ? [waitFor('local', 'replication from the source has ended', [context.dialect.unit], onlyPrimary)]
    : [];

/** A former primary may have more of the source than its successor, which would turn it away. */
export const untilOvertaken = ({ input, facts, dialect, present, decision }: ReplicaContext) => {
  const { executed, replication } = present.server;
  if (!primaryFollows(input.service, facts) || replication?.io === 'running') return undefined;
  const ahead = dialect.errant(executed, decision.executed ?? '') ?? [];
  const because = `this server has ${ahead.join(', ')} from the source`;
  return ahead.length === 0
    ? undefined
    : [waitFor('barrier', 'the primary has caught up with this server', [decision.writer.instance], because)];
};
