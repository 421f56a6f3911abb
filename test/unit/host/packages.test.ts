/** rpm and dnf over recorded words, what dpkg and rpm say of changed files, and installing without starting. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { dnfPackages } from '../../../src/host/packages/dnf.ts';
import { contentsBy, parseVerify } from '../../../src/host/packages/dpkg.ts';
import { systemPackages } from '../../../src/host/packages/index.ts';
import { unstarted } from '../../../src/host/packages/unstarted.ts';
import { FakeClock } from '../../support/fakes/clock.ts';
import { FakeFiles } from '../../support/fakes/files.ts';
import { FakePackages, FakeProcesses } from '../../support/fakes/machine.ts';

const ctx = { signal: new AbortController().signal, deadlineMs: 1000 };
const room = mkdtempSync(join(tmpdir(), 'hostkeel-packages-'));
afterAll(() => rmSync(room, { recursive: true, force: true }));

describe('packages of rpm', () => {
  it('are those that it knows, whatever it says of the others', async () => {
    const stdout = 'server\t8.4.1-1.el9\tabc\npackage other is not installed\n';
    const processes = new FakeProcesses().on('rpm -q', { code: 1, stdout });
    const found = await dnfPackages('/', processes).installed(['server', 'other'], ctx);
    expect([...found]).toEqual([['server', '8.4.1-1.el9']]);
  });

  it('are available if a repository has exactly their name', async () => {
    const processes = new FakeProcesses().on('dnf -q repoquery', {
      stdout: 'server\n\nserver\n\nother-devel\n',
    });
    expect(await dnfPackages('/', processes).available(['other', 'server'], ctx)).toEqual(['server']);
  });

  it('are installed by name, version or path, in a unit of their own', async () => {
    const processes = new FakeProcesses();
    await dnfPackages('/', processes, ['/var/lib/mysql']).install(['server=8.4*', '/tmp/a.rpm'], ctx);
    expect(processes.calls).toEqual(['dnf -q -y install server-8.4* /tmp/a.rpm']);
    expect(processes.transient).toMatchObject([{ scratch: ['/var/lib/mysql'], unconfined: true }]);
  });

  it('are not installed into an image from outside', async () => {
    const installing = dnfPackages('/img', new FakeProcesses()).install(['a'], ctx);
    await expect(installing).rejects.toMatchObject({ exit: 'unavailable' });
  });

  it('have their errors quoted', async () => {
    const processes = new FakeProcesses().on('dnf', { code: 1, stderr: 'Error: Unable to find a match: x' });
    await expect(dnfPackages('/', processes).install(['x'], ctx)).rejects.toMatchObject({
      message: 'cannot install x: exit code 1: Error: Unable to find a match: x',
    });
  });

  it('are listed with a digest of their contents', async () => {
    const processes = new FakeProcesses().on('rpm --root=/img -qa', {
      stdout: `a\t1-1\t${'f'.repeat(64)}\n`,
    });
    expect([...(await dnfPackages('/img', processes).inventory(ctx))]).toEqual([
      ['a', { version: '1-1', digest: 'f'.repeat(16) }],
    ]);
  });
});

describe('the file list of packages', () => {
  it('is read from rpm in batches, regular files only', async () => {
    const names = Array.from({ length: 21 }, (_, n) => `p${n}`);
    const processes = new FakeProcesses()
      .on('rpm -qa', { stdout: `${names.join('\n')}\n` })
      .on('rpm -q --qf', { stdout: 'drwxr-xr-x\t/usr/share/a\n-rw-r--r--\t/usr/share/a/b c\n' });
    expect([...(await dnfPackages('/', processes).contents(ctx))]).toEqual(['/usr/share/a/b c']);
    expect(processes.calls.map((line) => line.split(' ').at(-1))).toEqual(['%{NAME}\\n', 'p19', 'p20']);
  });

  it('is read from dpkg with the paths on disk, and is empty without records', async () => {
    const info = join(room, 'brought/var/lib/dpkg/info');
    expect(await contentsBy(join(room, 'brought'))()).toEqual(new Set());
    mkdirSync(info, { recursive: true });
    writeFileSync(
      join(info, 'a.md5sums'),
      `${'0'.repeat(32)}  usr/share/a/b c\n${'0'.repeat(32)}  lib/a.so\n`,
    );
    writeFileSync(join(info, 'a.list'), '/usr/share/a\n');
    expect(await contentsBy(join(room, 'brought'))()).toEqual(new Set(['/usr/share/a/b c', '/usr/lib/a.so']));
  });
});

describe('changed files', () => {
  it('are those with another content, by dpkg and by rpm', () => {
    const text = [
      '??5??????   /usr/bin/a',
      '??5?????? c /etc/a.conf',
      'missing     /usr/share/b',
      'missing   c /etc/b.conf (Permission denied)',
      'S.5....T.  c /etc/c.conf',
      '.......T.    /usr/bin/only-touched',
      'missing     /var/cache/apt/archives',
      '',
    ].join('\n');
    expect(parseVerify(text)).toEqual([
      { path: '/usr/bin/a', what: 'changed', config: false },
      { path: '/etc/a.conf', what: 'changed', config: true },
      { path: '/usr/share/b', what: 'missing', config: false },
      { path: '/etc/b.conf', what: 'missing', config: true },
      { path: '/etc/c.conf', what: 'changed', config: true },
    ]);
  });
});

describe('installing for an image', () => {
  const policy = '/usr/sbin/policy-rc.d';

  it('forbids every start meanwhile, and only meanwhile', async () => {
    const files = new FakeFiles(new FakeClock());
    const packages = new FakePackages();
    const seen: boolean[] = [];
    packages.install = async () => void seen.push(files.tree.has(policy));
    await unstarted(packages, files).install(['a'], ctx);
    packages.install = async () => Promise.reject(new Error('no'));
    await expect(unstarted(packages, files).install(['a'], ctx)).rejects.toThrow('no');
    expect([seen, files.tree.has(policy)]).toEqual([[true], false]);
  });

  it('reads the lists once, however many packages are pinned', async () => {
    const packages = new FakePackages();
    const held = unstarted(packages, new FakeFiles(new FakeClock()));
    await held.refresh(ctx);
    await held.refresh(ctx);
    expect(packages.calls).toEqual(['refresh']);
  });
});

it('the manager is the one whose records the system has', async () => {
  const made = (name: string, files: readonly string[]): string => {
    for (const file of files) {
      mkdirSync(join(room, name, file, '..'), { recursive: true });
      writeFileSync(join(room, name, file), '');
    }
    return join(room, name);
  };
  const asked = async (root: string): Promise<string> => {
    const processes = new FakeProcesses();
    await systemPackages(root, processes).installed(['a'], ctx);
    return processes.calls[0]?.split(' ')[0] ?? '';
  };
  expect(await asked(made('amazon', ['usr/bin/dnf']))).toBe('rpm');
  expect(await asked(made('debian', ['usr/bin/dnf', 'var/lib/dpkg/status']))).toBe('dpkg-query');
});
