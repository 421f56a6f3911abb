/** `agent config`: this host's configuration, and the cluster's stored one. */

import type { Problem } from '../../config/problem.ts';
import type { SourceFile } from '../../config/source.ts';
import type { Exit } from '../../model/errors.ts';
import { UsageError } from '../../model/usage-error.ts';
import { configInvalid, configValid, configValidText } from '../../status/reports/config.ts';
import {
  configStatusText,
  costText,
  exitOfRollout,
  historyText,
} from '../../status/reports/stored-config.ts';
import { type Command, type CommandContext, emit, flag, optionFlag, valued } from '../command.ts';
import { withYes } from '../reach.ts';

// zod and yaml load only here: help and completion must not wait for them.
const tools = async () => {
  const [load, problem, registry] = await Promise.all([
    import('../../config/load.ts'),
    import('../../config/problem.ts'),
    import('../../services/index.ts'),
  ]);
  return { ...load, ...problem, ...registry };
};

const validate = async (ctx: CommandContext): Promise<Exit> => {
  const { loadConfig, ConfigProblems, profiles, showProblem } = await tools();
  const finding = (p: Problem) => ({
    ...(p.at ?? {}),
    subject: p.subject,
    message: p.message,
    text: showProblem(p),
  });
  try {
    const { config, files, references, rendered, warnings } = await loadConfig(ctx.paths.config, profiles);
    const services = Object.keys(config.services);
    const { hostAdvice } = await import('../../services/host-advice.ts');
    const here = await hostAdvice(config, async () =>
      (await import('../../engine/wiring/adapters.ts')).createAdapters(ctx.paths, ctx.env),
    );
    const report = configValid({
      files,
      services,
      references,
      rendered,
      warnings: [...warnings, ...here].map(finding),
    });
    emit(ctx, report, () => configValidText(report));
    return 'ok';
  } catch (error) {
    if (ctx.format !== 'json' || !(error instanceof ConfigProblems)) throw error;
    emit(ctx, configInvalid(ctx.paths.config, error.problems.map(finding)), () => '');
    return error.exit;
  }
};

const show = async (ctx: CommandContext): Promise<Exit> => {
  const { loadConfig, profiles } = await tools();
  const { shownConfig, shownConfigText } = await import('../../config/show.ts');
  const shown = shownConfig(await loadConfig(ctx.paths.config, profiles), profiles);
  const origin = optionFlag(ctx.options, 'origin');
  const json = {
    schema: 'hostkeel/config-show/1',
    config: shown.config,
    ...(origin ? { origins: shown.origins } : {}),
  };
  emit(ctx, json, () => shownConfigText(shown, origin));
  return 'ok';
};

/** JSON in both formats: it is read by editors. */
const schema = async (ctx: CommandContext): Promise<Exit> => {
  const { profiles } = await import('../../services/index.ts');
  const { configJsonSchema } = await import('../../config/json-schema.ts');
  ctx.stdout.write(`${JSON.stringify(configJsonSchema(profiles), null, 2)}\n`);
  return 'ok';
};

const status = async (ctx: CommandContext): Promise<Exit> => {
  const [{ awaitRollout }, { statusReader }] = await Promise.all([
    import('../config/wait.ts'),
    import('../config/member.ts'),
  ]);
  const report = await (optionFlag(ctx.options, 'wait') ? awaitRollout(ctx) : (await statusReader(ctx))());
  emit(ctx, report, () => configStatusText(report));
  return exitOfRollout[report.state];
};

const history = async (ctx: CommandContext): Promise<Exit> => {
  const report = await (await import('../config/member.ts')).readHistory(ctx);
  emit(ctx, report, () => historyText(report));
  return 'ok';
};

const unpacked = async (argument = ''): Promise<SourceFile> => {
  const { gunzipSync } = await import('node:zlib');
  try {
    const { path, text } = JSON.parse(gunzipSync(Buffer.from(argument, 'base64')).toString());
    return { path: String(path), text: String(text) };
  } catch {
    throw new UsageError(
      'to see what a file would change, run agent config apply FILE without --yes',
      'config',
    );
  }
};

const preview = async (ctx: CommandContext): Promise<Exit> => {
  const report = await (await import('../config/preview.ts')).preview(ctx, await unpacked(ctx.args[1]));
  emit(ctx, report, () => costText(report.cost));
  return 'ok';
};

const actions: { readonly [action: string]: (ctx: CommandContext) => Promise<Exit> } = {
  validate,
  show,
  schema,
  status,
  history,
  preview,
  get: async (ctx) => (await import('../config/apply.ts')).get(ctx),
  apply: async (ctx) => (await import('../config/apply.ts')).apply(ctx),
  rollback: async (ctx) => (await import('../config/apply.ts')).rollback(ctx),
};

/** The actions that take an argument. */
const withArgument = ['get', 'apply', 'rollback', 'preview'];

export const command: Command = {
  usage: [
    'validate',
    'show [--origin]',
    'schema',
    'get [VERSION]',
    'apply FILE [--yes] [--expect VERSION]',
    'rollback [VERSION] [--yes]',
    'status [--wait]',
    'history',
  ],
  about:
    'Values may refer to facts of the host: ${instance.tags.NAME}, ${instance.id}, ${instance.address},\n' +
    '${instance.zone}, ${instance.region}, ${host.hostname} and ${host.memory} (in bytes). Write $${ for\n' +
    'a literal ${.\n\n' +
    '"validate" works offline, with placeholders for those facts. It also renders every file that the\n' +
    'services would write on a sample host, and reports values that cannot be rendered.\n\n' +
    '"apply", "rollback" and "status" exit with 0 when all hosts have the stored version, with 1 when it\n' +
    'has failed, and with 2 while it is pending, also for a maintenance window.',
  actions: {
    validate: 'validate all files, and list every problem with its file, line and column',
    show: 'print the configuration on disk, with defaults',
    schema: 'print the JSON Schema of the configuration',
    get: "print the cluster's stored configuration as it was written",
    apply: 'show the difference and its cost; with --yes store FILE, and follow it to all hosts',
    rollback: 'the same with an earlier version; default the last that worked',
    status: 'show which stored version each host has, and what it waits for',
    history: 'list the stored versions: who, when, which keys, and whether they worked',
    preview: 'used by apply, to ask a member for the cost',
  },
  maxArgs: 2,
  options: [
    flag('origin', 'with show: add the file and line that set each value'),
    flag('yes', 'store it; otherwise nothing is changed'),
    valued('expect', 'VERSION', 'store it only if this is still the newest version'),
    valued('store', 'ADDRESS', 'ask no member, as before the first host: ssm:/NAME or s3://BUCKET/KEY'),
    flag('wait', 'with status: follow the rollout to its end'),
    valued('timeout', 'DURATION', 'how long to follow it; default until 15m pass without news'),
  ],
  reach: ({ args: [action], options }) => {
    if (action === 'apply' || action === 'rollback')
      return { on: 'caller', effect: withYes(options, 'works') };
    if (action === 'get') return { on: 'caller', effect: 'looks' };
    if (action === 'schema') return { effect: 'looks' };
    if (action === 'status' || action === 'history')
      return { on: 'member', effect: 'looks', safeOptions: ['wait', 'timeout', 'expect'] };
    // Only for root: files may hold passwords, and a preview runs the checks of the text that it is given.
    return { on: action === 'preview' ? 'member' : 'host', effect: 'works' };
  },
  run: async (ctx) => {
    const [word = '', extra] = ctx.args;
    if (extra !== undefined && !withArgument.includes(word))
      throw new UsageError(`unexpected argument "${extra}"; name a file with --config`, 'config');
    const action = actions[word];
    return action === undefined ? 'usage' : action(ctx);
  },
};
