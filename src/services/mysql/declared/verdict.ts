/** The check `declared`. A finding counts on the primary, where it is corrected. Pure. */
import type { BaseFacts, ProfileInput } from '../../../engine/profile/profile.ts';
import { lastKnown, type Reading } from '../../../model/reading.ts';
import { reloadAgent } from '../../../model/remedies.ts';
import { type CheckVerdict, defineCheck } from '../../common/check-verdict.ts';
import { quoteGrantee } from '../contents/names.ts';
import type { ServerState } from '../observed.ts';
import type { Catalog } from './catalog.ts';
import { type Change, changesOf } from './changes.ts';
import { lacksTable } from './grants.ts';
import { type DeclaredOptions, type User, usersOf } from './options.ts';
import { passwordsOf } from './passwords.ts';

const say = defineCheck(
  'declared',
  'self',
  'databases and users as declared',
  'that clients have the password',
);

const shown = 5;

const some = (texts: readonly string[]): string =>
  `${texts.slice(0, shown).join('; ')}${texts.length > shown ? `; and ${texts.length - shown} more` : ''}`;

/** A change that waits only warns: a rollout of the configuration that stops at an unhealthy host would never end. */
const warningOf = (
  catalog: Catalog,
  users: readonly User[],
  changes: readonly Change[],
): CheckVerdict['warning'] => {
  const waiting = changes.flatMap(({ subject, objection }) =>
    objection ? [`a change of ${subject} waits: ${objection}`] : [],
  );
  if (waiting.length > 0)
    return {
      kind: 'security',
      because: some(waiting),
      remedy: `give all members the same configuration and secret, and on each: ${reloadAgent}`,
    };
  const others = users
    .flatMap(
      ({ name, hosts }) => catalog.accounts.get(name)?.filter(({ host }) => !hosts.includes(host)) ?? [],
    )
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
  if (server.kind === 'unknown') return say('unknown', 'not seen', server.because);
  if (reading.kind === 'unknown') return say('unknown', 'not seen', reading.because);
  const [catalog, users] = [reading.value, usersOf(input.options)];
  const changes = changesOf(input, base, server.value, catalog);
  const keyless = users.filter((user) => passwordsOf(user, lastKnown(base.secrets)?.value) === undefined);
  const found =
    some([
      ...keyless.map(({ name }) => `the password of ${name} is not known`),
      ...changes.map(({ because }) => because),
      ...users.flatMap(({ name, grants = [] }) =>
        grants
          .filter((grant) => lacksTable(catalog, grant))
          .map(({ database, table }) => `a grant of ${name} waits for the table ${database}.${table}`),
      ),
    ]) || 'as declared';
  if (!catalog.isWritable) return say('pass', found, 'only the writable primary changes them');
  const warning = warningOf(catalog, users, changes);
  const isDue = keyless.length > 0 || changes.some(({ objection }) => objection === undefined);
  const verdict = isDue
    ? say('degraded', found, 'the next cycle corrects it, or agent status says why not')
    : say('pass', found, warning?.because ?? 'the server was asked');
  return { ...verdict, ...(warning && { warning }) };
};
