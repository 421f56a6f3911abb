/** Which member of a cluster does what: the primary makes the backups, and a replica verifies them. Pure. */

import { datedIn } from '../../cluster/backup-peers.ts';
import { publishedIn } from '../../failover/role/voters.ts';
import { OperatorError } from '../../model/errors.ts';
import type { JsonObject } from '../../model/json.ts';

export interface Members {
  readonly self: string;
  /** What the others publish for the service, by instance. */
  readonly peers: ReadonlyMap<string, JsonObject>;
}

export const primaryAmong = ({ peers }: Members): string | undefined =>
  [...peers].find(([, fields]) => publishedIn(fields).readOnly === false)?.[0];

export const notPrimary = (members: Members, what: string): OperatorError => {
  const primary = primaryAmong(members);
  return new OperatorError(
    'refused',
    `only the primary ${what}, and this server is not the primary`,
    primary === undefined ? 'agent status says why there is none' : `run this on ${primary}`,
  );
};

/** The first of the replicas that have not failed at it, else the one that failed longest ago. The primary only without replicas. */
export const verifierAmong = (
  { self, peers }: Members,
  own: { readonly isPrimary: boolean; readonly failedAt: number },
): string => {
  const replicas = [...peers]
    .filter(([, fields]) => publishedIn(fields).streams && fields['verifies'] === true)
    .map(([id, fields]) => ({ id, failedAt: datedIn(fields, 'unprovedBackup')?.at ?? 0 }));
  const [first] = [...replicas, ...(own.isPrimary ? [] : [{ id: self, ...own }])].toSorted(
    (a, b) => a.failedAt - b.failedAt || (a.id < b.id ? -1 : 1),
  );
  return first?.id ?? self;
};
