/** What a copy of a data directory takes, and what stays with its server. */
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { sizeOfData } from '../../../../../../src/backup/mysql/servers/mariadb/size.ts';
import { ownFolder } from '../../../../../support/engine/folder.ts';

it('is the data without logs, and without what a rebuild has put aside', async () => {
  const folder = await ownFolder();
  const files = {
    ibdata1: 100,
    'orders/t.ibd': 20,
    ib_logfile0: 3,
    'binlog.000001': 5_000,
    'lost+found/hostkeel-1/ibdata1': 7_000,
  };
  for (const [name, bytes] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), 'x'.repeat(bytes));
  }
  expect(await sizeOfData(folder)).toEqual({ sent: 120, needed: 123 });
});
