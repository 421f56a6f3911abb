/** The lines of pg_hba.conf for `allow` and `require_tls` of a declared user. They stand before those for all users. Pure. */
import { type DeclaredOptions, usersOf } from './options.ts';

export const userRules = (options: DeclaredOptions, kind: 'host' | 'hostssl'): readonly string[] =>
  usersOf(options)
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap(({ name, allow, require_tls }) => [
      ...(require_tls ? [`hostnossl all "${name}" all reject`] : []),
      ...[...new Set(allow)].map((network) => `${kind} all "${name}" ${network} scram-sha-256`),
      ...(allow ? [`host all "${name}" all reject`] : []),
    ]);

export const isUserRule = (rule: string): boolean => /^(local|host\w*) \S+ "/.test(rule);

/**
 * Adds the rules of users that are no longer declared. Their roles stay, and would otherwise log in from anywhere. `written`: the
 * agent's last rules, but for those that a person has deleted since.
 */
export const withFormerUsers = (
  { users = {} }: DeclaredOptions,
  rules: readonly string[],
  written: readonly string[],
): readonly string[] => {
  const at = rules.findIndex((rule) => /^host\w* all all /.test(rule));
  const kind = rules[at]?.split(' ')[0];
  const former = written.flatMap((rule) => {
    const name = /^host\w* all "(.+)" /.exec(rule)?.[1];
    if (name === undefined || Object.hasOwn(users, name)) return [];
    return rule.endsWith(' reject') ? rule : rule.replace(/^\w+/, `${kind}`);
  });
  return rules.toSpliced(at, 0, ...former);
};
