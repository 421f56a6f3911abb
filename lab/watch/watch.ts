/** Watches a cluster from before power-on: which servers are writable, which node leads raft, and the gaps between samples. */
import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type Cluster, secrets } from '../cluster/cluster.ts';
import { evaluateSamples, type Verdict } from './judge.ts';
import { mono, type RaftSeen, type Sample, type WatchOptions } from './sample.ts';

export interface Watch {
  /** The newest sample of each host's raft; undefined if it does not answer. */
  raft(): Readonly<Record<string, RaftSeen | undefined>>;
  /** Ends it. Rejects when the prober died before. */
  stop(): Promise<Verdict>;
}

/** The login of Orchestrator's API when the secret has none of its own (docs/mysql/orchestrator.md). */
export const apiLogin = (): string =>
  `hostkeel:${createHmac('sha256', secrets.orchestrator).update('orchestrator-api').digest('hex')}`;

/** Hosts must be laid out; resolves at the first sample, so that a boot afterwards is seen from its beginning. */
export const startWatch = async (
  { bed }: Pick<Cluster, 'bed'>,
  options: WatchOptions = {},
): Promise<Watch> => {
  const prober = join(import.meta.dirname, 'prober.ts');
  // A prober that is starved of CPU sees gaps of its own making; niceness counts only within a session.
  const argv = ['chrt', '--rr', '10', process.execPath, prober, bed.name, JSON.stringify(options)];
  const env = { WATCH_AUTH: apiLogin(), HOSTKEEL_CACHE: process.env['HOSTKEEL_CACHE'] };
  const child = bed.spawnInNamespace(argv, { env });
  if (child.stdout === null || child.stderr === null) throw new Error('the prober has no output to read');
  const ended = once(child, 'exit');
  const samples: Sample[] = [];
  const errors: string[] = [];
  child.stderr.on('data', (part: Buffer) => errors.push(part.toString()));
  const lines = createInterface({ input: child.stdout });
  lines.on('line', (line) => samples.push(JSON.parse(line) as Sample));
  const died = ended.then(() => {
    throw new Error(`the prober died: ${errors.join('').slice(-1500)}`);
  });
  died.catch(() => undefined);
  await Promise.race([once(lines, 'line'), died]);
  const from = mono();
  return {
    raft: () => Object.fromEntries(samples.filter((s) => s.target === 'raft').map((s) => [s.host, s.raft])),
    stop: async () => {
      if (child.exitCode !== null) await died;
      const to = mono();
      child.kill('SIGTERM');
      await ended;
      return evaluateSamples(samples, from, to);
    },
  };
};

/** For the log: gaps that are reported and do not fail. */
export const describeGaps = ({ gaps, looks, pace }: Verdict): string => {
  const total = Object.values(looks).reduce((sum, n) => sum + n, 0);
  const longest = gaps.slice(0, 3).map((g) => `${g.of} ${g.ms} ms at ${(g.at / 1000).toFixed(1)} s`);
  const found =
    gaps.length === 0 ? 'no gap over 200 ms' : `${gaps.length} gaps over 200 ms: ${longest.join(', ')}`;
  const paces = Object.entries(pace).map(
    ([target, { mean, slowest }]) => `${target} each ${mean} ms, 99 % within ${slowest} ms`,
  );
  return `watched: ${total} looks (${paces.join('; ')}), ${found}`;
};
