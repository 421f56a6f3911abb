/** A killed run leaves hosts, mounts and namespaces; the next one removes them, and nothing else. */
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { alone, baseImage, createBed, sweepBed, sweepLeftovers, withBed } from '../../../lab/bed/index.ts';

const index = join(import.meta.dirname, '../../../lab/bed/index.ts');

/** A run of its own that makes a bed with a host and a helper beside it, says so, and then hangs. */
const hangingRun = `
import { baseImage, createBed } from '${index}';
const bed = await createBed({ name: 'it-killed', image: await baseImage() });
const host = await bed.addHost({ name: 'orphan' });
await host.boot();
host.spawn(['sleep', '4712']);
const helper = bed.spawnInNamespace(['sh', '-c', 'sleep 4713 & exec sleep 4714']);
console.log(JSON.stringify({ directory: bed.directory, leader: host.leaderPid(), helper: helper.pid }));
setInterval(() => {}, 1000);
`;

interface Left {
  readonly directory: string;
  readonly leader: number;
  readonly helper: number;
}

const startAndKill = async (): Promise<Left> => {
  const child = spawn(process.execPath, ['--input-type=module-typescript', '-e', hangingRun], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const line = await new Promise<string>((resolve, reject) => {
    child.stdout.once('data', (data: Buffer) => resolve(data.toString()));
    child.once('exit', () => reject(new Error('the run ended before it made its bed')));
  });
  const ended = new Promise((resolve) => child.once('exit', resolve));
  child.kill('SIGKILL');
  await ended;
  return JSON.parse(line) as Left;
};

const mounts = (): string => readFileSync('/proc/self/mountinfo', 'utf8');
const commands = (): string =>
  readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry))
    .map((pid) => {
      try {
        return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
      } catch {
        return '';
      }
    })
    .join('\n');

describe('the sweep', () => {
  afterAll(() => sweepBed('it-killed'));

  it('ends processes, mounts, namespace and disks of a killed run, and leaves a living bed and strangers alone', async () => {
    const stranger = spawn('sleep', ['4715'], { detached: true });
    await withBed({ name: 'it-living', image: await baseImage() }, async (living) => {
      const host = await living.addHost({ name: 'alive' });
      await host.boot();
      const left = await startAndKill();
      expect(existsSync(`/proc/${left.leader}`)).toBe(true);
      expect(mounts()).toContain(left.directory);
      // Those that it had just started live on, and take a moment to become what they are told to be.
      const started = (): boolean => ['4712', '4713', '4714'].every((n) => commands().includes(`sleep ${n}`));
      await expect.poll(started, { timeout: 30_000 }).toBe(true);

      expect(await alone(sweepLeftovers)).toEqual(['it-killed']);

      expect(existsSync(`/proc/${left.leader}`)).toBe(false);
      expect(commands()).not.toMatch(/sleep 471[234]/);
      expect(mounts()).not.toContain(left.directory);
      expect(existsSync(left.directory)).toBe(false);
      expect(existsSync('/run/netns/hk-it-killed')).toBe(false);
      expect(existsSync('/run/hostkeel-bed/it-killed')).toBe(false);
      expect(await host.run(['hostname'])).toBe('alive\n');
      expect(commands()).toContain('sleep 4715');
    });
    stranger.kill();
  });

  it('is done when the next bed is created', async () => {
    const left = await startAndKill();
    const bed = await createBed({ name: 'it-killed', image: await baseImage() });
    expect(existsSync(`/proc/${left.leader}`)).toBe(false);
    expect(bed.hosts).toEqual([]);
    await bed.down();
  });

  it("kills no process that reuses a leftover's pid: the start time must fit too", async () => {
    const stranger = spawn('sleep', ['4716'], { detached: true });
    const bed = await createBed({ name: 'it-reused', image: await baseImage() });
    const stat = readFileSync(`/proc/${stranger.pid}/stat`, 'utf8');
    const start = stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19] ?? '';
    writeFileSync(
      '/run/hostkeel-bed/it-reused/processes/1',
      stat.replace(` ${start} `, ` ${Number(start) - 1} `),
    );
    await bed.down();
    expect(stranger.exitCode ?? stranger.signalCode).toBeNull();
    expect(commands()).toContain('sleep 4716');
    stranger.kill();
  });

  it('forgets a record whose bed went with another boot of the machine, and deletes no directory that is none', async () => {
    const folder = '/run/hostkeel-bed/it-forged';
    mkdirSync(folder, { recursive: true });
    const record = {
      name: 'it-forged',
      owner: { pid: 1, start: 1 },
      detached: false,
      bootId: 'another',
      image: {},
      hosts: [],
    };
    writeFileSync(join(folder, 'bed.json'), JSON.stringify({ ...record, directory: '/etc' }));
    await expect(sweepBed('it-forged')).rejects.toThrow('its directory /etc does not belong to a bed');
    writeFileSync(
      join(folder, 'bed.json'),
      JSON.stringify({ ...record, directory: '/nowhere/run/it-forged' }),
    );
    await sweepBed('it-forged');
    expect(existsSync(folder)).toBe(false);
    rmSync(folder, { recursive: true, force: true });
  });

  it("does not take a living bed's name away", async () => {
    await withBed({ name: 'it-living', image: await baseImage() }, async () => {
      const again = createBed({ name: 'it-living', image: await baseImage() });
      await expect(again).rejects.toThrow(`bed it-living is in use: it belongs to process ${process.pid}`);
    });
  });
});
