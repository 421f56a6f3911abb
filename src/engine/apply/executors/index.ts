/** Maps each kind of step to its executor. */

import type { FencePorts } from '../../../guard/fence/server.ts';
import type { Clock } from '../../../host/clock/port.ts';
import type { Units } from '../../../host/units/port.ts';
import type { Secret } from '../../../model/secret.ts';
import type { Dns } from '../../../providers/dns/port.ts';
import type { Executors } from '../executor.ts';
import { activationExecutors } from './activate.ts';
import { type CallPorts, callExecutors } from './calls.ts';
import { dnsExecutors } from './dns.ts';
import { fenceExecutors } from './fence.ts';
import { fileExecutors } from './files.ts';
import { type SessionPorts, sessionExecutors } from './sessions.ts';
import { type SoftwarePorts, softwareExecutors } from './software.ts';
import { type UnitTimes, unitExecutors } from './units.ts';
import { validationExecutors } from './validate.ts';

export interface ApplyPorts
  extends SoftwarePorts,
    CallPorts,
    SessionPorts,
    Pick<FencePorts, 'fence' | 'kill'> {
  readonly clock: Clock;
  readonly units: Units;
  readonly dns: () => Promise<Dns>;
  readonly times: UnitTimes;
  readonly secrets: () => readonly Secret[];
}

export const makeExecutors = (ports: ApplyPorts): Executors => ({
  ...fileExecutors(ports.files),
  ...unitExecutors(ports),
  ...softwareExecutors(ports),
  ...callExecutors(ports),
  ...activationExecutors(ports.files, ports.sql),
  ...fenceExecutors(ports),
  ...sessionExecutors(ports),
  ...dnsExecutors(ports.dns),
  ...validationExecutors(ports),
});
