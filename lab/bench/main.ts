/** `npm run bench [-- PART…] [OPTION…]`: measures and writes docs/internals/bench.md. */

import { parseArgs } from 'node:util';
import { ensurePackages } from '../apt.ts';
import { withAlone, withGroup } from './lab.ts';
import { machineLine } from './machine.ts';
import type { Options, Part } from './part.ts';
import { activity } from './parts/activity.ts';
import { streaming } from './parts/backup.ts';
import { booting } from './parts/boot.ts';
import { resting } from './parts/calls.ts';
import { chain } from './parts/chain.ts';
import { checks } from './parts/checks.ts';
import { commits } from './parts/commits.ts';
import { discovery } from './parts/discovery.ts';
import { failover } from './parts/failover.ts';
import { fleet } from './parts/fleet.ts';
import { gaps } from './parts/gaps.ts';
import { hook } from './parts/hook.ts';
import { journaling } from './parts/journal.ts';
import { listener } from './parts/listener.ts';
import { memory } from './parts/memory.ts';
import { moves } from './parts/move.ts';
import { baking, packaged } from './parts/packaged.ts';
import { patroni } from './parts/patroni.ts';
import { planning } from './parts/plan.ts';
import { pooler } from './parts/pooler.ts';
import { pools } from './parts/pools.ts';
import { pulsar } from './parts/pulsar.ts';
import { pulsarGaps } from './parts/pulsar-gaps.ts';
import { pulsarStart } from './parts/pulsar-start.ts';
import { rates } from './parts/rates.ts';
import { relayLog } from './parts/relay-log.ts';
import { router } from './parts/router.ts';
import { saturation } from './parts/saturation.ts';
import { sizes } from './parts/size.ts';
import { start } from './parts/start.ts';
import { statistics } from './parts/statistics.ts';
import { status } from './parts/status.ts';
import { tls } from './parts/tls.ts';
import { up } from './parts/up.ts';
import { budgetTable, reportFile, writeReport } from './report.ts';
import { measureParts } from './stages.ts';

/** In the order of the report. Failovers come last: they leave the cluster another one. */
const parts: readonly Part[] = [
  start,
  hook,
  up,
  chain,
  packaged,
  baking,
  planning,
  status,
  checks,
  listener,
  memory,
  booting,
  discovery,
  fleet,
  resting,
  journaling,
  pulsar,
  pulsarStart,
  pulsarGaps,
  ...streaming,
  commits,
  relayLog,
  tls,
  statistics,
  activity,
  gaps,
  patroni,
  ...sizes,
  ...rates,
  ...saturation,
  router,
  pools,
  pooler,
  ...moves,
  failover,
];

const usage = `usage: npm run bench -- [${parts.map((p) => p.name).join(' | ')} | size | rates | saturation | move]… [--rounds N] [--idle SECONDS] [--rest SECONDS] [--failovers N] [--gb N,N…] [--switchovers N] [--minutes N] [--cluster NAME]…`;

const chosen = (names: readonly string[]): readonly Part[] => {
  const isNamed = (part: Part, name: string): boolean =>
    part.name === name ||
    (name === 'size' && sizes.includes(part)) ||
    (['size', 'rates'].includes(name) && rates.includes(part)) ||
    (name === 'move' && moves.includes(part)) ||
    (name === 'saturation' && saturation.includes(part));
  const stranger = names.find((n) => !parts.some((p) => isNamed(p, n)));
  if (stranger !== undefined) throw new Error(`there is no part "${stranger}"; ${usage}`);
  return parts.filter((p) => names.length === 0 || names.some((n) => isNamed(p, n)));
};

const positive = (text: string, option: string): number => {
  const value = Number(text);
  if (!(value > 0)) throw new Error(`--${option} ${text}: not a number above 0; ${usage}`);
  return value;
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: 'string', default: '15' },
    idle: { type: 'string', default: '60' },
    rest: { type: 'string', default: '300' },
    failovers: { type: 'string', default: '5' },
    switchovers: { type: 'string', default: '20' },
    minutes: { type: 'string', default: 'Infinity' },
    cluster: { type: 'string', multiple: true, default: [] },
    gb: { type: 'string' },
  },
});
const gigabytes = values.gb
  ?.split(',')
  .map((text) => positive(text, 'gb'))
  .toSorted((a, b) => a - b);
const options: Options = {
  rounds: positive(values.rounds, 'rounds'),
  idleSeconds: positive(values.idle, 'idle'),
  restSeconds: positive(values.rest, 'rest'),
  failovers: positive(values.failovers, 'failovers'),
  switchovers: positive(values.switchovers, 'switchovers'),
  minutes: positive(values.minutes, 'minutes'),
  clusters: values.cluster,
  gigabytes: gigabytes ?? [0.5, 5],
  ratesGigabytes: gigabytes?.at(-1) ?? 2,
};
const asked = chosen(positionals);
const order = parts.map(({ name }) => name);
const machine = machineLine();

await ensurePackages(['time']);
const failed = await measureParts(
  asked,
  options,
  { withAlone, withGroup },
  {
    measured: ({ name, title }, results, ms) => {
      for (const { text, budgets } of results) {
        console.log(`\n## ${title}\n\n${text}`);
        if (budgets.length > 0) console.log(`\n${budgetTable(budgets)}`);
      }
      console.log(`\n── ${name} took ${(ms / 1_000).toFixed(0)} s`);
    },
    completed: (part, results) => {
      if (results.length > 0) writeReport(reportFile, [{ ...part, machine, results }], order);
    },
    failed: ({ name }, error) => console.error(`\n── ${name} has FAILED:`, error),
  },
);
if (failed.length < asked.length) console.log('\nwritten: docs/internals/bench.md');
if (failed.length > 0) {
  console.error(
    `Measure what has failed again with: npm run bench -- ${failed.map(({ name }) => name).join(' ')}`,
  );
  process.exitCode = 1;
}
