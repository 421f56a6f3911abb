/** A specification is a plan of wants like any other: carried out by the same engine, on a host in memory. */
import { describe, expect, it } from 'vitest';
import { imageStage } from '../../../src/image/desired.ts';
import { planFindings, softwareFindings } from '../../../src/image/verify.ts';
import { archiveMarker, type ImageRecord } from '../../../src/model/image.ts';
import { isEmpty } from '../../../src/model/plan.ts';
import { EngineHost } from '../../support/engine/host.ts';
import { load, yaml } from './sample.ts';

const spec = await load(yaml);
const ctx = { signal: new AbortController().signal, deadlineMs: 1000 };

const made = async (): Promise<EngineHost> => {
  const host = new EngineHost();
  host.online = false;
  host.units.put('server.service', { enabled: 'enabled', active: 'active' }).put('hostkeel.service');
  await host.converge([imageStage(spec, false)]);
  return host;
};

const findings = async (host: EngineHost, running = false): Promise<readonly string[]> =>
  planFindings(await host.plan([imageStage(spec, running)])).map((f) => `${f.subject}: ${f.found}`);

describe('an image that was made', () => {
  it('has what the specification lists, and its units are only enabled or disabled', async () => {
    const host = await made();
    expect(isEmpty(await host.plan([imageStage(spec, false)]))).toBe(true);
    expect(host.packages.calls).toEqual(['refresh', 'install server=10.*']);
    expect(host.units.calls).toEqual(['enable hostkeel.service', 'disable server.service']);
    expect(host.files.tree.get('/var/lib/server')).toMatchObject({ type: 'directory', mode: 0o700 });
  });

  it('reports each later change', async () => {
    const host = await made();
    host.packages.present.set('server', '9.5');
    host.files.put('/etc/server.d/baked.cnf', 'read_only = 0\n');
    host.units.put('hostkeel.service', { enabled: 'disabled' });
    expect(await findings(host)).toEqual([
      'install package server 10.*: server 9.5 is installed instead of 10.*; wanted: the image specification lists it',
      'write /etc/server.d/baked.cnf (0644 root:root): content differs; wanted: the image specification lists it',
      'enable hostkeel.service: it is disabled, and would not start at boot',
    ]);
  });

  it('fails verification if nothing can be planned', async () => {
    const host = await made();
    host.packages.present.delete('server');
    host.packages.install = () => Promise.reject(new Error('no space left'));
    await host.pass([imageStage(spec, false)]);
    expect(await findings(host)).toEqual([expect.stringMatching(/^image: .*no space left/)]);
  });

  it('leaves the data to its service once it is a host', async () => {
    const host = await made();
    host.files.put('/var/lib/server', '', { type: 'directory', mode: 0o750 });
    expect(await findings(host, true)).toEqual([]);
    expect(await findings(host)).toEqual([expect.stringContaining('mode is 0750 instead of 0700')]);
  });
});

describe('packages of an image', () => {
  const recorded = async (host: EngineHost): Promise<ImageRecord> => ({
    v: 1,
    sealed: true,
    packages: Object.fromEntries(await host.packages.inventory()),
  });
  const look = async (host: EngineHost, record: ImageRecord, running = false) =>
    (await softwareFindings(host, { spec, record, running }, ctx)).map((f) => `${f.subject}: ${f.found}`);

  it('are compared with those that were baked, also where the version is the same', async () => {
    const host = await made();
    host.packages.present.set('tool', '1').set('gone', '1');
    const record = await recorded(host);
    expect(await look(host, record)).toEqual([]);
    host.packages.present.set('server', '11').set('new', '2').delete('gone');
    const swapped = { ...record, packages: { ...record.packages, tool: { version: '1', digest: 'other' } } };
    expect(await look(host, swapped)).toEqual([
      'package gone: it is gone; 1 was baked',
      'package new: 2 was not baked',
      'package server: 11 instead of 10.0',
      'package tool: 1 differs from the baked package of that version',
    ]);
  });

  it('may not have changed files; their configuration may, once it is a host', async () => {
    const host = await made();
    host.packages.touched = [
      { path: '/usr/sbin/server', what: 'changed', config: false },
      { path: '/etc/server.cnf', what: 'missing', config: true },
      { path: '/etc/server.d/baked.cnf', what: 'changed', config: true },
    ];
    const record = await recorded(host);
    const program = '/usr/sbin/server: it is changed since its package was installed';
    expect(await look(host, record)).toEqual([
      program,
      '/etc/server.cnf: it is missing since its package was installed',
    ]);
    expect(await look(host, record, true)).toEqual([program]);
  });

  it('may have files changed that the specification accepts, and only those', async () => {
    const host = await made();
    const paths = ['/etc/login.defs', '/etc/pam.d/su'];
    host.packages.touched = paths.map((path) => ({ path, what: 'changed', config: true }));
    const hardened = { spec: await load(`${yaml}accepted: [/etc/login.defs]\n`), record: undefined };
    const found = await softwareFindings(host, { ...hardened, running: false }, ctx);
    expect(found.map(({ subject }) => subject)).toEqual(['/etc/pam.d/su']);
  });

  it('may lack what the seal takes away', async () => {
    const host = await made();
    const what = { what: 'missing', config: false } as const;
    host.packages.touched = [
      { path: '/var/lib/apt/lists/partial', ...what },
      { path: '/var/lib/apt/periodic', ...what },
    ];
    expect(await look(host, await recorded(host))).toEqual([
      '/var/lib/apt/periodic: it is missing since its package was installed',
    ]);
  });
});

describe('an archive', () => {
  it('is fetched and unpacked once, and again when another is wanted', async () => {
    const archive = async (digit: string) =>
      imageStage(
        await load(
          `image: x\narchives: [{ url: 'https://e.org/a.tgz', sha256: '${digit.repeat(64)}', path: /opt/a }]\n`,
        ),
        false,
      );
    const host = new EngineHost();
    await host.converge([await archive('a')]);
    expect(host.downloaded).toEqual([`https://e.org/a.tgz /opt/a/hostkeel-${'a'.repeat(16)}.tar`]);
    expect(host.processes.calls).toEqual([
      expect.stringMatching(/^tar --extract .*--directory=\/opt\/a /),
      'sync --file-system /opt/a',
    ]);
    expect(host.processes.transient).toMatchObject([{ writes: '/opt/a' }, {}]);
    await host.converge([await archive('a')]);
    expect(host.downloaded).toHaveLength(1);
    await host.converge([await archive('b')]);
    expect(host.files.tree.get(archiveMarker('/opt/a'))?.content).toBe(`${'b'.repeat(64)}\n`);
  });
});
