/** MySQL's list of connections tells a running event from replication, and its cost grows only with their number. */
import { expect, it } from 'vitest';
import { processlist } from '../../../src/model/processlist.ts';
import { stopWaiting } from '../../../src/services/mysql/dialect/semi-sync.ts';
import { imagePrograms } from '../../support/mysql/image-programs.ts';
import { usePair } from '../../support/mysql/semi-sync-pair.ts';

const pair = usePair(imagePrograms);

it('lists a running event as a client', async () => {
  const { primary } = pair;
  await primary.run(
    ...stopWaiting('mysql'),
    'SET GLOBAL event_scheduler = ON',
    'CREATE EVENT app.nap ON SCHEDULE AT NOW() DO DO SLEEP(60)',
  );
  await expect
    .poll(() => primary.run(`SELECT user AS user FROM ${processlist} WHERE state = 'User sleep'`), {
      timeout: 30_000,
    })
    .toEqual([{ user: 'event' }]);
}, 60_000);

// An index of the Performance Schema is a scan of the whole table, which no counter of the server shows.
it('reads the threads once, and not for each connection', async () => {
  const [row] = await pair.primary.run(`EXPLAIN FORMAT=TREE SELECT id, user FROM ${processlist}`);
  expect(row?.['EXPLAIN']).toMatch(/-> Materialize[\s\S]* on threads/);
  expect(row?.['EXPLAIN']).not.toContain('using PROCESSLIST_ID');
});
