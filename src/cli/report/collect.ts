/** Collects the parts of a report. It only reads, only on this host, and goes on without a part that fails. */
import { readFile, statfs } from 'node:fs/promises';
import { arch, release, uptime } from 'node:os';
import { join } from 'node:path';
import { systemProcesses } from '../../host/processes/system.ts';
import { readVitals } from '../../host/vitals/read.ts';
import { withDeadline } from '../../lib/deadline.ts';
import { parseJson } from '../../lib/json.ts';
import { messageOf } from '../../lib/message.ts';
import type { ServiceRecord } from '../../model/footprint.ts';
import type { AgentState } from '../../model/state.ts';
import { readJournal } from '../../operations/hooks/inbox/journal.ts';
import type { CommandContext } from '../command.ts';
import { needDaemon } from '../commands/daemon-client.ts';
import { askUp } from '../commands/up-status.ts';
import { configurationPart } from './configuration.ts';
import { daemonFilters, hooksFilter, stateFilter, upFilter } from './filters.ts';
import { journalEntries, journalOptions } from './journal.ts';

/** For each part, ms. */
const deadlineMs = 15_000;

export interface Collected {
  readonly parts: { [name: string]: unknown };
  /** Why a part could not be read. This text is not filtered. */
  readonly missing: { [name: string]: string };
}

const outputOf = async ({ signal }: CommandContext, argv: readonly string[]): Promise<string> => {
  const { code, stdout, stderr } = await systemProcesses().run(argv, {}, { signal, deadlineMs });
  if (code !== 0) throw new Error(`${argv[0]} failed: ${stderr.split('\n')[0]}`);
  return stdout;
};

/** Not decoded: a state that the daemon refuses belongs in a report. */
const storedState = async ({ paths }: CommandContext): Promise<unknown> => {
  const path = join(paths.state, 'state.json');
  const state = parseJson(await readFile(path, 'utf8'));
  if (state === undefined) throw new Error(`${path} is corrupt`);
  return state;
};

const ofServices = (
  ctx: CommandContext,
  pick: (service: ServiceRecord) => readonly string[],
): Promise<readonly string[]> =>
  storedState(ctx)
    .then((state) => Object.values((state as AgentState).services ?? {}).flatMap(pick))
    .catch(() => []);

// Each list has a plain name: journalctl fails if it gets only patterns, and they match nothing.
const agentUnits = ['hostkeel.service', 'hostkeel.*'];
const serviceUnits = async (ctx: CommandContext): Promise<readonly string[]> => [
  'hostkeel-image.service',
  'hostkeel-*',
  ...(await ofServices(ctx, ({ units }) => units)),
];

const journalPart = async (ctx: CommandContext, units: readonly string[], sinceMs: number) => {
  const { root } = ctx.paths;
  const output = await outputOf(ctx, [
    'journalctl',
    ...journalOptions,
    ...(root === '/' ? [] : [`--root=${root}`]),
    `--since=@${Math.max(0, Math.floor((Date.now() - sinceMs) / 1000))}`,
    ...units.map((unit) => `--unit=${unit}`),
  ]);
  return journalEntries(output);
};

/** No command line, environment or status text. */
const unitProperties =
  'Id,LoadState,ActiveState,SubState,Result,NRestarts,ExecMainStatus,StateChangeTimestamp,MemoryCurrent,MemoryMax';

const unitsPart = async (ctx: CommandContext) => {
  if (ctx.paths.root !== '/') return undefined;
  const units = [...agentUnits, ...(await serviceUnits(ctx))];
  const output = await outputOf(ctx, [
    'systemctl',
    'show',
    '--all',
    `--property=${unitProperties}`,
    '--',
    ...units,
  ]);
  return [...new Set(output.trim().split('\n\n'))].map((unit) =>
    Object.fromEntries(unit.split('\n').map((line) => line.split('='))),
  );
};

const spacePart = async (ctx: CommandContext) => {
  const { root, state, runtime } = ctx.paths;
  const directories = await ofServices(ctx, ({ data }) => data.map(({ path }) => join(root, path)));
  return Promise.all(
    [root, state, runtime, ...directories].map((path) =>
      statfs(path).then(
        ({ blocks, bavail, bsize, ffree }) => ({
          path,
          totalBytes: blocks * bsize,
          freeBytes: bavail * bsize,
          freeInodes: ffree,
        }),
        ({ code }: NodeJS.ErrnoException) => ({ path, error: code }),
      ),
    ),
  );
};

const hostPart = async ({ signal }: CommandContext) => ({
  system: /^PRETTY_NAME="?([^"\n]*)/m.exec(await readFile('/etc/os-release', 'utf8').catch(() => ''))?.[1],
  kernel: release(),
  architecture: arch(),
  uptimeSeconds: Math.round(uptime()),
  vitals: await readVitals(signal),
});

export const collect = async (ctx: CommandContext, sinceMs: number): Promise<Collected> => {
  const { parts, missing }: Collected = { parts: {}, missing: {} };
  const add = async (name: string, read: () => Promise<unknown>): Promise<void> => {
    try {
      const part = await withDeadline({ signal: ctx.signal, deadlineMs }, read);
      if (part !== undefined) parts[name] = part;
    } catch (error) {
      missing[name] = messageOf(error);
    }
  };
  // Alone, so that the vitals do not measure the report.
  await add('host', () => hostPart(ctx));
  await Promise.all([
    ...Object.entries(daemonFilters).map(([name, filter]) =>
      add(name, async () => filter(await needDaemon(ctx, 'GET', `/${name}`, { deadlineMs }))),
    ),
    add('up', () => askUp(ctx, true).then((report) => report && upFilter(report))),
    add('configuration', () => configurationPart(ctx.paths.config)),
    add('state', async () => stateFilter(await storedState(ctx))),
    add('hooks', async () => hooksFilter(await readJournal(ctx.paths.journal))),
    add('space', () => spacePart(ctx)),
    add('units', () => unitsPart(ctx)),
    add('journal-agent', () => journalPart(ctx, agentUnits, sinceMs)),
    add('journal-services', async () => journalPart(ctx, await serviceUnits(ctx), sinceMs)),
  ]);
  ctx.signal.throwIfAborted();
  return { parts, missing };
};
