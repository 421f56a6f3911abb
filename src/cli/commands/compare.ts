/** `agent compare`: has each replica compare its data with the primary's, and shows what they found. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type CompareReport,
  compareReport,
  compareText,
  nothingCompared,
  type ReplicaResult,
  resultOf,
} from '../../compare/report.ts';
import { parseJson } from '../../lib/json.ts';
import { messageOf } from '../../lib/message.ts';
import { type Findings, grantRequestFile } from '../../model/comparison.ts';
import { OperatorError, WrongHost, withoutCluster } from '../../model/errors.ts';
import type { OverviewMember, OverviewReport } from '../../model/overview.ts';
import { UsageError } from '../../model/usage-error.ts';
import { type Command, type CommandContext, emit, flag, optionFlag } from '../command.ts';
import type { Where } from '../remote/ask.ts';
import type { Captured } from '../remote/carry.ts';
import { needDaemon, tryDaemon } from './daemon-client.ts';
import { refuseOnPostgresql } from './mysql-only.ts';

const exits = { equal: 'ok', differs: 'failed', incomplete: 'unknown' } as const;

const isReplica = ({ parts, primary }: OverviewMember): boolean =>
  !primary && (parts.length === 0 || parts.some(({ role }) => role.endsWith('replica')));

const clusterOf = async (ctx: CommandContext) => {
  const overview = await needDaemon<OverviewReport>(ctx, 'GET', '/overview', { deadlineMs: 30_000 });
  const { alone, writerless, members, epoch, source } = overview;
  if (alone) throw withoutCluster('compare');
  if (writerless)
    throw new OperatorError('refused', 'agent compare is for MariaDB and MySQL', 'for Pulsar: agent ledgers');
  const primary = members.find((member) => member.primary);
  if (primary?.address === undefined || epoch === undefined)
    throw new OperatorError('tempfail', 'the cluster has no primary to compare with', 'agent status');
  const self = members.find((member) => member.self);
  const replicas = members.filter(isReplica);
  return { epoch, primary, primaryAddress: primary.address, self, replicas, isStandby: source !== undefined };
};

const askHost = async (ctx: CommandContext, where: Where, words: readonly string[]): Promise<Captured> =>
  (await import('../remote/ask.ts')).askMember(ctx, ['compare', ...words], where);

/** A replica's lines of progress begin with its name. Its failure is part of the report. */
const relayProgress =
  (ctx: CommandContext, { name }: OverviewMember) =>
  (text: string): void => {
    for (const line of text.split('\n')) if (line.startsWith(`${name}: `)) ctx.stderr.write(`${line}\n`);
  };

const failureOf = ({ code, stderr }: Captured): string =>
  /^agent: (.*)/m.exec(stderr)?.[1] ?? `agent compare ended with ${code}`;

/** The daemon's next cycle publishes the result, or grants. */
const runCycle = (ctx: CommandContext) => tryDaemon(ctx, 'POST', '/cycle', { deadlineMs: 30_000 });

const resultFor = ({ instance, name }: OverviewMember, findings: Findings): ReplicaResult => ({
  instance,
  name,
  result: resultOf(findings),
  ...findings,
});

const compareHere = async (ctx: CommandContext): Promise<CompareReport> => {
  const { primary, self } = await clusterOf(ctx);
  if (self === undefined || self.primary)
    throw new OperatorError('refused', '--here compares a replica, and this is the primary', 'agent compare');
  const { compareThisHost } = await import('../../compare/mysql/run.ts');
  const findings = await compareThisHost({
    ...ctx,
    scope: optionFlag(ctx.options, 'outside-innodb') ? 'outside-innodb' : 'all',
    roles: async () => ({ ...(await clusterOf(ctx)), ownAddress: self.address ?? '' }),
    askForGrant: async () => {
      const answer = await askHost(ctx, { host: 'primary' }, ['--grant']);
      if (answer.code !== 0)
        throw new Error(`the primary did not grant the right to read: ${failureOf(answer)}`);
    },
    doing: (line) => void ctx.stderr.write(`${self.name}: ${line}\n`),
  });
  await runCycle(ctx);
  return compareReport(primary.name, [resultFor(self, findings)]);
};

const askReplica = async (ctx: CommandContext, replica: OverviewMember): Promise<ReplicaResult> => {
  if (replica.delaySeconds !== undefined)
    return { ...resultFor(replica, { equalTables: 0, differences: [], uncompared: [] }), result: 'delayed' };
  const scope = optionFlag(ctx.options, 'outside-innodb') ? ['--outside-innodb'] : [];
  try {
    const where = { host: replica.instance, onStderr: relayProgress(ctx, replica) };
    const answer = await askHost(ctx, where, ['--here', ...scope]);
    const report = parseJson(answer.stdout) as Partial<CompareReport> | undefined;
    return report?.replicas?.[0] ?? resultFor(replica, nothingCompared(failureOf(answer)));
  } catch (error) {
    ctx.signal.throwIfAborted();
    return resultFor(replica, nothingCompared(messageOf(error)));
  }
};

const compareAll = async (ctx: CommandContext): Promise<CompareReport> => {
  const { primary, replicas } = await clusterOf(ctx);
  if (replicas.length === 0)
    throw new OperatorError('refused', `${primary.name} has no replica to compare with`, 'agent status');
  const names = replicas.map(({ name }) => name).join(', ');
  ctx.stderr.write(`comparing ${names} with ${primary.name}; this reads all their data\n`);
  const results = await Promise.all(replicas.map((replica) => askReplica(ctx, replica)));
  ctx.signal.throwIfAborted();
  return compareReport(primary.name, results);
};

const requestGrant = async (ctx: CommandContext): Promise<void> => {
  const { primary, isStandby } = await clusterOf(ctx);
  if (!primary.self) throw new WrongHost('primary', '--grant is for the primary', 'add --host primary');
  if (isStandby)
    throw new OperatorError(
      'refused',
      'a standby changes no account before its cutover',
      'if the source is a hostkeel cluster, run agent compare there once',
    );
  await writeFile(join(ctx.paths.runtime, grantRequestFile), '', { mode: 0o600 });
  await runCycle(ctx);
};

export const command: Command = {
  usage: ['[--here] [--outside-innodb] [--json]'],
  about:
    "For MariaDB and MySQL. Each replica compares its databases, tables, views, routines and rows with the primary's,\n" +
    'while clients write. Nothing is locked or stopped. Triggers, events and accounts are not compared. The\n' +
    'result stays in agent status.\n\n' +
    'Exits 0 if all are equal, 1 if a replica differs, 3 if something could not be compared.',
  options: [
    flag('here', "compare only this host's server with the primary"),
    flag('outside-innodb', 'compare only the rows of tables outside InnoDB'),
    flag('json', 'the same as --format json'),
    flag('grant', 'for the first comparison: have the primary let the replication account read'),
  ],
  reach: ({ options }) => ({
    effect: 'works',
    on: optionFlag(options, 'here') ? 'host' : 'member',
    safeOptions: ['here', 'outside-innodb', 'json', 'grant'],
  }),
  run: async (ctx) => {
    const has = (name: string): boolean => optionFlag(ctx.options, name);
    if (has('grant') && (has('here') || has('outside-innodb')))
      throw new UsageError('compare: --grant takes no other option', 'compare');
    await refuseOnPostgresql(
      ctx,
      "agent compare is for MariaDB and MySQL: PostgreSQL's replicas are physical copies, so no statement can make them differ",
      'to find damaged pages, run pg_amcheck --all on each member; agent backup verify checks a backup',
    );
    if (has('grant')) return requestGrant(ctx).then(() => 'ok' as const);
    const report = await (has('here') ? compareHere(ctx) : compareAll(ctx));
    emit(has('json') ? { ...ctx, format: 'json' } : ctx, report, () => compareText(report));
    return exits[report.result];
  },
};
