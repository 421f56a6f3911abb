/** The agent's fixed paths, relative to the root. */
export const stateDirectory = '/var/lib/hostkeel';
/** Written by Orchestrator's user, emptied by the agent. */
export const inboxDirectory = `${stateDirectory}/inbox`;
export const runtimeDirectory = '/run/hostkeel';
/** Tells the hook before a failover when Orchestrator may go on. The launcher reads it. */
export const holdPath = `${runtimeDirectory}/hold`;
/** Declares a maintenance, which vetoes recoveries. The agent writes it, and the hook reads it. */
export const vetoPath = `${runtimeDirectory}/veto.json`;
