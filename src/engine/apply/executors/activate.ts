/** The executor that makes a server writable. The pass may have stalled since it saw the lease, so the clock is read before each effect. */

import type { Files } from '../../../host/files/port.ts';
import type { Sql } from '../../../host/sql/port.ts';
import { type Executors, within } from '../executor.ts';
import { leftFor } from './calls.ts';

export const activationExecutors = (files: Files, sql: Sql): Pick<Executors, 'server.activate'> => ({
  'server.activate': async (step, context) => {
    const limits = () => within(context, leftFor(step, context));
    if (step.file !== undefined) {
      limits();
      await files.write(step.file);
    }
    await sql.query(step.target, step.statements, limits());
    return { changed: true };
  },
});
