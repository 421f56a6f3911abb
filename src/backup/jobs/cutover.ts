/** The jobs of `agent cutover`: what each requires, and what it reports. */
import { join } from 'node:path';
import { replaceFile } from '../../host/files/atomic.ts';
import { readFile, rm } from '../../host/files/guarded.ts';
import { parseJson } from '../../lib/json.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Overview } from '../../model/overview.ts';
import { reloadAgent } from '../../model/remedies.ts';
import type { Objection } from '../../model/switchover.ts';
import type { ServerState } from '../../services/standby.ts';
import type { Comparison, CutoverReport } from '../report/cutover.ts';
import { compare } from '../source/compare.ts';
import { cutOver, demote, untilArrived, untilSuccessorReady } from '../source/cutover.ts';
import { goneObjections, stallObjections } from '../source/objections.ts';
import { openSides, reachSource, type Sides } from '../source/open.ts';
import { wayBackTo } from '../source/way-back.ts';
import type { BackupOptions } from './target.ts';

export interface CutoverOptions extends BackupOptions {
  readonly action: CutoverReport['action'];
  readonly goes: boolean;
  readonly isGone: boolean;
  readonly skipsCheck: boolean;
  readonly waitMs: number;
  readonly overview: Overview;
  readonly doing: (line: string) => void;
}

type Job = (
  options: CutoverOptions,
  sides: Sides,
  own: ServerState,
) => Promise<Omit<CutoverReport, 'schema' | 'action'>>;

const comparisonFile = ({ paths }: BackupOptions): string => join(paths.state, 'comparison.json');

const check: Job = async (options, sides, { standby }) => {
  if (standby === undefined)
    throw new OperatorError('refused', 'this cluster is writable', 'run it on the primary of the standby');
  const { endpoint: source } = await reachSource(sides, standby.link?.host);
  const pair = {
    dialect: sides.dialect,
    source,
    own: { socket: sides.options.socket },
    signal: options.signal,
  };
  const comparison = await compare(pair, options.doing);
  await replaceFile(comparisonFile(options), JSON.stringify(comparison), { mode: 0o600, uid: 0, gid: 0 });
  return { result: 'done', comparison };
};

const comparisonObjections = (comparison: Comparison | undefined): readonly Objection[] =>
  comparison?.differences.length === 0
    ? []
    : [
        {
          because: comparison
            ? 'the last comparison found differences'
            : 'the tables were not compared on this host',
          remedy: 'run agent cutover --check; or accept that with --skip-check',
        },
      ];

const fromLiveSource: Job = async (options, sides, { standby, offersTls = false }) => {
  if (standby === undefined) return { result: 'unchanged' };
  const saved = await readFile(comparisonFile(options), 'utf8').catch(() => '');
  const comparison = parseJson(saved) as Comparison | undefined;
  const unequal = options.skipsCheck ? [] : comparisonObjections(comparison);
  const reasons = [
    ...unequal,
    ...(await untilArrived(sides, unequal.length > 0 ? 0 : options.waitMs, options.doing)),
  ];
  if (reasons.length > 0) return { result: 'refused', reasons, comparison };
  if (!options.goes) return { result: 'planned', comparison };
  const position = await cutOver(sides, standby.table, false);
  const wayBack = wayBackTo({
    ...{ dialect: sides.dialect.name, port: sides.options.port, offersTls, position },
    address: options.overview.members.find(({ self }) => self)?.address ?? '',
    username: sides.endpoints[0]?.credential.username ?? '',
  });
  return { result: 'done', comparison, position, ...(standby.ownAccounts && { wayBack }) };
};

const fromLostSource: Job = async ({ goes, overview: { source } }, sides, own) => {
  const { standby, executed } = own;
  if (standby === undefined) return { result: 'unchanged' };
  const reasons = [...stallObjections(own), ...goneObjections(await sides.survey())];
  if (reasons.length > 0) return { result: 'refused', reasons };
  const givenUp = {
    seenAt: source?.seenAt,
    missing: source?.missing,
    applierError: standby.link?.applierError || undefined,
  };
  return goes
    ? { result: 'done', givenUp, position: await cutOver(sides, standby.table, true) }
    : { result: 'planned', givenUp, position: executed };
};

const toStandby: Job = async ({ goes, overview }, sides, own) => {
  if (own.standby !== undefined || own.identity === undefined) return { result: 'unchanged' };
  const reasons = [
    ...stallObjections(own),
    ...(await untilSuccessorReady(sides, own.executed)),
    // An older agent would make its server writable after a failover, and so would Orchestrator.
    ...(overview.withoutSource ?? ['this host']).map((name) => ({
      because: `the agent of ${name} does not report the option source`,
      remedy: `set it there, and run ${reloadAgent}`,
    })),
  ];
  if (reasons.length > 0) return { result: 'refused', reasons };
  if (goes) await demote(sides, own.identity);
  return { result: goes ? 'done' : 'planned' };
};

export const runCutover = async (options: CutoverOptions): Promise<CutoverReport> => {
  const { action, overview, isGone } = options;
  const sides = await openSides(options);
  const own = await sides.server();
  const primary = overview.members.find((member) => member.primary);
  if (own.readOnly || !primary?.self)
    throw new OperatorError(
      'refused',
      'this host is not the active primary',
      primary && !primary.self ? `run it on ${primary.name}` : 'agent status',
    );
  const job = { check, demote: toStandby, cutover: isGone ? fromLostSource : fromLiveSource }[action];
  const report = await job(options, sides, own);
  if (action !== 'check' && report.result === 'done') await rm(comparisonFile(options), { force: true });
  return { schema: 'hostkeel/cutover/1', action, ...report };
};
