/** A network namespace with nothing but loopback: the addresses of the recordings, out of reach for everything else. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import http from 'node:http';
import { join } from 'node:path';
import { ensurePackages } from '../../apt.ts';

export interface Answer {
  /** 599: no connection; `text` is the reason. */
  readonly status: number;
  readonly text: string;
  readonly json: unknown;
  readonly headers: http.IncomingHttpHeaders;
}

export interface Ask {
  readonly method?: string;
  readonly headers?: { readonly [name: string]: string };
}

export interface Namespace {
  /** argv that runs a command inside; it execs, so the pid is the command's. */
  inside(argv: readonly string[]): readonly string[];
  /** A request to host:port inside. */
  ask(target: string, path: string, how?: Ask): Promise<Answer>;
  close(): Promise<void>;
}

const parsed = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};

const ask = (socketPath: string, target: string, path: string, how: Ask): Promise<Answer> =>
  new Promise((resolve, reject) => {
    const headers = { ...how.headers, 'x-lab-target': target };
    const request = http.request(
      { socketPath, path, method: how.method ?? 'GET', headers, agent: false },
      (answer) => {
        const chunks: Buffer[] = [];
        answer.on('data', (chunk: Buffer) => chunks.push(chunk));
        answer.on('end', () => {
          const text = Buffer.concat(chunks).toString('utf8');
          resolve({ status: answer.statusCode ?? 0, text, json: parsed(text), headers: answer.headers });
        });
        answer.on('error', () => resolve({ status: 599, text: 'cut off', json: undefined, headers: {} }));
      },
    );
    request.on('error', reject);
    request.end();
  });

const stop = async (child: ChildProcess): Promise<void> => {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = once(child, 'exit');
  child.kill('SIGKILL');
  await ended;
};

/** Makes the namespace; needs root. `dir` holds the relay's socket. */
export const openNamespace = async (dir: string): Promise<Namespace> => {
  await ensurePackages(['iproute2']);
  const socketPath = join(dir, 'relay.sock');
  const script = join(import.meta.dirname, 'relay.mjs');
  const relay = spawn(
    'unshare',
    ['--net', 'sh', '-c', 'ip link set lo up && exec "$0" "$@"', process.execPath, script, socketPath],
    { stdio: ['pipe', 'pipe', 'inherit'] },
  );
  const started = await Promise.race([
    once(relay.stdout, 'data').then(() => true),
    once(relay, 'exit').then(() => false),
  ]);
  if (!started)
    throw new Error('no network namespace: run the suite as root, with `unshare` and `ip` installed');
  const namespace = `--net=/proc/${relay.pid}/ns/net`;
  return {
    // What runs inside dies with the test run, however that ends.
    inside: (argv) => ['nsenter', namespace, '--', 'setpriv', '--pdeathsig', 'KILL', ...argv],
    ask: (target, path, how = {}) => ask(socketPath, target, path, how),
    close: () => stop(relay),
  };
};
