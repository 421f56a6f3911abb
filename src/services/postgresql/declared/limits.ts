/** Whether a server's own rules enforce `allow` and `require_tls`, and whether all members' do. Pure. */
import * as z from 'zod';
import type { PeerAnswer, PeerStatus } from '../../../model/peer.ts';
import type { Published } from '../../../model/report.ts';
import { declareReport, hasService } from '../../../model/report.ts';
import { declaredReport } from '../../common/declared/agreement.ts';
import { hashOf } from '../desired-files.ts';
import { type Catalog, type HbaRule, named } from './catalog.ts';
import type { User } from './options.ts';

export const isLimited = ({ allow, require_tls }: User): boolean =>
  allow !== undefined || require_tls === true;

/** The first rule that matches a login decides it. */
const openingFor = ({ name, allow, require_tls }: User, rules: readonly HbaRule[]): string | undefined => {
  let isPlainRejected = false;
  for (const rule of rules.filter(({ users }) => named(users, name))) {
    if (rule.method === 'reject') {
      if (!rule.isForAllDatabases || rule.address !== 'all') continue;
      if (rule.type === 'host') return undefined;
      isPlainRejected ||= rule.type === 'hostnossl';
    } else if (require_tls && rule.type !== 'hostssl' && !isPlainRejected)
      return `line ${rule.line} of ${rule.file} lets ${name} in without TLS`;
    else if (allow !== undefined && !named(rule.users, name)?.isWithinAllow)
      return `line ${rule.line} of ${rule.file} lets ${name} in from outside ${allow.join(', ')}`;
  }
  return undefined;
};

export interface Gap {
  readonly because: string;
  readonly remedy: string;
}

const reload = "agent sql -e 'SELECT pg_catalog.pg_reload_conf()'";

/** Undefined if this server enforces the user's limits. */
export const gapOf = (user: User, { hba }: Pick<Catalog, 'hba'>): Gap | undefined => {
  if (!isLimited(user)) return undefined;
  const broken = hba.rules.find(({ type }) => type === null);
  if (broken !== undefined)
    return {
      because: `the limits of ${user.name} cannot be loaded, because line ${broken.line} of ${broken.file} has an error`,
      remedy: `correct that line, then: ${reload}`,
    };
  const opening = openingFor(user, hba.rules);
  if (opening !== undefined)
    return {
      because: opening,
      remedy: hba.isEditable
        ? `move that line below those for "${user.name}", then: ${reload}`
        : `the agent cannot add its rules to ${hba.path}, which is a link or is not in UTF-8: save it as a plain UTF-8 file`,
    };
  return hba.isLoaded
    ? undefined
    : {
        because: `the server has not loaded ${hba.path}, with the limits of ${user.name}, since it changed`,
        remedy: reload,
      };
};

const limitsId = ({ name, allow, require_tls = false }: User): string =>
  hashOf([name, allow?.toSorted(), require_tls]);

export const limitsReport = declareReport('A PostgreSQL server with declared users', {
  limitsInForce: z.array(z.string()).describe("an id of each user's limits that its `pg_hba.conf` enforces"),
});

export const publishLimits = (users: readonly User[], catalog: Pick<Catalog, 'hba'>): Published =>
  limitsReport.write({
    limitsInForce: users
      .filter((user) => isLimited(user) && gapOf(user, catalog) === undefined)
      .map(limitsId),
  });

/** A member whose server is down tells only whether it declares the user. */
const enforces = (status: PeerStatus | undefined, service: string, user: User): boolean =>
  limitsReport.anyAge(status, service).limitsInForce?.includes(limitsId(user)) ??
  `user/${user.name}` in (declaredReport.anyAge(status, service).declared ?? {});

/** Why the user may not be given its login yet. Replicas get the role at once, but each has its own rules. */
export const loginObjection = (
  user: User,
  catalog: Pick<Catalog, 'hba'>,
  service: string,
  peers: readonly PeerAnswer[],
): string | undefined => {
  if (!isLimited(user)) return undefined;
  const lacking = peers.flatMap(({ instance, status }) =>
    !hasService(status, service) || enforces(status, service, user)
      ? []
      : [status?.about?.hostname ?? instance],
  );
  const all = [...(gapOf(user, catalog) === undefined ? [] : ['this host']), ...lacking];
  return all.length === 0 ? undefined : `its limits are not in force on ${all.join(', ')}`;
};
