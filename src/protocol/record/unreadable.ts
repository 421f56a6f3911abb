/** Says why entries of the role record cannot be read, and what helps. Pure. */
import { docPage } from '../../model/remedies.ts';
import type { RoleRecord } from '../../model/roles.ts';

export const whyUnreadable = (
  { foreign, malformed = [] }: RoleRecord,
  keys: readonly string[] = foreign,
): { readonly because: string; readonly remedy: string } => {
  const damaged = keys.filter((key) => malformed.includes(key));
  return damaged.length > 0
    ? {
        because: `${damaged.join(', ')} in the role store is malformed`,
        remedy: `find out who wrote the entry, and repair or delete it: ${docPage('aws')}, "A malformed entry"`,
      }
    : {
        because: `${keys.join(', ')} in the role store was written by a newer version`,
        remedy: "upgrade this host's agent to the version of the others",
      };
};
