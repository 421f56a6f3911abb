/** The property that a restart policy alone decides how often a program runs. Real programs count their own runs. */
import * as fc from 'fast-check';
import { expect, vi } from 'vitest';

const policies = ['never', 'on_failure', 'always'] as const;

/** `$0` is the program's file of runs. */
const moments = {
  'at-once': ':',
  soon: 'sleep 0.05',
  'in-check': 'until [ -e "$0.checks" ]; do sleep 0.1; done',
  'timed-out': 'sleep 1.5',
};

const checks = {
  none: () => [],
  passes: (file: string) => [{ command: ['sh', '-c', ': >"$0.checks"; sleep 0.3', file] }],
  fails: (file: string) => [{ command: ['sh', '-c', ': >"$0.checks"; sleep 0.3; exit 1', file] }],
  file: (file: string) => [{ file_age: `${file}.absent`, max_age: '1h' }],
};

export interface Job {
  readonly name: string;
  readonly policy: (typeof policies)[number];
  readonly moment: keyof typeof moments;
  readonly check: keyof typeof checks;
  /** How its runs end, in turn. A further run keeps running. */
  readonly ends: readonly string[];
}

const good = 'exit 0';

/** Each policy at each moment, `rounds` times, with checks and ends by the seed. In every other round the first run fails. */
export const jobsOf = async (seed: number, rounds: number): Promise<readonly Job[]> => {
  const bad = ['exit 3', 'kill -s KILL $$'];
  const job = (policy: Job['policy'], moment: Job['moment'], round: number): fc.Arbitrary<Job> =>
    fc.record({
      name: fc.constant(`${policy.replace('_', '-')}-${moment}-${round}`),
      policy: fc.constant(policy),
      moment: fc.constant(moment),
      check: fc.constantFrom<Job['check']>(
        'passes',
        'fails',
        ...(moment === 'in-check' ? [] : (['none', 'file'] as const)),
      ),
      ends: fc.tuple(
        fc.constantFrom(...(round % 2 === 0 ? bad : [good])),
        fc.constantFrom(good, good, ...bad),
      ),
    });
  const all = Array.from({ length: rounds }, (_, round) =>
    policies.flatMap((policy) =>
      (Object.keys(moments) as Job['moment'][]).map((at) => job(policy, at, round)),
    ),
  );
  return (await fc.sample(fc.noBias(fc.tuple(...all.flat())), { seed, numRuns: 1 })).flat();
};

export const servicesOf = (jobs: readonly Job[], folder: string): object =>
  Object.fromEntries(
    jobs.map(({ name, policy, moment, check, ends }) => {
      const file = `${folder}/${name}.runs`;
      const turns = ends.map((end, at) => `${at + 1}) ${moments[moment]}; ${end} ;;`).join(' ');
      const script = `echo >>"$0"; case $(wc -l <"$0") in ${turns} esac; exec sleep 1000`;
      const options = {
        command: ['sh', '-c', script, file],
        restart: { policy, backoff: '50ms' },
        checks: checks[check](file),
      };
      return [name, { profile: 'service', stage: { timeout: '1s', required: false }, options }];
    }),
  );

const runsOf = ({ policy, ends }: Job): number => {
  if (policy === 'never') return 1;
  return 1 + (policy === 'on_failure' && ends.includes(good) ? ends.indexOf(good) : ends.length);
};

export interface Supervisor {
  /** Runs a script in the programs' folder, and returns its output. */
  sh(script: string): Promise<string>;
  /** As `agent status` has them. */
  rows(): Promise<readonly { readonly name: string; readonly state: string; readonly restarts?: number }[]>;
  /** Makes the agent go through all stages again. */
  retry(): Promise<unknown>;
  /** systemd counts a pending restart again when it reloads its unit files. */
  readonly overcounts?: boolean;
}

export const expectPoliciesKept = async (
  jobs: readonly Job[],
  { sh, rows, retry, overcounts }: Supervisor,
): Promise<void> => {
  const counted = async (): Promise<{ [name: string]: number }> => {
    const lines = (await sh('grep -sc "" *.runs || :')).matchAll(/(.+)\.runs:(\d+)/g);
    return Object.fromEntries([...lines].map(([, name, runs]) => [name, Number(runs)]));
  };
  const wanted = Object.fromEntries(jobs.map((job) => [job.name, runsOf(job)]));
  const patiently = { timeout: 120_000, interval: 500 };
  await vi.waitFor(async () => {
    const runs = await counted();
    const behind = jobs.filter((job) => (runs[job.name] ?? 0) < runsOf(job));
    expect(behind.map(({ name }) => name)).toEqual([]);
  }, patiently);
  expect(await counted()).toEqual(wanted);
  const failing = jobs.filter(({ policy, ends }) => policy === 'never' && ends[0] !== good);
  await vi.waitFor(async () => {
    const shown = await rows();
    const reported = shown.map(({ name, restarts = 0 }) => {
      const runs = wanted[name] ?? 0;
      return [name, overcounts && runs > 1 ? Math.min(restarts + 1, runs) : restarts + 1];
    });
    expect(Object.fromEntries(reported)).toEqual(wanted);
    expect(failing.filter(({ name }) => shown.find((row) => row.name === name)?.state !== 'failed')).toEqual(
      [],
    );
  }, patiently);
  await retry();
  expect(await counted()).toEqual(wanted);
};
