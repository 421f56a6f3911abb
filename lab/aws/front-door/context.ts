/** What every part of the front door works with. */
import type { RootTasks } from '../root-volumes/tasks.ts';
import type { RunCommand } from '../run-command/service.ts';
import type { FaultRegistry } from './faults.ts';
import type { CallLog } from './log.ts';
import type { MotoLink } from './moto-link.ts';
import type { DoorState } from './state.ts';

export interface Door {
  readonly state: DoorState;
  readonly faults: FaultRegistry;
  readonly log: CallLog;
  readonly moto?: MotoLink;
  readonly rootTasks?: RootTasks;
  /** Run Command on the present hosts of the bed, if there is one. */
  readonly commands?: () => Promise<RunCommand>;
}
