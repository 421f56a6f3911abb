/** Keeps remote accounts of a new MariaDB cluster from holding READ_ONLY ADMIN, with which they could write on a replica. Pure. */

import { isAtLeast } from '../../../../lib/version.ts';
import { field } from '../../../../model/fields.ts';
import { declareNote } from '../../../../model/note.ts';
import { lastKnown } from '../../../../model/reading.ts';
import type { Want } from '../../../../model/want.ts';
import { originOf } from '../../../../protocol/terms/origin.ts';
import { note } from '../../desired/steps.ts';
import { quoteGrantee } from '../names.ts';
import { disconnectStatement, remoteBypass, revocationStatements, revokeStatement } from '../privileges.ts';
import { type ContentContext, local, replicated } from './steps.ts';

const revokeWants = (context: ContentContext): readonly Want[] => {
  const { input, facts, present } = context;
  const { server } = present;
  const { privileges } = context.contents;
  const secret = lastKnown(facts.secrets)?.value;
  const isOurs = originOf(lastKnown(facts.roles)?.value)?.adopted === false;
  if (!isOurs || input.options.allow_read_only_writers || !isAtLeast(server.version, 10, 11)) return [];
  if (privileges === undefined || secret === undefined) return [];
  // The secret's name counts too: an account has its grants before it has its row.
  const own = [
    ...server.accounts,
    ...(server.logins ?? []),
    ...[secret.credentials['orchestrator'] ?? []].flat(),
  ];
  const { holders, users } = remoteBypass(
    server,
    privileges.roles,
    own.map(({ username }) => username),
  );
  if (holders.length === 0) return [];
  return replicated(
    context,
    'revoke',
    [revokeStatement(server, holders), ...revocationStatements(users, privileges.revocation + 1)],
    `READ_ONLY ADMIN is revoked from ${holders.map(quoteGrantee).join(', ')}: it allows writes on a replica (allow_read_only_writers: true keeps it)`,
  ).map((want) => (want.kind === 'do' ? { ...want, step: { ...want.step, logged: true } } : want));
};

export const revocationNote = declareNote('<service>.revocation', 'Revocations of READ_ONLY ADMIN', {
  handled: field.number('the number of the last one whose sessions were ended here'),
});

/** A replica ends the sessions that may still have the privilege. Those on the primary end when it loses its role. */
const sessionWants = (context: ContentContext): readonly Want[] => {
  const { stage, input, facts, present, decision, contents } = context;
  const last = revocationNote(input.service);
  const handled = last.read(facts.state).handled ?? 0;
  const revocation = contents.privileges?.revocation ?? handled;
  if (revocation === handled) return [];
  const because = 'a session keeps READ_ONLY ADMIN after it is revoked';
  const noted = note(stage, 'revocation', { notes: last.write({ handled: revocation }) }, because);
  if (decision === 'serve' || revocation < handled) return [noted];
  // Killing a commit that waits for a replica can answer others with OK.
  if (decision !== 'follow' || present.server.semiSyncSource) return [];
  return [local(context, 'disconnect', [disconnectStatement(handled)], because), noted];
};

export const privilegeWants = (context: ContentContext): readonly Want[] => [
  ...sessionWants(context),
  ...revokeWants(context),
];
