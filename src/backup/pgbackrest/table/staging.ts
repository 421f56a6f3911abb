/** The unlogged tables in which rows wait on the live server. They hold text, because loading a domain's value runs its owner's checks. */
import { type OwnersSql, ownersSql } from '../../../host/sql/postgres-owner.ts';
import type { PostgresSession } from '../../../host/sql/postgres-session.ts';
import type { Column } from './definition.ts';
import { ownerOf } from './owner.ts';

export const staging = 'hostkeel_restoring';
export const dropStaging = `DROP SCHEMA IF EXISTS ${staging} CASCADE`;

/** For the columns that take values, with a type that has them as they are in the table. */
export const createStaged = async (
  live: PostgresSession,
  staged: string,
  columns: readonly Column[],
): Promise<void> => {
  const kept = columns.filter(({ generated }) => generated === '');
  await live.ask(
    `CREATE TYPE ${staged}_typed AS (${kept.map(({ name, type }) => `${name} ${type}`).join()})`,
    `CREATE UNLOGGED TABLE ${staged} (${kept.map(({ name }) => `${name} text`).join()})`,
    // Default privileges must not show these rows to anybody.
    `ALTER TABLE ${staged} ENABLE ROW LEVEL SECURITY`,
  );
};

/** Gives the rows to the owner of `table`, and returns their query. A row's text is read by the types' own input, whatever casts there are. */
export const stagedRows = async (
  live: PostgresSession,
  staged: string,
  table: string,
): Promise<OwnersSql> => {
  const owner = await ownerOf(live, table);
  await live.ask(`ALTER TABLE ${staged} OWNER TO ${owner}; GRANT USAGE ON SCHEMA ${staging} TO ${owner}`);
  return ownersSql`SELECT (line).* FROM (SELECT ROW(texts.*)::text::${staged}_typed AS line FROM ${staged} AS texts OFFSET 0) AS lines`;
};
