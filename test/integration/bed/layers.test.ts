/** Packages and the agent come into a host as layers: offline, and at no cost for the next host. */

import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { baseImage, withAgent, withBed, withPackage, withRepository } from '../../../lab/bed/index.ts';
import { top } from '../../../lab/bed/paths.ts';
import { must } from '../../../lab/bed/run.ts';
import { presentDeb } from '../../../lab/package/packages.ts';

let folder = '';
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'hostkeel-layers-'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const buildDeb = async (): Promise<string> => {
  const root = join(folder, 'hello');
  mkdirSync(join(root, 'DEBIAN'), { recursive: true });
  mkdirSync(join(root, 'usr/bin'), { recursive: true });
  const control = [
    'Package: bed-hello',
    'Version: 1.2',
    'Architecture: all',
    'Maintainer: Nobody <nobody@example.org>',
    'Description: says hello',
    '',
  ];
  writeFileSync(join(root, 'DEBIAN/control'), control.join('\n'));
  writeFileSync(join(root, 'usr/bin/bed-hello'), '#!/bin/sh\necho hello\n', { mode: 0o755 });
  await must(['dpkg-deb', '--build', root, join(folder, 'bed-hello.deb')]);
  return join(folder, 'bed-hello.deb');
};

describe('a repository layer', () => {
  it('lets a host install our packages with apt and no network; others are missing', async () => {
    const image = await withRepository(await baseImage(), [await buildDeb()]);
    await withBed({ name: 'it-repo', image }, async (bed) => {
      const host = await bed.addHost({ name: 'alpha' });
      await host.boot();
      await host.run(['apt-get', 'update']);
      await host.run(['apt-get', 'install', '-y', 'bed-hello']);
      expect(await host.run(['bed-hello'])).toBe('hello\n');
      const missing = await host.exec(['apt-get', 'install', '-y', 'postgresql']);
      expect(missing.stderr).toContain('Unable to locate package postgresql');
    });
  });
});

describe('an agent layer', () => {
  const fakeDist = (greeting: string): string => {
    const dist = join(folder, `dist-${greeting}`);
    mkdirSync(dist, { recursive: true });
    copyFileSync(join(top, 'packaging/launcher.sh'), join(dist, 'agent'));
    writeFileSync(
      join(dist, 'agent.mjs'),
      `console.log('${greeting}', process.version, process.argv.slice(2).join());`,
    );
    return dist;
  };

  it('is the package as it is installed for users; its unit is enabled, and waits for a configuration', async () => {
    const image = await withPackage(await baseImage(), await presentDeb());
    await withBed({ name: 'it-agent', image }, async (bed) => {
      const host = await bed.addHost({ name: 'alpha' });
      await host.boot('running');
      expect(await host.run(['dpkg', '--verify', 'hostkeel'])).toBe('');
      expect(await host.run(['stat', '-c', '%U %a', '/var/lib/hostkeel/inbox'])).toBe('orchestrator 700\n');
      const shown = ['UnitFileState', 'ActiveState', 'ConditionResult'].map((name) => `--property=${name}`);
      expect(
        (await host.run(['systemctl', 'show', 'hostkeel.service', ...shown])).split('\n').sort(),
      ).toEqual(['', 'ActiveState=inactive', 'ConditionResult=no', 'UnitFileState=enabled']);
    });
  }, 300_000);

  it('runs the programs of another build above the same package', async () => {
    const base = await baseImage();
    const one = await withAgent(base, fakeDist('one'));
    const two = await withAgent(base, fakeDist('two'));
    expect(two.layers[0]).not.toBe(one.layers[0]);
    expect(two.layers.slice(1)).toEqual(one.layers.slice(1));
    expect(await withAgent(base, fakeDist('one'))).toEqual(one);
    await withBed({ name: 'it-other', image: one }, async (bed) => {
      const host = await bed.addHost({ name: 'alpha' });
      await host.boot();
      expect(await host.run(['agent', 'once', '--wait'])).toBe(`one ${process.version} once,--wait\n`);
    });
  });

  it('says what to do when nothing is built', async () => {
    const nothing = withAgent(await baseImage(), join(folder, 'empty'));
    await expect(nothing).rejects.toThrow('empty/agent is missing. Remedy: run `npm run build` first.');
  });
});
