/**
 * Carries out `agent orchestrator`. Each change is read back, because Orchestrator answers 200 even for a recovery or a server that
 * it does not know (recorded).
 */
import * as z from 'zod';
import type { ServicePorts } from '../../engine/profile/profile.ts';
import type { Unblocked, UnblockRequest } from '../../model/arbiter.ts';
import type { CallContext } from '../../model/call.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Facts } from '../../model/facts.ts';
import { lastKnown, type Reading } from '../../model/reading.ts';
import { knownClaim } from '../../protocol/record/epochs.ts';
import { clusterPause, describeClusterPause } from '../../protocol/record/pause.ts';
import {
  type Api,
  ask,
  globalRecoveriesSchema,
  instancesSchema,
  keyOf,
  type Recovery,
  recoveriesSchema,
} from './api.ts';
import { isPlain } from './desired-call.ts';
import { pickSecrets } from './desired-files.ts';
import { stuckMs } from './desired-recoveries.ts';
import type { Input } from './options.ts';
import { isAutomaticDowntime } from './orders.ts';
import { reachLeader } from './reach-leader.ts';
import { stampMs } from './stamps.ts';

interface Change {
  /** Below /api/. */
  readonly path: string;
  /** What is true afterwards. */
  readonly sentence: string;
  /** Throws if the change is still to be made, and must not be. */
  readonly isDone: () => Promise<boolean>;
}

const needed = <T>(reading: Reading<T>): T => {
  if (reading.kind === 'known') return reading.value;
  throw new OperatorError(
    'unavailable',
    `Orchestrator's leader cannot be asked: ${reading.because}`,
    'try again when Orchestrator runs on this host and on a majority of the voters; agent once starts it',
  );
};

const serversOf = async (api: Api) => needed(await ask(api, 'all-instances', instancesSchema));

const membersOf = ({ members }: Facts) => lastKnown(members)?.value.members ?? [];

/**
 * The activation rule takes an acknowledged recovery for settled (docs/internals/protocol.md). A takeover makes its successor writable
 * last, so the age of one that has ended counts from its end.
 */
const refuseRecent = (recovery: Recovery, { at }: Facts): void => {
  const { UID, SuccessorKey, RecoveryStartTimestamp: start, RecoveryEndTimestamp: end } = recovery;
  if (end !== '' && SuccessorKey.Hostname === '') return;
  const leftMs = stampMs(end || start) + stuckMs - at.wall;
  if (leftMs <= 0) return;
  throw new OperatorError(
    'refused',
    end === ''
      ? `recovery ${UID} may still be running`
      : `the successor of recovery ${UID} may still be writable without an epoch`,
    `try again in ${Math.ceil((leftMs || stuckMs) / 1_000)} s, unless the agents have acknowledged it by then`,
  );
};

/** Time alone fences no successor whose agent is dead. */
const refuseUnfenced = async (api: Api, { UID, SuccessorKey }: Recovery, facts: Facts): Promise<void> => {
  const holder = knownClaim(facts)?.holder.instance;
  const there = membersOf(facts).filter(({ address }) => address === SuccessorKey.Hostname);
  if (there.length === 0 || there.some(({ id }) => id === holder)) return;
  const seen = (await serversOf(api)).find(({ Key }) => keyOf(Key) === keyOf(SuccessorKey));
  if (seen?.IsLastCheckValid === true && !seen.ReadOnly)
    throw new OperatorError(
      'refused',
      `the successor of recovery ${UID} is writable without an epoch`,
      `on ${SuccessorKey.Hostname}: systemctl restart --no-block hostkeel # its agent then claims an epoch, or fences it`,
    );
};

const acknowledge = (api: Api, facts: Facts, uid: string): Change => ({
  path: `ack-recovery/uid/${uid}?comment=${encodeURIComponent('hostkeel: by an operator')}`,
  sentence: `recovery ${uid} is acknowledged`,
  isDone: async () => {
    const all = needed(await ask(api, 'audit-recovery', recoveriesSchema));
    const recovery = all.find(({ UID }) => UID === uid && isPlain(UID));
    if (recovery === undefined) {
      const open = all.filter(({ Acknowledged }) => !Acknowledged).map(({ UID }) => UID);
      throw new OperatorError(
        'usage',
        `"${uid}" is not among Orchestrator's newest recoveries`,
        open.length === 0 ? 'none of them needs to be acknowledged' : `name one of ${open.join(', ')}`,
      );
    }
    if (recovery.Acknowledged) return true;
    refuseRecent(recovery, facts);
    await refuseUnfenced(api, recovery, facts);
    return false;
  },
});

const enableRecoveries = (api: Api, { roles, at }: Facts): Change => ({
  path: 'enable-global-recoveries',
  sentence: 'recoveries are enabled',
  isDone: async () => {
    const pause = clusterPause(roles, at);
    if (pause !== undefined)
      throw new OperatorError(
        'refused',
        `the cluster is ${describeClusterPause(pause)}`,
        'agent resume --cluster',
      );
    return needed(await ask(api, 'check-global-recoveries', globalRecoveriesSchema));
  },
});

const endDowntime = (api: Api, host: string, port: number): Change => ({
  path: `end-downtime/${host}/${port}`,
  sentence: `${host} is out of downtime`,
  isDone: async () => {
    const server = (await serversOf(api)).find(({ Key }) => keyOf(Key) === `${host}:${port}`);
    if (server === undefined || !isPlain(host))
      throw new OperatorError(
        'usage',
        `Orchestrator knows no server on "${host}"`,
        "give a voter's name, address or instance id",
      );
    if (server.IsDowntimed && !server.IsLastCheckValid && isAutomaticDowntime(server.DowntimeReason))
      throw new OperatorError(
        'refused',
        `${host} is in downtime because it is down (${server.DowntimeReason})`,
        'bring it back: the agents end that downtime when it replicates',
      );
    return !server.IsDowntimed;
  },
});

export const unblock = async (
  input: Input,
  facts: Facts,
  { action, subject }: UnblockRequest,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<Unblocked> => {
  const secrets = pickSecrets(lastKnown(facts.secrets)?.value);
  if (secrets === undefined)
    throw new OperatorError(
      'unavailable',
      'the password of the API is not known: the secret was not read',
      'run the command on another host',
    );
  const { api, recoveries } = await reachLeader(input, facts, secrets, ports, ctx);
  needed(recoveries);
  const host = membersOf(facts).find(({ id }) => id === subject)?.address ?? subject;
  const { path, sentence, isDone } = {
    acknowledge: acknowledge(api, facts, subject),
    'enable-recoveries': enableRecoveries(api, facts),
    'end-downtime': endDowntime(api, host, input.options.mysql_port),
  }[action];
  if (await isDone()) return { changed: false, sentence };
  const answer = await ask(api, path, z.unknown());
  if (await isDone()) return { changed: true, sentence };
  const why = answer.kind === 'unknown' ? answer.because : 'it accepted the call, but shows no change';
  throw new OperatorError('failed', `Orchestrator has not carried out ${action}: ${why}`, 'try again');
};
