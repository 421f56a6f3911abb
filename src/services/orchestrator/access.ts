/**
 * Finds the scheme and the login for this host's API and for the leader's. The two differ during a rolling restart, because
 * Orchestrator loads both only at its start.
 */
import { raftReport } from '../../cluster/reports/raft.ts';
import type { BaseFacts, ServicePorts } from '../../engine/profile/profile.ts';
import type { Reading } from '../../model/reading.ts';
import { type Api, isRefused, type RaftStatus } from './api.ts';
import { apiAuth, type OrchestratorSecrets } from './desired-files.ts';
import { authOnDisk, formerAuth } from './observe-new-login.ts';
import type { ObservedTls } from './observe-tls.ts';
import { loadedCopy, paths } from './paths.ts';
import { leaderHost } from './raft-leader.ts';

type Place = Pick<Api, 'host' | 'trust'>;

/** An operator's certificate need not name the loopback address. */
export const ownPlace = (tls: ObservedTls | undefined): Place =>
  tls?.loaded === undefined ? {} : { trust: { file: loadedCopy(paths.authority), anyName: true } };

/** The scheme is what the leader's agent says, else what the leader announced, else this host's. A failed handshake changes nothing. */
export const leaderPlace = (
  service: string,
  { peers }: Pick<BaseFacts, 'peers'>,
  { raft, tls }: { readonly raft: Reading<RaftStatus>; readonly tls?: ObservedTls | undefined },
): Place => {
  const { host } = leaderHost(raft);
  if (host === undefined || raft.kind === 'unknown') return ownPlace(tls);
  const said = raftReport.anyAge(peers.find(({ address }) => address === host)?.status, service).https;
  const uri = URL.parse(raft.value.LeaderURI);
  const announced = uri?.hostname === host ? uri.protocol === 'https:' : undefined;
  if ((said ?? announced ?? tls?.loaded !== undefined) !== true) return { host };
  const anyName = [tls?.wanted, tls?.loaded].some((one) => one?.verifies === false);
  return { host, trust: { file: tls?.authorityFile ?? paths.authority, anyName } };
};

/** Asks, and after each 401 asks with the next login that a running process may have. Returns the client that was accepted. */
export const withAcceptedLogin = async <T>(
  api: Api,
  secrets: OrchestratorSecrets,
  files: ServicePorts['files'],
  question: (api: Api) => Promise<Reading<T>>,
): Promise<{ readonly api: Api; readonly answer: Reading<T> }> => {
  const first = { api, answer: await question(api) };
  if (!isRefused(first.answer)) return first;
  const other = secrets.otherApi && apiAuth({ ...secrets, api: secrets.otherApi });
  const tried = new Set([files.fingerprint(api.auth)]);
  for (const auth of [apiAuth(secrets), other, await authOnDisk(files), await formerAuth(files)]) {
    if (auth === undefined || tried.has(files.fingerprint(auth))) continue;
    tried.add(files.fingerprint(auth));
    const answer = await question({ ...api, auth });
    if (!isRefused(answer)) return { api: { ...api, auth }, answer };
  }
  return first;
};
