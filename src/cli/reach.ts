/** The options that send a command to another machine, and what a caller from there may run. Pure. */
import { OperatorError } from '../model/errors.ts';
import type { Access } from '../model/job.ts';
import {
  type Call,
  type Command,
  type OptionSpec,
  type Options,
  optionFlag,
  type Reach,
  valued,
} from './command.ts';

export const remoteOptions: readonly OptionSpec[] = [
  valued('group', 'NAME', 'reach the hosts of this Auto Scaling group through SSM; default HOSTKEEL_GROUP'),
  valued('host', 'HOST', 'run on this member: a name, address, instance id, primary or replica'),
  valued('region', 'REGION', "with --group: the AWS region; default AWS_REGION, else the profile's"),
  valued('profile', 'PROFILE', 'with --group: the AWS CLI profile'),
];

/** A command's own options, and those of the transport if it has a reach. */
export const optionsOf = ({ options, reach }: Command): readonly OptionSpec[] => [
  ...options,
  ...remoteOptions.filter(({ name }) => reach !== undefined && !options.some((own) => own.name === name)),
];

export const isRemoteOption = (name: string): boolean => remoteOptions.some((one) => one.name === name);

export const namesElsewhere = (options: Options): boolean =>
  options['group'] !== undefined || options['host'] !== undefined;

/** They name files of the machine on which they are typed. */
export const localOptions = ['config', 'root', 'home'];

/** Whether HOSTKEEL_GROUP stands for `--group` in this call: it can be carried, and names no other way. */
export const takesDefaultGroup = (command: Command, call: Call): boolean =>
  [...localOptions, 'group', 'via', 'store'].every((name) => call.options[name] === undefined) &&
  command.reach?.(call).on !== undefined;

/** The effect of a command that shows a plan unless it has `--yes`. */
export const withYes = (options: Options, plan: Reach['effect']): Reach['effect'] =>
  optionFlag(options, 'yes') && !optionFlag(options, 'dry-run') ? 'changes' : plan;

/** The call as its host gets it. No value can be taken for an option. */
export const argvOf = (verb: string, { args, options }: Call): readonly string[] => [
  verb,
  ...Object.keys(options)
    .filter((name) => !isRemoteOption(name))
    .sort()
    .flatMap((name) =>
      [options[name] ?? []].flat().map((value) => (value === true ? `--${name}` : `--${name}=${value}`)),
    ),
  '--',
  ...args,
];

const rootRemedy = 'run it on that host, or with --group and the policy of agent iam-policy --fleet';

/** Why a host does not run this call for another machine. */
export const objectionTo = (
  verb: string,
  given: readonly string[],
  reach: Reach | undefined,
  { access, looks }: { readonly access: Access; readonly looks: boolean },
): OperatorError | undefined => {
  const isLocal = given.some((name) => localOptions.includes(name) || isRemoteOption(name));
  if (reach?.on === undefined || reach.on === 'caller' || isLocal)
    return new OperatorError(
      'usage',
      `this form of agent ${verb} is not run for another machine`,
      'run it on the host',
    );
  if (looks && reach.effect !== 'looks')
    return new OperatorError('noperm', `this form of agent ${verb} does more than look`, rootRemedy);
  if (access === 'root') return undefined;
  const who = access === 'peer' ? 'another member' : 'the look-only policy';
  const { safeOptions } = reach;
  if (safeOptions === undefined)
    return new OperatorError('noperm', `${who} may not run this form of agent ${verb}`, rootRemedy);
  const unsafe = given.find((name) => !['format', 'log-level', ...safeOptions].includes(name));
  return unsafe === undefined
    ? undefined
    : new OperatorError('noperm', `${who} may not run agent ${verb} with --${unsafe}`, rootRemedy);
};
