/** `npm run bed` leaves a bed behind that later commands find, and takes it away again. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { processesOfUnit } from '../../../lab/bed/cgroup.ts';
import { ensureBedTools, sweepBed } from '../../../lab/bed/index.ts';
import { run } from '../../../lab/bed/run.ts';

const cli = join(import.meta.dirname, '../../../lab/bed/cli.ts');
const env =
  process.env['HOSTKEEL_CACHE'] === undefined ? {} : { HOSTKEEL_CACHE: process.env['HOSTKEEL_CACHE'] };
const bed = (...args: readonly string[]) =>
  run([process.execPath, cli, ...args], { env, timeoutMs: 110_000 });
const named = ['--name', 'it-cli'];

describe('npm run bed', () => {
  beforeAll(ensureBedTools);
  afterAll(() => sweepBed('it-cli'));

  it('up boots hosts that survive it, exec and logs reach them, down ends them', async () => {
    const up = await bed('up', ...named, '--hosts', '2', '--image', 'base', '--memory', '256');
    expect(up.code, up.stderr).toBe(0);
    expect(up.stdout).toMatch(/host1\s+10\.77\.0\.11\s+on\nhost2\s+10\.77\.0\.12\s+on\n/);

    const exec = await bed('exec', ...named, 'host2', '--', 'sh', '-c', 'hostname; exit 5');
    expect(exec).toMatchObject({ code: 5, stdout: 'host2\n' });
    expect((await bed('logs', ...named, 'host1')).stdout).toContain('Startup finished in');
    expect((await bed('list')).stdout).toContain('bed it-cli: stays until down');

    // It starts after the command that booted its host has ended.
    const asAgent = `printf '[Service]\\nNice=-7\\nExecStart=sleep infinity\\n' >/etc/systemd/system/hostkeel.service
      systemctl daemon-reload; systemctl restart hostkeel`;
    expect(await bed('exec', ...named, 'host1', '--', 'sh', '-ec', asAgent)).toMatchObject({ code: 0 });
    const groupOfAgent = () =>
      readFileSync(`/proc/${processesOfUnit('it-cli', 'host1', 'hostkeel.service')[0]}/autogroup`, 'utf8');
    await expect.poll(groupOfAgent, { timeout: 10_000 }).toContain('nice -7');

    const write = () =>
      bed('exec', ...named, 'host1', '--', 'sh', '-c', 'head -c 99999 /dev/zero >/root/file');
    expect(await bed('fault', ...named, 'host1', 'full')).toMatchObject({ code: 0 });
    expect((await write()).stderr).toContain('No space left on device');
    expect(await bed('mend', ...named, 'host1')).toMatchObject({ code: 0 });
    expect(await write()).toMatchObject({ code: 0 });
    const knock = () =>
      bed('exec', ...named, 'host1', '--', 'timeout', '2', 'bash', '-c', ': </dev/tcp/10.77.0.12/1');
    expect(await bed('fault', ...named, 'host1', 'cut', '--from', 'host2')).toMatchObject({ code: 0 });
    expect(await knock()).toMatchObject({ code: 124 });
    expect(await bed('fault', ...named, 'host1', 'power')).toMatchObject({ code: 0 });
    expect((await bed('list')).stdout).toMatch(/host1\s+10\.77\.0\.11\s+off/);
    expect(await bed('mend', ...named, 'host1')).toMatchObject({ code: 0 });
    expect((await knock()).stderr).toContain('Connection refused');
    // The end of a bed must not wait for such a disk.
    expect(await bed('fault', ...named, 'host2', 'stall')).toMatchObject({ code: 0 });

    const again = await bed('up', ...named);
    expect(again.code).toBe(1);
    expect(again.stderr).toContain(
      'bed it-cli is in use: it was left running. Remedy: npm run bed -- down --name it-cli',
    );

    expect(await bed('down', ...named)).toMatchObject({ code: 0, stdout: 'bed it-cli is gone\n' });
    expect(existsSync('/run/hostkeel-bed/it-cli')).toBe(false);
    expect(existsSync('/run/netns/hk-it-cli')).toBe(false);
    expect((await bed('exec', ...named, 'host2', '--', 'true')).stderr).toContain('no bed it-cli');
  });

  it('explains itself, and what was wrong in how it was called', async () => {
    const help = await bed('help');
    expect(help.code).toBe(0);
    for (const verb of ['up', 'exec', 'logs', 'fault', 'mend', 'replace', 'image', 'list', 'down', 'clean'])
      expect(help.stdout).toContain(`\n  ${verb}`);
    expect(await bed('dance')).toMatchObject({
      code: 64,
      stderr:
        'bed: no command dance; there are: up, exec, agent, logs, fault, mend, replace, image, secret, list, down, clean\n',
    });
    expect(await bed('up', '--hosts', 'many')).toMatchObject({
      code: 64,
      stderr: 'bed: --hosts many: a whole number above 0 is needed\n',
    });
    expect((await bed('exec')).stderr).toContain('exec needs a host');
    expect(await bed('up', '--colour', 'red')).toMatchObject({
      code: 64,
      stderr: "bed: Unknown option '--colour'; see npm run bed -- help\n",
    });
    expect(await bed('up', '--cluster', '--hosts', '4')).toMatchObject({
      code: 64,
      stderr: 'bed: --cluster --hosts 4: a cluster has 3, 5, 7 hosts\n',
    });
    expect(await bed('fault', 'host1', 'flood')).toMatchObject({
      code: 64,
      stderr: 'bed: no fault flood; there are: power, freeze, cut, slow, stall, full\n',
    });
    expect(await bed('list', 'all')).toMatchObject({
      code: 64,
      stderr: 'bed: list does not take all; see npm run bed -- help\n',
    });
    expect((await bed('down', '--name', 'it-none')).stdout).toContain('no bed it-none, nothing to end');
  });
});
