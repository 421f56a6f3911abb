/**
 * Which accounts are locked after their network has left a user's `allow`. They are not dropped, because a view, trigger, routine
 * or event may name one as its definer. A server tries only the first account that matches a client, even a locked one. Pure.
 */
import { numberOf } from '../../../lib/network.ts';
import type { Catalog } from './catalog.ts';
import type { User } from './options.ts';

/** The first and the last address of an account's host, in a form that the agent writes. */
const rangeOf = (host: string): readonly [first: number, last: number] => {
  const [address = '', mask = '255.255.255.255'] = (host === '%' ? '0.0.0.0/0.0.0.0' : host).split('/');
  const first = numberOf(address);
  return [first, first + 2 ** 32 - 1 - numberOf(mask)];
};

const covers = (outer: string, inner: string): boolean => {
  const [first, last] = rangeOf(outer);
  const [innerFirst, innerLast] = rangeOf(inner);
  return first <= innerFirst && innerLast <= last;
};

/** MySQL tries the narrower network first. MariaDB tries `%` last, and the others in descending order of their text. */
const hides = (dialect: Catalog['dialect'], former: string, allowed: string): boolean =>
  dialect === 'mariadb' && former !== '%' && former > allowed && covers(former, allowed);

/** Whether the account at `host` admits clients that `allow` does not, and its lock keeps no allowed client out. */
export const isShutOut = ({ dialect }: Pick<Catalog, 'dialect'>, { hosts }: User, host: string): boolean =>
  !hosts.some((allowed) => covers(allowed, host) || hides(dialect, host, allowed));
