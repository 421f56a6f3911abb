/** Adds `databases` and `users` to the profile of a cluster. Without these options it reads and publishes nothing more. */

import type { BaseFacts, Profile, ServicePorts } from '../../../engine/profile/profile.ts';
import type { CallContext } from '../../../model/call.ts';
import { lastKnown, type Reading } from '../../../model/reading.ts';
import type { Published } from '../../../model/report.ts';
import { isMoving } from '../../../protocol/succession/election/outage.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';
import { timed } from '../../common/check-verdict.ts';
import { declaredReport } from '../../common/declared/agreement.ts';
import { missingKeyStages } from '../../common/declared/stages.ts';
import { attempt, earlierIn, withinAfterStartup } from '../../common/observe.ts';
import { openingNote } from '../../common/replication/notes.ts';
import { isClosed, serverOf } from '../cluster/reports.ts';
import { publishUrlTls } from '../login.ts';
import type { Observed } from '../observed.ts';
import type { Input, PostgresqlOptions } from '../options.ts';
import { accepts, type Catalog, named } from './catalog.ts';
import { versionsOf } from './changes.ts';
import { changeStages } from './desired.ts';
import { publishLimits } from './limits.ts';
import { readCatalog } from './observe.ts';
import { declares, usersOf } from './options.ts';
import { passwordOf } from './passwords.ts';
import { pendingLogins, urlsOf } from './urls.ts';
import { declaredProblems } from './validate.ts';
import { verdictOf } from './verdict.ts';

interface Seen {
  readonly catalog?: Reading<Catalog>;
}

const keysOf = ({ options }: Input): string[] => [
  ...new Set(usersOf(options).map(({ secret_key }) => secret_key)),
];

const isChanging = ({ service }: Input, base: BaseFacts): boolean =>
  isMoving(base) || openingNote(service).read(base.state).phase === 'opening';

const observe = (input: Input, base: BaseFacts, ports: ServicePorts, ctx: CallContext) =>
  attempt(base.at, () => readCatalog(ports, input, withinAfterStartup(ctx, 1_500), isChanging(input, base)));

/** A rotation waits for `keysPending`, and dependents for `pendingLogins`. */
const publish = (input: Input, reading: Reading<Catalog>, facts: BaseFacts, own: Published): Published => {
  const bundle = lastKnown(facts.secrets)?.value;
  const catalog = lastKnown(reading)?.value;
  const isApplied = usersOf(input.options).every((user) => {
    const password = passwordOf(user, bundle);
    return password && catalog && accepts(named(catalog.roles, user.name), password);
  });
  return {
    ...own,
    ...declaredReport.write({ declared: versionsOf(input, facts) }),
    ...(catalog && publishLimits(usersOf(input.options), catalog)),
    ...serviceReport.write({
      passwordKeys: keysOf(input),
      pendingLogins: [...serviceReport.decode(own).pendingLogins, ...pendingLogins(input, bundle, catalog)],
      keysPending: (!isApplied && serverReport.decode(own).delaySeconds === undefined) || undefined,
    }),
  };
};

export const withDeclared = <Own extends Observed>(
  server: Profile<PostgresqlOptions, Own>,
): Profile<PostgresqlOptions, Own & Seen> => ({
  ...server,
  validate: (input) => [...server.validate(input), ...declaredProblems(input)],
  observe: async (input, base, ...rest) => {
    if (!declares(input.options)) return server.observe(input, base, ...rest);
    // Side by side, so that a hung server costs a pass no more time.
    const [observed, catalog] = await Promise.all([
      server.observe(input, base, ...rest),
      earlierIn<Seen>(base)?.catalog ?? observe(input, base, ...rest),
    ]);
    return { ...observed, catalog };
  },
  desired: (input, facts, seen) => [
    ...server.desired(input, facts, seen),
    ...(seen.catalog?.kind === 'known' && !isClosed(input, serverOf(seen))
      ? changeStages(input, facts, seen.catalog.value)
      : []),
    ...missingKeyStages(input.service, usersOf(input.options), facts),
  ],
  publish: (input, seen, facts) => {
    const own = { ...server.publish(input, seen, facts), ...publishUrlTls(seen) };
    return seen.catalog ? publish(input, seen.catalog, facts, own) : own;
  },
  check: async (input, base, ports, ctx, seen) => {
    const own = await server.check(input, base, ports, ctx, seen);
    if (!declares(input.options)) return own;
    const declared = await timed(input.service, async () => [
      verdictOf(input, base, seen?.catalog ?? (await observe(input, base, ports, ctx))),
    ]);
    return [...own, ...declared];
  },
  offer: urlsOf,
  needs: {
    ...server.needs,
    secretKeys: (input) => [...(server.needs?.secretKeys?.(input) ?? []), ...keysOf(input)],
  },
});
