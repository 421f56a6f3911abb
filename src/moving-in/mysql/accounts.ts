/** Reads a server's accounts as statements, to copy or compare them. Their tables differ between versions, so no dump has them. */
import type { DialectName } from '../../backup/mysql/full/manifest.ts';
import type { Session } from '../../host/sql/port.ts';
import { messageOf } from '../../lib/message.ts';
import { Secret } from '../../model/secret.ts';
import type { Difference } from '../report.ts';
import { type Account, accountsOn } from './catalog.ts';

/** `create` and `grants` hold password hashes. */
export interface PrintedAccount extends Account {
  readonly create: readonly string[];
  readonly grants: readonly string[];
}

/** One statement for each global privilege, so that one which this series lacks takes no other with it. */
const oneByOne = (grant: string): readonly string[] => {
  const [, list, rest] = /^GRANT ([A-Z_\d, ]+)( ON \*\.\* TO .*)$/s.exec(grant) ?? [];
  return list?.split(',').map((privilege) => `GRANT ${privilege.trim()}${rest}`) ?? [grant];
};

export const readAccounts = async (
  server: Session,
  dialect: DialectName,
): Promise<readonly PrintedAccount[]> => {
  // Before 8.0.17 there is no such variable.
  if (dialect === 'mysql') await server.ask('/*!80017 SET SESSION print_identified_with_as_hex = ON */');
  const shown = async (question: string) =>
    (await server.ask(question)).map((row) => String(Object.values(row)[0]));
  const found: PrintedAccount[] = [];
  for (const account of await accountsOn(server, dialect)) {
    const { name, isRole, isAuroras } = account;
    const create = isRole || isAuroras ? [`CREATE ROLE ${name}`] : await shown(`SHOW CREATE USER ${name}`);
    const grants = isAuroras ? [] : (await shown(`SHOW GRANTS FOR ${name}`)).flatMap(oneByOne);
    found.push({ ...account, create: name === '`PUBLIC`' ? [] : create, grants });
  }
  return found;
};

const id = '`(?:[^`]|``)+`';
const tableGrant = new RegExp(`^GRANT ([A-Z, ]+) ON (${id}\\.${id}) TO (${id}(?:@${id})?|PUBLIC)(.*)$`, 's');

/** A grant outlives its table, but the server makes one for a missing table only together with CREATE. */
const forMissingTable = (statement: string): readonly string[] => {
  const [, privileges, table, grantee, rest] = tableGrant.exec(statement) ?? [];
  return table === undefined || /\bCREATE(,|$)|ALL/.test(privileges ?? '')
    ? [statement]
    : [
        `GRANT CREATE, ${privileges} ON ${table} TO ${grantee}${rest}`,
        `REVOKE CREATE ON ${table} FROM ${grantee}`,
      ];
};

type Statement = readonly [account: string, text: string];

/** A failed statement is tried again after the rest, because it may name a role. */
const runAll = async (target: Session, statements: readonly Statement[]): Promise<readonly string[]> => {
  const failed = new Map<Statement, string>();
  for (const statement of statements) {
    const [account, text] = statement;
    const run = (texts: readonly string[]) =>
      target.ask(...texts.map((one) => [new Secret(`the account ${account}`, 'of the source', one)]));
    await run([text])
      .catch(() => run(forMissingTable(text)))
      .catch((error: unknown) => failed.set(statement, messageOf(error)));
  }
  return failed.size === 0 || failed.size === statements.length
    ? [...failed.values()]
    : runAll(target, [...failed.keys()]);
};

/** Returns why statements failed. */
export const writeAccounts = async (
  target: Session,
  accounts: readonly PrintedAccount[],
): Promise<readonly string[]> => {
  // Otherwise MariaDB's GRANT would make an account without a password where CREATE USER has failed.
  await target.ask("SET SESSION sql_mode = IF(@@version LIKE '%MariaDB%', 'NO_AUTO_CREATE_USER', '')");
  const statementsOf = (part: 'create' | 'grants') =>
    accounts.flatMap((account) => account[part].map((text): Statement => [account.name, text]));
  return runAll(target, [...statementsOf('create'), ...statementsOf('grants')]);
};

/** Without the login, which MariaDB prints in a grant. */
const rightsIn = ({ grants }: PrintedAccount): ReadonlyMap<string, string> =>
  new Map(
    grants
      .map((grant) => grant.replace(/ (IDENTIFIED|REQUIRE) .*?( WITH GRANT OPTION|$).*/s, '$2'))
      .filter((grant) => !/^GRANT USAGE ON \*\.\* (?!.* GRANT OPTION)/.test(grant))
      // Columns and roles are printed in any order.
      .map((grant) => [`${grant.split(/[ ,()]+/).toSorted()}`, grant]),
  );

const differenceOf = (theirs: PrintedAccount, ours: PrintedAccount): string => {
  const only = (one: PrintedAccount, other: PrintedAccount, where: string): readonly string[] => {
    const known = rightsIn(other);
    const more = [...rightsIn(one)].flatMap(([key, grant]) => (known.has(key) ? [] : grant));
    const rest = more.length > 3 ? ` and ${more.length - 3} more` : '';
    return more.length === 0 ? [] : [`only ${where}: ${more.slice(0, 3).join('; ')}${rest}`];
  };
  return [
    ...(`${theirs.create}` === `${ours.create}` ? [] : ['its login or its limits differ']),
    ...only(theirs, ours, 'on the source'),
    ...only(ours, theirs, 'here'),
  ].join('; ');
};

/** This cluster has further accounts: the agent's. */
export const accountDifferences = (
  theirs: readonly PrintedAccount[],
  ours: readonly PrintedAccount[],
): readonly Difference[] => {
  const byName = new Map(ours.map((account) => [account.name, account]));
  return theirs.flatMap((account): readonly Difference[] => {
    const { name } = account;
    const own = byName.get(name);
    if (own === undefined) return [{ name, kind: 'missing', because: 'only the source has it' }];
    const because = differenceOf(account, own);
    return because === '' ? [] : [{ name, kind: 'grants', because }];
  });
};

/** The accounts that can log in, and that read_only does not stop: by a privilege of their own, or of a role. */
export const privilegedWriters = (accounts: readonly PrintedAccount[]): readonly string[] => {
  const bypass = /^GRANT (ALL PRIVILEGES|SUPER|CONNECTION_ADMIN|READ_ONLY ADMIN) ON \*\.\* /;
  const holders = new Set(accounts.filter(({ grants }) => grants.some((grant) => bypass.test(grant))));
  // A Set's loop also visits what is added meanwhile.
  for (const role of holders)
    for (const account of accounts)
      if (
        account.grants.some((grant) => /^GRANT (`.*`) TO /.exec(grant)?.[1]?.split(',').includes(role.name))
      )
        holders.add(account);
  return [...holders]
    .filter(({ isRole, create }) => !isRole && !/ ACCOUNT LOCK\b/.test(create.join()))
    .map(({ name }) => name);
};
