/** Builds the stages of a service and the want for its systemd unit. Pure. */

import type { ProfileInput } from '../../engine/profile/profile.ts';
import type { NoteWrites } from '../../model/note.ts';
import type { DesiredStage, FileWant, UnitWant, Want } from '../../model/want.ts';
import { note } from './desired-steps.ts';
import { fingerprintOf } from './fingerprint.ts';

/** The service's main stage, named after the service, with the dependencies and timeout from the configuration. */
export const ownStage = (
  { service, config }: ProfileInput<unknown>,
  prerequisites: DesiredStage['prerequisites'],
  wants: readonly Want[],
): DesiredStage => {
  const configured = config.services[service];
  return {
    name: service,
    service,
    dependsOn: configured?.dependsOn ?? [],
    required: configured?.stage.required ?? true,
    timeoutMs: configured?.stage.timeoutMs ?? 300_000,
    shouldRun: { run: true, because: 'the configuration has it' },
    prerequisites,
    wants,
  };
};

interface Side {
  readonly service: string;
  /** `<service>/<part>`. */
  readonly name: string;
  readonly timeoutMs: number;
  /** Why the stage runs. */
  readonly because?: string;
}

/** An optional stage next to the service's main stage. It has no dependencies, and the host does not require it. */
export const sideStage = (
  { service, name, timeoutMs, because = 'the configuration has it' }: Side,
  wants: readonly Want[],
): DesiredStage => ({
  name,
  service,
  dependsOn: [],
  required: false,
  timeoutMs,
  shouldRun: { run: true, because },
  prerequisites: [],
  wants,
});

/** A side stage that exists only while it has work, which takes a minute at most. */
export const stagesFor = (service: string, name: string, wants: readonly Want[]): readonly DesiredStage[] =>
  wants.length === 0 ? [] : [sideStage({ service, name, timeoutMs: 60_000 }, wants)];

/** A separate stage for saving notes, because the service's main stage backs off after a wait has timed out. */
export const noteStage = (
  service: string,
  part: string,
  notes: NoteWrites,
  because: string,
): DesiredStage => {
  const name = `${service}/${part}`;
  return sideStage({ service, name, timeoutMs: 10_000, because }, [
    { kind: 'do', step: note(name, notes, because) },
  ]);
};

/**
 * The unit is not enabled: only the agent starts a server, after checking that the data still belongs to it. Changes to
 * `files` take effect only through a restart.
 */
export const runningUnit = (
  name: string,
  files: readonly FileWant[],
  rule: Pick<UnitWant, 'restart' | 'restartBecause'>,
  because: string,
): UnitWant => ({
  kind: 'unit',
  name,
  enabled: false,
  running: true,
  cold: fingerprintOf(files),
  hot: '',
  reads: files.map((file) => file.path),
  reload: 'none',
  ...rule,
  because,
});
