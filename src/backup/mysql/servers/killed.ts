/** Tells a program that was killed from one that failed. A kill says nothing about the data that it worked on. */
import type { RunResult } from '../../../host/processes/port.ts';
import { OperatorError } from '../../../model/errors.ts';

/** How `timeout` and shells report a command that SIGKILL has ended. */
const killedCode = 128 + 9;

/** Undefined unless it was killed. The kernel picks these programs first when memory runs out. */
export const killOf = (program: string, { signal, code }: RunResult): OperatorError | undefined =>
  signal === 'SIGKILL' || code === killedCode
    ? new OperatorError(
        'unavailable',
        `${program} was killed, probably because this host ran out of memory`,
        'journalctl --dmesg --grep oom-kill shows whether it did; use a host with 500 MiB free beside its own server',
      )
    : undefined;
