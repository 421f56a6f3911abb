/** The ledger of `agent drill --live`: its table and account, and what its rows prove (docs/failover.md). Pure. */
import { encodeSecret, type Secret, type Text } from '../../model/secret.ts';

export const ledgerUser = 'hostkeel_drill';
const account = `'${ledgerUser}'@'%'`;

/** A drill that has written no row for this long is dead, and the primary's agent removes its ledger. */
export const ledgerMinutes = 10;

/** The table comes first and goes last, so that the agent finds an account that was left. Row 0 dates it. */
export const ledgerSql = {
  create: (password: Secret): readonly Text[] => [
    [
      'CREATE TABLE hostkeel.drill (n BIGINT NOT NULL PRIMARY KEY, at DATETIME NOT NULL) ENGINE=InnoDB',
      ' SELECT 0 AS n, UTC_TIMESTAMP() AS at',
    ],
    [`CREATE USER ${account} IDENTIFIED BY '`, encodeSecret(password, 'sql'), "'"],
    [`GRANT SELECT, INSERT ON hostkeel.drill TO ${account}`],
  ],
  write: (n: number): readonly Text[] => [
    ['SET SESSION autocommit = 1'],
    [`INSERT INTO hostkeel.drill VALUES (${n}, UTC_TIMESTAMP())`],
  ],
  read: ['SELECT n FROM hostkeel.drill'] as Text,
  /** A row -1 says that the drill has ended. */
  isOver: [
    'SELECT COALESCE(MIN(n) < 0',
    ` OR MAX(at) < UTC_TIMESTAMP() - INTERVAL ${ledgerMinutes} MINUTE, 1) AS ended FROM hostkeel.drill`,
  ] as Text,
  drop: [[`DROP USER IF EXISTS ${account}`], ['DROP TABLE IF EXISTS hostkeel.drill']] as readonly Text[],
} as const;

/** A row that a server has answered with OK. */
export interface Acknowledged {
  readonly n: number;
  /** The server's address. */
  readonly by: string;
  /** Unix ms. */
  readonly at: number;
}

/** The longest time without an acknowledged row that overlaps the span, ms. */
export const longestGap = (rows: readonly Acknowledged[], from: number, to: number): number => {
  const first = rows.findLast(({ at }) => at <= from)?.at ?? from;
  const times = [first, ...rows.map(({ at }) => at).filter((at) => at > from && at <= to), to];
  return times.reduce((most, at, i) => Math.max(most, at - (times[i - 1] ?? at)), 0);
};

/** The numbers of the acknowledged rows that the primary lacks. */
export const missingRows = (rows: readonly Acknowledged[], found: ReadonlySet<number>): readonly number[] =>
  rows.map(({ n }) => n).filter((n) => !found.has(n));
