/** What release 0.2.0 stored: a backup with order 1, and a binary log each for orders 2 and 3 (test/fixtures/backups). */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { backed, secretWith } from '../../support/data/backed.ts';

it.for(['plain', 'encrypted'])(
  '%s backups and logs of 713d610 restore',
  { timeout: 300_000 },
  async (kind) => {
    const { at, configure, done, askRestored } = await backed();
    cpSync(join(import.meta.dirname, `../../fixtures/backups/713d610-${kind}`), at('root/backups'), {
      recursive: true,
    });
    if (kind === 'encrypted') configure(undefined, secretWith('the key of a test'));
    const { backups, ranges = [] } = await done('backup', 'list');
    expect(backups).toMatchObject([{ encrypted: kind === 'encrypted' }]);
    await done('restore', '--into', at('back'), '--to', kind === 'plain' ? (ranges[0]?.to ?? '') : 'latest');
    const ids = kind === 'plain' ? [1, 2] : [1, 2, 3];
    expect(await askRestored('back', 'SELECT id FROM shop.orders')).toEqual([ids.map((id) => ({ id }))]);
  },
);
