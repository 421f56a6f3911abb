/** The settings and plugins of a history's server, by chance. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DialectName } from '../../../src/backup/mysql/full/manifest.ts';
import type { Dice } from './dice.ts';

/** Each line is one choice, which is made in a third of the histories. */
const common = [
  ['--innodb-page-size=8k', '--innodb-page-size=32k'],
  ['--lower-case-table-names=1'],
  ['--innodb-default-row-format=compact', '--innodb-default-row-format=redundant'],
  ['--innodb-file-per-table=OFF'],
  ['--innodb-strict-mode=OFF'],
  ['--innodb-ft-min-token-size=2', '--innodb-ft-enable-stopword=OFF'],
  ['--character-set-server=latin1', '--character-set-server=utf8mb4'],
  ['--sql-mode=', '--sql-mode=TRADITIONAL', '--sql-mode=NO_AUTO_VALUE_ON_ZERO,PIPES_AS_CONCAT'],
  ['--default-time-zone=+05:30', '--default-time-zone=-08:00'],
  ['--explicit-defaults-for-timestamp=OFF'],
  ['--div-precision-increment=9'],
  ['--binlog-row-image=MINIMAL', '--binlog-row-image=NOBLOB'],
  ['--binlog-checksum=NONE'],
  ['--auto-increment-increment=3'],
];

const own: { readonly [dialect in DialectName]: readonly (readonly string[])[] } = {
  mariadb: [
    ['--default-storage-engine=Aria', '--default-storage-engine=MyISAM'],
    ['--binlog-format=MIXED'],
    ['--log-bin-compress=ON'],
    ['--innodb-compression-default=ON'],
    ['--innodb-undo-tablespaces=0'],
    ['--ft-min-word-len=2'],
  ],
  mysql: [
    ['--binlog-transaction-compression=ON'],
    ['--partial-revokes=ON'],
    ['--ngram-token-size=3'],
    ['--binlog-row-value-options=PARTIAL_JSON'],
  ],
};

const encryptedAtRest = (top: string): readonly string[] => {
  writeFileSync(join(top, 'keys.txt'), `1;${'5a'.repeat(32)}\n`);
  return [
    ...['--plugin-load-add=file_key_management', `--file-key-management-filename=${top}/keys.txt`],
    ...['--innodb-encrypt-tables=ON', '--innodb-encrypt-log=ON', '--aria-encrypt-tables=ON'],
  ];
};

/** `top`: a directory for the files that they name. */
export const settingsOf = (dice: Dice, dialect: DialectName, top: string): readonly string[] => {
  const chosen = [...common, ...own[dialect]].filter(() => dice.happens(1 / 3)).map(dice.pick);
  // With these, MariaDB could make no table whose pages are compressed.
  const isUncompressed = chosen.some((one) => /file-per-table|redundant/.test(one));
  return [
    '--log-bin-trust-function-creators=ON',
    `--secure-file-priv=${top}`,
    ...chosen.filter((one) => !(isUncompressed && one.includes('compression-default'))),
    ...(dialect === 'mariadb' && dice.happens(1 / 4) ? encryptedAtRest(top) : []),
  ];
};
