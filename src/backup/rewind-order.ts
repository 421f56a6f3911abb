/** Orders the rewind of a cluster in the role store, whatever its database. */

import { rewindReport } from '../cluster/reports/rewind.ts';
import { openAgent } from '../daemon/wiring/open.ts';
import { createIfOurs } from '../engine/apply/create-entry.ts';
import { OperatorError } from '../model/errors.ts';
import { lastKnown } from '../model/reading.ts';
import { reloadAgent } from '../model/remedies.ts';
import { rewindIn } from '../model/rewind.ts';
import type { Rewind } from '../model/roles.ts';
import { pauseInForce } from '../model/state.ts';
import { countedMembers } from '../protocol/record/digest.ts';
import { encode } from '../protocol/record/entries.ts';
import type { BackupOptions } from './backups.ts';

const askMs = 15_000;
/** The order is a pause of the cluster that does not end. */
const never = '9999-12-31T00:00:00.000Z';

/** The cluster as it is now. Throws unless every member can take part, because the next incarnation waits for all. */
export const checkClusterCanRewind = async ({ paths, env, signal }: BackupOptions) => {
  const { agent, state } = await openAgent({ paths, env });
  const databases = Object.values(agent.config.services).filter(({ profile }) =>
    ['mysql', 'postgresql'].includes(profile),
  );
  if (databases.some(({ options }) => options['source']))
    throw new OperatorError(
      'refused',
      'the option source is set: a rewind would make this cluster writable beside its source',
      `once the source takes no more writes, remove that option on all hosts, and run ${reloadAgent}`,
    );
  const { collector, ports, services } = await agent.assembly(signal);
  const ctx = { signal, deadlineMs: askMs };
  const facts = await collector.base(state.now(), { membersMs: 0, secretsMs: 0, rolesMs: 0 }, false, ctx);
  const { members, roles, peers } = facts;
  if (members.kind === 'unknown')
    throw new OperatorError('unknown', `the members are not known: ${members.because}`, 'agent doctor');
  if (roles.kind === 'unknown')
    throw new OperatorError('unknown', `the role store cannot be read: ${roles.because}`, 'agent doctor');
  if (rewindIn(roles.value) !== undefined)
    throw new OperatorError('refused', 'a rewind is under way', 'agent status --watch');
  const self = lastKnown(facts.identity)?.value.instance ?? '';
  const service =
    services.find(({ backup, repository }) => backup !== undefined || repository?.isShared)?.name ?? '';
  if (pauseInForce(facts.state.pause, facts.at) !== undefined)
    throw new OperatorError('refused', 'the agent of this host is paused', 'agent resume');
  for (const { id } of countedMembers(members.value).filter((member) => member.id !== self)) {
    const { status } = peers.find(({ instance }) => instance === id) ?? {};
    if (status === undefined)
      throw new OperatorError(
        'refused',
        `the agent of ${id} does not answer`,
        'start it, or replace that host',
      );
    if (status.paused === true)
      throw new OperatorError('refused', `the agent of ${id} is paused`, `on ${id}: agent resume`);
    if (status.incarnation !== members.value.incarnation)
      throw new OperatorError(
        'refused',
        `${id} belongs to incarnation ${status.incarnation}`,
        'agent status --watch',
      );
    if (!rewindReport.anyAge(status, service).rewinds)
      throw new OperatorError(
        'refused',
        `the agent of ${id} has no backup option`,
        'give all hosts the same configuration',
      );
  }
  const { incarnation } = members.value;
  return { self, incarnation, record: roles.value, store: ports.store(incarnation), ctx };
};

/** From here on the agents continue by themselves. */
export const writeRewindOrder = async (
  options: BackupOptions,
  { incarnation, begin }: Rewind,
  by: string,
): Promise<void> => {
  const { self, record, store, ctx } = await checkClusterCanRewind(options);
  const { key, value } = encode.pause({
    number: (record.pauses?.at(-1)?.number ?? 0) + 1,
    instance: self,
    by,
    reason: `agent rewind, to ${begin}`,
    at: new Date().toISOString(),
    until: never,
    rewind: { incarnation, begin },
  });
  if ((await createIfOurs(store, key, value, ctx)).ours) return;
  throw new OperatorError(
    'tempfail',
    'another operator has paused or rewound the cluster just now',
    'agent status, then run it again',
  );
};
