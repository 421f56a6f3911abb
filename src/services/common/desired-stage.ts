/** The stages of a service, and its unit. Pure. */
import type { AgentState } from '../../model/state.ts';
import type { DesiredStage, FileWant, UnitWant, Want } from '../../model/want.ts';
import type { ProfileInput } from '../profile.ts';
import { note } from './desired-steps.ts';
import { fingerprintOf } from './fingerprint.ts';

/** The stage with the service's own name, as the configuration has it. */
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
  /** Why it runs. */
  readonly because?: string;
}

/** A stage beside the service's own. It depends on nothing, and a host is whole without it. */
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

/** Apart from the service's own stage, which rests after it has waited in vain. */
export const noteStage = (
  service: string,
  part: string,
  notes: AgentState['notes'],
  because: string,
): DesiredStage => {
  const name = `${service}/${part}`;
  return sideStage({ service, name, timeoutMs: 10_000, because }, [
    { kind: 'do', step: note(name, notes, because) },
  ]);
};

/**
 * Not enabled: a server comes up only when its agent brings it up, which first looks whether its data is still its own. A
 * restart takes up everything in `files`, and nothing else does.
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
