/** Reads the version, GTID set and data layout of the server that is cloned (the donor). */
import type { Sql, SqlEndpoint } from '../../../../host/sql/port.ts';
import { OperatorError } from '../../../../model/errors.ts';

export interface Donor {
  readonly version: string;
  /** gtid_executed before the clone began. The copy must contain all of it. */
  readonly executed: string;
  /** Server arguments for the data's layout. A server with other values cannot open the data. */
  readonly layout: readonly string[];
}

const question = `SELECT @@version AS version, @@global.gtid_executed AS executed, @@global.innodb_page_size AS page,
  @@global.innodb_data_file_path AS files, @@global.lower_case_table_names AS names`;

const ms = 10_000;

export const askDonor = async (sql: Sql, endpoint: SqlEndpoint, signal: AbortSignal): Promise<Donor> => {
  const [[row = {}] = []] = await sql.query(endpoint, [[question]], { signal, deadlineMs: ms });
  const executed = String(row['executed'] ?? '').replaceAll(/\s/g, '');
  if (executed === '')
    throw new OperatorError(
      'failed',
      'the source server has no transaction with a GTID yet',
      'check that gtid_mode is ON, and write something first',
    );
  if (!/^[\w:,-]+$/.test(executed))
    throw new OperatorError(
      'failed',
      `gtid_executed of the source server is "${executed}", which is not a GTID set: replication cannot start from it`,
      'copy from a server that replicates by GTID',
    );
  const layout = [
    `--innodb-page-size=${row['page']}`,
    `--innodb-data-file-path=${row['files']}`,
    `--lower-case-table-names=${row['names']}`,
  ];
  return { version: String(row['version']), executed, layout };
};
