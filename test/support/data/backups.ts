/** Backups of a fake tool in a real directory, which is empty before each test. */
import { randomBytes } from 'node:crypto';
import { readdirSync, rmSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach } from 'vitest';
import { folderInMemory } from '../../../lab/in-memory.ts';
import { packStream } from '../../../src/backup/mysql/codec/packed.ts';
import { type BackupCatalog, readCatalog } from '../../../src/backup/mysql/full/catalog.ts';
import { newId } from '../../../src/backup/mysql/full/id.ts';
import { takeBackup } from '../../../src/backup/mysql/full/take.ts';
import { directoryStore } from '../../../src/backup/store/directory.ts';
import { Secret } from '../../../src/model/secret.ts';

const { signal } = new AbortController();
const host = { instance: 'i-1', machineId: 'm' };
const secret = new Secret('s/backup', '1', 'a long random text');
const zstd = { program: undefined };
const incarnationId = { cluster: 'orders', incarnation: 'one' };
const data = randomBytes(300_000);
const hour = 3_600_000;
const start = Date.parse('2026-12-24T03:00:00Z');

async function* whole(): AsyncGenerator<Buffer> {
  yield data;
}

export const taking =
  (catalog: BackupCatalog) =>
  (
    hours = 0,
    {
      output = whole(),
      by = host,
      plain = false,
      key = secret,
      of = incarnationId,
      to = catalog,
      position = '0-1-5',
      fromWriter = false,
    } = {},
  ) =>
    takeBackup({
      catalog: to,
      source: { ...packStream(output, { zstd, onBytes: () => undefined }), position: () => position },
      about: {
        id: newId(by, new Date(start + hours * hour)),
        ...of,
        host: by.instance,
        dialect: 'mariadb',
        serverVersion: '10.11',
        stateBefore: '0-1-2',
        fromWriter,
        server: { variables: {}, plugins: [] },
        tool: 'mariadb-backup',
      },
      secret: plain ? undefined : key,
      now: () => new Date(start + hours * hour),
      signal,
      volumeBytes: 100_000,
    });

/** Called at the top of a test file. */
export const backups = () => {
  const top = folderInMemory('hostkeel-backup-');
  afterAll(() => rmSync(top, { recursive: true, force: true }));
  beforeEach(() => rmSync(join(top, 'orders'), { recursive: true, force: true }));
  const catalog: BackupCatalog = { store: directoryStore(top), folder: 'orders/backups' };
  const fileOf = (id: string, name: string): string => join(top, catalog.folder, id, name);
  /** What the store says of when its files were written. */
  const dated = (id: string, hours: number): string => {
    const at = new Date(start + hours * hour);
    for (const name of readdirSync(fileOf(id, ''))) utimesSync(fileOf(id, name), at, at);
    return id;
  };
  const ids = async () => (await readCatalog(catalog, signal)).map(({ id }) => id);
  const common = { signal, host, secret, zstd, incarnationId, data, hour, start, whole };
  return { ...common, top, catalog, take: taking(catalog), fileOf, dated, ids };
};
