/** What the check `declared` finds on a server. Pure. */
import type { BaseFacts, ProfileInput } from '../../../engine/profile/profile.ts';
import { lastKnown, type Reading } from '../../../model/reading.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { allowedInVain } from '../../common/declared/allow-ends.ts';
import { notSeen, verdictOn } from '../../common/declared/verdict.ts';
import { quoteGrantee } from '../contents/names.ts';
import type { ServerState } from '../observed.ts';
import type { Catalog } from './catalog.ts';
import { changesOf } from './changes.ts';
import { lacksTable } from './grants.ts';
import { type DeclaredOptions, type User, usersOf } from './options.ts';
import { passwordsOf } from './passwords.ts';

const warningOf = (catalog: Catalog, users: readonly User[]): CheckVerdict['warning'] => {
  const others = users
    .flatMap(
      ({ name, hosts }) => catalog.accounts.get(name)?.filter(({ host }) => !hosts.includes(host)) ?? [],
    )
    .filter(({ isManaged, locked }) => !(isManaged && locked))
    .map(quoteGrantee)
    .join(', ');
  if (others === '') return undefined;
  return {
    kind: 'security',
    because: `clients of a declared user may match an account that is not declared: ${others}`,
    remedy: `unless a view, trigger, routine or event names it as its definer, run on the primary: DROP USER ${others}`,
  };
};

export const declaredVerdict = (
  input: ProfileInput<DeclaredOptions>,
  base: BaseFacts,
  server: Reading<ServerState>,
  reading: Reading<Catalog>,
): CheckVerdict => {
  if (server.kind === 'unknown') return notSeen(server.because);
  if (reading.kind === 'unknown') return notSeen(reading.because);
  const catalog = reading.value;
  const users = usersOf(input.options);
  const changes = changesOf(input, base, server.value, catalog);
  const keyless = users.filter((user) => passwordsOf(user, lastKnown(base.secrets)?.value) === undefined);
  const waiting = users.flatMap(({ name, grants = [] }) =>
    grants
      .filter((grant) => lacksTable(catalog, grant))
      .map(({ database, table }) => ({ user: name, table: `${database}.${table}` })),
  );
  return verdictOn({
    isWritable: catalog.isWritable,
    changes,
    keyless,
    waiting,
    warning:
      warningOf(catalog, users) ??
      allowedInVain(
        input,
        base.peers.map(({ address }) => address),
      ),
  });
};
