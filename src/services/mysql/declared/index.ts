/** Adds `databases` and `users` to the profile. Without these options it reads and publishes nothing more. */

import type { Profile } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown, type Reading, unknown } from '../../../model/reading.ts';
import type { Published } from '../../../model/report.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';
import { timed } from '../../common/check-verdict.ts';
import { declaredReport } from '../../common/declared/agreement.ts';
import { missingKeyStages } from '../../common/declared/stages.ts';
import { attempt, earlierIn } from '../../common/observe.ts';
import { roleStage } from '../../common/replication/role-stages.ts';
import { bounded, observedDialect } from '../observe.ts';
import type { Observed } from '../observed.ts';
import type { Input, MysqlOptions } from '../options.ts';
import type { Catalog } from './catalog.ts';
import { accountsOf } from './changes.ts';
import { changeStages } from './desired.ts';
import { readCatalog } from './observe.ts';
import { usersOf } from './options.ts';
import { hasPasswords, passwordsOf } from './passwords.ts';
import { pendingLogins, urlAdvice, urlsAskForTls, urlsOf } from './urls.ts';
import { declaredProblems } from './validate.ts';
import { declaredVerdict } from './verdict.ts';
import { versionsOf } from './versions.ts';

type Seen = Observed & { readonly catalog?: Reading<Catalog> };
type Mysql = Profile<MysqlOptions, Seen>;

const declares = ({ options }: Input): boolean => (options.databases ?? options.users) !== undefined;

const keysOf = ({ options }: Input): string[] => [
  ...new Set(usersOf(options).map(({ secret_key }) => secret_key)),
];

const catalogIn = ({ catalog }: Seen): Catalog | undefined =>
  catalog?.kind === 'known' ? catalog.value : undefined;

/** A rotation waits for `keysPending`, and dependents for `pendingLogins`. */
const publish = (input: Input, seen: Seen, facts: Facts): Published => {
  const catalog = catalogIn(seen);
  const bundle = lastKnown(facts.secrets)?.value;
  const isApplied = usersOf(input.options).every((user) => {
    const passwords = passwordsOf(user, bundle);
    return (
      passwords &&
      catalog &&
      accountsOf(catalog, user).every(([, account]) => hasPasswords(account, passwords))
    );
  });
  return {
    ...declaredReport.write({ declared: versionsOf(input.options, facts) }),
    ...serviceReport.write({
      userKeys: keysOf(input),
      pendingLogins: pendingLogins(input, bundle, catalog),
      urlsAskForTls: urlsAskForTls(input, facts, seen) || undefined,
      keysPending: !isApplied || undefined,
    }),
  };
};

export const withDeclared = (server: Profile<MysqlOptions, Observed>): Mysql => {
  const observe: Mysql['observe'] = async (input, base, ports, ctx) => {
    if (!declares(input)) return server.observe(input, base, ports, ctx);
    // Side by side, so that a hung server costs a pass no more time.
    const [observed, catalog] = await Promise.all([
      server.observe(input, base, ports, ctx),
      earlierIn<Seen>(base)?.catalog ??
        attempt(base.at, async () => {
          const { dialect } = await observedDialect(ports, input.options);
          return readCatalog(ports.sql, dialect.name, input.options, bounded(ctx));
        }),
    ]);
    return { ...observed, catalog };
  };
  return {
    ...server,
    validate: (input) => [...server.validate(input), ...declaredProblems(input.options)],
    advise: (input) => [...(server.advise?.(input) ?? []), ...urlAdvice(input)],
    observe,
    desired: (input, facts, seen) => {
      const stages = server.desired(input, facts, seen);
      const catalog = catalogIn(seen);
      // A server that is being rewound has no role.
      if (!declares(input) || !stages.some(({ name }) => name === roleStage(input.service))) return stages;
      return [
        ...stages,
        ...(catalog ? changeStages(input, facts, seen, catalog) : []),
        ...missingKeyStages(input.service, usersOf(input.options), facts),
      ];
    },
    publish: (input, seen, facts) => ({
      ...(declares(input) && publish(input, seen, facts)),
      // Last, because a delayed replica says that no rotation has to wait for it.
      ...server.publish(input, seen, facts),
    }),
    check: async (input, base, ports, ctx, last) => {
      if (!declares(input)) return server.check(input, base, ports, ctx, last);
      const seen = last ?? (await observe(input, base, ports, ctx));
      const verdict = declaredVerdict(
        input,
        base,
        seen.server,
        seen.catalog ?? unknown('it was not read yet'),
      );
      return [
        ...(await server.check(input, base, ports, ctx, seen)),
        ...(await timed(input.service, async () => [verdict])),
      ];
    },
    offer: urlsOf,
    needs: {
      ...server.needs,
      secretKeys: (input) => [...(server.needs?.secretKeys?.(input) ?? []), ...keysOf(input)],
    },
  };
};
