/** Packages, archives and commands: what is fetched and run, and what is said when it does not work. */
import { beforeEach, describe, expect, it } from 'vitest';
import { EngineHost } from '../../../support/engine/host.ts';
import { type Bare, passOf } from '../../../support/engine/steps.ts';

let host: EngineHost;
beforeEach(() => {
  host = new EngineHost();
});
const run = async (...steps: readonly Bare[]) => (await passOf(host, ...steps)).stages[0];

const sha256 = 'ab'.repeat(32);

describe('a package', () => {
  const exactly = (more: object = {}): Bare => ({
    kind: 'package.install',
    anyOf: ['db'],
    exact: { version: '10.11.*', ...more },
  });

  it('is installed under the first name that the lists know, after reading them where they know none', async () => {
    host.packages.afterRefresh.add('b');
    await run({ kind: 'package.install', anyOf: ['a', 'b'] });
    expect(host.packages.calls).toEqual(['refresh', 'install b']);
  });

  it('that is there already under any of its names is left as it is', async () => {
    host.packages.present.set('b', '1.0');
    host.packages.known.add('a');
    expect(await run({ kind: 'package.install', anyOf: ['a', 'b'] })).toMatchObject({ result: 'completed' });
    expect(host.packages.calls).toEqual([]);
  });

  it('that no repository has is named in the error', async () => {
    expect(await run({ kind: 'package.install', anyOf: ['a', 'b'] })).toMatchObject({
      exit: 'unavailable',
      reason: 's/package.install/0: no repository of this host has the package a or b',
    });
  });

  it('that is unavailable is reported with the repository to add', async () => {
    expect(await run({ kind: 'package.install', anyOf: ['a'], source: 'that of its maker' })).toMatchObject({
      remedy: 'add the repository that has it (that of its maker), or bake the package into the image',
    });
  });

  it('that goes with a server is installed in the version of that one, and never with a newer server', async () => {
    host.packages.known.add('tool');
    host.packages.present.set('server', '1:10.11.18');
    await run({ kind: 'package.install', anyOf: ['tool'], beside: ['server-core', 'server'] });
    expect(host.packages.calls).toEqual(['install tool=1:10.11.18']);
  });

  it('of a pinned version replaces another one, by lists that were just read', async () => {
    host.packages.present.set('db', '10.6.1');
    await run(exactly());
    expect(host.packages.calls).toEqual(['refresh', 'install db=10.11.*']);
    await run(exactly());
    expect(host.packages.calls).toHaveLength(2);
  });

  it.each(['deb', 'rpm'])(
    'may come from an address of its own, as a .%s, and leaves no file behind',
    async (kind) => {
      const url = `https://example.org/db.${kind}`;
      const to = `/var/tmp/hostkeel-${sha256.slice(0, 16)}.${kind}`;
      await run(exactly({ url, sha256 }));
      expect(host.downloaded).toEqual([`${url} ${to}`]);
      expect(host.packages.calls).toEqual(['refresh', `install ${to}`]);
      expect(host.files.calls).toEqual([`remove ${to}`]);
    },
  );

  it('that cannot be installed leaves no download behind either', async () => {
    host.packages.install = () => Promise.reject(new Error('held packages'));
    expect(await run(exactly({ url: 'https://example.org/db.deb', sha256 }))).toMatchObject({
      result: 'failed',
    });
    expect(host.files.calls).toEqual([expect.stringMatching(/^remove /)]);
  });
});

describe('an archive', () => {
  const unpack: Bare = { kind: 'archive.unpack', url: 'https://example.org/x.tgz', sha256, path: '/opt/x' };

  it('is unpacked without its first folder, as root’s, and marked when it is complete', async () => {
    await run(unpack);
    expect(host.processes.calls).toEqual([
      `tar --extract --strip-components=1 --no-same-owner --directory=/opt/x --file=/opt/x/hostkeel-${sha256.slice(0, 16)}.tar`,
      'sync --file-system /opt/x',
    ]);
    expect((await host.files.inspect('/opt/x/.hostkeel-archive', { text: true })).text).toBe(`${sha256}\n`);
  });

  it('that does not reach the disk gets no marker', async () => {
    host.processes.on('sync', { code: 1, stderr: 'Input/output error' });
    expect((await run(unpack))?.reason).toContain('Input/output error');
    expect(host.files.tree.has('/opt/x/.hostkeel-archive')).toBe(false);
  });

  it('that is invalid gets no marker, and is unpacked again', async () => {
    host.processes.on('tar', { code: 2, stderr: 'not a tar archive' });
    expect((await run(unpack))?.reason).toContain(
      'cannot unpack https://example.org/x.tgz: not a tar archive',
    );
    expect(host.files.tree.has('/opt/x/.hostkeel-archive')).toBe(false);
  });
});

describe('a command', () => {
  const make: Bare = { kind: 'command.run', argv: ['mkdata', '-v'], timeoutMs: 5 };
  const ends = async (answer: Parameters<EngineHost['processes']['on']>[1]) => {
    host.processes.on('mkdata', answer);
    const { result, exit, reason } = (await run(make)) ?? {};
    host.clock.advance(120_000);
    return `${result} ${exit}: ${reason?.replace('s/command.run/0: mkdata -v: ', '')}`;
  };

  it('that fails is reported with its exit status and last output', async () => {
    expect(await ends({ code: 2, stderr: 'no\nspace\n' })).toBe('failed failed: exit code 2: no; space');
    expect(await ends({ code: 2, stdout: 'said here', stderr: ' \n' })).toBe(
      'failed failed: exit code 2: said here',
    );
    expect(await ends({ code: null, signal: 'SIGSEGV' })).toBe('failed failed: exit code SIGSEGV');
    const long = await ends({ code: 1, stderr: `begin ${'x'.repeat(400)}` });
    expect(long).toBe(`failed failed: exit code 1: …${'x'.repeat(400)}`);
  });

  it('that times out is reported so, even if it then exits with 0', async () => {
    expect(await ends({ code: null, signal: 'SIGKILL', timedOut: true })).toBe(
      'failed tempfail: timed out after 5 ms',
    );
    expect(await ends({ code: 0, timedOut: true })).toBe('failed tempfail: timed out after 5 ms');
  });
});
