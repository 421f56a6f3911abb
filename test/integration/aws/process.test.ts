/** The emulator's process: in a network namespace of its own, found again, and never left behind. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { forksVariable } from '../../../lab/aws/forks.ts';
import { attachAws, type Spawn, startAws } from '../../../lab/aws/index.ts';

beforeAll(() => ensurePackages(['iproute2', 'procps']));

const children: ChildProcess[] = [];

/** A namespace that ends with its last process, with the link-local address on its loopback. */
const inNamespace: Spawn = ([file = '', ...args], { env, logFile }) => {
  const prepare = 'ip link set lo up && ip addr add 169.254.169.254/32 dev lo && exec "$@"';
  const log = logFile === undefined ? ('ignore' as const) : openSync(logFile, 'a');
  const child = spawn('unshare', ['--net', 'sh', '-c', prepare, 'sh', file, ...args], {
    env: { ...env, PATH: `${env['PATH']}:/usr/sbin:/sbin` },
    stdio: ['ignore', log, log],
  });
  children.push(child);
  return child;
};

const alive = (pid: number): boolean => {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
};

const ask = (url: string): Promise<string> =>
  new Promise((resolve) => {
    get(url, (answer) => resolve(String(answer.statusCode))).once('error', (e: NodeJS.ErrnoException) =>
      resolve(e.code ?? 'error'),
    );
  });

describe('in a network namespace', () => {
  it('serves metadata at the link-local address, and is seeded from outside', async () => {
    const aws = await startAws({ mode: 'namespace', port: 4566, spawn: inNamespace });
    try {
      expect(aws.endpoint).toBe('http://127.0.0.1:4566');
      expect(aws.metadataEndpoint).toBe('http://169.254.169.254');
      const spec = { name: 'orders', instances: [{ address: '10.77.0.11', source: '169.254.169.254' }] };
      const { instances } = await aws.world.createGroup(spec);
      const within = `
        const at = 'http://169.254.169.254/latest/';
        const put = { method: 'PUT', headers: { 'x-aws-ec2-metadata-token-ttl-seconds': '60' } };
        const token = await (await fetch(at + 'api/token', put)).text();
        const headers = { 'x-aws-ec2-metadata-token': token };
        process.stdout.write(await (await fetch(at + 'meta-data/instance-id', { headers })).text());`;
      const pid = String(children.at(-1)?.pid);
      const enter = ['-t', pid, '-n', process.execPath, '--input-type=module', '-e', within];
      expect(execFileSync('nsenter', enter, { encoding: 'utf8' })).toBe(instances[0]?.id);
      expect(await ask('http://127.0.0.1:4566/')).toBe('ECONNREFUSED');
    } finally {
      await aws.stop();
    }
  });
});

describe('a detached emulator', () => {
  it('is found again by its directory, with the world it had', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'hostkeel-aws-test-'));
    const first = await startAws({ mode: 'loopback', detached: true, directory });
    await first.world.putParameter('/kept', 'yes');
    const second = await attachAws(directory);
    expect(second.endpoint).toBe(first.endpoint);
    expect(await second.world.parameters('/')).toEqual({ '/kept': 'yes' });
    await second.stop();
    expect(await ask(first.endpoint)).toBe('ECONNREFUSED');
    rmSync(directory, { recursive: true });
  });
});

describe('a test run that is killed', () => {
  it('leaves no emulator and no moto behind', async () => {
    const index = new URL('../../../lab/aws/index.ts', import.meta.url).href;
    const program = `
      const { startAws } = await import(${JSON.stringify(index)});
      const aws = await startAws({ mode: 'loopback' });
      process.stdout.write(aws.directory + '\\n');
      setInterval(() => {}, 1000);`;
    const run = spawn(process.execPath, ['--input-type=module', '-e', program], {
      // A fork would be no child of the emulator.
      env: { ...process.env, [forksVariable]: undefined },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const directory = await new Promise<string>((resolve) =>
      run.stdout.once('data', (d) => resolve(String(d).trim())),
    );
    const lines = execFileSync('ps', ['-eo', 'pid,ppid,args'], { encoding: 'utf8' }).split('\n');
    const emulator = Number(
      lines
        .find((l) => l.includes(directory))
        ?.trim()
        .split(/\s+/)[0],
    );
    const moto = Number(
      lines
        .find((l) => l.trim().split(/\s+/)[1] === String(emulator))
        ?.trim()
        .split(/\s+/)[0],
    );
    expect([emulator, moto].every((pid) => pid > 0 && alive(pid))).toBe(true);
    run.kill('SIGKILL');
    await expect.poll(() => alive(emulator) || alive(moto), { timeout: 10_000 }).toBe(false);
    expect(existsSync(directory)).toBe(false);
  });
});
