/** The stage of a Java service, and its unit. Pure. */
import type { Facts } from '../../model/facts.ts';
import type { AgentState } from '../../model/state.ts';
import type { DesiredStage, FileWant, UnitWant, Want } from '../../model/want.ts';
import type { ProfileInput } from '../profile.ts';
import { prerequisitesOf } from './desired-ground.ts';
import { note } from './desired-steps.ts';
import { fingerprintOf } from './fingerprint.ts';

/** One stage with the service's own name. `missing`: what of the distribution is not there. */
export const stageOf = (
  { service, config }: ProfileInput<unknown>,
  facts: Facts,
  missing: readonly string[],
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
    prerequisites: prerequisitesOf(missing, facts),
    wants,
  };
};

/** Apart from the service's own stage, which rests after it has waited in vain. A host is whole without it. */
export const noteStage = (
  service: string,
  part: string,
  notes: AgentState['notes'],
  because: string,
): DesiredStage => {
  const name = `${service}/${part}`;
  return {
    name,
    service,
    dependsOn: [],
    required: false,
    timeoutMs: 10_000,
    shouldRun: { run: true, because },
    prerequisites: [],
    wants: [{ kind: 'do', step: note(name, notes, because) }],
  };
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
