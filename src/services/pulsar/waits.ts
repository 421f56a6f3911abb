/** Waits that several of Pulsar's services have. Pure. */
import type { WaitWant } from '../../model/want.ts';
import { waitFor } from '../common/wants.ts';

/** Unlike other waits, it leaves the host well, so that the other hosts may restart meanwhile. */
export const idleWait = (until: string, whom: readonly string[], because: string): WaitWant => ({
  ...waitFor('barrier', until, whom, because),
  idle: true,
});
