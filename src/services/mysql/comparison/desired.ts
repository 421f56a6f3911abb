/** The stages of comparisons: the unit that runs one when it is due, the primary's grant, and the notes. Pure. */
import { comparisonPrivileges, grantRequestFile, type Scope } from '../../../model/comparison.ts';
import type { Facts } from '../../../model/facts.ts';
import { runtimeDirectory } from '../../../model/places.ts';
import { lastKnown } from '../../../model/reading.ts';
import { maxLagSeconds } from '../../../model/verdict.ts';
import type { DesiredStage } from '../../../model/want.ts';
import { textFile } from '../../common/desired-files.ts';
import { noteStage, runningUnit, sideStage } from '../../common/desired-stage.ts';
import { accountName } from '../accounts/login-table.ts';
import { besideServer } from '../backup/desired/backup-timer.ts';
import { replicated } from '../contents/desired/steps.ts';
import type { Input } from '../options.ts';
import { roleContextOf } from '../replication/desired/context.ts';
import { comparedSinceOf, hasAnswered, type Seen, type Standing } from './standing.ts';

export const compareUnit = 'hostkeel-compare.service';
export const grantRequestPath = `${runtimeDirectory}/${grantRequestFile}`;

/** After a run that left something out: the least pause in ms, and the pause as a multiple of that run's duration. */
const rest = { leastMs: 60_000, factor: 10 };

interface Due {
  readonly scope: Scope;
  readonly because: string;
}

const reasonOf = ({ options }: Input, facts: Facts, standing: Standing): Due | undefined => {
  const { status, endedAt, primary } = standing;
  const { doubtedSince, differingTables } = primary.report;
  const differs = differingTables.length > 0;
  const isAsked =
    doubtedSince !== undefined &&
    !hasAnswered(comparedSinceOf(facts, standing), { server: primary.server, doubtedSince, differs });
  if (isAsked && differs) return { scope: 'all', because: 'the primary differed from its predecessor' };
  if (isAsked) return { scope: 'outside-innodb', because: 'the primary was restarted' };
  if (endedAt !== undefined) return { scope: 'outside-innodb', because: 'this server ended as the primary' };
  const sinceMs = Math.abs(facts.at.wall - (status?.ranThroughAt ?? 0));
  return options.compare !== undefined && sinceMs >= options.compare.every
    ? { scope: 'all', because: 'options.compare.every asks for it' }
    : undefined;
};

/** The comparison that this replica is to run now. */
export const dueOf = (input: Input, facts: Facts, seen: Seen, standing: Standing): Due | undefined => {
  const { io, sql, lagSeconds = 0, delaySeconds } = lastKnown(seen.server)?.value.replication ?? {};
  const streams = io === 'running' && sql === 'running' && lagSeconds <= maxLagSeconds;
  if (standing.isPrimary || seen.server.kind === 'unknown' || !streams || delaySeconds !== undefined)
    return undefined;
  const { startedAt = 0, endedAt = 0 } = standing.status?.last ?? {};
  const restMs = Math.max(rest.leastMs, rest.factor * (endedAt - startedAt));
  const rests = standing.leftOut !== undefined && Math.abs(facts.at.wall - endedAt) < restMs;
  return rests ? undefined : reasonOf(input, facts, standing);
};

/** It stays active after its run. Each run changes its first line, so it is restarted if another is due. */
const unitText = (
  { scope }: Due,
  { server, primary, status }: Standing,
): string => `# For ${server} against ${primary.server}, after the run of ${status?.last.endedAt ?? 0}.
# Written by hostkeel.
[Unit]
Description=compare this replica's data with the primary's
ConditionFileIsExecutable=/usr/bin/agent

[Service]
Type=exec
ExecStart=/usr/bin/agent compare --here${scope === 'all' ? '' : ' --outside-innodb'}
# agent status shows what it found. 4: this server has become the primary.
SuccessExitStatus=1 3 4
RemainAfterExit=yes
Restart=on-failure
RestartSec=30s
${besideServer}`;

const runStages = (input: Input, facts: Facts, seen: Seen, standing: Standing): readonly DesiredStage[] => {
  const due = dueOf(input, facts, seen, standing);
  if (due === undefined) return [];
  const { service } = input;
  const { because } = due;
  const text = unitText(due, standing);
  const file = { ...textFile(`/run/systemd/system/${compareUnit}`, text, because), lasting: true } as const;
  const rule = { restart: 'free', restartBecause: 'a comparison changes nothing' } as const;
  const wants = [file, runningUnit(compareUnit, [file], rule, because)];
  return [sideStage({ service, name: `${service}/compare`, timeoutMs: 60_000, because }, wants)];
};

/** The account gets the privileges with the first comparison, so a cluster that never compares does not have them. */
const grantStages = (input: Input, facts: Facts, seen: Seen): readonly DesiredStage[] => {
  if (seen.comparison?.isGrantRequested !== true) return [];
  const context = roleContextOf(input, facts, seen);
  const username = lastKnown(facts.secrets)?.value.credentials['replication']?.username;
  if (typeof context === 'string' || username === undefined) return [];
  const { service } = input;
  const stage = `${service}/compare-grant`;
  const because = 'a replica is to compare its data with this primary';
  const grant = `GRANT ${comparisonPrivileges.join(', ')} ON *.* TO ${accountName(username)}`;
  const wants = replicated({ ...context, stage }, 'grant', [grant], because);
  if (wants.length === 0) return [];
  // The request goes first, so that a grant which fails is not repeated for ever.
  const answered = { kind: 'absent', path: grantRequestPath, because } as const;
  return [sideStage({ service, name: stage, timeoutMs: 60_000, because }, [answered, ...wants])];
};

/** Among the role's passes too: the role stage removes the notes from which a restart is told. */
const noteStages = ({ service }: Input, { notes }: Standing): readonly DesiredStage[] =>
  notes === undefined
    ? []
    : [
        {
          ...noteStage(service, 'compare-note', notes, 'it tells whether the data is in doubt'),
          movesRoles: true,
        },
      ];

export const comparisonStages = (
  input: Input,
  facts: Facts,
  seen: Seen,
  standing: Standing,
): readonly DesiredStage[] => [
  ...noteStages(input, standing),
  ...grantStages(input, facts, seen),
  ...runStages(input, facts, seen, standing),
];
