/** The option `fencing` of MySQL and of Orchestrator. */
import * as z from 'zod';

export const fencingOption = z
  .literal(
    'strict',
    'fast fencing allowed two writable servers: remove this option from mysql and from orchestrator',
  )
  .optional()
  .describe('a successor becomes writable only after the old primary is fenced; it has no other value');
