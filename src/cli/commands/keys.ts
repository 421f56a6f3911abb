/** `agent keys status | rotate KEY | resume KEY`: shows which values of the secret the members have applied, and rotates a key. */

import { join } from 'node:path';
import { systemClock } from '../../host/clock/system.ts';
import { messageOf } from '../../lib/message.ts';
import { shellWord } from '../../lib/shell.ts';
import { type Exit, OperatorError } from '../../model/errors.ts';
import { otherOf } from '../../model/key-names.ts';
import { UsageError } from '../../model/usage-error.ts';
import { type KeysReport, keysText } from '../../status/reports/keys.ts';
import {
  type Command,
  type CommandContext,
  emit,
  flag,
  optionFlag,
  optionMs,
  optionText,
  repeated,
  valued,
} from '../command.ts';
import { type KeyKind, kindOf } from '../keys/kinds.ts';
import type { Rotation, RotationPorts } from '../keys/rotation.ts';
import { namesElsewhere } from '../reach.ts';

/** A command that reaches the members as this one did. */
const commandLine = ({ options }: CommandContext, action: string, key: string): string => {
  const access = ['via', 'group', 'host', 'region', 'profile', 'distribute'].flatMap((name) =>
    [options[name] ?? []].flat().flatMap((value) => [`--${name}`, String(value)]),
  );
  return ['agent', 'keys', action, key, ...access].map(shellWord).join(' ');
};

const resultText = (ctx: CommandContext, key: string, { task }: KeyKind, rotation: Rotation): string => {
  const { state, steps, waitingFor, exposed } = rotation;
  const resume = commandLine(ctx, 'resume', key);
  const waits = waitingFor.map((whom) => `  ${whom}`);
  const lines = {
    done: [
      steps.length === 0 ? `no rotation of "${key}" is under way` : `"${key}" is rotated on every member`,
    ],
    paused: [`every member has the new value. Now ${task}.`, `Then: ${resume} --ready`],
    waiting: ['the rotation waits, and can safely stay so:', ...waits, `To go on: ${resume}`],
    blocked: ['nothing was changed:', ...waits, 'agent status says more'],
  }[state];
  const advice =
    exposed === undefined
      ? []
      : [
          `"${exposed}" derives from the old value. If that was weak or has leaked: ${commandLine(ctx, 'rotate', exposed)}`,
        ];
  return [...lines, ...advice].join('\n');
};

const portsOf = async (ctx: CommandContext, key: string, { restarts }: KeyKind, report: KeysReport) => {
  const { askReports, editorOf, runGiven } = await import('../keys/access.ts');
  const say = (line: string): void => void ctx.stderr.write(`${line}\n`);
  const distribute = async (action: string): Promise<void> => {
    const line = optionText(ctx.options, 'distribute');
    if (line !== undefined) await runGiven(ctx, line, `repair that, then: ${commandLine(ctx, action, key)}`);
  };
  const { provider, credentials } = report.secret;
  const isCopiedByHand = provider === 'file' && report.members.length > 1 && !ctx.options['distribute'];
  let said = '';
  const ports: RotationPorts = {
    editor: await editorOf(ctx, report),
    clock: systemClock(),
    members: () =>
      askReports(ctx).then(
        (reports) => reports.flatMap(({ members }) => members),
        (error: unknown) => [{ name: 'the agent', because: messageOf(error) }],
      ),
    wrote: async (step) => {
      const other = `"${otherOf(key)}"`;
      say(
        {
          add: `1/3 added the new value as ${other}`,
          swap: `2/3 swapped "${key}" and ${other}`,
          remove: '3/3 retired the old value',
        }[step],
      );
      if (restarts) say(`    this can take minutes: hosts that run ${restarts} restart it in turn`);
      if (isCopiedByHand) say(`copy ${credentials} to the other members now`);
      said = '';
      await distribute('resume');
    },
    waits: (whom) => {
      const line = `    waiting for ${whom.join('; ')}`;
      if (line !== said) say(line);
      said = line;
    },
  };
  return { ...ports, distribute };
};

/** A file has no conditional write, so one command at a time may edit it. */
const lockFile = async ({ options, paths }: CommandContext) => {
  const remote = ['via', 'group', 'host'].find((name) => options[name] !== undefined);
  if (remote !== undefined)
    throw new UsageError(`the secret is a file: run this on a member, without --${remote}`, 'keys');
  return (await import('../../host/lock/agent.ts')).acquireLock(join(paths.runtime, 'keys.lock'));
};

const exits = { done: 'ok', paused: 'pending', waiting: 'tempfail', blocked: 'tempfail' } as const;

const run = async (ctx: CommandContext): Promise<Exit> => {
  const [action, key] = ctx.args;
  if ((action === 'status') !== (key === undefined))
    throw new UsageError(
      key === undefined ? `${action} needs a key, such as peer` : 'status takes no key',
      'keys',
    );
  const timeoutMs = optionMs(ctx.options, 'timeout', '10m or 2h') ?? 1_800_000;
  const reports = await (await import('../keys/access.ts')).askReports(ctx);
  const report = { ...reports[0], members: reports.flatMap(({ members }) => members) };
  if (report.secret.provider === 'none')
    throw new OperatorError(
      'config',
      'this host has no secret',
      'run this on a host whose configuration has "secrets"',
    );
  if (key === undefined) {
    emit(ctx, report, () => keysText(report));
    return 'ok';
  }
  const kind = kindOf(key, reports);
  using _lock = report.secret.provider === 'file' ? await lockFile(ctx) : undefined;
  try {
    const { rotate } = await import('../keys/rotation.ts');
    const ports = await portsOf(ctx, key, kind, report);
    // The last run may have ended between a write and its distribution.
    if (action === 'resume') await ports.distribute(action);
    const begins = action === 'rotate';
    const ready = optionFlag(ctx.options, 'ready');
    const rotation = await rotate({ key, kind, begins, ready, timeoutMs, signal: ctx.signal }, ports);
    emit(ctx, { schema: 'hostkeel/keys-rotate/1', key, ...rotation }, () =>
      resultText(ctx, key, kind, rotation),
    );
    return exits[rotation.state];
  } catch (error) {
    if (!ctx.signal.aborted) throw error;
    // After the last step, the same command would begin another rotation.
    throw new OperatorError('tempfail', 'interrupted', commandLine(ctx, 'resume', key));
  }
};

export const command: Command = {
  usage: [
    'status [--group NAME]… [--via COMMAND]…',
    'rotate KEY [--ready] [--group NAME]… [--via COMMAND]…',
    'resume KEY [--ready] [--group NAME]… [--via COMMAND]…',
  ],
  about:
    'A rotation adds a new value to the secret, swaps it with the old one, and retires that. Each step\n' +
    'waits until every member has applied the one before. You can interrupt it at any time.\n\n' +
    "Hosts may not write to Secrets Manager: use --group on a machine with an operator's credentials.\n" +
    'agent iam-policy --keys prints the policy for those. Rotate a file as root on one member.\n\n' +
    'Exits 0 when done, 2 when clients need the new value first, 75 when the time has run out.',
  actions: {
    status: 'show which values each member has applied, and weak keys',
    rotate: 'replace a key without an outage',
    resume: 'go on with a rotation; never begins one',
  },
  maxArgs: 2,
  options: [
    repeated('group', 'NAME', 'reach this Auto Scaling group through SSM; name each that shares the secret'),
    repeated('via', 'COMMAND', "reach a member without SSM, such as 'ssh HOST sudo'; one for each group"),
    valued('distribute', 'COMMAND', 'after each step, copies the file to the other members'),
    flag('ready', 'do not pause: clients have the new value, or need none'),
    valued('timeout', 'DURATION', 'how long to wait for the members; default 30m'),
  ],
  reach: ({ args, options }) => {
    if (args[0] !== 'status') return { effect: 'changes', on: 'caller' };
    return {
      effect: 'looks',
      on: namesElsewhere(options) || options['via'] ? 'caller' : 'member',
      safeOptions: [],
    };
  },
  run,
};
