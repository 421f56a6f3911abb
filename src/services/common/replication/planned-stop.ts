/** The line of a server's unit that lets a replica leave the in-sync set before it stops. Pure. */
import { runtimeDirectory } from '../../../model/places.ts';

/** Neither a server that has ended by itself waits, nor the primary, which has the lease. */
export const leaveBeforeStop = `# A replica leaves the in-sync set first, if it can within seconds. Ignored if the agent is gone.
ExecStop=-+/bin/sh -c '[ -z "$$MAINPID" ] || [ -e ${runtimeDirectory}/lease ] || exec /usr/bin/agent before-shutdown --server'
`;
