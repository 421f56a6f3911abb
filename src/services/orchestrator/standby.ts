/**
 * Keeps Orchestrator away from a standby cluster. That shares this cluster's accounts, so Orchestrator would discover its servers,
 * and stop or promote them in a recovery. Their addresses are not known here, so all but the members are ignored. Pure.
 */

import type { BaseFacts } from '../../engine/profile/profile.ts';
import { lastKnown } from '../../model/reading.ts';
import { sourceKey } from '../../model/source.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';

/** The only addresses that Orchestrator may watch; undefined unless the secret has the login of a standby. */
export const ownAddresses = ({ secrets, roles, members }: BaseFacts): readonly string[] | undefined => {
  const record = lastKnown(roles)?.value;
  const voters = record && newestVoters(record)?.members;
  if (lastKnown(secrets)?.value.credentials[sourceKey] === undefined || voters === undefined)
    return undefined;
  return [...voters, ...(lastKnown(members)?.value.members ?? [])].flatMap(({ address }) => address ?? []);
};

const literal = (text: string): string => text.replaceAll(/\W/g, '\\$&');

/** Go has no negative lookahead, so the pattern names each character at which a text can depart from all `prefixes`. */
const departingFrom = (prefixes: readonly string[]): string => {
  const byFirst = Map.groupBy(prefixes, (prefix) => prefix.charAt(0));
  const later = [...byFirst].flatMap(([first, some]) =>
    some.includes(first) ? [] : [literal(first) + departingFrom(some.map((prefix) => prefix.slice(1)))],
  );
  return `(${[`[^${literal([...byFirst.keys()].join(''))}]`, ...later].join('|')})`;
};

/** A pattern for the `host:port` of every other server. */
export const allExcept = (addresses: readonly string[]): string =>
  `^${departingFrom(addresses.map((address) => `${address}:`).toSorted())}`;
