/** MinIO, an S3 server that is none of AWS's, on loopback with data of its own. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, openSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { portOf } from '../../test/support/contract/serve.ts';
import { cacheRoot } from '../bed/paths.ts';
import { folderInMemory } from '../in-memory.ts';

const version = '2025.01.20.14.49.07';

/** Answers the program, fetched from conda-forge when it is not there. */
const fetched = (name: string, from: string, release: string): string => {
  const directory = join(cacheRoot(), `${name}-${release}`);
  const program = join(directory, 'bin', name);
  if (existsSync(program)) return program;
  mkdirSync(cacheRoot(), { recursive: true });
  const aside = `${directory}.${process.pid}`;
  const channel = ['--override-channels', '-c', 'conda-forge'];
  const argv = ['create', '-y', '-q', '-p', aside, ...channel, `${from}=${release}`];
  const made = spawnSync('micromamba', argv, { encoding: 'utf8' });
  if (made.status !== 0)
    throw new Error(
      `${from} cannot be fetched. Remedy: install micromamba, and see that conda-forge is reachable.\n${made.stderr ?? made.error}`,
    );
  try {
    renameSync(aside, directory);
  } catch (error) {
    // Another run was quicker.
    rmSync(aside, { recursive: true, force: true });
    if (!existsSync(program)) throw error;
  }
  return program;
};

/** 117 MB, once. */
export const minioProgram = (): string => fetched('minio', 'minio-server', version);

/** MinIO's client, which also manages its users. */
export const mcProgram = (): string => fetched('mc', 'minio-client', '2025.08.13.08.35.41');

export const login = { AWS_ACCESS_KEY_ID: 'access-key', AWS_SECRET_ACCESS_KEY: 'secret-key' } as const;

const freePort = async (): Promise<number> => {
  const server = createServer();
  const port = await portOf(server);
  await new Promise((resolve) => server.close(resolve));
  return port;
};

export interface Minio {
  readonly endpoint: string;
  /** Uploads that were begun and neither ended nor aborted, by its disk: it lists them only to who knows their whole name. */
  uploads(): number;
  /** Its process is gone, as after a crash; `start` brings it back with what it had. */
  kill(): Promise<void>;
  start(): Promise<void>;
  stop(): Promise<void>;
}

/** A bucket is a directory of its data. */
export const startMinio = async (bucket: string): Promise<Minio> => {
  const program = minioProgram();
  const top = folderInMemory('hostkeel-s3-');
  const data = join(top, 'data');
  const log = join(top, 'log');
  mkdirSync(join(data, bucket), { recursive: true });
  const port = await freePort();
  const other = await freePort();
  const endpoint = `http://127.0.0.1:${port}`;
  const places = [`--address=127.0.0.1:${port}`, `--console-address=127.0.0.1:${other}`, data];
  const users = {
    MINIO_ROOT_USER: login.AWS_ACCESS_KEY_ID,
    MINIO_ROOT_PASSWORD: login.AWS_SECRET_ACCESS_KEY,
  };
  const env = { ...users, HOME: top, PATH: process.env['PATH'] };
  let child: ChildProcess | undefined;
  const start = async (): Promise<void> => {
    const out = openSync(log, 'a');
    // Ends with the tests, however they end.
    const argv = ['--pdeathsig=KILL', '--', program, 'server', ...places];
    const own = spawn('setpriv', argv, { env, stdio: ['ignore', out, out] });
    child = own;
    const end = Date.now() + 60_000;
    while (!(await fetch(`${endpoint}/minio/health/ready`).catch(() => undefined))?.ok) {
      if (own.exitCode !== null || Date.now() > end)
        throw new Error(`MinIO does not start: ${readFileSync(log, 'utf8').slice(-2000)}`);
      await sleep(50);
    }
  };
  const kill = async (): Promise<void> => {
    const own = child;
    if (own === undefined || own.exitCode !== null || own.signalCode !== null) return;
    const gone = new Promise((resolve) => own.once('exit', resolve));
    own.kill('SIGKILL');
    await gone;
  };
  await start();
  return {
    endpoint,
    kill,
    start,
    uploads: () => {
      const all = join(data, '.minio.sys/multipart');
      return readdirSync(all).flatMap((name) => readdirSync(join(all, name))).length;
    },
    stop: async () => {
      await kill();
      rmSync(top, { recursive: true, force: true });
    },
  };
};
