/** The configuration options of a described service. */
import * as z from 'zod';
import { envFileSchema } from '../../config/env-files.ts';
import { duration, name, parsed, size } from '../../config/values.ts';
import { defaultRestart, type Restart } from '../../model/program.ts';
import { packageList } from '../common/packages.ts';
import { checkSchema } from './checks/index.ts';
import { mistakesOf } from './mistakes.ts';
import { account, command, cpus, environment, folder, mode, path, policy, scalar, word } from './values.ts';

const permissions = {
  mode: mode
    .optional()
    .describe(
      'octal permissions; when absent, 0750 for a directory, 0644 for a file, and 0600 for a file with a secret (0640 with group)',
    ),
  owner: account
    .optional()
    .describe("the owning user; when absent, root for a world-readable file, otherwise the service's user"),
  group: account.optional().describe("the owning group; the owner's primary group when absent"),
};

const file = z
  .union([
    scalar,
    z.strictObject({
      content: scalar.optional().describe('the text of the file, as a template'),
      source: z
        .string()
        .optional()
        .describe('the path of a template file to use as content, relative to the configuration'),
      ...permissions,
    }),
  ])
  .transform((given) => (typeof given === 'string' ? { content: given } : given));

const fileName = z
  .string()
  .regex(
    /^(?!.*(^|\/)\.\.?(\/|$))(\/|\$\{service\.(data|settings)\}\/)?[^/\0\n$]+(\/[^/\0\n$]+)*$/,
    'expected a name such as app.conf, an absolute path, or ${service.data}/NAME; without "." or ".." as a part',
  );

const directory = z
  .union([
    folder,
    z.strictObject({
      path: folder.describe("the directory's absolute path, or a path below ${service.data}"),
      ...permissions,
    }),
  ])
  .transform((given) => (typeof given === 'string' ? { path: given } : given));

const restart = z
  .union([
    policy,
    z.strictObject({
      policy: policy
        .prefault('always')
        .describe('when the command is restarted after it exits: always, on_failure or never'),
      backoff: duration().optional().describe('the delay before the first restart; 500ms when absent'),
      max_backoff: duration().optional().describe('the longest delay between restarts; 10s when absent'),
    }),
  ])
  .transform((given): Restart => {
    if (typeof given === 'string') return { ...defaultRestart, policy: given };
    const { backoffMs: first, maxBackoffMs: longest } = defaultRestart;
    const backoffMs = given.backoff ?? Math.min(first, given.max_backoff ?? first);
    return {
      policy: given.policy,
      backoffMs,
      maxBackoffMs: given.max_backoff ?? Math.max(longest, backoffMs),
    };
  });

const unit = parsed(
  'text',
  { wanted: 'a unit such as redis-server.service', example: 'a.service' },
  (value) => {
    const text = String(value);
    if (!/^\w[\w:.@-]*$/.test(text) || /\.(socket|timer|mount|path|target)$/.test(text)) return undefined;
    return text.endsWith('.service') ? text : `${text}.service`;
  },
);

const task = z.strictObject({
  name: name('a name').describe('the name of the task, unique within the service'),
  command: command.optional().describe('the command that the task runs; a task has either command or sql'),
  sql: path
    .optional()
    .describe('a SQL file, or a folder of migrations, to apply to the PostgreSQL database at DATABASE_URL'),
  repeatable: z.boolean().optional().describe('for sql: apply a file again when it changes'),
  baseline: scalar
    .optional()
    .describe('for sql: the last file that another tool has already applied to the database, or none'),
  ignore: z
    .array(scalar)
    .optional()
    .describe('for sql: files and subfolders to skip because they are not migrations'),
  apply_whole: z
    .array(scalar)
    .optional()
    .describe('for sql: files to apply although they seem to contain an undo part'),
  inputs: z
    .array(path)
    .optional()
    .describe('for command: files or folders whose change makes the task run again'),
  environment: environment
    .optional()
    .describe("environment variables for the task, in addition to the service's"),
  timeout: duration(1_000).prefault('10m').describe('how long the task may run'),
});

const shape = z.strictObject({
  packages: packageList
    .default([])
    .describe(
      'packages to install; a nested list names alternatives, of which the first available is installed',
    ),
  user: account
    .optional()
    .describe('the user that runs the command and the tasks, created if missing; root when absent'),
  directories: z
    .array(directory)
    .default([])
    .describe('directories to create, each as a path or as { path, mode, owner, group }'),
  vars: z
    .record(z.string().regex(/^[\w-]+$/, 'expected a name of letters, digits, "_" and "-"'), scalar)
    .default({})
    .describe('values that templates and options can use as ${vars.NAME}'),
  files: z
    .record(fileName, file)
    .default({})
    .describe('files to render from templates, by path; a relative path is below ${service.settings}'),
  command: command.optional().describe('the long-running program of the service; it is run without a shell'),
  args: z.array(word).optional().describe('arguments to append to command'),
  before_start: z
    .array(command)
    .optional()
    .describe('commands that run before each start of command, also after a crash'),
  unit: unit
    .optional()
    .describe("an existing systemd unit, such as a package's, to manage in place of command"),
  replaces: z
    .array(unit)
    .default([])
    .describe("systemd units to stop and disable before the service starts, such as a package's own"),
  environment: environment
    .default({})
    .describe('environment variables for the service, its tasks and its command checks'),
  env_file: envFileSchema
    .optional()
    .describe(
      'files of NAME=VALUE lines to add to the environment; their values count as secrets, and environment overrides them',
    ),
  stdin_open: z
    .boolean()
    .optional()
    .describe('under agent up, give the program an open, empty pipe as standard input in place of /dev/null'),
  sandbox: z
    .boolean()
    .optional()
    .describe(
      "let the command write only to the service's data and directories, without capabilities, homes and devices; agent up does not enforce it",
    ),
  limits: z
    .strictObject({
      memory: size(4 * 1024 ** 2)
        .optional()
        .describe('the memory limit, such as 512MiB; the service is killed above it'),
      cpus: cpus.optional().describe('the CPU limit in processors, such as 0.5, 50% or 500m'),
    })
    .optional()
    .describe(
      'resource limits for all processes of the command or unit together; agent up does not enforce them',
    ),
  directory: path
    .optional()
    .describe('the working directory of the command, the tasks and the command checks'),
  restart: restart
    .optional()
    .describe(
      'the restart policy of the command (always, on_failure or never), alone or with delays; always when absent',
    ),
  essential: z
    .boolean()
    .optional()
    .describe('under agent up, exit when this program exits, with its exit code'),
  stop: z
    .strictObject({
      signal: z
        .enum(['SIGTERM', 'SIGINT', 'SIGQUIT'])
        .optional()
        .describe('the signal that stops the command; SIGTERM when absent'),
      timeout: duration()
        .optional()
        .describe(
          'how long the command may take to stop before it is killed; when absent, 90s under systemd and 5s under agent up',
        ),
    })
    .optional()
    .describe('how the command is stopped'),
  ports: z
    .array(z.int().min(1).max(65_535))
    .default([])
    .describe('ports that the service listens on, besides the ports of its checks'),
  wait_for: z
    .array(checkSchema)
    .default([])
    .describe('checks of other systems that must pass before the service starts'),
  tasks: z.array(task).default([]).describe('one-time tasks, run in order before the service starts'),
  checks: z.array(checkSchema).default([]).describe('health checks of the service'),
});

export const optionsSchema = shape.superRefine((options, ctx) => {
  for (const [path, message] of mistakesOf(options))
    ctx.addIssue({ code: 'custom', path: [...path], message });
});

export type Options = z.output<typeof shape>;
export type Task = Options['tasks'][number];
