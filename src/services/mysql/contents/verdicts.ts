/** The checks of the server's events, tables and accounts. Pure. */

import { lastKnown } from '../../../model/reading.ts';
import { docPage } from '../../../model/remedies.ts';
import { type CheckVerdict, defineCheck } from '../../common/check-verdict.ts';
import type { RecordedRole } from '../../common/replication/recorded-role.ts';
import type { Observed } from '../observed.ts';
import { whereToWrite, withSql } from './bypass.ts';
import { alterEvent, isMeantToRun } from './events.ts';
import { qualified } from './names.ts';
import type { Contents, SomeTables, TableName } from './observed.ts';

/** The outcome of a finding. */
type Weight = 'pass' | 'degraded';

const listed = (names: readonly string[], count: number): string =>
  `${names.join(', ')}${count > names.length ? ` and ${count - names.length} more` : ''}`;

const tableList = ({ first, count }: SomeTables, show: (table: TableName) => string): string =>
  listed(first.map(show), count);

const tablesVerdict = ({ tables }: Contents, weight: Weight, where: string): CheckVerdict => {
  const say = defineCheck(
    'tables',
    'self',
    'transactional tables with a primary key',
    'that the servers have the same rows',
  );
  if (tables === undefined) return say('pass', 'not scanned yet', 'the scan of all tables has not ended');
  const { nonTransactional, keyless } = tables;
  const found = [] as string[];
  const because = [] as string[];
  // InnoDB refuses the row formats of the other engines.
  const alter = nonTransactional.first.map(
    (table) => `ALTER TABLE ${qualified(table)} ENGINE=InnoDB ROW_FORMAT=DYNAMIC`,
  );
  if (keyless.count > 0) {
    found.push(`no primary key: ${tableList(keyless, qualified)}`);
    because.push(
      `without a primary key a replica scans the table for each changed row, and falls behind (${docPage('mysql/servers')})`,
    );
  }
  if (nonTransactional.count > 0) {
    found.unshift(
      `not transactional: ${tableList(nonTransactional, (table) => `${qualified(table)} (${table.engine})`)}`,
    );
    because.push(
      `a restart empties a MEMORY table, and a crash can leave other such tables different on each server; replication then stops. ${where}: ${alter.join('; ')}`,
    );
  }
  if (found.length === 0) return say('pass', 'all are', 'the server was asked');
  const verdict = say(nonTransactional.count > 0 ? weight : 'pass', found.join('; '), because.join('; '));
  return withSql(verdict, alter, where);
};

/** How many events are named. */
const shown = 5;

const eventsVerdict = ({ events, scheduler }: Contents, isPrimary: boolean, weight: Weight): CheckVerdict => {
  const say = defineCheck('events', 'self', 'enabled events run on the primary', 'that they succeed');
  if (events === undefined || scheduler === undefined)
    return say('pass', 'not seen', 'the server did not list them');
  if (events.all.length === 0) return say('pass', 'no events', 'the server was asked');
  if (!isPrimary)
    return say('pass', `the scheduler is ${scheduler.state}`, 'this is not the writable primary');
  const unknown = events.all.filter((event) => event.enabled === undefined && isMeantToRun(event) !== false);
  if (unknown.length > 0 && !events.isSearching) {
    const first = unknown.slice(0, shown);
    const enable = first.map((event) => alterEvent(event, true));
    const verdict = say(
      weight,
      `not running: ${listed(first.map(qualified), unknown.length)}`,
      `they came by replication, which does not carry their enabled status. Enable each, or write DISABLE instead: ${enable.join('; ')}`,
    );
    return withSql(verdict, enable, 'On the primary');
  }
  const found = `${events.all.filter(({ enabled }) => enabled).length} of ${events.all.length} enabled, the scheduler is ${scheduler.state}`;
  if (scheduler.isWanted) {
    const isOff = scheduler.state === 'OFF';
    return say(
      'pass',
      found,
      isOff ? 'none runs; to start them: SET GLOBAL event_scheduler = ON' : 'the server was asked',
    );
  }
  const consequence = scheduler.state === 'ON' ? 'they stop with the next failover or restart' : 'none runs';
  return say('pass', found, `${consequence}, unless settings has event_scheduler: "ON"`);
};

/** A finding counts once, on the primary, where it is fixed. */
export const contentVerdicts = (
  { contents = {}, server }: Observed,
  role: RecordedRole,
): readonly CheckVerdict[] => {
  const { readOnly, standby } = lastKnown(server)?.value ?? {};
  const isPrimary = role.kind === 'writer' && readOnly === false && standby === undefined;
  const weight = isPrimary ? 'degraded' : 'pass';
  const verdicts = [
    tablesVerdict(contents, weight, whereToWrite(lastKnown(server)?.value)),
    eventsVerdict(contents, isPrimary, weight),
  ];
  if (server.kind === 'known') return verdicts;
  return verdicts.map((one) => ({ ...one, outcome: 'unknown', found: 'not seen', because: server.because }));
};
