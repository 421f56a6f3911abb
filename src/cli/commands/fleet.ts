/** `agent fleet ACTION`: what an operator does to many hosts, through EC2 and SSM. Each action's code loads when it is used. */

import { safe } from '../../fleet/text.ts';
import { type Exit, OperatorError } from '../../model/errors.ts';
import { UsageError } from '../../model/usage-error.ts';
import { type Command, type CommandContext, flag, type OptionSpec, repeated, valued } from '../command.ts';

interface Action {
  readonly summary: string;
  readonly usage: string;
  /** Besides --profile and --region. */
  readonly options: string;
  readonly takesArguments?: true;
  readonly load: () => Promise<(ctx: CommandContext) => Promise<Exit>>;
}

const actions: { readonly [verb: string]: Action } = {
  images: {
    summary: 'list the newest machine images with a name, or near misses if there is none',
    usage: "[--name 'pulsar-base-*'] [--owner self] [--arch ARCH] [--tag KEY=VALUE]… [--require]",
    options: 'name owner arch tag require',
    load: async () => (await import('./fleet/images.ts')).run,
  },
  wait: {
    summary: 'wait until every host has reached a level of readiness',
    usage: '[--select HOSTS]… [--for LEVEL] [--expect zookeeper=3,…] [--timeout 10m]',
    options: 'select for expect unit timeout interval delivery-timeout',
    load: async () => (await import('./fleet/wait.ts')).run,
  },
  status: {
    summary: 'show the status of every cluster, and how its hosts differ',
    usage: '[--select HOSTS]… [--watch]',
    options: 'select watch interval delivery-timeout',
    load: async () => (await import('./fleet/status.ts')).run,
  },
  run: {
    summary: 'run a program on hosts, as root',
    usage: '--select HOSTS… [--batch 10%] [--stop-after 1] [--timeout 10m] [--shell] [--into DIR] -- ARGV…',
    options: 'select batch stop-after timeout shell into bucket delivery-timeout',
    takesArguments: true,
    load: async () => (await import('./fleet/run.ts')).run,
  },
  push: {
    summary: 'copy files to hosts',
    usage: '[--mode 640] [--owner USER:GROUP] [--bucket NAME] FILE… HOSTS:/path',
    options: 'mode owner bucket delivery-timeout',
    takesArguments: true,
    load: async () => (await import('./fleet/files.ts')).push,
  },
  pull: {
    summary: 'copy files from hosts into DIR/HOST/',
    usage: '[--bucket NAME] HOSTS:/path… DIR',
    options: 'bucket delivery-timeout',
    takesArguments: true,
    load: async () => (await import('./fleet/files.ts')).pull,
  },
  test: {
    summary: 'push a workload, run it, collect its results, clean up',
    usage: '[--select HOSTS]… [--into DIR] [--bucket NAME] RUN.yaml',
    options: 'select into bucket delivery-timeout',
    takesArguments: true,
    load: async () => (await import('./fleet/test.ts')).run,
  },
  rolling: {
    summary: 'restart a service or run a program host by host, as long as all stay healthy',
    usage: '--select HOSTS… [--batch 1] [--timeout 10m] [--resume | --anew] -- restart SERVICE | run ARGV…',
    options:
      'select batch timeout interval unit shell into resume anew no-switchover bucket delivery-timeout',
    takesArguments: true,
    load: async () => (await import('./fleet/rolling.ts')).run,
  },
  image: {
    summary: 'give the hosts of a group a new image one at a time, and keep their data',
    usage: '--group NAME [--to IMAGE] [--dry-run] [--timeout 10m] [--discard SERVICE]… [--downtime]',
    options: 'group to dry-run timeout interval discard downtime despite new-configuration delivery-timeout',
    load: async () => (await import('./fleet/image.ts')).run,
  },
};

const options: readonly OptionSpec[] = [
  valued('profile', 'PROFILE', 'the AWS CLI profile; default AWS_PROFILE'),
  valued('region', 'REGION', "the AWS region; default AWS_REGION, else the profile's"),
  repeated('select', 'HOSTS', 'the hosts: TAG=VALUE, asg=NAME, names, ids, addresses, or all'),
  valued('name', 'PATTERN', 'with images: the image name, which may contain * and ?'),
  repeated('owner', 'OWNER', 'with images: self or an account; with push: USER or USER:GROUP'),
  valued('arch', 'ARCH', 'with images: x86_64 or arm64'),
  repeated('tag', 'KEY=VALUE', 'with images: a tag that the image must have'),
  flag('require', 'with images: also fail if the newest is deprecated, or a newer one is pending or failed'),
  valued('for', 'LEVEL', 'with wait: the level to wait for; default healthy', {
    choices: ['running', 'online', 'active', 'healthy', 'converged'],
  }),
  repeated('expect', 'COMPONENT=N', 'with wait: the minimum number of hosts of a component'),
  repeated('unit', 'COMPONENT=UNIT', 'the systemd unit of a component, on hosts without an agent'),
  valued('timeout', 'TIME', 'the time limit for the wait, or for the program on each host; default 10m'),
  valued('delivery-timeout', 'TIME', 'the time limit for a command to reach its host; default 1m'),
  valued('interval', 'TIME', 'the time between polls; during a wait it grows up to sixfold'),
  flag('watch', 'with status: refresh until interrupted'),
  valued('batch', 'N', 'the number of hosts at a time, or a share such as 10%'),
  valued('stop-after', 'N', 'with run: start no further batch once N hosts have failed'),
  flag('shell', 'join the arguments and run them with sh'),
  valued('into', 'DIR', 'save the raw output and results in DIR/HOST/'),
  valued('mode', 'MODE', 'with push: the file mode; default that of the remote file, else of the local one'),
  valued('bucket', 'NAME', 'the S3 bucket for transfers from 256 KiB; default HOSTKEEL_FLEET_BUCKET'),
  flag('resume', 'with rolling: continue an unfinished roll'),
  flag('anew', 'with rolling: discard an unfinished roll, and start again on all hosts'),
  flag('no-switchover', "with rolling: do not switch over before the primary's turn"),
  valued('group', 'NAME', 'with image: the Auto Scaling group; default HOSTKEEL_GROUP'),
  valued('to', 'IMAGE', "with image: the id of the new image; default that of the group's launch template"),
  flag('dry-run', 'with image: check the image and every host, and change nothing'),
  repeated(
    'discard',
    'SERVICE',
    'with image: give up the data that this described service has on root volumes',
  ),
  repeated('despite', 'CHECK', 'with image: go on although this check is degraded, such as mysql/tables'),
  flag('downtime', 'with image: also reboot a host that clients cannot do without'),
  flag(
    'new-configuration',
    'with image: give up edits on the hosts, and accept that they return with another configuration',
  ),
];

/** A full or read-only disk on the operator's machine is no bug. */
const explained = (error: unknown): never => {
  const { syscall, message } = (error ?? {}) as NodeJS.ErrnoException;
  if (syscall === undefined) throw error;
  throw new OperatorError(
    'unavailable',
    safe(`on this machine: ${message}`),
    'fix that, and run the command again',
  );
};

export const command: Command = {
  usage: Object.entries(actions).map(([verb, { usage }]) => `${verb} ${usage}`),
  about:
    'Runs on a laptop or in a pipeline, with the credentials of the AWS CLI. Hosts need the SSM agent, and no SSH.\n' +
    'agent iam-policy --fleet prints the policy, and agent doctor --fleet tests it.',
  actions: Object.fromEntries(Object.entries(actions).map(([verb, { summary }]) => [verb, summary])),
  options,
  maxArgs: Number.POSITIVE_INFINITY,
  programAfter: [['run'], ['rolling', 'run']],
  run: async (ctx) => {
    const [verb = '', extra] = ctx.args;
    const action = actions[verb];
    if (action === undefined) throw new UsageError(`fleet: unknown "${verb}"`, 'fleet');
    const known = ['profile', 'region', ...action.options.split(' ')];
    const stray = options.find(({ name }) => ctx.options[name] !== undefined && !known.includes(name));
    if (stray !== undefined) throw new UsageError(`fleet ${verb} has no option --${stray.name}`, 'fleet');
    if (extra !== undefined && !action.takesArguments)
      throw new UsageError(`fleet ${verb}: unexpected argument "${safe(extra)}"`, 'fleet');
    return (await action.load())(ctx).catch(explained);
  },
};
