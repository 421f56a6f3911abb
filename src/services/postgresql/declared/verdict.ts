/** The check `declared` of a PostgreSQL member. Pure. */
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { lastKnown, type Reading } from '../../../model/reading.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { allowedInVain } from '../../common/declared/allow-ends.ts';
import { needsOperator, notSeen, verdictOn } from '../../common/declared/verdict.ts';
import type { Input } from '../options.ts';
import type { Catalog } from './catalog.ts';
import { changesOf } from './changes.ts';
import { gapOf } from './limits.ts';
import { usersOf } from './options.ts';
import { passwordOf } from './passwords.ts';

export const verdictOf = (
  input: Input,
  base: Pick<BaseFacts, 'secrets' | 'peers' | 'roles'>,
  reading: Reading<Catalog>,
): CheckVerdict => {
  if (reading.kind === 'unknown') return notSeen(reading.because);
  const catalog = reading.value;
  const users = usersOf(input.options);
  // Each member has its own rules, so these count on a replica too.
  const [gap] = users.flatMap((user) => gapOf(user, catalog) ?? []);
  if (gap !== undefined) return needsOperator(gap.because, gap.remedy);
  const refused = catalog.unread.find(({ isRefused }) => isRefused);
  if (refused !== undefined)
    return needsOperator(
      `the grants in ${refused.database} cannot be read: ${refused.because}`,
      'let the superuser connect to that database, or stop declaring it; the others are still corrected',
    );
  const verdict = verdictOn({
    isWritable: catalog.isWritable,
    changes: changesOf(input, base, catalog),
    keyless: users.filter((user) => !passwordOf(user, lastKnown(base.secrets)?.value)),
    waiting: catalog.missingTables,
    warning: allowedInVain(
      input,
      base.peers.map(({ address }) => address),
    ),
  });
  const [slow] = catalog.unread;
  return slow && verdict.outcome === 'pass'
    ? notSeen(`the grants in ${slow.database}: ${slow.because}`)
    : verdict;
};
