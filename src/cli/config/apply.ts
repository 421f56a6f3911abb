/** `agent config get`, `apply` and `rollback`. The store is written with the caller's rights; members only validate and report. */
import { gzipSync } from 'node:zlib';
import { changedKeys, configurationDiff } from '../../config/diff.ts';
import { parseConfigDocument } from '../../config/document.ts';
import { loadDocuments, sourceOfVersion } from '../../config/load.ts';
import { valueAt } from '../../config/path.ts';
import { diskSource, readOne, type SourceFile } from '../../config/source.ts';
import { shellWord } from '../../lib/shell.ts';
import { type Exit, hasFault, OperatorError } from '../../model/errors.ts';
import type { ConfigVersion } from '../../model/stored-config.ts';
import { UsageError } from '../../model/usage-error.ts';
import { createConfigStore } from '../../providers/config-store/index.ts';
import type { ConfigStore } from '../../providers/config-store/port.ts';
import { profiles } from '../../services/index.ts';
import {
  type ConfigHistory,
  type ConfigPreview,
  type ConfigStatus,
  configStatusText,
  costText,
  exitOfRollout,
} from '../../status/reports/stored-config.ts';
import { type CommandContext, emit, optionFlag, optionMs, optionText } from '../command.ts';
import { callerOf } from '../record.ts';
import { askReport, callersAws, followRollout } from './caller.ts';

interface Destination {
  readonly address: string;
  readonly store: ConfigStore;
  readonly caller: string;
  readonly newest: ConfigVersion | undefined;
  /** Absent with `--store`. */
  readonly status: ConfigStatus | undefined;
}

const settingOf = (file: SourceFile, key: string): unknown =>
  valueAt(parseConfigDocument(file).value, ['configuration', key]);

const cameBetween = (address: string): OperatorError =>
  new OperatorError(
    'refused',
    `somebody else has changed ${address}, and nothing was stored`,
    'see agent config history, take that change into your file, and apply it again',
  );

/** The usual remedy names the hosts' policy. */
const asCaller = (error: unknown): never => {
  if (!hasFault(error, 'denied')) throw error;
  const remedy =
    "use credentials with the policy of agent iam-policy --config-apply; never give it to a host's role";
  throw new OperatorError('noperm', error.message, remedy);
};

const openDestination = async (ctx: CommandContext): Promise<Destination> => {
  optionMs(ctx.options, 'timeout', '10m or 1h');
  const named = optionText(ctx.options, 'store');
  const status = named === undefined ? await askReport<ConfigStatus>(ctx, ['config', 'status']) : undefined;
  const address = named ?? status?.store ?? '';
  const store = createConfigStore(address, callersAws(ctx, status?.region));
  const newest = await store.newest().catch(asCaller);
  return { address, store, caller: callerOf(ctx), newest, status };
};

const openForChange = async (ctx: CommandContext): Promise<Destination> => {
  const to = await openDestination(ctx);
  const { newest, address } = to;
  const expected = optionText(ctx.options, 'expect');
  if (newest && String(settingOf(sourceOfVersion(newest), 'managed_by')).toLowerCase() === 'terraform')
    throw new OperatorError(
      'refused',
      `Terraform owns the configuration in ${address}, and would undo a change; nothing was stored`,
      'change the file that its variable "configuration" names, and run terraform apply',
    );
  if (expected !== undefined && expected !== newest?.id) throw cameBetween(address);
  return to;
};

const refuseUnfit = ({ address, store }: Destination, file: SourceFile): void => {
  const objection = store.objection(file.text);
  const own = settingOf(file, 'store');
  const refusal = (message: string, remedy: string) =>
    new OperatorError('config', `${file.path} ${message}`, remedy);
  if (objection !== undefined)
    throw refusal(
      `does not fit ${address}: ${objection}`,
      'change the text, or name an object in S3 as configuration.store',
    );
  if (typeof own === 'string' && !own.includes('${') && own !== address)
    throw refusal(`belongs in ${own}, not in ${address}`, 'check the name of the file, and --group');
  if (settingOf(file, 'managed_by') !== undefined)
    throw refusal('has configuration.managed_by, which would lock this command out', 'remove that key');
};

/** Asks further hosts of a group about the changed services that the first does not run. */
const askPreview = async (
  ctx: CommandContext,
  file: SourceFile,
  { hosts }: ConfigStatus,
): Promise<ConfigPreview> => {
  const argv = ['config', 'preview', gzipSync(JSON.stringify(file)).toString('base64')];
  let all = await askReport<ConfigPreview>(ctx, argv);
  for (const { instance: host, state } of ctx.options['group'] === undefined ? [] : hosts) {
    if (all.cost.unknown.length === 0 || state === 'unreachable' || state === 'files') continue;
    const { cost } = await askReport<ConfigPreview>(ctx, argv, { host });
    const restarts = [...new Set([...all.cost.restarts, ...cost.restarts])];
    const unknown = all.cost.unknown.filter((name) => cost.unknown.includes(name));
    all = { ...all, cost: { ...cost, ...all.cost, restarts, unknown } };
  }
  return all;
};

/** Without a member, the file must be a whole configuration. */
const validateAlone = async (file: SourceFile, store: string): Promise<undefined> => {
  const option = { path: '--store', text: JSON.stringify({ configuration: { store } }) };
  await loadDocuments(file.path, [file], [file, option].map(parseConfigDocument), profiles);
};

const put = async ({ store, newest, caller, address }: Destination, text: string): Promise<string> => {
  const id = await store.put(text, newest?.id, caller).catch(asCaller);
  if (id === undefined) throw cameBetween(address);
  return id;
};

const change = async (ctx: CommandContext, to: Destination, file: SourceFile): Promise<Exit> => {
  const { address, newest, status } = to;
  refuseUnfit(to, file);
  const say = (line: string) => ctx.format === 'text' && line !== '' && ctx.stdout.write(`${line}\n`);
  // The same text is stored again only to repeat a trial that has failed.
  const isNew = newest?.text !== file.text || status?.state === 'failed';
  const checked = () => (status ? askPreview(ctx, file, status) : validateAlone(file, address));
  const { cost, warnings = [] } = (isNew ? await checked() : undefined) ?? {};
  const diff = configurationDiff(address, newest?.text, file.text);
  const report = {
    schema: 'hostkeel/config-apply/1',
    store: address,
    before: newest?.id,
    diff,
    cost,
    warnings,
  };
  say(isNew ? diff : `${address} has this text already, as version ${newest?.id}`);
  for (const warning of warnings) say(`warning: ${warning}`);
  if (cost) say(costText(cost));
  if (!optionFlag(ctx.options, 'yes')) {
    emit(ctx, report, () => '');
    if (isNew)
      ctx.stderr.write(`nothing was stored; add --yes${newest ? ` --expect=${shellWord(newest.id)}` : ''}\n`);
    return isNew ? 'pending' : 'ok';
  }
  const version = isNew ? await put(to, file.text) : newest?.id;
  if (isNew) say(`stored as version ${version}; the hosts go on also without this command`);
  const rollout = status && (await followRollout(ctx, version ?? ''));
  emit(ctx, { ...report, version, rollout }, () => (rollout ? configStatusText(rollout) : ''));
  if (rollout === undefined || rollout.version === version) return exitOfRollout[rollout?.state ?? 'done'];
  throw new OperatorError(
    'failed',
    `version ${rollout.version} has replaced version ${version}`,
    'see agent config history',
  );
};

/** How far back the origin of a file is looked for. S3 takes a request for each version. */
const recentVersions = 20;

/**
 * A file does not say which version it was made from, but it differs least from that one. The very settings of an earlier version
 * are a way back, and a version that has failed is there to be undone.
 */
const refuseOutdated = async ({ store, newest, status }: Destination, file: SourceFile): Promise<void> => {
  if (newest === undefined || parseConfigDocument(file).value === undefined) return;
  const changed = changedKeys(newest.text, file.text);
  // It takes a change of its own, and one that is undone.
  if (changed.length < 2) return;
  let base = { version: newest, keys: changed, later: 0 };
  let later = 0;
  for await (const version of store.history()) {
    const keys = changedKeys(version.text, file.text);
    if (keys.length < base.keys.length) base = { version, keys, later };
    if (++later === recentVersions) break;
  }
  if (base.keys.length === 0 || base.later <= (status?.state === 'failed' ? 1 : 0)) return;
  const undone = changed.filter((key) => !base.keys.includes(key));
  throw new OperatorError(
    'refused',
    `${file.path} seems to be made from version ${base.version.id}, and would undo later changes to ${undone.join(', ')}; nothing was stored`,
    `repeat your edit on the text of agent config get, or undo them on purpose: add --expect=${shellWord(newest.id)}`,
  );
};

export const apply = async (ctx: CommandContext): Promise<Exit> => {
  const [, path] = ctx.args;
  if (path === undefined) throw new UsageError('config apply needs a FILE', 'config');
  const read = await readOne(diskSource, path, { name: 'configuration', absent: 'correct its name' });
  // To YAML these are the same text, and the difference would show every line.
  const file = { ...read, text: read.text.replace(/^\uFEFF/, '').replaceAll('\r\n', '\n') };
  const to = await openForChange(ctx);
  const { newest, status } = to;
  const isOpen =
    status?.state === 'rolling' || status?.state === 'scheduled' || (status && status.version !== newest?.id);
  if (
    newest &&
    isOpen &&
    newest.text !== file.text &&
    ctx.options['yes'] &&
    ctx.options['expect'] === undefined
  )
    throw new OperatorError(
      'refused',
      `version ${newest.id} is still being rolled out, and nothing was stored`,
      `wait with agent config status --wait, or replace it: add --expect=${shellWord(newest.id)}`,
    );
  if (ctx.options['expect'] === undefined) await refuseOutdated(to, file).catch(asCaller);
  return change(ctx, to, file);
};

/** Stores an earlier text as a new version, which is rolled out like any other. */
export const rollback = async (ctx: CommandContext): Promise<Exit> => {
  const [, wanted] = ctx.args;
  const to = await openForChange(ctx);
  const asked =
    wanted === undefined && to.status
      ? await askReport<ConfigHistory>(ctx, ['config', 'history'])
      : undefined;
  const passed = asked?.versions.filter(({ trial }) => trial?.result === 'passed');
  for await (const version of to.store.history()) {
    const isLastGood = version.text !== to.newest?.text && passed?.some((one) => one.version === version.id);
    if (version.id === wanted || isLastGood) return change(ctx, to, sourceOfVersion(version));
  }
  throw new OperatorError(
    'usage',
    `${to.address} has no ${wanted === undefined ? 'earlier version that is known to have worked' : `version ${wanted}`}`,
    'name one that agent config history lists',
  );
};

export const get = async (ctx: CommandContext): Promise<Exit> => {
  const [, wanted] = ctx.args;
  const { store, address, status } = await openDestination(ctx);
  if (wanted === undefined && status !== undefined && status.state !== 'done')
    ctx.stderr.write(`warning: ${status.sentence}; this is the newest text\n`);
  for await (const { id, text } of store.history()) {
    if (wanted !== undefined && id !== wanted) continue;
    emit(ctx, { schema: 'hostkeel/config-get/1', store: address, version: id, text }, () => text);
    return 'ok';
  }
  throw new OperatorError(
    'usage',
    `${address} has no version ${wanted ?? 'yet'}`,
    'see agent config history',
  );
};
