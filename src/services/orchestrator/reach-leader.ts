/** Connects to the raft leader's API for an operator's command, with this host's login and TLS. */

import type { ServicePorts } from '../../engine/profile/profile.ts';
import type { CallContext } from '../../model/call.ts';
import type { Facts } from '../../model/facts.ts';
import type { Reading } from '../../model/reading.ts';
import { isReader } from '../../protocol/record/readers.ts';
import { leaderPlace, ownPlace, withAcceptedLogin } from './access.ts';
import { type Api, ask, type Recovery, raftStatusSchema, recoveriesSchema } from './api.ts';
import { apiAuth, type OrchestratorSecrets } from './desired-files.ts';
import { observeTls } from './observe-tls.ts';
import type { Input } from './options.ts';
import { raftOfVoters } from './readers.ts';

/** The login is tried by reading the recoveries: they are unknown if the leader was not reached. */
export const reachLeader = async (
  { service, options, config }: Input,
  facts: Facts,
  secrets: OrchestratorSecrets,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<{ readonly api: Api; readonly recoveries: Reading<readonly Recovery[]> }> => {
  const tls = await observeTls(config, facts, ports.files);
  const client: Api = {
    http: ports.http,
    port: options.http_port,
    auth: apiAuth(secrets),
    at: facts.at,
    ctx,
  };
  const { answer: raft } = await withAcceptedLogin(
    { ...client, ...ownPlace(tls) },
    secrets,
    ports.files,
    async (own) =>
      isReader(config, facts) ? raftOfVoters(service, facts) : ask(own, 'raft-status', raftStatusSchema),
  );
  const leader = { ...client, ...leaderPlace(service, facts, { raft, tls }) };
  const { api, answer: recoveries } = await withAcceptedLogin(leader, secrets, ports.files, (one) =>
    ask(one, 'audit-recovery', recoveriesSchema),
  );
  return { api, recoveries };
};
