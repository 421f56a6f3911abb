/**
 * Members read the configuration and the secret at different times. A primary changes what exists only if they agree, so that a
 * successor with an older version neither locks clients out nor brings back a password or a privilege. Pure.
 */
import { newestVoters } from '../../../cluster/voters/listed.ts';
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { isFields } from '../../../lib/json.ts';
import type { PeerAnswer } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import { deriveSecret } from '../../../model/secret.ts';
import { passwordTag } from '../accounts/login-table.ts';
import { type DeclaredOptions, databasesOf, usersOf } from './options.ts';
import { passwordsOf } from './passwords.ts';

/** An id of each declaration, by `user/NAME` or `database/NAME`. Null while the member cannot read the secret. */
export type Versions = { readonly [subject: string]: string } | null;

/** Keyed with `peer`, so that nobody without it can try guesses at a password. */
export const versionsOf = (options: DeclaredOptions, { secrets }: Pick<BaseFacts, 'secrets'>): Versions => {
  const bundle = secrets.kind === 'known' ? secrets.value : undefined;
  const key = bundle?.credentials['peer']?.password;
  if (key === undefined) return null;
  const idOf = (...values: readonly unknown[]): string =>
    passwordTag(deriveSecret(key, `hostkeel/declared/1\n${JSON.stringify(values)}`));
  return Object.fromEntries([
    ...databasesOf(options).map((one) => [`database/${one.name}`, idOf(one.character_set, one.collation)]),
    ...usersOf(options).map((user) => [
      `user/${user.name}`,
      idOf(
        [user.name, user.hosts, user.require_tls, user.max_connections, user.locked],
        user.grants?.map(({ database, table, privileges }) => [database, table, privileges].join('.')).sort(),
        passwordsOf(user, bundle)?.map(passwordTag).sort(),
      ),
    ]),
  ]);
};

/** Why a change of `subject` has to wait. A member that does not declare it has no objection. */
export const objectionTo = (
  subject: string,
  own: Versions,
  service: string,
  { peers, roles }: Pick<BaseFacts, 'peers' | 'roles'>,
): string | undefined => {
  if (own === null) return 'this host cannot read the secret';
  const versionsIn = ({ status }: PeerAnswer) => {
    const published = status?.services[service];
    return published === undefined ? null : published['declared'];
  };
  const differing = peers.filter((peer) => {
    const versions = versionsIn(peer);
    return isFields(versions) && subject in versions && versions[subject] !== own[subject];
  });
  if (differing.length > 0)
    return `the configuration or the secret differs on ${differing.map(({ status, instance }) => status?.about?.hostname ?? instance).join(', ')}`;
  const record = lastKnown(roles)?.value;
  const voters = (record && newestVoters(record))?.members.map(({ instance }) => instance) ?? [];
  const heard = peers.filter((peer) => voters.includes(peer.instance) && versionsIn(peer) !== null);
  return 2 * (heard.length + 1) > voters.length
    ? undefined
    : 'too few members answer and can read the secret';
};
