/**
 * Requests a graceful takeover that an operator ordered. The call lasts as long as the takeover. It goes to the raft leader
 * itself, because a follower cuts a forwarded call off after 5 s (tested).
 *
 * A takeover that returned an error never ends in the audit. Its entry is acknowledged, so that the old primary may become
 * writable again (the reactivation rule in docs/internals/protocol.md).
 */
import * as z from 'zod';
import type { ServicePorts } from '../../engine/profile/profile.ts';
import { messageOf } from '../../lib/message.ts';
import type { CallContext } from '../../model/call.ts';
import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import type { SwitchoverPlan, TakeoverAnswer } from '../../model/switchover.ts';
import {
  type Api,
  ask,
  type InstanceKey,
  instancesSchema,
  keyOf,
  nodeSchema,
  type Recovery,
  recoveriesSchema,
  requestTo,
  type TopologyInstance,
} from './api.ts';
import { isPlain, leaveOutPath } from './desired-call.ts';
import { pickSecrets } from './desired-files.ts';
import type { Input } from './options.ts';
import { reachLeader } from './reach-leader.ts';
import { parseTakeoverAnswer } from './takeover-answer.ts';

const isOf = (key: InstanceKey, { address, port }: SwitchoverPlan['from']) =>
  keyOf(key) === `${address}:${port}`;

/** Whether this takeover left the recovery behind: it is new, is of the old primary, and has no successor and no end. */
const leftBehind = (recovery: Recovery, { from }: SwitchoverPlan, before: ReadonlySet<string>): boolean =>
  isOf(recovery.AnalysisEntry.AnalyzedInstanceKey, from) &&
  recovery.SuccessorKey.Hostname === '' &&
  recovery.RecoveryEndTimestamp === '' &&
  !recovery.Acknowledged &&
  !before.has(recovery.UID) &&
  isPlain(recovery.UID);

const serversOf = async (api: Api): Promise<readonly TopologyInstance[]> => {
  const instances = await ask(api, 'all-instances', instancesSchema);
  return instances.kind === 'known' ? instances.value : [];
};

/**
 * Acknowledges what a failed takeover left behind, but only if a fresh check finds the old primary alive and read-only. If the
 * primary has died meanwhile, its recovery must go on.
 */
const settle = async (api: Api, plan: SwitchoverPlan, before: ReadonlySet<string>): Promise<void> => {
  const { address, port } = plan.from;
  const reached = await ask(api, `refresh/${address}/${port}`, z.unknown());
  const [recoveries, servers] = await Promise.all([
    ask(api, 'audit-recovery', recoveriesSchema),
    serversOf(api),
  ]);
  const old = servers.find(({ Key }) => isOf(Key, plan.from));
  if (reached.kind === 'unknown' || recoveries.kind === 'unknown' || old?.ReadOnly !== true) return;
  const comment = encodeURIComponent('hostkeel: the switchover failed, and is undone');
  for (const { UID } of recoveries.value.filter((r) => leftBehind(r, plan, before)))
    await ask(api, `ack-recovery/uid/${UID}?comment=${comment}`, z.unknown());
};

/** Puts dead replicas in downtime; their agents repoint them when they return. True when there are any. */
const leaveOut = async (api: Api, { from, to }: SwitchoverPlan): Promise<boolean> => {
  const dead = (await serversOf(api)).filter(
    ({ Key, MasterKey, IsLastCheckValid }) => isOf(MasterKey, from) && !isOf(Key, to) && !IsLastCheckValid,
  );
  for (const { Key, IsDowntimed } of dead)
    if (!IsDowntimed && isPlain(Key.Hostname))
      await ask(api, leaveOutPath(Key.Hostname, Key.Port), z.unknown());
  return dead.length > 0;
};

/** Whether the old primary is still writable, so that the takeover has had no effect yet. */
const isWritable = async (api: Api, { from }: SwitchoverPlan): Promise<boolean> =>
  (await serversOf(api)).some(({ Key, ReadOnly }) => isOf(Key, from) && !ReadOnly);

const call = async (api: Api, cluster: string, plan: SwitchoverPlan): Promise<TakeoverAnswer> => {
  const { address, port } = plan.to;
  const request = requestTo(api, `graceful-master-takeover-auto/${cluster}/${address}/${port}`);
  try {
    const { status, body } = await api.http.request(request, api.ctx);
    return parseTakeoverAnswer(status, body, plan);
  } catch (error) {
    return { kind: 'doubt', because: `the takeover's result is unknown: ${messageOf(error)}` };
  }
};

/**
 * Tries a second time, for two reasons. Orchestrator sees a hung replica as dead only after it has tried to move it. And
 * when a replica is left out, it does not count those that it moved in the same call (read in its source).
 */
const move = async (api: Api, cluster: string, plan: SwitchoverPlan): Promise<TakeoverAnswer> => {
  await leaveOut(api, plan);
  const first = await call(api, cluster, plan);
  if (first.kind !== 'failed' || !(await isWritable(api, plan)) || !(await leaveOut(api, plan))) return first;
  return call(api, cluster, plan);
};

/** Never throws. The signal and deadline are those of the whole takeover. */
export const takeover = async (
  input: Input,
  facts: Facts,
  plan: SwitchoverPlan,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<TakeoverAnswer> => {
  const { service, config } = input;
  const secrets = pickSecrets(lastKnown(facts.secrets)?.value);
  const { name } = config.cluster;
  if (secrets === undefined)
    return { kind: 'failed', because: 'the password of the API is not known: the secret was not read' };
  if (![name, plan.to.address].every(isPlain))
    return {
      kind: 'failed',
      because: `"${name}" or "${plan.to.address}" cannot be used in a path of Orchestrator's API`,
    };
  const { api, recoveries } = await reachLeader(input, facts, secrets, ports, ctx);
  if (recoveries.kind === 'unknown') return { kind: 'failed', because: recoveries.because };
  const node = await ask(api, 'health', nodeSchema);
  const answer = await move(api, name, plan);
  if (answer.kind === 'failed') await settle(api, plan, new Set(recoveries.value.map((r) => r.UID)));
  const address = api.host ?? lastKnown(facts.identity)?.value.address;
  if (answer.kind !== 'doubt' || node.kind === 'unknown' || address === undefined) return answer;
  return { ...answer, by: { service, address, token: node.value.token } };
};
