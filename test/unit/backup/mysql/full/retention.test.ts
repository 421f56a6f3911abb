/** Which backups stay at a target, and which is taken when none is named. */
import { mkdirSync, readdirSync, unlinkSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { newest, pick, readCatalog } from '../../../../../src/backup/mysql/full/catalog.ts';
import { pruneBackups } from '../../../../../src/backup/mysql/full/retention.ts';
import type { Retention } from '../../../../../src/model/backup.ts';
import { backups } from '../../../../support/data/backups.ts';

const { dated, fileOf, host, hour, ids, incarnationId, catalog, signal, start, take, top } = backups();

describe('the backups of a lost cluster whose name is reused', () => {
  const lost = { ...incarnationId, incarnation: 'lost' };

  it('every backup stays, however many its successor makes', async () => {
    const old = [await take(0, { of: lost }), await take(1, { of: lost })].map(({ id }) => id);
    const made = [await take(2), await take(3)].map(({ id }) => id);
    const keep = { count: 1 };
    expect(await pruneBackups(catalog, { host, incarnationId, keep, now: start }, signal)).toEqual(
      made.slice(0, 1),
    );
    expect(await ids()).toEqual([...old, ...made.slice(1)]);
  });

  it('none is restored unless it is named', async () => {
    const { id } = await take(0, { of: lost });
    const listing = await readCatalog(catalog, signal);
    expect(() => newest(listing, incarnationId, top)).toThrow(
      `no backup of orders, incarnation one; the newest other one is ${id}, of orders, incarnation lost`,
    );
    expect(pick(listing, id, top).id).toBe(id);
    const own = await take(1);
    await take(2, { of: lost });
    expect(newest(await readCatalog(catalog, signal), incarnationId, top).id).toBe(own.id);
  });
});

describe('retention', () => {
  const clean = (hours: number, keep?: Retention, by = host) =>
    pruneBackups(catalog, { host: by, incarnationId, keep, now: start + hours * hour }, signal);

  const interrupted = async (): Promise<string> => {
    const { id } = await take(0);
    unlinkSync(fileOf(id, 'manifest.json'));
    return id;
  };

  it('removes leftovers of this host at once, and those of other hosts once they are abandoned', async () => {
    const id = dated(await interrupted(), 0);
    const other = { instance: 'i-2', machineId: 'm' };
    const later = dated((await take(1)).id, 47);
    await clean(1_000_000, undefined, other);
    expect(await ids()).toEqual([id, later]);
    dated(later, 49);
    await clean(49, undefined, other);
    expect(await ids()).toEqual([later]);
    await interrupted();
    await clean(49);
    expect(await ids()).toEqual([later]);
  });

  it('leaves other files and uploads next to the backups alone', async () => {
    const id = dated((await take(0)).id, 100);
    for (const name of ['notes/.draft-1', 'notes/kept']) {
      mkdirSync(fileOf('notes', ''), { recursive: true });
      writeFileSync(fileOf('.', name), 'theirs');
    }
    dated('notes', 0);
    await clean(1_000);
    expect(readdirSync(fileOf('notes', ''))).toEqual(['.draft-1', 'kept']);
    expect(await ids()).toEqual([id]);
  });

  it('removes no complete backup unless keep is set', async () => {
    await take(0);
    expect(await clean(1_000_000)).toEqual([]);
    expect(await ids()).toHaveLength(1);
  });

  it('keeps the last N complete backups', async () => {
    const made = [await take(0), await take(1), await take(2), await take(3)].map(({ id }) => id);
    unlinkSync(fileOf(made[2] ?? '', 'data.00001'));
    expect(await clean(4, { count: 2 })).toEqual([made[0]]);
    expect(await ids()).toEqual(made.slice(1));
    expect(await clean(4, { count: 1 })).toEqual([made[1], made[2]]);
  });

  it('removes old backups, but never the newest complete one', async () => {
    const made = [await take(0), await take(1), await take(2)].map(({ id }, n) => dated(id, n));
    expect(await clean(1_000, { ms: 3 * hour })).toEqual([]);
    expect(await clean(1_000, { ms: 1.5 * hour })).toEqual(made.slice(0, 1));
    dated(made[1] ?? '', -1_000);
    expect(await clean(1_000, { ms: hour })).toEqual(made.slice(1, 2));
    expect(await ids()).toEqual(made.slice(2));
  });

  it('uses the clock of the store, and never removes the backup just made', async () => {
    const behind = dated((await take(-100_000)).id, 3);
    const made = [await take(0), await take(1), await take(2)].map(({ id }, n) => dated(id, n));
    expect(await clean(3, { count: 2 })).toEqual(made.slice(0, 2));
    expect(newest(await readCatalog(catalog, signal), incarnationId, top).id).toBe(behind);
    const first = dated((await take(4)).id, -100_000);
    const keeping = { host, incarnationId, now: start, keep: { count: 1 }, made: first };
    expect(await pruneBackups(catalog, keeping, signal)).toEqual(made.slice(2));
    expect(await ids()).toEqual([first, behind]);
  });

  it('leaves backups of a later release alone', async () => {
    const { id } = await take(0);
    writeFileSync(fileOf(id, 'manifest.json'), '{"v": 2}');
    await take(1);
    await clean(1_000_000, { count: 1 });
    expect(await ids()).toHaveLength(2);
  });
});
