/** The check `wraparound`: how far the server is from refusing writes for lack of ids, and what holds the ids back. Pure. */
import type { Forecast } from '../../../model/forecast.ts';
import { type CheckVerdict, defineCheck } from '../../common/check-verdict.ts';
import type { Limits } from '../../common/forecast/limits.ts';
import { type Culprit, type Cure, percent, remedyOf } from '../../common/forecast/text.ts';
import { forecastVerdict } from '../../common/forecast/verdicts.ts';
import {
  commandIn,
  openCulprit,
  preparedCulprit,
  sessionCulprit,
  slotCulprit,
  sqlName,
  standbyCulprit,
} from './cures.ts';
import { endangeredSpace, type IdSpace, idSpacesOf, type Outlook } from './outlook.ts';

const say = defineCheck(
  'wraparound',
  'write',
  'transaction and multixact ids far from their end',
  'that VACUUM keeps up with dead rows',
);

const words = {
  xid: { ids: 'transaction ids', refused: 'every write' },
  multixact: { ids: 'multixact ids', refused: 'writes that share a row lock, as foreign keys do' },
  members: { ids: 'multixact members', refused: 'writes that share a row lock, as foreign keys do' },
} as const;

/** What keeps VACUUM from freezing any table. One that is much younger than the database does not explain its age. */
const horizonHolder = (
  service: string,
  outlook: Outlook,
  { kind, database }: IdSpace,
): Culprit | undefined => {
  if (kind !== 'xid') return undefined;
  // Snapshots, and so feedback, are as old as the oldest transaction. Among equals the first in this order is the cause.
  const holders = [
    ...outlook.prepared.map((one) => ({ age: one.age, culprit: preparedCulprit(service, one) })),
    ...outlook.open.map((one) => ({ age: one.age, culprit: openCulprit(service, one) })),
    ...outlook.slots.map((one) => ({ age: one.age, culprit: slotCulprit(service, one) })),
    ...outlook.standbys.map((one) => ({ age: one.age, culprit: standbyCulprit(service, one) })),
  ];
  const [oldest] = holders.toSorted((a, b) => b.age - a.age);
  return oldest !== undefined && oldest.age >= database.xidAge / 2 ? oldest.culprit : undefined;
};

const lockHolder = (service: string, { table }: Outlook, { database }: IdSpace): Culprit | undefined => {
  const [gid] = table?.lockedBy.gids ?? [];
  if (gid !== undefined) return preparedCulprit(service, { gid, database: database.name });
  const [pid] = table?.lockedBy.pids ?? [];
  return pid === undefined ? undefined : sessionCulprit(service, pid);
};

/** After the stop, VACUUM is to do no more than it must. Truncating a table would need a transaction id. */
const vacuum = (service: string, { table }: Outlook, { database, share }: IdSpace): Cure => {
  if (!database.allowsConnections)
    return { command: 'agent status --watch', caution: 'only autovacuum can enter that database' };
  const name = table && sqlName(table.schema, table.name);
  if (table?.isTemporary)
    return {
      command: commandIn(service, database.name, `DROP TABLE ${name}`),
      caution: 'or end the session that owns it: no other can vacuum it',
    };
  const options = share >= 1 ? 'TRUNCATE false' : 'FREEZE, TRUNCATE false';
  return {
    command: commandIn(service, database.name, `VACUUM (${options})${table?.isAlone ? ` ${name}` : ''}`),
  };
};

const causeOf = (service: string, outlook: Outlook, space: IdSpace): { cause: string; culprit?: Culprit } => {
  const holder = horizonHolder(service, outlook, space);
  if (holder !== undefined) return { cause: `${holder.name} keeps VACUUM from freezing`, culprit: holder };
  const { table } = outlook;
  if (table === undefined) return { cause: `the oldest are in the database ${space.database.name}` };
  const place = `the oldest are in the ${table.isTemporary ? 'temporary ' : ''}table ${table.schema}.${table.name} of ${space.database.name}`;
  const locker = lockHolder(service, outlook, space);
  return locker === undefined
    ? { cause: place }
    : { cause: `${place}, which ${locker.name} has locked`, culprit: locker };
};

const forecastOf = (service: string, outlook: Outlook, space: IdSpace, limits: Limits): Forecast => {
  const { ids, refused } = words[space.kind];
  const { cause, culprit } = causeOf(service, outlook, space);
  const remedy = remedyOf(...(culprit ? [culprit] : []), vacuum(service, outlook, space));
  if (space.share >= 1)
    return {
      urgency: 'stopped',
      because: `the ${ids} are used up, so the server refuses ${refused}; ${cause}`,
      remedy,
    };
  return {
    urgency: space.share >= limits.wraparound.near ? 'near' : 'ahead',
    because: `${percent(space.share)} of the ${ids} are used, and at their end the server refuses ${refused}; ${cause}`,
    remedy,
  };
};

export const wraparoundVerdict = (service: string, outlook: Outlook, limits: Limits): CheckVerdict => {
  const share = Math.max(...idSpacesOf(outlook).map((space) => space.share));
  const space = endangeredSpace(outlook, limits);
  return forecastVerdict(
    say,
    `${percent(share)} used`,
    space ? [forecastOf(service, outlook, space, limits)] : [],
    [
      {
        name: 'wraparound_used_ratio',
        help: "Used share of the transaction ids, multixact ids or multixact members of PostgreSQL's primary, whichever is highest. At 1 it refuses writes.",
        value: share,
      },
      {
        name: 'transaction_id_age',
        help: "Age of the oldest unfrozen transaction id on PostgreSQL's primary, in transactions.",
        value: outlook.oldest.xid.xidAge,
      },
      {
        name: 'multixact_id_age',
        help: "Age of the oldest unfrozen multixact id on PostgreSQL's primary, in multixacts.",
        value: outlook.oldest.multixact.multixactAge,
      },
    ],
  );
};
