/** Adds the option `pooler` to the router: PgBouncer, in front of the port that leads to the primary. */
import type { Profile } from '../../../engine/profile/profile.ts';
import { timed } from '../../common/check-verdict.ts';
import { earlierIn } from '../../common/observe.ts';
import type { Observed } from '../observe.ts';
import { type Input, isOutside, type RouterOptions } from '../options.ts';
import { poolerFiles, poolerWants, removalWants } from './desired.ts';
import { observePooler, type PoolerSeen, tryLogin } from './observe.ts';
import { poolerPlacesOf } from './places.ts';
import { type Pooled, pooledOf, poolerProblems, secretKeysOf, tlsOf } from './settings.ts';
import { poolerVerdict } from './verdicts.ts';

export type WithPooler = Observed & { readonly pooler?: PoolerSeen; readonly hadPooler?: boolean };

const ifPooled = <T>(input: Input, list: (pooled: Pooled) => readonly T[]): readonly T[] => {
  const pooled = pooledOf(input);
  return pooled ? list(pooled) : [];
};

/** The version for which a configuration is tested without a host. */
const sampleVersion = '1.24';

export const withPooler = (router: Profile<RouterOptions, Observed>): Profile<RouterOptions, WithPooler> => {
  const observe: Profile<RouterOptions, WithPooler>['observe'] = async (input, base, ports, ctx) => {
    const pooled = pooledOf(input);
    const { state } = poolerPlacesOf(input).files;
    const [seen, pooler] = await Promise.all([
      router.observe(input, base, ports, ctx),
      pooled && (earlierIn<WithPooler>(base)?.pooler ?? observePooler(pooled, base, ports, ctx)),
    ]);
    return pooler
      ? { ...seen, pooler }
      : { ...seen, hadPooler: await ports.files.exists(state).catch(() => false) };
  };
  return {
    ...router,
    observe,
    validate: (input) => [...router.validate(input), ...ifPooled(input, poolerProblems)],
    render: (input, host) => [
      ...router.render(input, host),
      ...ifPooled(input, (pooled) => poolerFiles(pooled, sampleVersion)),
    ],
    desired: (input, facts, seen) => {
      const more = seen.hadPooler
        ? removalWants(input)
        : ifPooled(input, (pooled) => (seen.pooler ? poolerWants(pooled, facts, seen.pooler) : []));
      return router
        .desired(input, facts, seen)
        .map((stage) => ({ ...stage, wants: [...stage.wants, ...more] }));
    },
    check: async (input, base, ports, ctx, given) => {
      const pooled = pooledOf(input);
      if (pooled === undefined) return router.check(input, base, ports, ctx, given);
      const seen = given ?? (await observe(input, base, ports, ctx));
      const { pooler, routing } = seen;
      // A member's health must not depend on the primary.
      const logsIn = isOutside(input.options) && routing.kind === 'known' && routing.value.primary !== '';
      const own = await timed(input.service, async () =>
        pooler
          ? [
              poolerVerdict(
                pooled,
                pooler,
                logsIn ? await tryLogin(pooled, pooler, base, ports, ctx) : undefined,
              ),
            ]
          : [],
      );
      return [...(await router.check(input, base, ports, ctx, seen)), ...own];
    },
    listens: (input) => [
      ...(router.listens?.(input) ?? []),
      ...ifPooled(input, ({ pooler }) => [pooler.port]),
    ],
    authority: (input) => {
      const pooled = pooledOf(input);
      return pooled && tlsOf(pooled).mode !== 'off' ? poolerPlacesOf(input).files.authority : undefined;
    },
    leaves: (input) => {
      const own = router.leaves?.(input) ?? { units: [] };
      const { unitName, files } = poolerPlacesOf(input);
      return input.options.pooler
        ? { ...own, units: [...own.units, unitName], files: [...(own.files ?? []), ...Object.values(files)] }
        : own;
    },
    needs: { ...router.needs, secretKeys: (input) => ifPooled(input, secretKeysOf) },
  };
};
