/** The systemd timers on every host that make backups, verify them and archive binary logs (docs/mysql/backups.md). Pure. */

import { areAllUpgraded } from '../../../../cluster/members/upgraded.ts';
import { backupUnit } from '../../../../model/backup-status.ts';
import type { Facts } from '../../../../model/facts.ts';
import { docPage } from '../../../../model/remedies.ts';
import type { DesiredStage, Want } from '../../../../model/want.ts';
import { sideStage } from '../../../common/desired-stage.ts';
import { timerRemoval, timerWants, unitPathOf } from '../../../common/desired-timer.ts';
import type { Observed } from '../../observed.ts';
import type { Input } from '../../options.ts';
import { backupOf } from '../options.ts';

/** A service unit that checks whether work is due, and its timer. */
interface TimerJob {
  readonly unit: string;
  /** The option that turns the timer on. */
  readonly option: string;
  readonly what: string;
  /** What the timer checks, for its description. */
  readonly due: string;
  readonly verb: string;
  /** The unit's lines that limit the duration of a run. */
  readonly limit: string;
  readonly timer: string;
}

const whileItAdvances = `# The run ends itself when it stands still.
TimeoutStartSec=infinity
`;

const backups: TimerJob = {
  unit: backupUnit,
  option: 'options.backup.every',
  what: "back up the cluster's data",
  due: "a backup of the cluster's data is due",
  verb: 'backup now --due',
  limit: whileItAdvances,
  timer: `OnActiveSec=0
OnCalendar=*:0/15
# Each host has a minute of its own.
RandomizedDelaySec=15min
FixedRandomDelay=yes
`,
};

/** The time allowed for a run, in ms. The interval is shortened by it, so that a write is stored within `backup.logs`. */
const runMs = 15_000;

/** The timer that archives binary logs every `every` ms. */
const binaryLogs = (every: number): TimerJob => ({
  unit: 'hostkeel-logs',
  option: 'options.backup.logs',
  what: "store the server's binary logs",
  due: 'there are binary logs to store',
  verb: 'backup logs --due',
  limit: `# A run that hangs would be the last one. What it has stored is not stored again.
TimeoutStartSec=2h
`,
  timer: `OnActiveSec=0
OnUnitActiveSec=${Math.round((every - runMs) / 1_000)}s
AccuracySec=1s
`,
});

const verifications: TimerJob = {
  unit: 'hostkeel-proof',
  option: 'options.backup.verify',
  what: 'restore the newest backup and check it',
  due: 'the newest backup is to be restored and checked',
  verb: 'backup verify --due',
  limit: whileItAdvances,
  timer: `OnActiveSec=0
OnCalendar=hourly
# Each host has a minute of its own.
RandomizedDelaySec=1h
FixedRandomDelay=yes
`,
};

export const timerPath = unitPathOf(`${backups.unit}.timer`);
export const verifyTimerPath = unitPathOf(`${verifications.unit}.timer`);
export const logTimerPath = unitPathOf(`${binaryLogs(0).unit}.timer`);

export const besideServer = `# After the server and its agent. Its reads are not of the idle class: the server's log goes round, and has to be copied in time.
CPUWeight=20
Nice=10
IOSchedulingClass=best-effort
IOSchedulingPriority=7
# Where memory ends, the server stays.
OOMScoreAdjust=500
Environment=MALLOC_ARENA_MAX=1
UMask=0077
NoNewPrivileges=yes
`;

const serviceText = ({
  what,
  verb,
  limit,
}: TimerJob): string => `# Written by hostkeel: ${docPage('mysql/backups')}.
[Unit]
Description=${what} when it is this host's turn
# Without the package nobody removes this.
ConditionFileIsExecutable=/usr/bin/agent

[Service]
Type=oneshot
ExecStart=/usr/bin/agent ${verb}
${limit}${besideServer}`;

const timerText = ({ due, timer }: TimerJob): string => `# Written by hostkeel: ${docPage('mysql/backups')}.
[Unit]
Description=look whether ${due}

[Timer]
${timer}`;

const stageOf = (name: string, service: string, wants: readonly Want[]): DesiredStage => ({
  ...sideStage({ service, name: `${service}/${name}`, timeoutMs: 60_000 }, wants),
  // The timer's first run queries the server.
  dependsOn: [service],
});

export const backupStages = (
  { service, options }: Input,
  facts: Facts,
  { hasBackupTimer, hasProofTimer, hasLogTimer }: Observed,
): readonly DesiredStage[] => {
  // The runs of backups and logs find out by themselves whether the default schedule may begin.
  const { schedule, verify, logs } = backupOf(options) ?? {};
  const mayVerify = options.backup?.verify !== undefined || hasProofTimer === true || areAllUpgraded(facts);
  const stage = (name: string, work: TimerJob, isWanted: boolean, isThere: boolean | undefined) => {
    const files = {
      name: work.unit,
      option: work.option,
      service: serviceText(work),
      timer: timerText(work),
    };
    if (isWanted) return [stageOf(name, service, timerWants(files))];
    return isThere ? [stageOf(name, service, timerRemoval(files))] : [];
  };
  return [
    ...stage('backups', backups, schedule !== undefined, hasBackupTimer),
    ...stage('proofs', verifications, verify !== undefined && mayVerify, hasProofTimer),
    ...stage('logs', binaryLogs(logs ?? 0), logs !== undefined, hasLogTimer),
  ];
};
