/** Copies the source's accounts and grants. Their tables differ between versions, so no dump has them. */
import type { Session } from '../../host/sql/port.ts';
import { messageOf } from '../../lib/message.ts';
import { Secret } from '../../model/secret.ts';
import type { DialectName } from '../full/manifest.ts';
import { accountsOn } from './catalog.ts';

/** The statements that make the accounts. They hold password hashes. */
export const readAccounts = async (source: Session, dialect: DialectName): Promise<readonly Secret[]> => {
  // Before 8.0.17 there is no such variable.
  if (dialect === 'mysql') await source.ask('/*!80017 SET SESSION print_identified_with_as_hex = ON */');
  const shown = async (question: string) =>
    (await source.ask(question)).map((row) => String(Object.values(row)[0]));
  const [creates, grants]: [Secret[], Secret[]] = [[], []];
  for (const { name, isRole } of await accountsOn(source, dialect)) {
    const secret = (statement: string) => new Secret(`the account ${name}`, 'of the source', statement);
    if (name !== '`PUBLIC`')
      creates.push(
        ...(isRole ? [`CREATE ROLE ${name}`] : await shown(`SHOW CREATE USER ${name}`)).map(secret),
      );
    grants.push(...(await shown(`SHOW GRANTS FOR ${name}`)).map(secret));
  }
  return [...creates, ...grants];
};

/** Returns why statements failed. A failed one is tried again after the rest, because it may name a role. */
export const writeAccounts = async (
  target: Session,
  statements: readonly Secret[],
): Promise<readonly string[]> => {
  // Otherwise MariaDB's GRANT would make an account without a password where CREATE USER has failed.
  await target.ask("SET SESSION sql_mode = IF(@@version LIKE '%MariaDB%', 'NO_AUTO_CREATE_USER', '')");
  const failed = new Map<Secret, string>();
  for (const statement of statements)
    await target.ask([statement]).catch((error: unknown) => failed.set(statement, messageOf(error)));
  return failed.size === 0 || failed.size === statements.length
    ? [...failed.values()]
    : writeAccounts(target, [...failed.keys()]);
};
