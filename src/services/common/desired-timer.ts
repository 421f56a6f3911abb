/** A systemd timer that runs one of the agent's commands, as backups do. Pure. */
import type { FileWant, UnitWant, Want } from '../../model/want.ts';
import { runningUnit } from './desired-stage.ts';
import { rootFile } from './wants.ts';

export interface TimerFiles {
  /** Of both units, without their endings. */
  readonly name: string;
  /** The option that turns the timer on. */
  readonly option: string;
  readonly service: string;
  readonly timer: string;
}

export const unitPathOf = (name: string): string => `/etc/systemd/system/${name}`;

const fileOf = (files: TimerFiles, kind: 'service' | 'timer'): FileWant =>
  rootFile(unitPathOf(`${files.name}.${kind}`), [files[kind]], `${files.option} asks for it`);

/** Not enabled: the agent starts it. Only the timer's file counts, as each run reads its unit and the configuration again. */
const runningTimer = (files: TimerFiles): UnitWant => {
  const file = fileOf(files, 'timer');
  const rule = { restart: 'free', restartBecause: 'restarting a timer interrupts nothing' } as const;
  return runningUnit(`${files.name}.timer`, [file], rule, file.because);
};

export const timerWants = (files: TimerFiles): readonly Want[] => [
  fileOf(files, 'service'),
  fileOf(files, 'timer'),
  runningTimer(files),
];

export const stoppedTimer = (files: TimerFiles, because: string): UnitWant => ({
  ...runningTimer(files),
  running: false,
  because,
});

/** The timer's file is removed last, since it marks the removal as unfinished. A run in progress may finish. */
export const timerRemoval = (files: TimerFiles): readonly Want[] => {
  const because = `${files.option} does not ask for it`;
  return [
    stoppedTimer(files, because),
    { kind: 'absent', path: fileOf(files, 'service').path, because },
    { kind: 'absent', path: fileOf(files, 'timer').path, because },
  ];
};
