/** The built launcher as hostkeel-close.service runs it, with a lease, a server and a systemctl of the test's choice. */

import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createConnection } from 'mysql2/promise';
import { vi } from 'vitest';
import { ensureBuild } from '../../../lab/build.ts';
import { tmpfsLease } from '../../../src/guard/lease-file/tmpfs.ts';
import { bootTimeMs } from '../../../src/host/native/boottime.ts';
import type { Guarded } from '../../../src/model/lease.ts';
import { fencingSql } from '../../../src/services/mysql/dialect/fencing.ts';
import { guardedServer } from '../fakes/guard.ts';
import { mariadbPrograms } from '../mysql/programs.ts';

export interface Ended {
  readonly code: number;
  readonly stdout: string;
  readonly ms: number;
}

export const installedClose = async () => {
  const dist = await ensureBuild();
  const directory = mkdtempSync(join(tmpdir(), 'hostkeel-close-'));
  const run = join(directory, 'run');
  const bin = join(directory, 'bin');
  const socket = join(directory, 's.sock');
  for (const name of ['agent', 'close.mjs']) copyFileSync(join(dist, name), join(directory, name));
  symlinkSync(process.execPath, join(directory, 'node'));
  mkdirSync(run);
  mkdirSync(bin);
  const called = join(directory, 'systemctl.called');
  /** What it says of the unit, as `systemctl show` does; each other call is noted. */
  const systemctl = (shown: string): void =>
    writeFileSync(
      join(bin, 'systemctl'),
      `#!/bin/bash\nif [[ $1 == show ]]; then printf '${shown}'; else echo "$*" >> ${called}; fi\n`,
      { mode: 0o755 },
    );
  systemctl('ActiveState=active\\nInvocationID=start-1\\n');
  const file = tmpfsLease(run);
  return {
    directory,
    file,
    socket,
    systemctl,
    kills: (): readonly string[] =>
      existsSync(called) ? readFileSync(called, 'utf8').trimEnd().split('\n') : [],
    /** Its end is so many ms from now. */
    lease: (ms: number, more: Partial<Guarded> = {}): void =>
      file.write({
        // The program finds this machine's own systemctl: no unit of the machine may be meant.
        guarded: guardedServer({
          unit: 'hostkeel-test.service',
          socket,
          closing: fencingSql.mariadb,
          ...more,
        }),
        end: bootTimeMs() + ms,
        pid: 1,
      }),
    /** As hostkeel.renew.service proves it, for the lease or for another one. */
    renewal: (ms: number, more: Partial<Guarded> = {}): void => {
      const lease = file.read();
      if (lease === undefined) throw new Error('there is no lease to renew');
      file.leaveRenewal({ ...lease, guarded: { ...lease.guarded, ...more }, end: bootTimeMs() + ms });
    },
    replaceNode: (script: string): void => {
      rmSync(join(directory, 'node'));
      writeFileSync(join(directory, 'node'), `#!/bin/bash\n${script}\n`, { mode: 0o755 });
    },
    /** Its end is the launcher's, as for systemd: what that one left behind is killed. */
    close: async (): Promise<Ended> => {
      const began = performance.now();
      const child = spawn(join(directory, 'agent'), ['close-after-lease', run], {
        env: { PATH: `${bin}:${process.env['PATH']}` },
        stdio: ['ignore', 'pipe', 'inherit'],
        detached: true,
      });
      const { pid } = child;
      if (pid === undefined) throw new Error('the launcher did not start');
      let stdout = '';
      child.stdout.setEncoding('utf8').on('data', (text: string) => {
        stdout += text;
      });
      const code = await new Promise<number>((resolve) => child.once('exit', (c) => resolve(c ?? -1)));
      const ms = performance.now() - began;
      await new Promise((resolve) => setTimeout(resolve, 50));
      try {
        process.kill(-pid, 'SIGKILL');
      } catch {
        // Nobody was left.
      }
      return { code, stdout, ms };
    },
    /** As ExecStop= of the unit whose server has this process id. Answers what it printed. */
    beforeStop: async (pid: number | undefined, start = 'start-1'): Promise<string> => {
      const env = { PATH: process.env['PATH'], MAINPID: `${pid ?? ''}`, INVOCATION_ID: start };
      return (await promisify(execFile)(join(directory, 'agent'), ['close-before-stop', run], { env }))
        .stdout;
    },
    remove: (): void => rmSync(directory, { recursive: true, force: true }),
  };
};

export type Close = Awaited<ReturnType<typeof installedClose>>;

/** A writable MariaDB on the lease's socket, without the network. */
export const openServer = async ({ directory, socket }: Close): Promise<ChildProcess> => {
  const { server } = await mariadbPrograms();
  const data = join(directory, 'data');
  const config = join(directory, 'my.cnf');
  const settings = [`datadir=${data}`, `socket=${socket}`, 'skip-networking', `tmpdir=${directory}`];
  writeFileSync(config, ['[mariadbd]', ...settings, 'innodb_log_file_size=4M', ''].join('\n'));
  const install = ['--no-defaults', '--user=root', '--auth-root-authentication-method=socket'];
  execFileSync(
    '/usr/bin/mariadb-install-db',
    [...install, '--auth-root-socket-user=root', `--datadir=${data}`],
    {
      stdio: 'ignore',
    },
  );
  const [program = '', ...argv] = server(config);
  const child = spawn(program, argv, { stdio: 'ignore' });
  // The socket exists before the server listens on it.
  const logIn = async () => (await createConnection({ socketPath: socket, user: 'root' })).end();
  await vi.waitFor(logIn, { timeout: 120_000, interval: 50 });
  return child;
};
