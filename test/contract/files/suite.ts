/** What every Files does, on disk or in memory. */
import { Readable } from 'node:stream';
import { beforeEach, describe, expect, it } from 'vitest';
import type { Files } from '../../../src/host/files/port.ts';
import { Secret } from '../../../src/model/secret.ts';

export interface FilesSubject {
  readonly files: Files;
  /** A user and group that exist there. */
  readonly owner: string;
  readonly group: string;
  /** Lets enough time pass for another mtime. */
  readonly tick: () => Promise<void>;
}

export const filesContract = (name: string, make: () => Promise<FilesSubject>): void => {
  describe(`files: ${name}`, () => {
    let subject: FilesSubject;
    let files: Files;
    const path = '/etc/svc/a.conf';
    const request = (content: string, mode = 0o640) => ({
      path,
      mode,
      owner: subject.owner,
      group: subject.group,
      content: [content],
    });
    beforeEach(async () => {
      subject = await make();
      files = subject.files;
    });

    it('existence and age are told without a look at the content', async () => {
      await files.write(request('hello\n'));
      expect(await files.exists(path)).toBe(true);
      expect(await files.exists(`${path}/not`)).toBe(false);
      expect(await files.changedAt(path)).toBe((await files.inspect(path)).changedAt);
      expect(await files.changedAt(`${path}/not`)).toBeUndefined();
      expect(await files.createdAt(path)).toBeLessThanOrEqual(Number(await files.changedAt(path)));
      expect(await files.createdAt(`${path}/not`)).toBeUndefined();
    });

    it('an absent path is an answer', async () => {
      expect(await files.inspect('/no/such/path')).toEqual({ path: '/no/such/path', type: 'absent' });
      expect(await files.read('/no/such/path')).toBeUndefined();
      expect(await files.text('/no/such/path')).toBeUndefined();
      expect(await files.list('/no/such')).toEqual([]);
      expect(await files.remove('/no/such/path')).toEqual({ removed: false });
    });

    it('a file is read in pieces, unless it is absent', async () => {
      const content = 'x'.repeat(70_000);
      await files.write(request(content));
      const piecesOf = (file: string): Promise<Buffer[]> => Readable.from(files.pieces(file)).toArray();
      const pieces = await piecesOf(path);
      expect([pieces.map(({ length }) => length), pieces.join('')]).toEqual([[65_536, 4_464], content]);
      await expect(piecesOf('/no/such/path')).rejects.toThrow();
    });

    it('the end of a file is read with its size, unless it is absent', async () => {
      await files.write(request('first, last'));
      expect(await files.end(path, 4)).toEqual({ size: 11, bytes: Buffer.from('last') });
      expect(await files.end(path, 99)).toEqual({ size: 11, bytes: Buffer.from('first, last') });
      await expect(files.end('/no/such/path', 4)).rejects.toThrow();
    });

    it('what was written is found with its mode, owner, size and hash', async () => {
      expect(await files.write(request('hello\n'))).toEqual({ wrote: true });
      expect(await files.inspect(path, { text: true })).toMatchObject({
        path,
        type: 'file',
        mode: 0o640,
        owner: subject.owner,
        group: subject.group,
        size: 6,
        text: 'hello\n',
        sha256: files.fingerprint(['hello\n']),
      });
    });

    it('a file of several megabytes has its hash too', async () => {
      const long = 'x'.repeat(5 * 1024 * 1024);
      await files.write(request(long));
      expect(await files.inspect(path)).toMatchObject({
        size: long.length,
        sha256: files.fingerprint([long]),
      });
    });

    it('text is given only where it is asked for', async () => {
      await files.write(request('x'));
      expect(await files.inspect(path)).not.toHaveProperty('text');
    });

    it('text alone is read without a look at the rest', async () => {
      await files.write(request('hello\n'));
      expect(await files.text(path)).toBe('hello\n');
    });

    it('secrets are written and hashed in the clear', async () => {
      const content = ['password=', new Secret('db', '1', 'hunter2'), '\n'];
      await files.write({ ...request(''), content });
      expect(await files.read(path)).toBe('password=hunter2\n');
      expect((await files.inspect(path)).sha256).toBe(files.fingerprint(content));
    });

    it('equal content, mode and owner are left alone, mtime too', async () => {
      await files.write(request('x'));
      const before = await files.inspect(path);
      await subject.tick();
      expect(await files.write(request('x'))).toEqual({ wrote: false });
      expect(await files.inspect(path)).toEqual(before);
    });

    it('another mode alone is mended without a new mtime', async () => {
      await files.write(request('x'));
      const before = await files.inspect(path);
      await subject.tick();
      expect(await files.write(request('x', 0o600))).toEqual({ wrote: true });
      expect(await files.inspect(path)).toEqual({ ...before, mode: 0o600 });
    });

    it('the kept version comes back, with its mode', async () => {
      await files.write(request('one', 0o600));
      await files.keep(path);
      await files.write(request('two'));
      await files.write(request('three'));
      expect(await files.kept(path)).toBe('one');
      expect(await files.restore(path)).toEqual({ restored: true });
      expect(await files.inspect(path, { text: true })).toMatchObject({ text: 'one', mode: 0o600 });
      expect(await files.restore(path)).toEqual({ restored: false });
    });

    it('a file that was not there before is gone after the restore', async () => {
      expect(await files.kept(path)).toBeUndefined();
      await files.keep(path);
      expect(await files.kept(path)).toBeUndefined();
      await files.write(request('one'));
      expect(await files.restore(path)).toEqual({ restored: true });
      expect((await files.inspect(path)).type).toBe('absent');
    });

    it('what was never kept is left as it is', async () => {
      await files.write(request('one'));
      expect(await files.restore(path)).toEqual({ restored: false });
      expect(await files.read(path)).toBe('one');
    });

    it('a removed file is gone, and can come back', async () => {
      await files.write(request('one'));
      await files.keep(path);
      expect(await files.remove(path)).toEqual({ removed: true });
      expect(await files.remove(path)).toEqual({ removed: false });
      await files.restore(path);
      expect(await files.read(path)).toBe('one');
    });

    it('directories are made, mended, and never removed as files', async () => {
      const look = { path: '/srv/data', mode: 0o750, owner: subject.owner, group: subject.group };
      expect(await files.ensureDirectory(look)).toEqual({ changed: true });
      expect(await files.inspect('/srv/data')).toMatchObject({ type: 'directory', mode: 0o750 });
      expect(await files.ensureDirectory(look)).toEqual({ changed: false });
      expect(await files.ensureDirectory({ ...look, mode: 0o700 })).toEqual({ changed: true });
      await expect(files.remove('/srv/data')).rejects.toMatchObject({ name: 'OperatorError' });
    });

    it('two stages can make one directory at the same time', async () => {
      const look = { path: '/srv/shared', mode: 0o750, owner: subject.owner, group: subject.group };
      await Promise.all([files.ensureDirectory(look), files.ensureDirectory(look)]);
      expect(await files.inspect(look.path)).toMatchObject({ type: 'directory', mode: 0o750 });
    });

    it('names are listed sorted', async () => {
      for (const one of ['b', 'a', 'c']) await files.write({ ...request('x'), path: `/list/${one}` });
      expect(await files.list('/list')).toEqual(['a', 'b', 'c']);
    });

    it('entries are told with their type', async () => {
      await files.write({ ...request('x'), path: '/entries/b/c' });
      await files.write({ ...request('x'), path: '/entries/a' });
      expect(await files.entries('/entries')).toEqual([
        { path: '/entries/a', type: 'file' },
        { path: '/entries/b', type: 'directory' },
      ]);
      expect(await files.entries('/no/such')).toEqual([]);
    });

    it('space is told also for what is not there yet', async () => {
      const { freeBytes, totalBytes } = await files.space('/srv/not/yet');
      expect(freeBytes).toBeGreaterThan(0);
      expect(totalBytes).toBeGreaterThanOrEqual(freeBytes);
    });

    it('two paths on one file system are on one device', async () => {
      const { device } = await files.space('/');
      expect(await files.space('/srv/not/yet')).toMatchObject({ device });
    });
  });
};
