/** Records a command that changes state for `agent events`: who asked, for what, and how it ended. */

import { existsSync } from 'node:fs';
import { userInfo } from 'node:os';
import { eventPlaces, spoolEvent } from '../host/events/spool.ts';
import { codeOf } from '../host/files/errors.ts';
import { textOrEmpty } from '../host/files/text.ts';
import { attempt } from '../lib/attempt.ts';
import { messageOf } from '../lib/message.ts';
import { shellWord } from '../lib/shell.ts';
import { type Exit, exitCodes, WrongHost } from '../model/errors.ts';
import type { ClusterEvent } from '../model/event.ts';
import type { Command, CommandContext, OptionSpec } from './command.ts';
import { socketOf } from './commands/daemon-client.ts';
import { describeFailure } from './failure.ts';

/** The kernel keeps who logged in, also through `su -`. Undefined for a process that no login has started. */
const loginUser = (): string | undefined => {
  const uid = textOrEmpty('/proc/self/loginuid');
  if (uid === '' || uid === '4294967295' || Number(uid) === process.getuid?.()) return undefined;
  const accounts = textOrEmpty('/etc/passwd').split('\n');
  return accounts.map((line) => line.split(':')).find((fields) => fields[2] === uid)?.[0] ?? `uid ${uid}`;
};

const ownUser = (): string => attempt(() => userInfo().username) ?? `uid ${process.getuid?.()}`;

/** Who asked. It is the caller's own word, since root can set any variable. */
export const callerOf = ({ env }: Pick<CommandContext, 'env'>): string =>
  env['HOSTKEEL_CALLER'] || env['SUDO_USER'] || loginUser() || ownUser();

/** The agent's own timers and steps. Some run every minute, and their failures are alerts. */
export const isRoutine = ({ env }: CommandContext): boolean =>
  !env['HOSTKEEL_CALLER'] && /\/hostkeel([-.][^/\n]+)?\.service$/m.test(textOrEmpty('/proc/self/cgroup'));

/** The placeholders of the options whose values are recorded. Any other may be SQL, a shell command or a password. */
const shownValues = new Set('DIR DURATION END FILE HOST ID NAME STAGE TEXT VERSION'.split(' '));
const hidden = '…';

const optionWords = ({ name, value = '', choices }: OptionSpec, { options }: CommandContext) =>
  [options[name] ?? []].flat().map((given) => {
    if (typeof given !== 'string') return `--${name}`;
    const isShown = choices !== undefined || (shownValues.has(value) && !/:\/\/\S*[@?]/.test(given));
    return `--${name} ${isShown ? shellWord(given) : hidden}`;
  });

/** Actions, names such as `orders@shop`, and paths. Whatever follows another word is meant for another program. */
export const argumentWords = (args: readonly string[], most = args.length): readonly string[] => {
  const end = args.findIndex((word, at) => at >= most || !/^[\w./][\w./-]*(@[\w.-]+)?$/.test(word));
  return end === -1 ? args : [...args.slice(0, end), hidden];
};

const commandLine = (ctx: CommandContext, verb: string, { options, actions }: Command): string =>
  [
    `agent ${verb}`,
    ...argumentWords(ctx.args, actions === undefined ? 1 : 2),
    ...options.flatMap((spec) => optionWords(spec, ctx)),
  ].join(' ');

export const commandEvent = (ctx: CommandContext, summary: string): ClusterEvent => ({
  id: crypto.randomUUID(),
  at: Date.now(),
  kind: 'command',
  summary,
  by: callerOf(ctx),
  outcome: 'running',
});

/** A number is another program's exit code, whose meaning is not known. */
export const withExit = (event: ClusterEvent, exit: Exit | number): ClusterEvent => ({
  ...event,
  endedAt: Date.now(),
  outcome: typeof exit === 'string' ? exit : exit === 0 ? 'ok' : 'failed',
  exitCode: typeof exit === 'string' ? exitCodes[exit].code : exit,
});

/** Never throws: a command has to work when nothing else does. */
export const leaveEvent = ({ paths, stderr }: CommandContext, event: ClusterEvent): void => {
  const { spool, lastingSpool } = eventPlaces(paths);
  try {
    spoolEvent(existsSync(socketOf(paths)) ? spool : lastingSpool, event);
  } catch (error) {
    // Who may not write there may change nothing on this host either.
    if (event.endedAt !== undefined && codeOf(error) !== 'EACCES')
      stderr.write(`agent: this command could not be recorded for agent events: ${messageOf(error)}\n`);
  }
};

/** Ends as `run` does. */
export const recorded = async (
  ctx: CommandContext,
  verb: string,
  command: Command,
  run: () => Promise<Exit | number>,
): Promise<Exit | number> => {
  if (isRoutine(ctx)) return run();
  const event = commandEvent(ctx, commandLine(ctx, verb, command));
  leaveEvent(ctx, event);
  try {
    const exit = await run();
    leaveEvent(ctx, withExit(event, exit));
    return exit;
  } catch (error) {
    const ended = withExit(event, describeFailure(error, ctx.signal).exit);
    leaveEvent(ctx, error instanceof WrongHost ? { ...ended, outcome: 'elsewhere' } : ended);
    throw error;
  }
};
