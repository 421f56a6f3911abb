/** MinIO with TLS in a bed's network, for programs that speak nothing else to S3. It ends with the bed. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { vi } from 'vitest';
import { must } from '../bed/run.ts';
import type { Bed, Host } from '../bed/types.ts';
import { login, minioProgram } from './minio.ts';

export const tlsS3 = { endpoint: 'https://s3.test:9000', caFile: '/etc/s3-test.crt' } as const;

const untilLogged = (logFile: string, words: string) =>
  vi.waitUntil(() => readFileSync(logFile, 'utf8').includes(words), { timeout: 120_000, interval: 200 });

/** Makes a certificate for the name, of which `host` learns. Returns its folder. */
const certify = async (bed: Bed, host: Host, name: string): Promise<string> => {
  const certs = join(bed.directory, 's3-certs');
  mkdirSync(certs, { recursive: true });
  const pair = ['-keyout', join(certs, 'private.key'), '-out', join(certs, 'public.crt')];
  const subject = ['-subj', `/CN=${name}`, '-addext', `subjectAltName=DNS:${name}`];
  await must(['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', ...pair, ...subject]);
  await host.writeFile(tlsS3.caFile, readFileSync(join(certs, 'public.crt'), 'utf8'));
  await host.run(['sh', '-c', `echo '${bed.address} ${name}' >>/etc/hosts`]);
  return certs;
};

const startMinio = async (bed: Bed, bucket: string, ...flags: readonly string[]): Promise<string> => {
  const data = join(bed.directory, 's3');
  mkdirSync(join(data, bucket), { recursive: true });
  const env = {
    MINIO_ROOT_USER: login.AWS_ACCESS_KEY_ID,
    MINIO_ROOT_PASSWORD: login.AWS_SECRET_ACCESS_KEY,
    MINIO_UPDATE: 'off',
    MINIO_BROWSER: 'off',
    HOME: bed.directory,
    PATH: process.env['PATH'],
  };
  const logFile = join(bed.directory, 's3.log');
  bed.spawnInNamespace([minioProgram(), 'server', ...flags, data], { env, logFile });
  await untilLogged(logFile, 'API: ');
  return join(data, bucket);
};

/** `host` learns the server's name and its certificate. Returns the directory of the bucket. */
export const startMinioBeside = async (bed: Bed, host: Host, bucket: string): Promise<string> =>
  startMinio(
    bed,
    bucket,
    `--address=${bed.address}:9000`,
    `--certs-dir=${await certify(bed, host, 's3.test')}`,
  );

/** Stands in for AWS's own S3, which takes only what `temporary-keys.ts` has issued as STS. */
export const startTemporaryKeysBeside = async (bed: Bed, host: Host, bucket: string) => {
  const folder = await certify(bed, host, 's3.eu-west-1.amazonaws.com');
  await startMinio(bed, bucket, '--address=127.0.0.1:9000');
  const program = join(import.meta.dirname, 'temporary-keys.ts');
  const logFile = join(bed.directory, 'temporary-keys.log');
  bed.spawnInNamespace([process.execPath, program, bed.address, folder, 'http://127.0.0.1:9000'], {
    logFile,
  });
  await untilLogged(logFile, 'listening');
  return {
    /** When each of the issued credentials expires, Unix ms. */
    expiries: () => (readFileSync(logFile, 'utf8').match(/(?<=^issued until )\d+/gm) ?? []).map(Number),
    endTrust: () => writeFileSync(join(folder, 'untrusting'), ''),
  };
};
