/** A server that gives its numbers once more: its new history is not joined with the old one. */
import { expect, it } from 'vitest';
import { readReplayRoute } from '../../../../../src/backup/mysql/binlogs/plan.ts';
import { planTo } from '../../../../../src/backup/mysql/binlogs/plan-to.ts';
import { showPoint } from '../../../../../src/backup/mysql/binlogs/point.ts';
import { readCatalog } from '../../../../../src/backup/mysql/full/catalog.ts';
import { archiveNewLogs } from '../../../../../src/backup/mysql/jobs/binlogs-now.ts';
import { backups } from '../../../../support/data/backups.ts';
import { logServer } from '../../../../support/data/log-server.ts';

const made = backups();
const { incarnationId, catalog, signal, take } = made;
const writer = logServer(made, 0);

/** Up to where one gets from each backup by binary logs, the newest last. */
const reached = async (): Promise<readonly string[]> => {
  const ways = (await readCatalog(catalog, signal)).flatMap(({ at, manifest }) =>
    manifest === undefined ? [] : [readReplayRoute(catalog.store, { at, manifest }, signal)],
  );
  return (await Promise.all(ways)).map(({ reach }) => (reach === undefined ? '' : showPoint(reach.position)));
};

/** Which backup a restore takes that is to end with this transaction, and how many logs. */
const through = async (gtid: string) => {
  const wish = { id: undefined, incarnationId, to: { gtid } };
  const { manifest, steps } = await planTo(catalog, await readCatalog(catalog, signal), wish, signal);
  return [manifest.id, steps.length];
};

it('is reported, and archiving resumes from a later backup', async () => {
  await take();
  await archiveNewLogs(writer('0-1-9', ['0-1-5', '0-1-6', '0-1-7', '0-1-8', '0-1-9'], ['0-1-9']), signal);
  const reset = writer('0-1-8', ['0-1-3', '0-1-6'], ['0-1-6', '0-1-7', '0-1-8'], ['0-1-8']);
  await expect(archiveNewLogs(reset, signal)).rejects.toThrow(
    'archived transactions that it wrote itself, 0-1-9',
  );
  // Made before the reset: what would follow it now has the numbers of something else.
  const old = await take(1, { position: '0-1-9', fromWriter: true });
  await expect(archiveNewLogs(reset, signal)).rejects.toThrow(
    'archived transactions that it wrote itself, 0-1-9',
  );
  const anew = await take(2, { position: '0-1-7', fromWriter: true });
  expect(await reached()).toEqual(['0-1-9', '', '']);
  const isOfBefore = { remedy: expect.stringContaining(`--from ${old.id}`) };
  for (const gtid of ['0-1-6', '0-1-9']) await expect(through(gtid)).rejects.toMatchObject(isOfBefore);
  expect(await archiveNewLogs(reset, signal)).toMatchObject({ logs: 1, position: '0-1-8' });
  expect(await reached()).toEqual(['0-1-9', '', '0-1-8']);
  for (const gtid of ['0-1-6', '0-1-9']) await expect(through(gtid)).rejects.toMatchObject(isOfBefore);
  expect(await through('0-1-8')).toEqual([anew.id, 1]);
});
