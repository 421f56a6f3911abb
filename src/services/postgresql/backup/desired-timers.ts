/** The systemd timers that make a service's backups and verify them, outside the agent. Pure. */

import { backupsReport, turnIn } from '../../../cluster/reports/backups.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import { backupUnitOf } from '../../../model/repository.ts';
import type { Want } from '../../../model/want.ts';
import { backupPeersOf } from '../../../operations/members/backup-turn.ts';
import { activeEpoch } from '../../../protocol/record/epochs.ts';
import { heading } from '../../common/desired-files.ts';
import type { TimerFiles } from '../../common/desired-timer.ts';
import { unitPathOf } from '../../common/desired-timer.ts';
import { command, note } from '../../common/replication/steps.ts';
import { backupTurnNote, repositoryNote } from '../notes.ts';

export type Timer = 'backup' | 'proof';

const works = {
  // Each run also looks for gaps in the archive.
  backup: { what: 'back up', verb: 'now', option: 'backup', times: 'OnCalendar=*:0/5' },
  proof: {
    what: 'restore and read a backup of',
    verb: 'verify',
    option: 'backup.verify',
    times: 'OnCalendar=*:20',
  },
} as const;

export const timers = Object.keys(works) as readonly Timer[];

export const timerPathOf = (service: string, timer: Timer): string =>
  unitPathOf(`${backupUnitOf(service, timer)}.timer`);

/** A unit that runs one of the agent's commands. */
export const commandUnit = (description: string, command: string, lines: string): string => `[Unit]
Description=${description}
# Without the package nobody removes this.
ConditionFileIsExecutable=/usr/bin/agent

[Service]
ExecStart=/usr/bin/agent ${command}
${lines}Environment=MALLOC_ARENA_MAX=1
UMask=0077
NoNewPrivileges=yes
`;

const besideServer = `Type=oneshot
# The run ends itself when it stands still.
TimeoutStartSec=infinity
CPUWeight=20
Nice=10
IOSchedulingClass=best-effort
IOSchedulingPriority=7
# Where memory ends, the server stays.
OOMScoreAdjust=500
`;

export const timerFilesOf = (service: string, timer: Timer): TimerFiles => {
  const { what, verb, option, times } = works[timer];

  const description = `${what} ${service} when it is due`;
  const run = commandUnit(description, `backup ${verb} --due --service ${service}`, besideServer);
  const when = `[Unit]\nDescription=${description}\n\n[Timer]\nOnActiveSec=0\n${times}\nAccuracySec=1s\n`;
  return {
    name: backupUnitOf(service, timer),
    option: `options.${option}`,
    service: heading + run,
    timer: heading + when,
  };
};

const runNow = (service: string, verb: 'start' | 'restart', because: string): Want => {
  const argv = ['systemctl', '--no-block', verb, `${backupUnitOf(service, 'backup')}.service`];
  return command(`${service}/backups`, verb, argv, because);
};

/** A new repository takes no WAL before its first backup begins, and a backup to the previous one would wait for its WAL in vain. */
export const repositoryWants = (service: string, location: string, { state }: Facts): readonly Want[] => {
  const noted = repositoryNote(service);
  const previous = noted.read(state).location;
  if (previous === location) return [];
  const because = `backups go to ${location}`;
  return [
    ...(previous === undefined ? [] : [runNow(service, 'restart', because)]),
    note(`${service}/backups`, 'repository', { notes: noted.write({ location }) }, because),
  ];
};

/** A member does not wait for its timer when it gets the turn: a failover may have cut a backup short, or another has failed at it. */
export const turnWants = (service: string, facts: Facts, isRunning: boolean): readonly Want[] => {
  const { state, peers, identity } = facts;
  const epoch = activeEpoch(facts)?.epoch ?? 0;
  const turn = turnIn([backupsReport.own(facts, service), ...backupPeersOf(peers, service).values()]);
  if (turn === undefined) return [];
  const started = { epoch, ...turn };
  const last = backupTurnNote(service).read(state);
  if (last.epoch === epoch && last.by === turn.by && (turn.location ?? last.location) === last.location)
    return [];
  const because = `it is the turn of ${turn.by}, and a backup may be due`;
  const isOwn = turn.by === lastKnown(identity)?.value.instance;
  // That run may have looked before the turn came.
  if (isOwn && isRunning) return [];
  return [
    ...(isOwn ? [runNow(service, 'start', because)] : []),
    note(`${service}/backups`, 'turn', { notes: backupTurnNote(service).write(started) }, because),
  ];
};
