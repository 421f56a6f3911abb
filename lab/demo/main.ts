/** `npm run demo`: three blank hosts become a cluster before one's eyes; `-- failover` then takes its primary away. */
import { parseArgs } from 'node:util';
import { styled } from '../../src/lib/style.ts';
import { alone, ensureBedTools, type Image, sweepBed } from '../bed/index.ts';
import { readRecord } from '../bed/record.ts';
import { type Cluster, layCluster } from '../cluster/cluster.ts';
import { clientHints, layPulsarBed } from '../pulsar/bed.ts';
import { type Edition, mariadb, postgresql, pulsar } from './editions.ts';
import { showFailover } from './failover.ts';
import { exitOf, type Finding, summary } from './findings.ts';
import { Interrupt } from './interrupt.ts';
import { showPulsar } from './pulsar.ts';
import { Live } from './screen.ts';
import { form, type Moments } from './steps.ts';
import {
  showChecks,
  showData,
  showFiles,
  showHealing,
  showHook,
  showRoles,
  showStatus,
  type Tour,
} from './tour.ts';

const help = `npm run demo [-- failover | postgresql | pulsar] [-- --keep] [-- --name BED]

Boots three blank Debian hosts in a network of their own, with an emulated AWS beside them, and shows how their
agents make a cluster of them. Needs root and Debian 12 or 13; missing packages are installed, images are built once.

  failover      then, while clients write, cut the primary's network and the next one's power, and count their rows
  postgresql    the same failovers with PostgreSQL instead of MariaDB and Orchestrator
  pulsar        a Pulsar cluster: cut a host's power under producers and consumers, replace it, and count their messages
  --keep        leave the cluster running; npm run bed -- down removes it
  --name BED    the name of the test bed; default dev, as for npm run bed`;

interface Options {
  readonly edition: Edition;
  readonly failover: boolean;
  readonly keep: boolean;
  readonly name: string;
}

const say = (line: string): void => void process.stdout.write(`${line}\n`);
const style = styled(process.stdout.isTTY === true && process.env['NO_COLOR'] === undefined);
const since = performance.now();
const clock = (): string => `${((performance.now() - since) / 1000).toFixed(1)} s`;

/** Blank hosts, and what is shown with them. */
interface Laid {
  readonly cluster: Cluster;
  show(tour: Tour): Promise<void>;
}

const lay = async ({ name, keep, failover, edition: { server } }: Options, image: Image): Promise<Laid> => {
  if (server !== 'pulsar') {
    const cluster = await layCluster({ name, image, server, detached: keep });
    return { cluster, show: (tour) => showDatabase(tour, failover) };
  }
  const bed = await layPulsarBed({ name, secure: true, brokers: 2, detached: keep });
  const show = async (tour: Tour): Promise<void> => {
    await showPulsar(tour, bed);
    if (keep) say(`\n${clientHints(bed)}`);
  };
  return { cluster: bed.cluster, show };
};

const setUp = async (options: Options, interrupt: Interrupt): Promise<Laid> => {
  const { edition } = options;
  say(style.strong(`── setting up: Debian image, ${edition.installed}, the agent (each built once)`));
  const image = await interrupt.whileBuilding(async () => {
    await ensureBedTools();
    return edition.image();
  });
  interrupt.signal.throwIfAborted();
  say(`  images ready after ${clock()}`);
  const laid = await lay(options, image);
  say(
    `  AWS emulator with group orders of three and secret ${edition.secret}, hosts laid out after ${clock()}`,
  );
  return laid;
};

const namesOf = (cluster: Cluster): ReadonlyMap<string, string> =>
  new Map(
    cluster.hosts.flatMap((host) => (host.instanceId === undefined ? [] : [[host.instanceId, host.name]])),
  );

/** What a formed cluster shows of itself at rest. */
const lookAround = async (tour: Tour, moments: Moments): Promise<void> => {
  await showChecks(tour);
  await showFiles(tour);
  await showHook(tour, moments);
  await showHealing(tour, moments);
};

const showDatabase = async (tour: Tour, failover: boolean): Promise<void> => {
  const { cluster, names, live, signal } = tour;
  say(`\n${style.strong('── power on; each line is the status that an agent reports')}`);
  for (const [id, name] of names) say(`  ${name} is ${id}`);
  const moments = await form(cluster.hosts, { signal, onLook: (views, ms) => live.show(views, ms) });
  live.settle();
  showRoles(tour, moments);
  await showData(tour, moments);
  await showStatus(tour);
  await (failover ? showFailover(tour) : lookAround(tour, moments));
};

const playDemo = async ({ cluster, show }: Laid, signal: AbortSignal, findings: Finding[]): Promise<void> => {
  const names = namesOf(cluster);
  const { stdout } = process;
  const terminal = {
    isTTY: stdout.isTTY === true,
    columns: stdout.columns,
    write: (text: string): void => void stdout.write(text),
  };
  const live = new Live(terminal, names, style);
  const tour: Tour = {
    cluster,
    live,
    style,
    names,
    signal,
    say,
    find: (finding) => void findings.push(finding),
  };
  await show(tour);
  const unknown = await cluster.aws.unknownActions();
  const found = unknown.length === 0 ? 'none unknown' : unknown.map((u) => u.action).join(', ');
  // Not last: the summary ends with what the act was about.
  findings.unshift({ what: 'AWS calls that the emulator knows', ok: unknown.length === 0, found });
};

const around = ({ name, edition }: Options): string => {
  const option = name === 'dev' ? '' : ` --name ${name}`;
  const [first, second, third] = readRecord(name)?.hosts.map((host) => host.name) ?? [];
  return `
The cluster keeps running. Look around:
  npm run bed -- exec${option} ${first} -- agent status
  npm run bed -- exec${option} ${second} -- ${edition.example}
  npm run bed -- exec${option} ${third}              a shell in the host
  npm run bed -- logs${option} ${first} hostkeel.service
End it:
  npm run bed -- down${option}`;
};

/** The whole run without its end; throws what went wrong. */
const run = async (options: Options, interrupt: Interrupt): Promise<number> => {
  const findings: Finding[] = [];
  try {
    await playDemo(await setUp(options, interrupt), interrupt.signal, findings);
  } catch (error) {
    if (interrupt.signal.aborted) throw error;
    const found = error instanceof Error ? error.message : String(error);
    findings.push({ what: 'the demo runs to completion', ok: false, found });
  }
  say(`\n${style.strong(`── what was seen (${clock()} in all)`)}`);
  for (const line of summary(findings, style)) say(line);
  say(`\n${options.edition.limits}`);
  return exitOf(findings);
};

/** Whether this process made the bed: one of the same name may be somebody else's. */
const isOurs = (name: string): boolean => readRecord(name)?.owner.pid === process.pid;

const main = async (): Promise<number> => {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      keep: { type: 'boolean', default: false },
      name: { type: 'string', default: 'dev' },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });
  if (values.help) {
    say(help);
    return 0;
  }
  const [act] = positionals;
  const edition = new Map(Object.entries({ failover: mariadb, postgresql, pulsar })).get(act ?? 'failover');
  if (edition === undefined || positionals.length > 1) {
    console.error(`demo: there is no "${positionals.join(' ')}"; npm run demo -- --help`);
    return 64;
  }
  const options: Options = {
    ...values,
    failover: act !== undefined,
    edition,
  };
  const interrupt = new Interrupt();
  let code = 1;
  try {
    code = await run(options, interrupt);
  } catch (error) {
    if (!interrupt.signal.aborted) throw error;
    code = 130;
  }
  if (!isOurs(values.name)) return code;
  if (values.keep && code !== 130) say(around(options));
  else await alone(() => sweepBed(values.name));
  return code;
};

process.exitCode = await main().catch((error: unknown) => {
  console.error(`demo: ${error instanceof Error ? error.message : String(error)}`);
  const isUsage =
    error instanceof TypeError && 'code' in error && String(error.code).startsWith('ERR_PARSE_ARGS');
  return isUsage ? 64 : 1;
});
