/** What members compare of the declarations. Pure. */
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { passwordTag } from '../../../tls/keys.ts';
import { type Versions, versionsBy } from '../../common/declared/agreement.ts';
import { databasesOf } from '../../common/declared/options.ts';
import { type DeclaredOptions, usersOf } from './options.ts';
import { passwordsOf } from './passwords.ts';

export const versionsOf = (options: DeclaredOptions, facts: Pick<BaseFacts, 'secrets'>): Versions =>
  versionsBy(facts, (bundle) => [
    ...databasesOf(options).map((one) => [`database/${one.name}`, one.character_set, one.collation] as const),
    ...usersOf(options).map(
      (user) =>
        [
          `user/${user.name}`,
          [user.name, user.hosts, user.require_tls, user.max_connections, user.locked],
          user.grants
            ?.map(({ database, table, privileges }) => [database, table, privileges].join('.'))
            .sort(),
          passwordsOf(user, bundle)?.map(passwordTag).sort(),
        ] as const,
    ),
  ]);
