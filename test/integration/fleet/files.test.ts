/** `agent fleet push`, `pull` and `test`: the right file or the old one, never half. */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { type Minio, startMinio } from '../../../lab/s3/minio.ts';
import { sha256 } from '../../../src/lib/sha256.ts';
import { launch, operator, useOperator } from '../../support/fleet/light.ts';
import type { LightHost } from '../../support/fleet/machine.ts';

useOperator();

let one: LightHost;
let two: LightHost;
let minio: Minio;

beforeAll(async () => {
  one = await launch({ Name: 'one', component: 'client' });
  two = await launch({ Name: 'two', component: 'client' });
  minio = await startMinio('carrier');
  operator.env['AWS_ENDPOINT_URL_S3'] = minio.endpoint;
});

afterEach(() => {
  operator.door.ssm.onSend = () => undefined;
});

afterAll(() => minio?.stop());

const fleet = (...args: readonly string[]) => operator.agent('fleet', ...args);
const here = (...path: readonly string[]): string => join(operator.home, ...path);
const digestAt = (...path: readonly string[]): string => sha256(readFileSync(join(...path)));

/** Answers its digest. */
const put = (path: string, bytes: Buffer | string, mode = 0o644): string => {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, bytes, { mode });
  return sha256(bytes);
};

/** Counts the commands that carry a part, and acts at one of them. */
const watchParts = (sign: string, at = 0, act: () => void = () => undefined): (() => number) => {
  let count = 0;
  operator.door.ssm.onSend = (script) => {
    if (script.includes(sign) && ++count === at) act();
  };
  return () => count;
};

it('carries files of any size and name there and back, with their modes', async () => {
  const sizes = {
    empty: 0,
    'one byte': 1,
    'it\'s "24000"': 24_000,
    'two\nlines\n': 24_001,
    '-$(x)/{{ssm:a}} ü': 49_153,
  };
  const digests = Object.entries(sizes).map(
    ([name, size]) => [name, put(here('odd', name), randomBytes(size), 0o750)] as const,
  );
  expect(await fleet('push', 'odd', 'component=client:/srv/a b/')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^10 files written/),
  });
  expect(await fleet('pull', 'component=client:/srv/a b/odd', 'back')).toMatchObject({ code: 0 });
  for (const folder of [join(one.srv, 'a b'), join(two.srv, 'a b'), here('back/one'), here('back/two')])
    for (const [name, digest] of digests)
      expect([name, digestAt(folder, 'odd', name), statSync(join(folder, 'odd', name)).mode & 0o777]).toEqual(
        [name, digest, 0o750],
      );
  expect([one.leftovers(), readdirSync(join(one.srv, 'a b/odd')).length]).toEqual([[], 5]);
});

it('keeps the mode of a file that it replaces, sets mode and owner when told, and changes nothing at a mistake', async () => {
  put(join(one.srv, 'conf'), 'old', 0o600);
  put(here('conf'), 'new');
  const seen = () => {
    const { mode, uid } = statSync(join(one.srv, 'conf'));
    return [readFileSync(join(one.srv, 'conf'), 'utf8'), mode & 0o777, uid];
  };
  expect(await fleet('push', '--owner', 'no-such-user', 'conf', 'one:/srv')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('no-such-user'),
  });
  expect(seen()).toEqual(['old', 0o600, 0]);
  await fleet('push', 'conf', 'one:/srv/conf');
  expect(seen()).toEqual(['new', 0o600, 0]);
  await fleet('push', '--mode', '640', '--owner', 'nobody', 'conf', 'one:/srv/conf');
  expect(seen()).toEqual(['new', 0o640, 65_534]);
  expect(await fleet('pull', 'one:/srv/absent', 'back')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('No such file'),
  });
});

it("keeps the ACL of a file that it replaces, and gives it none of the directory's", async () => {
  await ensurePackages(['acl']);
  const folder = join(one.srv, 'acl');
  for (const name of ['shared', 'plain']) {
    put(join(folder, name), 'old', 0o600);
    put(here('acl', name), 'new');
  }
  execFileSync('setfacl', ['-m', 'u:nobody:rw', join(folder, 'shared')]);
  execFileSync('setfacl', ['-d', '-m', 'u:daemon:rwx', folder]);
  const acls = (): string => execFileSync('getfacl', ['shared', 'plain'], { cwd: folder, encoding: 'utf8' });
  const before = acls();
  expect((await fleet('push', 'acl', 'one:/srv/')).stdout).toMatch(/^2 files written/);
  expect(acls()).toBe(before);
});

describe('an interruption', () => {
  it('by a reboot just before the rename leaves the old file, and then gives the new one', async () => {
    const old = put(join(one.srv, 'last/file'), 'old');
    const digest = put(here('file'), randomBytes(1_000));
    const stall = '[ "$1" != -fT ] || ! mkdir /srv/stalled || sleep 600';
    put(join(one.srv, 'bin/mv'), `#!/bin/sh\n${stall}\nexec /bin/mv "$@"\n`, 0o755);
    const { ssm } = operator.door;
    ssm.managed.set(one.id, { spawn: (argv) => one.spawn(['env', 'PATH=/srv/bin:/usr/bin:/bin', ...argv]) });
    const pushed = fleet('push', 'file', 'one:/srv/last/file');
    await expect.poll(() => existsSync(join(one.srv, 'stalled')), { timeout: 60_000 }).toBe(true);
    expect(digestAt(one.srv, 'last/file')).toBe(old);
    ssm.managed.set(one.id, one);
    ssm.kill(one.id);
    expect([(await pushed).code, digestAt(one.srv, 'last/file'), readdirSync(join(one.srv, 'last'))]).toEqual(
      [0, digest, ['file']],
    );
  });

  it('leaves the old file, and the next push sends only what is missing', async () => {
    const old = put(join(one.srv, 'big'), 'old');
    const digest = put(here('big'), randomBytes(10 * 48 * 1024));
    const { child, ended } = operator.start('fleet', 'push', 'big', 'one:/srv/big');
    watchParts('| base64 -d', 6, () => child.kill('SIGKILL'));
    await ended;
    expect(digestAt(one.srv, 'big')).toBe(old);
    const sent = watchParts('| base64 -d');
    expect((await fleet('push', 'big', 'one:/srv/big')).code).toBe(0);
    expect([digestAt(one.srv, 'big'), sent() <= 6, one.leftovers()]).toEqual([digest, true, []]);
  });

  it('leaves no file here, and the next pull goes on, while the file grows', async () => {
    put(join(one.srv, 'log'), randomBytes(13 * 17_700));
    const { child, ended } = operator.start('fleet', 'pull', 'one:/srv/log', 'logs');
    watchParts('skip_bytes', 10, () => child.kill('SIGKILL'));
    await ended;
    expect(existsSync(here('logs/one/log'))).toBe(false);
    const grow = (): void => writeFileSync(join(one.srv, 'log'), 'more', { flag: 'a' });
    grow();
    const digest = digestAt(one.srv, 'log');
    const read = watchParts('skip_bytes', 1, grow);
    expect((await fleet('pull', 'one:/srv/log', 'logs')).code).toBe(0);
    expect([digestAt(here('logs/one/log')), read() <= 10, readdirSync(here('logs/one'))]).toEqual([
      digest,
      true,
      ['log'],
    ]);
  });

  const cut = (): void => {
    const { door } = operator;
    Object.assign(one, { ping: 'ConnectionLost' });
    door.ssm.kill(one.id);
    door.isCut = true;
    setTimeout(() => Object.assign(door, { isCut: false }), 500);
    setTimeout(() => Object.assign(one, { ping: 'Online' }), 1_500);
  };

  it('by a reboot of the host and a cut connection is waited out', async () => {
    const digest = put(here('steady'), randomBytes(6 * 48 * 1024));
    watchParts('| base64 -d', 3, cut);
    expect(await fleet('push', 'steady', 'one:/srv/steady')).toMatchObject({ code: 0 });
    expect(digestAt(one.srv, 'steady')).toBe(digest);
  });

  it('of that kind is waited out by a pull, too', async () => {
    const digest = put(join(one.srv, 'calm'), randomBytes(6 * 17_700));
    watchParts('skip_bytes', 3, cut);
    expect(await fleet('pull', 'one:/srv/calm', 'calmly')).toMatchObject({ code: 0 });
    expect(digestAt(here('calmly/one/calm'))).toBe(digest);
  }, 300_000);
});

it('ends with one whole file when several pushes meet', async () => {
  const digests = ['a', 'b'].map((name) => put(here(name), randomBytes(100_000)));
  const all = await Promise.all(['a', 'a', 'b'].map((name) => fleet('push', name, 'two:/srv/raced')));
  expect(all.map(({ code }) => code)).toEqual([0, 0, 0]);
  expect(digests).toContain(digestAt(two.srv, 'raced'));
});

const large = [
  ['through a bucket', 17_000_000, ['--bucket', 'carrier']],
  ['through SSM alone', 10_000_000, []],
  ['through a bucket', 300_000_000, ['--bucket', 's3://carrier/some/folder']],
] as const;

it.each(large)('carries %s %d bytes', { timeout: 900_000 }, async (_, size, bucket) => {
  const digest = put(here('noise'), randomBytes(size));
  expect(await fleet('push', ...bucket, 'noise', 'two:/srv/')).toMatchObject({ code: 0 });
  expect(await fleet('pull', ...bucket, 'two:/srv/noise', 'noisy')).toMatchObject({ code: 0 });
  expect([digestAt(two.srv, 'noise'), digestAt(here('noisy/two/noise'))]).toEqual([digest, digest]);
});

describe('a test', () => {
  it('collects the results of each host, also of one that fails, and cleans up', async () => {
    put(
      here('load/drive'),
      '#!/bin/sh\nmkdir out; echo "$1" >out/rate; echo driven; ! test -e /srv/raced\n',
      0o755,
    );
    put(
      here('load/run.yaml'),
      'files: drive\nrun: [./drive, 500]\ncollect: [out]\ncleanup: touch /srv/cleaned\n',
    );
    const { code, stdout } = await fleet('test', 'load/run.yaml', '--into', 'results');
    expect(stdout).toMatch(/^one +0 +1\ntwo +1 +1 +run: exit 1\n1 of 2 hosts passed/m);
    const read = (path: string): string => readFileSync(here('results', path), 'utf8');
    expect([code, read('two/out/rate'), read('one/stdout')]).toEqual([1, '500\n', 'driven\n']);
    expect([one, two].map((host) => [existsSync(join(host.srv, 'cleaned')), host.leftovers()])).toEqual([
      [true, []],
      [true, []],
    ]);
  });

  it('cleans up after Ctrl-C', async () => {
    put(here('long.yaml'), 'hosts: one\nrun: touch /srv/driving; sleep 600\n');
    const { child, ended } = operator.start('fleet', 'test', 'long.yaml');
    await expect.poll(() => existsSync(join(one.srv, 'driving')), { timeout: 60_000 }).toBe(true);
    expect(one.leftovers()).toHaveLength(1);
    child.kill('SIGINT');
    expect([(await ended).code, one.leftovers()]).toEqual([75, []]);
  });
});
