/** Quotes for PostgreSQL's SQL. Pure. */
export { identifier, literal } from '../../lib/postgresql-quote.ts';
