/** A tool's output, compressed beside this process or in it, and backups that end in the middle of it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { ensurePackages } from '../../../../../lab/apt.ts';
import { packTool } from '../../../../../src/backup/mysql/codec/packed.ts';
import { decompressed, hostZstd, type Zstd } from '../../../../../src/backup/mysql/codec/zstd.ts';
import { newId } from '../../../../../src/backup/mysql/full/id.ts';
import { takeBackup } from '../../../../../src/backup/mysql/full/take.ts';
import type { Store } from '../../../../../src/backup/store/port.ts';
import { OperatorError } from '../../../../../src/model/errors.ts';
import { backups } from '../../../../support/data/backups.ts';

// The tables below look for it as they are made.
await ensurePackages(['zstd']);

const { host, incarnationId, secret, catalog, signal: never, top } = backups();
const own: Zstd = { program: undefined };

const pack = (script: string, zstd: Zstd, signal = never, onBytes = (_: number): void => undefined) =>
  packTool(['sh', '-c', script], { zstd, signal, onBytes });

describe.each([
  ['the program of the host', hostZstd()],
  ["Node's own zstd", Promise.resolve(own)],
])('by %s', (_name, found) => {
  it('comes back as it was, and its size is known to the byte', async () => {
    const packed = pack('echo words >&2; head -c 30000001 /dev/zero', await found);
    const stored = await buffer(packed.output);
    expect([packed.dataBytes(), packed.stderr()]).toEqual([30_000_001, 'words\n']);
    async function* once(): AsyncGenerator<Buffer> {
      yield stored;
    }
    expect((await buffer(decompressed(once(), own))).equals(Buffer.alloc(30_000_001))).toBe(true);
  });

  it('reports progress while the tool runs', async () => {
    const told = Promise.withResolvers<number>();
    const end = new AbortController();
    const script = 'head -c 1000000 /dev/zero; exec sleep 600';
    const packed = pack(
      script,
      await found,
      end.signal,
      (bytes) => bytes >= 1_000_000 && told.resolve(bytes),
    );
    const reading = buffer(packed.output).catch((error: Error) => error.message);
    expect(await told.promise).toBeLessThan(1_100_000);
    end.abort();
    expect(await reading).toBe('it was stopped');
    await packed.end();
  });
});

it('has its exact size also where zstd does not say how much it read', async () => {
  const program = join(top, 'zstd');
  writeFileSync(program, '#!/bin/sh\nexec /usr/bin/zstd -q -c\n', { mode: 0o755 });
  const packed = pack('head -c 3000000 /dev/zero', await hostZstd(program));
  await buffer(packed.output);
  expect(packed.dataBytes()).toBe(3_000_000);
});

describe('a failed backup leaves no file and no process', () => {
  /** Says its process, and goes on for ever with what cannot be compressed. */
  const endless = 'echo $$ >&2; exec cat /dev/urandom';

  interface Ending {
    readonly script?: string;
    readonly zstd?: Zstd;
    readonly signal?: AbortSignal;
    readonly store?: Partial<Store>;
  }

  const take = async ({ script = endless, zstd, signal = never, store = {} }: Ending) => {
    const tool = pack(script, zstd ?? (await hostZstd()), signal);
    await expect.poll(tool.stderr, { timeout: 30_000 }).toMatch(/^\d+\n/);
    const taking = takeBackup({
      catalog: { ...catalog, store: { ...catalog.store, ...store } },
      source: { ...tool, position: () => '0-1-5', close: tool.end },
      about: {
        id: newId(host, new Date()),
        ...incarnationId,
        host: host.instance,
        dialect: 'mariadb',
        serverVersion: '10.11',
        stateBefore: '0-1-2',
        fromWriter: false,
        server: { variables: {}, plugins: [] },
        tool: 'mariadb-backup',
      },
      secret,
      now: () => new Date(),
      signal,
    });
    const why = await taking.then(
      () => 'it was stored',
      (error: Error) => error.message,
    );
    expect(await catalog.store.list('orders', never)).toEqual([]);
    expect(await catalog.store.drafts('orders', never)).toEqual([]);
    const pid = Number(tool.stderr().split('\n')[0]);
    expect(() => process.kill(pid, 0)).toThrow('ESRCH');
    return why;
  };

  it('when the tool dies', async () => {
    const script = 'echo $$ >&2; head -c 9000000 /dev/urandom; kill -9 $$';
    expect(await take({ script })).toContain('sh: ended by SIGKILL');
  });

  it('when zstd dies', async () => {
    const program = join(top, 'dying');
    writeFileSync(program, '#!/bin/sh\nhead -c 9000000\nkill -9 $$\n', { mode: 0o755 });
    expect(await take({ zstd: { program, reportsSize: true } })).toContain(`${program}: ended by SIGKILL`);
  });

  /** Takes some of it. */
  const putting =
    (end: () => void): Store['put'] =>
    (key, body, signal) => {
      async function* some(): AsyncGenerator<Buffer> {
        let bytes = 0;
        for await (const piece of body) {
          bytes += piece.length;
          if (bytes > 9_000_000) end();
          yield piece;
        }
      }
      return catalog.store.put(key, some(), signal);
    };

  it('when the target is full', async () => {
    const full = new OperatorError('unavailable', 'the disk is nearly full', 'free space there');
    const put = putting(() => {
      throw full;
    });
    expect(await take({ store: { put } })).toBe('the disk is nearly full');
  });

  it('when an operator aborts it', async () => {
    const controller = new AbortController();
    const put = putting(() => controller.abort(new Error('a person said so')));
    expect(await take({ store: { put }, signal: controller.signal })).toBe('a person said so');
  });

  it('when there is a backup of its name already', async () => {
    const list: Store['list'] = async () => [{ key: 'a', bytes: 1, at: 1 }];
    expect(await take({ store: { list } })).toContain('already');
  });
});
