/** Whether this server is the delayed replica, and what it then publishes and is measured by (docs/mysql/read-replicas.md). Pure. */
import { isReader } from '../../../cluster/readers.ts';
import { serviceReport } from '../../../cluster/reports/service.ts';
import type { BaseFacts, ProfileInput } from '../../../engine/profile/profile.ts';
import { unionOf } from '../../../failover/lossless/testimony.ts';
import { serverReport } from '../../../failover/role/server-report.ts';
import type { Reading } from '../../../model/reading.ts';
import type { Published } from '../../../model/report.ts';
import { delayNote } from '../notes.ts';
import type { ServerState } from '../observed.ts';

type Input = Pick<ProfileInput<unknown>, 'service' | 'config'>;

/** In seconds; 0 if the cluster is to have no delayed replica. */
export const configuredDelay = ({ config }: Input): number =>
  Math.ceil((config.cluster.replicaDelayMs ?? 0) / 1_000);

/** When this host became the delayed replica, Unix ms. The note stays until the server has no delay any more. */
export const delayedSince = ({ service }: Input, { state }: BaseFacts): number | undefined =>
  delayNote(service).read(state).since;

/** The delay that the server has or is about to get, s. Undefined if none, and for a voter that an operator has delayed. */
export const delayOf = (
  input: Input,
  facts: BaseFacts,
  server: ServerState | undefined,
): number | undefined => {
  const inForce = server?.replication?.delaySeconds;
  if (delayedSince(input, facts) !== undefined) return inForce ?? configuredDelay(input);
  return isReader(input.config, facts) ? inForce : undefined;
};

/** New passwords reach its accounts late, like all else, and a rotation does not wait for that. */
export const publishDelay = (input: Input, facts: BaseFacts, server: ServerState | undefined): Published => {
  const delaySeconds = delayOf(input, facts, server);
  return delaySeconds === undefined
    ? {}
    : {
        ...serverReport.write({ delaySeconds, delayedSince: delayedSince(input, facts) ?? null }),
        ...serviceReport.write({ keysPending: false }),
      };
};

/** For the checks of lag: what a delayed replica holds back on purpose counts as applied. */
export const withoutDelay = (server: Reading<ServerState>): Reading<ServerState> => {
  if (server.kind === 'unknown' || server.value.replication?.lagSeconds === undefined) return server;
  const { executed, replication } = server.value;
  const { lagSeconds = 0, delaySeconds = 0, retrieved } = replication;
  const beyond = { ...replication, lagSeconds: Math.max(0, lagSeconds - delaySeconds) };
  return {
    ...server,
    value: { ...server.value, executed: unionOf(executed, retrieved), replication: beyond },
  };
};
