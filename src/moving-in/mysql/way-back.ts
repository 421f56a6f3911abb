/** The statements with which a former source replicates from this cluster. Pure. */
import type { DialectName } from '../../backup/mysql/full/manifest.ts';
import { isBefore } from '../../lib/version.ts';
import { encodeText } from '../../model/secret.ts';
import { ignoredTables, type WayBack } from '../report.ts';

interface Primary {
  readonly dialect: DialectName;
  readonly address: string;
  readonly port: number;
  readonly username: string;
  readonly offersTls: boolean;
  /** The last transaction that both sides have. */
  readonly position: string;
  /** The former source's. */
  readonly version: string;
  readonly isAurora: boolean;
}

/** The account of the key `source` was copied with the others. */
export const wayBackTo = (primary: Primary): WayBack => {
  const { dialect, address, port, username, offersTls, position, version, isAurora } = primary;
  const user = `'${encodeText(username, 'sql')}'`;
  const tls = offersTls || dialect === 'mysql' ? 1 : 0;
  const login = (word: string): string =>
    [
      `HOST='${address}'`,
      `PORT=${port}`,
      `USER=${user}`,
      "PASSWORD='PASSWORD'",
      `SSL=${tls}`,
      ...(offersTls ? ["SSL_CA='AUTHORITY'"] : []),
      `SSL_VERIFY_SERVER_CERT=${offersTls ? 1 : 0}`,
    ]
      .map((option) => `${word}_${option}`)
      .join(', ');
  const onRds = (procedure: string, rest: string): readonly string[] => [
    `CALL mysql.${procedure}('${address}', ${port}, ${user}, 'PASSWORD', ${rest})`,
    'CALL mysql.rds_start_replication',
  ];
  // RDS renamed the procedure in 8.4, and Aurora in 8.0. Aurora's takes no delay, and ignores the argument for TLS.
  const word = (isAurora ? isBefore(version, 8, 0) : isBefore(version, 8, 4)) ? 'master' : 'source';
  const byGtid = onRds(`rds_set_external_${word}_with_auto_position`, isAurora ? `${tls}` : `${tls}, 0`);
  return dialect === 'mariadb'
    ? {
        statements: [
          `SET GLOBAL replicate_wild_ignore_table = '${ignoredTables.join()}'`,
          `SET GLOBAL gtid_slave_pos = '${position}'`,
          `CHANGE MASTER TO ${login('MASTER')}, MASTER_USE_GTID=slave_pos`,
          'START SLAVE',
        ],
        rds: onRds('rds_set_external_master_gtid', `'${position}', ${tls}`),
      }
    : {
        statements: [
          `CHANGE REPLICATION SOURCE TO ${login('SOURCE')}, SOURCE_AUTO_POSITION=1`,
          `CHANGE REPLICATION FILTER REPLICATE_WILD_IGNORE_TABLE = ('${ignoredTables.join("', '")}')`,
          'START REPLICA',
        ],
        rds:
          isAurora && word === 'source'
            ? byGtid.toSpliced(1, 0, `CALL mysql.rds_set_binlog_source_ssl(${tls})`)
            : byGtid,
      };
};
