/** The systemd timers that make a service's backups and verify them, outside the agent. Pure. */

import { publishedBy, turnIn } from '../../../cluster/backup-peers.ts';
import { lastActivated } from '../../../cluster/record/epochs.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import { backupUnitOf } from '../../../model/repository.ts';
import type { FileWant, UnitWant, Want } from '../../../model/want.ts';
import { textFile } from '../../common/desired-files.ts';
import { runningUnit } from '../../common/desired-stage.ts';
import { command, note } from '../../common/replication/steps.ts';

export type Timer = 'backup' | 'proof';

const works = {
  backup: { what: 'back up', verb: 'now', option: 'backup', times: 'OnCalendar=*:0/15' },
  proof: {
    what: 'restore and read a backup of',
    verb: 'verify',
    option: 'backup.verify',
    times: 'OnCalendar=*:20',
  },
} as const;

export const timers = Object.keys(works) as readonly Timer[];

export const unitPathOf = (name: string): string => `/etc/systemd/system/${name}`;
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
TimeoutStartSec=2d
Nice=10
IOSchedulingClass=best-effort
IOSchedulingPriority=7
# Where memory ends, the server stays.
OOMScoreAdjust=500
`;

const filesOf = (service: string, timer: Timer): readonly [FileWant, FileWant] => {
  const { what, verb, option, times } = works[timer];
  const because = `options.${option} asks for it`;
  const description = `${what} ${service} when it is due`;
  const run = commandUnit(description, `backup ${verb} --due --service ${service}`, besideServer);
  const when = `[Unit]\nDescription=${description}\n\n[Timer]\nOnActiveSec=0\n${times}\nAccuracySec=1s\n`;
  return [
    textFile(unitPathOf(`${backupUnitOf(service, timer)}.service`), run, because),
    textFile(timerPathOf(service, timer), when, because),
  ];
};

const timerOf = (service: string, timer: Timer): UnitWant => {
  const [, file] = filesOf(service, timer);
  const rule = { restart: 'free', restartBecause: 'restarting a timer interrupts nothing' } as const;
  return runningUnit(`${backupUnitOf(service, timer)}.timer`, [file], rule, file.because);
};

export const stoppedTimer = (service: string, timer: Timer, because: string): UnitWant => ({
  ...timerOf(service, timer),
  running: false,
  because,
});

/** The timer's file is removed last, since it marks the removal as unfinished. A run in progress may finish. */
export const removal = (service: string, timer: Timer): readonly Want[] => {
  const because = `options.${works[timer].option} does not ask for it`;
  const files = filesOf(service, timer).map(({ path }) => ({ kind: 'absent', path, because }) as const);
  return [stoppedTimer(service, timer, because), ...files];
};

export const timerWants = (service: string, timer: Timer): readonly Want[] => [
  ...filesOf(service, timer),
  timerOf(service, timer),
];

const runNow = (service: string, verb: 'start' | 'restart', because: string): Want => {
  const argv = ['systemctl', '--no-block', verb, `${backupUnitOf(service, 'backup')}.service`];
  return command(`${service}/backups`, verb, argv, because);
};

/** A new repository takes no WAL before its first backup begins, and a backup to the previous one would wait for its WAL in vain. */
export const repositoryWants = (service: string, location: string, { state }: Facts): readonly Want[] => {
  const key = `${service}.backupRepository`;
  const previous = state.notes[key]?.['location'];
  if (previous === location) return [];
  const because = `backups go to ${location}`;
  return [
    ...(previous === undefined ? [] : [runNow(service, 'restart', because)]),
    note(`${service}/backups`, 'repository', { notes: { [key]: { location } } }, because),
  ];
};

/** A member does not wait for its timer when it gets the turn: a failover may have cut a backup short, or another has failed at it. */
export const turnWants = (service: string, facts: Facts, isRunning: boolean): readonly Want[] => {
  const { state, published, peers, identity } = facts;
  const key = `${service}.backupStarted`;
  const record = lastKnown(facts.roles)?.value;
  const epoch = (record && lastActivated(record))?.epoch ?? 0;
  const turn = turnIn([published?.[service] ?? {}, ...publishedBy(peers, service)]);
  if (turn === undefined) return [];
  const started = { epoch, ...turn };
  if (Object.entries(started).every(([field, value]) => state.notes[key]?.[field] === value)) return [];
  const because = `it is the turn of ${turn.by}, and a backup may be due`;
  const isOwn = turn.by === lastKnown(identity)?.value.instance;
  // That run may have looked before the turn came.
  if (isOwn && isRunning) return [];
  return [
    ...(isOwn ? [runNow(service, 'start', because)] : []),
    note(`${service}/backups`, 'turn', { notes: { [key]: started } }, because),
  ];
};
