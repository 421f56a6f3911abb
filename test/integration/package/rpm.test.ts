/** The package for Amazon Linux 2023, installed by rpm into a root that offers what that distribution does. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { type Bed, baseImage, createBed } from '../../../lab/bed/index.ts';
import { must, run } from '../../../lab/bed/run.ts';
import { amazonLinux } from '../../../lab/package/amazon.ts';
import { nextRpm, packageOf } from '../../../lab/package/packages.ts';
import { version } from '../../../packaging/programs.ts';

let folder = '';
let rpm = '';
let next = '';
let bed: Bed;
let root = '';
beforeAll(async () => {
  await ensurePackages(['rpm']);
  folder = mkdtempSync(join(tmpdir(), 'hostkeel-rpm-'));
  rpm = await packageOf({ format: 'rpm', processor: 'x64' });
  bed = await createBed({ name: 'it-rpm', image: await baseImage() });
  // Never booted: an image that is being built.
  ({ root } = await bed.addHost({ name: 'alpha' }));
}, 900_000);
afterAll(async () => {
  await bed?.down();
  rmSync(folder, { recursive: true, force: true });
});

const inRoot = (...argv: readonly string[]): Promise<string> => must(['chroot', root, ...argv]);
const asRpm = (...argv: readonly string[]): Promise<string> =>
  must(['rpm', '--root', root, ...argv], { timeoutMs: 300_000 });

/** Its version, whether it starts at boot, and what differs from what the package brought. */
const installed = async (): Promise<readonly string[]> => [
  await asRpm('--query', '--queryformat', '%{VERSION}', 'hostkeel'),
  (await run(['chroot', root, 'systemctl', 'is-enabled', 'hostkeel.service'])).stdout.trim(),
  await asRpm('--verify', '--nodeps', 'hostkeel'),
];

/** The program, and its compiled form. */
const programs = async (): Promise<readonly string[]> =>
  (await inRoot('ls', '/usr/lib/hostkeel')).split('\n').filter((name) => name.startsWith('program-'));

const oneProgram = [expect.stringMatching(/\.cache$/), expect.stringMatching(/\.js$/)];

/** 150 MB are unpacked, compared or packed in each of them. */
const slow = { timeout: 900_000 };

describe('the package for Amazon Linux', slow, () => {
  it('does not install where its libraries are missing', async () => {
    const refused = await run(['rpm', '--root', root, '--install', rpm], { timeoutMs: 300_000 });
    expect(refused.code).not.toBe(0);
    expect(refused.stderr).toContain('libatomic.so.1()(64bit) is needed by hostkeel');
  });

  it('installs with what the distribution has, enabled and not started', async () => {
    await asRpm('--install', await amazonLinux(folder));
    await asRpm('--install', rpm);
    expect(await inRoot('systemctl', 'is-enabled', 'hostkeel.service')).toBe('enabled\n');
    const said = await inRoot('agent', 'version');
    expect(said).toContain(`hostkeel ${version} `);
    expect(said).toMatch(/\(commit \w+, node 26\./);
    expect(await inRoot('id', '-un', 'orchestrator')).toBe('orchestrator\n');
    await inRoot('sh', '-c', 'echo "{}" > /etc/hostkeel/agent.yaml');
  });

  it('left every file as it is recorded', async () => {
    expect(await asRpm('--verify', '--nodeps', 'hostkeel')).toBe('');
  });

  it(
    'is upgraded: no file of the version before is left, and an agent that was disabled stays so',
    async () => {
      next = await nextRpm(root, folder);
      await inRoot('systemctl', 'disable', 'hostkeel.service');
      await asRpm('--upgrade', next);
      expect(await installed()).toEqual([`${version}+next`, 'disabled', '']);
      expect(await programs()).toEqual(oneProgram);
      expect(await inRoot('agent', 'version')).toContain(`${version}+next`);
    },
    slow.timeout,
  );

  it(
    'does not go back while the server takes the writes and may have a successor',
    async () => {
      const lease = join(root, 'run/hostkeel/lease');
      mkdirSync(dirname(lease), { recursive: true });
      writeFileSync(lease, `v=1\nend=${Date.now()}\nguarded={"open":true}\n`);
      const refused = await run(['rpm', '--root', root, '--upgrade', '--oldpackage', rpm], {
        timeoutMs: 300_000,
      });
      expect(refused.code).not.toBe(0);
      expect(refused.stderr).toContain(`hostkeel: ${version}+next is not replaced by the older ${version}`);
      expect(await installed()).toEqual([`${version}+next`, 'disabled', '']);
      rmSync(lease);
    },
    slow.timeout,
  );

  it(
    'goes back to the version before in one step',
    async () => {
      await asRpm('--upgrade', '--oldpackage', rpm);
      expect(await installed()).toEqual([version, 'disabled', '']);
      expect(await programs()).toEqual(oneProgram);
    },
    slow.timeout,
  );

  it(
    'is repaired by installing it over itself',
    async () => {
      await inRoot('rm', '/usr/lib/hostkeel/node');
      await asRpm('--reinstall', rpm);
      expect(await installed()).toEqual([version, 'disabled', '']);
      expect(await inRoot('agent', 'version')).toContain(`hostkeel ${version} `);
    },
    slow.timeout,
  );

  it('does not replace a release before 0.5.0 whose agent runs', async () => {
    // No systemd runs in this root. rpm's scripts find these first.
    const answers = { agent: 'hostkeel 0.4.0', systemctl: 'active' };
    for (const [name, answer] of Object.entries(answers))
      writeFileSync(join(root, 'usr/sbin', name), `#!/bin/sh\necho ${answer}\n`, { mode: 0o755 });
    const refused = await run(['rpm', '--root', root, '--upgrade', next], { timeoutMs: 300_000 });
    for (const name of Object.keys(answers)) rmSync(join(root, 'usr/sbin', name));
    expect(refused.code).not.toBe(0);
    expect(refused.stderr).toContain('Upgrade all hosts to 0.5.0 or 0.6.0 first');
    expect(await installed()).toEqual([version, 'disabled', '']);
  });

  it('is removed with its files, and leaves the configuration of the operator', async () => {
    await asRpm('--erase', 'hostkeel');
    expect((await run(['chroot', root, 'ls', '/usr/lib/hostkeel'])).code).not.toBe(0);
    expect(await inRoot('ls', '/etc/hostkeel')).toBe('agent.yaml\n');
  });

  it('is enabled when it is installed again, with the configuration that it left', async () => {
    await asRpm('--install', rpm);
    expect(await installed()).toEqual([version, 'enabled', '']);
    expect(await inRoot('cat', '/etc/hostkeel/agent.yaml')).toBe('{}\n');
  });
});
