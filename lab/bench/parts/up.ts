/** `agent up` with 20 trivial programs, against systemd's user manager. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { baseImage, createBed, type Host } from '../../bed/index.ts';
import { ensureBuild } from '../../build.ts';
import { median } from '../measure.ts';
import type { Options, Part, Result } from '../part.ts';
import type { Sample, Sampled } from '../supervisors.ts';
import { tableOf } from '../table.ts';

const place = '/opt/bench';
/** A round takes four seconds. */
const maxRounds = 31;

/** The harness has a Node of its own. It would otherwise bear half of the pages that the agent's Node maps. */
const equip = async (host: Host): Promise<void> => {
  const copy = (from: string, to: string): void =>
    cpSync(from, join(host.root, place, to), { recursive: true, dereference: true });
  copy(await ensureBuild(), 'hostkeel');
  copy(process.execPath, 'hostkeel/node');
  copy(process.execPath, 'node');
  copy(join(import.meta.dirname, '../supervisors.ts'), 'supervisors.mts');
  await host.run(['chmod', '-R', 'a+rX', place]);
  await host.run(['useradd', 'bench']);
};

const quantities = [
  ['startMs', 'start to all ready', 'ms'],
  ['pssMiB', 'memory', 'MiB'],
  ['restartMs', 'restart', 'ms'],
] as const;

const valuesOf = (row: Sampled, key: keyof Sample): readonly number[] =>
  row.samples.map((sample) => sample[key]);

const resultOf = (rows: readonly Sampled[]): Result => ({
  text: tableOf(
    ['', ...quantities.map(([, what, unit]) => `${what}, ${unit}`)],
    rows.map((row) => [row.name, ...quantities.map(([key]) => median(valuesOf(row, key)).toFixed(1))]),
  ),
  budgets: [],
});

const measure = async ({ rounds }: Options): Promise<readonly Result[]> => {
  const bed = await createBed({ name: 'bench-up', image: await baseImage() });
  try {
    const host = await bed.addHost({ name: 'laptop' });
    await host.boot('running');
    await equip(host);
    // The user manager needs a cgroup of its own.
    const asUser = ['systemd-run', '--quiet', '--pipe', '--wait', '--uid=bench', '--property=Delegate=yes'];
    const harness = [`${place}/node`, `${place}/supervisors.mts`, String(Math.min(rounds, maxRounds))];
    const said = await host.run([...asUser, ...harness, `${place}/hostkeel/agent`, '/lib/systemd/systemd'], {
      timeoutMs: 300_000,
    });
    return [resultOf(JSON.parse(said) as readonly Sampled[])];
  } finally {
    await bed.down();
  }
};

export const up: Part = {
  name: 'up',
  title: '`agent up` against systemd',
  about:
    'Twenty programs that report their start and then sleep, run by a plain user; medians. The goal is a start in 300 ms. Start is from the call until the last program has reported. Memory is the PSS of the supervisor and its helpers, without the programs. Restart is from a KILL until that program has reported again, with a backoff of 1 ms.',
  here: measure,
};
