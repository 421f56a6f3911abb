/** A copy from one end to the other over a real connection; the tools are scripts that can be made to lie. */
import { execFileSync } from 'node:child_process';
import {
  lchownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import type { Server } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import tls from 'node:tls';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { giveCopy } from '../../../../../src/backup/mysql/seed/donor.ts';
import { Progress } from '../../../../../src/backup/mysql/seed/progress.ts';
import { takeCopy } from '../../../../../src/backup/mysql/seed/recipient.ts';
import { askForCopy, copyIdleTimeoutMs, secured } from '../../../../../src/backup/mysql/seed/wire.ts';
import type { Copies } from '../../../../../src/daemon/http/copies.ts';
import { close, listen, listenerFor } from '../../../../../src/daemon/http/server.ts';
import { type CopyProgress, copyBegins, copyProtocol } from '../../../../../src/model/copy.ts';
import { scriptedPrograms } from '../../../../support/data/programs.ts';

const key = 'ab'.repeat(32);
const { signal } = new AbortController();
let top = '';
let server: Server | undefined;
beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'hk-copy-'));
  for (const name of ['giver', 'taker', 'server', 'to']) mkdirSync(join(top, name));
  for (const name of ['ibdata1', 'ib_logfile0', 'binlog.000001'])
    writeFileSync(join(top, 'server', name), 'twelve bytes');
});
afterEach(async () => {
  if (server !== undefined) await close(server);
  server = undefined;
  rmSync(top, { recursive: true, force: true });
});

const sql = {
  query: async () => [
    [{ version: '10.11.19-MariaDB-log', state: '0-1-4,0-2-3', datadir: join(top, 'server') }],
  ],
};

/** As the unit does it that gets the connection; answers the port, and what became of the giver. */
const giver = async (settings = '', over: Partial<Copies> = {}, bytesPerSecond = 0) => {
  const ended = Promise.withResolvers<string>();
  let connection: Socket | undefined;
  const copies: Copies = {
    keys: () => [key],
    giver: () => ['give'],
    handOver: async (_argv, socket) => {
      connection = socket;
      socket.write(`${copyBegins}\n`);
      const programs = scriptedPrograms(join(top, 'giver'), settings);
      const to = await secured(socket, key);
      await giveCopy({ to, socket: '/s', sql, signal, programs, bytesPerSecond }).then(
        () => ended.resolve('well'),
        (error: Error) => ended.resolve(error.message),
      );
    },
    ...over,
  };
  server = listenerFor({ get: {} }, () => undefined, copies);
  await listen(server, { host: '127.0.0.1', port: 0 });
  const cut = (): void => void connection?.destroy();
  return { port: (server.address() as AddressInfo).port, ended: ended.promise, cut };
};

const ask = (port: number, own = key, other?: string) =>
  askForCopy({ address: '127.0.0.1', port, service: 'mysql', name: 'i-2' }, own, other);

const take = async (port: number, settings = ''): Promise<void> => {
  const directory = join(top, 'to');
  const progress = new Progress(directory, 'i-2', () => undefined);
  const programs = scriptedPrograms(join(top, 'taker'), settings);
  const user = userInfo().username;
  try {
    const from = await ask(port);
    await takeCopy({ from, name: 'i-2', directory, user, progress, signal, programs });
  } finally {
    await progress.end({});
  }
};

describe('a copy', () => {
  it('is given up when the other host falls silent', async () => {
    const { promise: silent, resolve } = Promise.withResolvers<Socket>();
    const { port } = await giver('', {
      handOver: async (_argv, socket) => {
        socket.write(`${copyBegins}\n`);
        (await secured(socket, key)).on('error', () => undefined).resume();
        resolve(socket);
      },
    });
    const from = await ask(port);
    const socket = await silent;
    expect(socket.timeout).toBe(copyIdleTimeoutMs);
    socket.setTimeout(20);
    await text(from).catch(() => undefined);
    expect(socket.errored?.message).toBe('the other host sent nothing for 60 s');
  });

  it('arrives whole', async () => {
    const { port, ended } = await giver();
    await take(port);
    expect(await ended).toBe('well');
    const data = join(top, 'to/data');
    expect(readdirSync(data)).toEqual(['ibdata1']);
    expect(statSync(join(data, 'ibdata1')).size).toBe(300_000);
    const progress = JSON.parse(readFileSync(join(top, 'to/copy.json'), 'utf8')) as CopyProgress;
    expect(progress).toMatchObject({ phase: 'preparing', from: 'i-2', bytes: 300_000, total: 12 });
  });

  it.runIf(process.geteuid?.() === 0)(
    "is refused while a user's link leads to a file of root's",
    async () => {
      const link = join(top, 'server/t.frm');
      symlinkSync('ibdata1', link);
      lchownSync(link, 65_534, 65_534);
      await expect(take((await giver()).port)).rejects.toThrow(`chown -h root '${link}'`);
    },
  );

  it('keeps to the rate limit', async () => {
    const { port } = await giver('', {}, 600_000);
    const begun = performance.now();
    await take(port);
    // The first part goes at once: how much the tool writes in one go is its own affair.
    expect(performance.now() - begun).toBeGreaterThan(200);
  });

  it.each([
    ['the giver’s tool is killed', 'dies=1', '', /i-2: .*ended by SIGKILL/],
    [
      'the giver’s tool names another position',
      'position=0-1-8',
      '',
      /ends at 0-1-8, but the copied data ends at 0-1-9/,
    ],
    ['the last file is missing', '', 'info=', /is incomplete/],
    ['the data cannot be prepared', '', "broken='log is corrupt'", /log is corrupt/],
    [
      'the servers are of other series',
      '',
      'version=11.4.2',
      /the source server is 10.11.19.*, and this host has 11.4/,
    ],
  ])('fails when %s', async (_, theirs, own, why) => {
    const { port } = await giver(theirs);
    await expect(take(port, own)).rejects.toThrow(why);
  });

  it('fails when the connection breaks midway, and the tool on the donor stops', {
    timeout: 30_000,
  }, async () => {
    const { port, ended, cut } = await giver('size=4000000000');
    const lost = expect(take(port)).rejects.toThrow();
    const size = () => statSync(join(top, 'to/data/ibdata1'), { throwIfNoEntry: false })?.size ?? 0;
    await expect.poll(size, { timeout: 20_000 }).toBeGreaterThan(0);
    cut();
    await lost;
    expect(await ended).not.toBe('well');
  });
});

describe('a request for a copy', () => {
  it('with a wrong key learns nothing, and starts no process', async () => {
    let begun = 0;
    const { port } = await giver('', {
      handOver: async () => {
        begun += 1;
      },
    });
    await expect(ask(port, 'cd'.repeat(32))).rejects.toThrow('i-2 does not provide a copy: it hung up');
    expect(begun).toBe(0);
  });

  const next = 'cd'.repeat(32);

  it.each([
    ['the recipient has swapped the keys', [next, key], [key, next]],
    ['the donor lacks the new key', [next, key], [key]],
    ['the recipient lacks the new key', [key], [next, key]],
    ['the donor has dropped the old key', [key, next], [next]],
  ])('succeeds during a rotation when %s', async (_, [own, other], theirs) => {
    const { port } = await giver('', {
      keys: () => theirs,
      handOver: async (_argv, socket) => {
        socket.write(`${copyBegins}\n`);
        (await secured(socket, theirs[0] ?? '', theirs[1])).end('rows');
      },
    });
    expect(await text(await ask(port, own, other))).toBe('rows');
  });

  it('refuses a donor that has a trusted certificate instead of the key', async () => {
    const request = 'req -x509 -newkey ed25519 -nodes -subj /CN=unrelated.example -keyout key -out cert';
    execFileSync('openssl', request.split(' '), { cwd: top, stdio: 'pipe' });
    const own = { key: readFileSync(join(top, 'key')), cert: readFileSync(join(top, 'cert')) };
    const trusted = tls.getCACertificates();
    tls.setDefaultCACertificates([own.cert]);
    onTestFinished(() => tls.setDefaultCACertificates(trusted));
    const { port } = await giver('', {
      handOver: async (_argv, socket) => {
        socket.write(`${copyBegins}\n`);
        socket.allowHalfOpen = false;
        tls.createServer(own, (secure) => secure.destroy()).emit('connection', socket);
      },
    });
    await expect(ask(port)).rejects.toThrow(/self-signed certificate|does not have the key/);
  });

  it('gets the reason for a refusal', async () => {
    const { port } = await giver('', { giver: () => 'its server does not answer' });
    await expect(ask(port)).rejects.toThrow('i-2 does not provide a copy: its server does not answer');
  });

  it('is refused while another copy runs', async () => {
    const first = Promise.withResolvers<void>();
    const { port } = await giver('', {
      handOver: (_, socket) => {
        socket.end('first\n');
        return first.promise;
      },
    });
    await expect(ask(port)).rejects.toThrow('first');
    await expect(ask(port)).rejects.toThrow('it is already sending another copy');
    first.resolve();
    await expect.poll(() => ask(port).catch((error: Error) => error.message)).toMatch('first');
  });

  it('to an agent without the secret, or of an earlier version, gets that reason', async () => {
    const { port } = await giver('', { keys: () => [] });
    await expect(ask(port)).rejects.toThrow('its agent answered "HTTP/1.1 503 Service Unavailable"');
  });

  it('is the only upgrade: other requests are answered as usual', async () => {
    const { port } = await giver();
    const socket = connect(port, '127.0.0.1');
    socket.end(
      `GET /x HTTP/1.1\r\nhost: x\r\nconnection: Upgrade, close\r\nupgrade: h2c, ${copyProtocol}\r\n\r\n`,
    );
    expect(await text(socket)).toMatch(/^HTTP\/1.1 404 /);
  });
});
