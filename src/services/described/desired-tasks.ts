/** The wants of one-time tasks. A file named after the task and the hash of its content says that it is done. Pure. */

import { sha256 } from '../../lib/sha256.ts';
import type { Facts } from '../../model/facts.ts';
import { commandRule } from '../../model/instance-metadata.ts';
import type { Json } from '../../model/json.ts';
import { unitNameOf } from '../../model/program.ts';
import { lastKnown } from '../../model/reading.ts';
import { reloadAgent } from '../../model/remedies.ts';
import { describeText, splitLogin } from '../../model/secret.ts';
import type { StepKinds } from '../../model/step.ts';
import type { FileWant, Want } from '../../model/want.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import { textFile } from '../common/desired-files.ts';
import { ownerOf } from '../common/places.ts';
import { waitFor } from '../common/wants.ts';
import { sqlScript } from './desired-sql.ts';
import type { TaskContent, TasksSeen } from './observed.ts';
import type { Task } from './options.ts';
import { type Environment, environmentOf, foldersOf, type Input, runsAs, withSecrets } from './places.ts';

/**
 * The folder that records finished tasks. It is with the data, so that tasks run again on an empty disk, and not on a disk
 * that moved to another host.
 */
export const doneFolder = (input: Input): string => `${foldersOf(input).data}/.hostkeel-tasks`;

/**
 * The task inherits the lock, and the script writes the record. So a task that outlives the agent is neither run beside itself
 * nor a second time.
 */
const runner = `# Usage: RECORD COMMAND... Runs the command under a lock, unless the record exists.
record=$1
shift
mkdir -p "\${record%/*}" && exec 9>>"\${record%/*}/lock" && flock 9 || exit
[ ! -e "$record" ] || exit 0
command -v "$1" >/dev/null || { echo "$1 is not installed, or not in the PATH" >&2; exit 127; }
if [ -z "$HOSTKEEL_DATABASE" ]; then
  env -- "$@" || exit
else
  # After a failure, only the database knows whether it still fits the earlier files.
  rm -f "\${record%.*}".???????????????? && sync "\${record%/*}" || exit
  # Messages name the original of a copied file.
  original='s|^psql:.*/[.]hostkeel-tasks/up/|psql:/|'
  { code=$({ { "$@" "--dbname=$HOSTKEEL_DATABASE" 2>&1 >&3; echo $? >&4; } | sed -u "$original" >&2; } 4>&1); } 3>&1
  [ "$code" = 0 ] || exit "\${code:-1}"
fi
: >"$record" || exit
for old in "\${record%.*}".????????????????; do [ "$old" = "$record" ] || rm -f "$old"; done
sync "$record" "\${record%/*}"
`;

export const runnerFile = (input: Input): FileWant => ({
  ...textFile(`${foldersOf(input).settings}/.run-task`, runner, 'it runs each task once'),
  ...ownerOf('root', input.config),
  lasting: true,
});

/** The `dataId` of each dependency that holds data. */
const identitiesOf = (
  { service, config }: Input,
  { published }: Facts,
): readonly (readonly [string, Json])[] =>
  (config.services[service]?.dependsOn ?? []).flatMap((name) => {
    const identity = serviceReport.own({ published }, name).dataId;
    return identity === undefined ? [] : [[name, identity] as const];
  });

type Run = Pick<StepKinds['command.run'], 'argv' | 'input' | 'remedy'> & {
  readonly environment: Environment;
};

const reloadOf = ({ config }: Input): string =>
  config.foreground === undefined
    ? `run agent once, or ${reloadAgent}`
    : 'start agent up again, or send it SIGHUP';

/** With the URL, these say where the files are applied. */
const targetVariables = /^PG(OPTIONS|HOST|PORT|DATABASE|USER|SERVICE)$/;

const targetOf = (environment: Environment): readonly string[] => [
  splitLogin(environment['DATABASE_URL'] ?? []).url,
  ...Object.entries(environment).flatMap(([name, value]) =>
    targetVariables.test(name) ? [`${name}=${describeText(value)}`] : [],
  ),
];

const psql = (
  input: Input,
  task: Task,
  { files, unfit }: Extract<TaskContent, { readonly kind: 'sql' }>,
  environment: Environment,
): Run | undefined => {
  if (environment['DATABASE_URL'] === undefined) return undefined;
  const { url, password } = splitLogin(environment['DATABASE_URL']);
  if (url === '') return undefined;
  return {
    argv: ['psql', '--no-psqlrc', '--quiet', '--no-password', '--output=/dev/null', '--file=-'],
    input: [
      sqlScript({
        service: input.service,
        task: task.name,
        files,
        unfit: unfit && { ...unfit, remedy: `${unfit.remedy}; then ${reloadOf(input)}` },
        hasBaseline: task.baseline !== undefined,
        scratch: `${doneFolder(input)}/up`,
        reload: reloadOf(input),
      }),
    ],
    remedy: `correct the cause; after a change to the files, ${reloadOf(input)}`,
    environment: {
      PGCLIENTENCODING: ['UTF8'],
      PGCONNECT_TIMEOUT: ['10'],
      ...environment,
      HOSTKEEL_DATABASE: [url],
      ...(password === undefined ? {} : { PGPASSWORD: [password] }),
    },
  };
};

const cannot = (task: Task, because: string, remedy: string): Want => ({
  kind: 'refuse',
  exit: 'config',
  because: `task ${task.name}: ${because}`,
  remedy,
});

const wantsOf = (
  input: Input,
  facts: Facts,
  task: Task,
  seen: TaskContent,
  done: readonly string[],
): readonly Want[] => {
  if (seen.kind === 'refused') return [cannot(task, seen.because, `${seen.remedy}; then ${reloadOf(input)}`)];
  const secrets = lastKnown(facts.secrets)?.value;
  const environment = { ...environmentOf(input, secrets), ...withSecrets(task.environment ?? {}, secrets) };
  const run =
    seen.kind === 'sql' ? psql(input, task, seen, environment) : { argv: task.command ?? [], environment };
  if (run === undefined)
    return [
      cannot(
        task,
        'it needs a DATABASE_URL that begins with postgresql://',
        'add the database to depends_on, or set DATABASE_URL in environment; for MySQL or MariaDB, run your migration tool as a command task',
      ),
    ];
  // A server that has started again may have been restored to an earlier moment. Only SQL tasks can ask it what it has.
  const starts = identitiesOf(input, facts).map(([name]) => facts.state.loaded[unitNameOf(name)]?.invocation);
  const database = task.sql === undefined ? [] : [...targetOf(environment), ...starts];
  // Secrets count by their names, so a new password runs nothing again.
  const content = [
    task.command ?? [],
    Object.entries(task.environment ?? {}).sort(),
    seen.files.map(({ name, sha256 }) => [name, sha256]),
    identitiesOf(input, facts).map(([, identity]) => identity),
    database,
    ...(seen.kind === 'sql' && seen.unfit ? ['flat'] : []),
  ];
  // The service's folders count by their kind, so a new name for the service runs nothing again.
  const { data, settings } = foldersOf(input);
  const text = JSON.stringify(content)
    .replaceAll(data, '${service.data}')
    .replaceAll(settings, '${service.settings}');
  const hash = sha256(text).slice(0, 16);
  const record = `${task.name}.${hash}`;
  if (done.includes(record)) return [];
  const step = {
    id: `${input.service}/command.run/${task.name}`,
    kind: 'command.run',
    task: task.name,
    because: `task ${task.name} has not run with this content`,
    ...run,
    ...runsAs(input),
    ...commandRule(input.config.services[input.service]?.instanceMetadata),
    argv: ['/bin/sh', runnerFile(input).path, `${doneFolder(input)}/${record}`, ...run.argv],
    shown: task.sql === undefined ? run.argv.join(' ') : `psql with ${task.sql}`,
    timeoutMs: task.timeout,
  } as const;
  return [{ kind: 'do', step }];
};

/** Empty when all tasks are done. */
export const taskWants = (input: Input, facts: Facts, { done, files }: TasksSeen): readonly Want[] => {
  const unseen = identitiesOf(input, facts).flatMap(([name, identity]) => (identity === null ? [name] : []));
  if (input.options.tasks.length > 0 && unseen.length > 0)
    return [
      waitFor(
        'local',
        'it is known which tasks are done',
        unseen,
        `the data of ${unseen.join(', ')} could not be read`,
      ),
    ];
  return input.options.tasks.flatMap((task, at) => {
    const own = files[at];
    if (done.kind === 'unknown') return [cannot(task, done.because, `check ${doneFolder(input)}`)];
    if (own !== undefined && own.kind !== 'unknown')
      return wantsOf(input, facts, task, own.value, done.value);
    const remedy = 'correct its files; under systemd the agent sees nothing in /home, /root and /tmp';
    return [cannot(task, own?.because ?? 'its files were not read', remedy)];
  });
};
