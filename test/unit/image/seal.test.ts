/** Sealing a root in a folder: what is known by name goes, what is of a server or a person stays and is told. */
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { diskFiles } from '../../../src/host/files/disk.ts';
import { lookForRemains } from '../../../src/image/look.ts';
import { readRecord } from '../../../src/image/record.ts';
import { clearTraces } from '../../../src/image/seal.ts';
import { type ImageSpec, recordPath } from '../../../src/model/image.ts';
import { load, yaml } from './sample.ts';

let root = '';
let spec: ImageSpec;
beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'hostkeel-seal-'));
  spec = await load(yaml);
  put('/etc/passwd', 'root:x:0:0::/root:/bin/sh\n');
  put('/etc/group', 'root:x:0:\n');
  put('/etc/machine-id', '');
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const put = (path: string, text = 'x'): void => {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
};
const files = () => diskFiles({ root, state: '/var/lib/hostkeel' });
const look = (contents: readonly string[] = []) => lookForRemains(files(), spec, new Set(contents));

describe('the seal', () => {
  it('takes away what is of this machine, and nothing else', async () => {
    const gone = [
      '/etc/ssh/ssh_host_rsa_key',
      '/home/a/.bash_history',
      '/usr/sbin/policy-rc.d',
      '/var/log/apt/term.log',
    ];
    for (const path of [...gone, '/etc/ssh/sshd_config', '/usr/sbin/sshd']) put(path);
    put('/etc/machine-id', '0123456789abcdef0123456789abcdef\n');
    const { clear, refuse } = await look();
    expect(refuse).toEqual([]);
    expect([...clear].sort()).toEqual(['/etc/machine-id', ...gone].sort());
    await clearTraces(files(), clear, look);
    expect(gone.filter((path) => existsSync(join(root, path)))).toEqual([]);
    expect(existsSync(join(root, '/etc/ssh/sshd_config'))).toBe(true);
    expect(readFileSync(join(root, '/etc/machine-id'), 'utf8')).toBe('');
    expect((await look()).clear).toEqual([]);
  });

  it.each([undefined, 'uninitialized\n'])(
    'empties the machine id where it is %j: no boot is a first one',
    async (text) => {
      if (text === undefined) rmSync(join(root, '/etc/machine-id'));
      else put('/etc/machine-id', text);
      const { clear } = await look();
      expect(clear).toEqual(['/etc/machine-id']);
      await clearTraces(files(), clear, look);
      expect(readFileSync(join(root, '/etc/machine-id'), 'utf8')).toBe('');
    },
  );

  it('empties a log that its service could not make again, and leaves it to its owner', async () => {
    put('/var/log/mysqld.log', '[Note] ready\n');
    chownSync(join(root, '/var/log/mysqld.log'), 27, 27);
    chmodSync(join(root, '/var/log/mysqld.log'), 0o640);
    await clearTraces(files(), ['/var/log/mysqld.log'], look);
    expect(statSync(join(root, '/var/log/mysqld.log'))).toMatchObject({
      size: 0,
      mode: 0o100640,
      uid: 27,
      gid: 27,
    });
  });

  it('is not over while something is still there', async () => {
    put('/var/log/busy.log');
    const stubborn = { ...files(), remove: async () => ({ removed: false }) };
    await expect(clearTraces(stubborn, ['/var/log/busy.log'], look)).rejects.toMatchObject({
      exit: 'failed',
      message: 'still there after the seal: /var/log/busy.log',
    });
  });
});

it.each(['{"v":1,"packages"', '{"v":2,"packages":{}}', '{"v":1}'])(
  'the record %s is not taken for an image that was never made',
  async (text) => {
    expect(await readRecord(files())).toBeUndefined();
    put(recordPath, text);
    await expect(readRecord(files())).rejects.toMatchObject({
      exit: 'failed',
      message: expect.stringContaining('damaged, or of a newer agent'),
    });
  },
);

describe('what an image may not carry', () => {
  it('is looked for everywhere but in what packages brought, and nowhere in the kernel', async () => {
    const places = [
      '/app/x.env',
      '/boot/x.env',
      '/proc/x.env',
      '/usr/lib/x.env',
      '/usr/local/x.env',
      '/usr/share/x.env',
    ];
    for (const path of places) put(path, 'APP_PASSWORD=c0rrect-horse\n');
    const { refuse } = await look(['/usr/share/x.env', '/usr/local/x.env']);
    expect(refuse.map(({ subject }) => subject)).toEqual([
      '/app/x.env',
      '/boot/x.env',
      '/usr/lib/x.env',
      '/usr/local/x.env',
    ]);
  });

  it('is told by a few names where there are many', async () => {
    for (const name of ['a', 'b', 'c', 'd', 'e']) put(`/var/lib/server/${name}`);
    const { refuse } = await look();
    expect(refuse).toEqual([
      { subject: '/var/lib/server', found: 'data of a service lies there: a, b, c, …' },
    ]);
  });

  it('is also the data that a rebuild has kept', async () => {
    put('/var/lib/server/lost+found/hostkeel-20260101T000000Z/ibdata1');
    const found = 'data of a service lies there: lost+found/hostkeel-20260101T000000Z';
    expect((await look()).refuse).toEqual([{ subject: '/var/lib/server', found }]);
  });

  it('is told with its place and its kind, never with its value', async () => {
    put('/var/lib/server/anything');
    put('/var/lib/server/lost+found/x');
    put('/srv/mysql/auto.cnf', '[auto]\n');
    put('/home/a/.my.cnf', '[client]\npassword=c0rrect-horse\n');
    put('/srv/long.conf', `${'port = 3306\n'.repeat(100_000)}password=c0rrect-horse\n`);
    const { refuse } = await look();
    expect(refuse.map((f) => `${f.subject}: ${f.found}`)).toEqual([
      '/var/lib/server: data of a service lies there: anything',
      '/home/a/.my.cnf: it holds a password',
      '/srv/long.conf: it holds a password',
      '/srv/mysql/auto.cnf: it is the identity of a MySQL server',
    ]);
  });
});
