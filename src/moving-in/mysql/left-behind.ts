/** Takes stock of what a plain source has besides its databases and accounts, and a cutover would end or leave behind. */
import { withSession } from '../../host/sql/mysql2.ts';
import type { Session } from '../../host/sql/port.ts';
import { processlistByAddress } from '../../model/processlist.ts';
import { column, text } from '../../services/mysql/dialect/rows.ts';
import type { Difference } from '../report.ts';
import type { Pair } from './compare.ts';
import { missingPrivileges } from './preflight.ts';

const stock = (name: string, because: string): Difference => ({ name, kind: 'left-behind', because });

/** Replicas and change streams, other than those that use the standby's own account. */
const consumers = async (source: Session): Promise<readonly Difference[]> => {
  if ((await missingPrivileges(source, ['PROCESS'])).length > 0) {
    const [account = ''] = column(await source.ask('SELECT CURRENT_USER() AS name'), 'name');
    const grantee = account.replace(/^(.*)@(.*)$/, "'$1'@'$2'");
    return [
      stock(
        'consumers',
        `who else reads the source's binary log is not known: run there GRANT PROCESS ON *.* TO ${grantee}`,
      ),
    ];
  }
  const readers = await source.ask(`SELECT user AS name, GROUP_CONCAT(DISTINCT address) AS addresses
    FROM ${processlistByAddress} WHERE command LIKE 'Binlog Dump%' AND user <> SUBSTRING_INDEX(CURRENT_USER(), '@', 1)
    GROUP BY user ORDER BY user`);
  return readers.map((row) =>
    stock(
      `consumer/${text(row, 'name')}`,
      `it reads the source's binary log from ${text(row, 'addresses')}, and gets no change after the cutover: point it at this cluster then`,
    ),
  );
};

/** No dump of databases has these. */
const serverObjects = [
  {
    prefix: 'function',
    question: 'SELECT name FROM mysql.func',
    what: 'loadable function',
    create: 'CREATE FUNCTION … SONAME',
  },
  {
    prefix: 'server',
    question: 'SELECT Server_name AS name FROM mysql.servers',
    what: 'foreign server',
    create: 'CREATE SERVER',
  },
] as const;

const missingObjects = async (source: Session, own: Session): Promise<readonly Difference[]> => {
  const found: Difference[] = [];
  for (const { prefix, question, what, create } of serverObjects) {
    const here = column(await own.ask(question), 'name');
    for (const name of column(await source.ask(question), 'name'))
      if (!here.includes(name))
        found.push(
          stock(
            `${prefix}/${name}`,
            `only the source has this ${what}: after the cutover, run ${create} on each member`,
          ),
        );
  }
  return found;
};

export const leftBehind = ({ source, own, signal }: Pair): Promise<readonly Difference[]> =>
  withSession(source, signal, (theirs) =>
    withSession(own, signal, async (ours) => [
      ...(await consumers(theirs)),
      ...(await missingObjects(theirs, ours)),
    ]),
  );
