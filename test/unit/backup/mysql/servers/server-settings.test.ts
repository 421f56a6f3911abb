/** The option file of a private server, made from what a manifest or an archive says. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseSettings, settingsText } from '../../../../../src/backup/mysql/servers/server-settings.ts';

const optionsIn = (text: string): readonly string[] => text.split('\n').slice(2, -2);

it('keeps the listed keys of an archive, and nothing that runs code or names another place', () => {
  const archive = [
    ...[
      '[mysqld]',
      'innodb_page_size=8192',
      'innodb_data_file_path=/live/ibdata1:12M;/live/ibdata2:1M:autoextend',
    ],
    ...[
      'user=root',
      'init_file=run.sql',
      'plugin_dir="/restored"',
      'innodb_undo_directory=/live',
      '!include /etc/other.cnf',
    ],
    ...['plugin_load=file_key_management=file_key_management;../own.so', 'secure-file-priv=/'],
  ];
  expect(optionsIn(settingsText(parseSettings(archive.join('\n'))))).toEqual([
    'plugin_load=file_key_management',
    'loose_innodb_page_size="8192"',
    'loose_innodb_data_file_path="ibdata1:12M;ibdata2:1M:autoextend"',
    'loose_secure_file_priv="NULL"',
  ]);
});

it('writes any value on one line, and reads it back', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary-ascii' }), (value) => {
      const text = settingsText({
        variables: { file_key_management_filekey: value },
        plugins: [`${value}/`],
      });
      const isPlain = !/\p{Cc}/u.test(value);
      expect(optionsIn(text)).toHaveLength(isPlain ? 1 : 0);
      expect(parseSettings(text).variables['file_key_management_filekey']).toBe(isPlain ? value : undefined);
    }),
  );
});
