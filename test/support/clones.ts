/** For tests of clones: an origin's bucket on a real S3 server in the bed, and what a person does on a clone's host. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { constants, zstdDecompressSync } from 'node:zlib';
import { expect, vi } from 'vitest';
import type { Bed, Host } from '../../lab/bed/index.ts';
import { agent, until } from '../../lab/cluster/look.ts';
import { startMinioBeside, tlsS3 } from '../../lab/s3/beside-hosts.ts';
import { login, mcProgram, minioProgram } from '../../lab/s3/minio.ts';
import { policyOf } from '../../src/cli/wiring/iam-policy.ts';
import type { CloneRecord } from '../../src/model/clone-record.ts';

/** As keys of a secret. */
export const writer = { username: login.AWS_ACCESS_KEY_ID, password: login.AWS_SECRET_ACCESS_KEY };
export const reader = { username: 'reader', password: 'reader-secret-key' };

export const originKey = '0f1e2d3c4b5a69788796a5b4c3d2e1f0-of-the-origin';

/** In every value that a task has to mask. */
export const personal = 'very-personal';

export const sh = (host: Host, script: string): Promise<string> =>
  host.run(['sh', '-ec', script], { timeoutMs: 300_000, cwd: '/' });

/** The start of the next second, as a person types it. What was written is before it. */
export const nextSecond = async (): Promise<string> => {
  await sleep(1_050 - (Date.now() % 1_000));
  return new Date().toISOString().slice(0, 19).replace('T', ' ');
};

const startPlain = async (bed: Bed): Promise<void> => {
  const data = join(bed.directory, 's3');
  mkdirSync(join(data, 'backups'), { recursive: true });
  const users = { MINIO_ROOT_USER: writer.username, MINIO_ROOT_PASSWORD: writer.password };
  const env = {
    ...users,
    MINIO_UPDATE: 'off',
    MINIO_BROWSER: 'off',
    HOME: bed.directory,
    PATH: process.env['PATH'],
  };
  const logFile = join(bed.directory, 's3.log');
  bed.spawnInNamespace([minioProgram(), 'server', `--address=${bed.address}:9000`, data], { env, logFile });
  await vi.waitUntil(() => readFileSync(logFile, 'utf8').includes('API: '), {
    timeout: 60_000,
    interval: 200,
  });
};

/** It has the bucket `backups`. `first`: a running host, if the server is to speak TLS. */
export const startS3 = async (bed: Bed, first?: Host) => {
  await (first === undefined ? startPlain(bed) : startMinioBeside(bed, first, 'backups'));
  const address = `${first === undefined ? 'http' : 'https'}://${bed.address}:9000`;
  const mc = async (...args: readonly string[]): Promise<string> => {
    const own = [mcProgram(), `--config-dir=${join(bed.directory, 'mc')}`, '--insecure'];
    const { code, stdout, stderr } = await bed.execInNamespace([...own, ...args]);
    expect(code, stdout + stderr).toBe(0);
    return stdout;
  };
  await mc('alias', 'set', 's3', address, writer.username, writer.password);
  await mc('admin', 'user', 'add', 's3', reader.username, reader.password);
  /** Each object below a path, with its ETag and its time. */
  const objects = async (path: string): Promise<readonly { key: string; etag: string }[]> =>
    (await mc('ls', '--recursive', '--json', `s3/${path}`))
      .split('\n')
      .flatMap((line) => (line ? JSON.parse(line) : []));
  return {
    mc,
    objects,
    endpoint: first === undefined ? address : tlsS3.endpoint,
    /** For another host, with TLS. */
    introduce: async (host: Host): Promise<void> => {
      await host.writeFile(tlsS3.caFile, (await first?.readFile(tlsS3.caFile)) ?? '');
      await host.writeFile('/etc/hosts', `${await host.readFile('/etc/hosts')}${bed.address} s3.test\n`);
    },
    /** The reader gets what `agent iam-policy` prints for S3 with this configuration, and nothing else. */
    allowReader: async (config: object): Promise<void> => {
      const file = join(bed.directory, 'reader.json');
      writeFileSync(file, JSON.stringify(config), { mode: 0o600 });
      const { Version, Statement } = await policyOf(file, {});
      const forS3 = Statement.filter(({ Action }) => Action.every((action) => action.startsWith('s3:')));
      writeFileSync(file, JSON.stringify({ Version, Statement: forS3 }));
      await mc('admin', 'policy', 'create', 's3', 'clone', file);
      await mc('admin', 'policy', 'attach', 's3', 'clone', `--user=${reader.username}`);
    },
  };
};

export type S3 = Awaited<ReturnType<typeof startS3>>;

/** Waits until `agent status` says this, and returns all that it says. */
export const untilStatusSays = async (host: Host, what: string, timeoutMs = 400_000): Promise<string> => {
  let said = '';
  const isSo = async (): Promise<boolean> => {
    said = (await agent(host, 'status')).stdout;
    return said.includes(what);
  };
  await until(`the status of ${host.name} says "${what}"`, isSo, async () => said, timeoutMs, 3_000);
  return said;
};

export const cloneRecordOn = async (host: Host): Promise<CloneRecord | undefined> => {
  const status = JSON.parse((await agent(host, 'status', '--format=json')).stdout);
  return status.cluster?.clone;
};

/** What `agent doctor` says of the origin, with its remedy. */
export const doctorOnOrigin = async (host: Host): Promise<string> => {
  const { stdout, stderr } = await host.exec(['agent', 'doctor'], { timeoutMs: 200_000 });
  return /^origin of .*(\n {4}remedy: .*)?/m.exec(stdout)?.[0] ?? stdout + stderr;
};

/** The files below these directories that have a personal value. */
export const filesWithPersonal = (host: Host, directories: string): Promise<string> =>
  sh(host, `grep -rlaF ${personal} ${directories} 2>/dev/null || true`);

const zstdMagic = Buffer.from('28b52ffd', 'hex');

/** Which of these words an unencrypted pgBackRest repository has. Its bundles are zstd frames, with maps of blocks between them. */
export const wordsInRepository = (top: string, words: readonly string[]): readonly string[] => {
  const found = new Set<string>();
  for (const entry of readdirSync(top, { recursive: true, withFileTypes: true }).filter((one) =>
    one.isFile(),
  )) {
    const stored = readFileSync(join(entry.parentPath, entry.name));
    for (let at = stored.indexOf(zstdMagic); at >= 0;) {
      const next = stored.indexOf(zstdMagic, at + 1);
      const frame = stored.subarray(at, next < 0 ? undefined : next);
      const plain = zstdDecompressSync(frame, { finishFlush: constants.ZSTD_e_flush });
      for (const word of words) if (plain.includes(word)) found.add(word);
      at = next;
    }
  }
  return [...found];
};
