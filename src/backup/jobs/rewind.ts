/** `agent rewind`: plans a rewind of the whole cluster, and orders it in the role store. The agents carry it out. */
import { join } from 'node:path';
import { countedMembers } from '../../cluster/members/digest.ts';
import { encode } from '../../cluster/record/entries.ts';
import { openAgent } from '../../daemon/wiring/open.ts';
import { createIfOurs } from '../../engine/apply/create-entry.ts';
import { OperatorError } from '../../model/errors.ts';
import { lastKnown } from '../../model/reading.ts';
import { reloadAgent } from '../../model/remedies.ts';
import { nextIncarnation, rewindIn } from '../../model/rewind.ts';
import { pauseInForce } from '../../model/state.ts';
import { nameOf } from '../binlogs/kind.ts';
import { hostZstd } from '../codec/zstd.ts';
import { readCatalog, restorableManifests } from '../full/catalog.ts';
import { serverKinds } from '../full/kinds.ts';
import { authenticate } from '../full/open.ts';
import { accept } from '../full/restore.ts';
import { givenUpBy, planRewind, type RewindTo } from '../full/rewind.ts';
import { checkRoom } from '../full/room.ts';
import type { RewindReport } from '../report/rewind.ts';
import { lockBackups, makeBackup } from './backup-now.ts';
import { archiveFirst } from './binlogs-now.ts';
import { refuseArchiveGap } from './restore.ts';
import { type BackupOptions, currentEligibility, needTools, openTarget, unattendedKeys } from './target.ts';

export interface RewindOptions extends BackupOptions {
  readonly id: string | undefined;
  readonly to: RewindTo;
  readonly doing: (words: string) => void;
}

const askMs = 15_000;
/** The order is a pause of the cluster that does not end. */
const never = '9999-12-31T00:00:00.000Z';

/** The cluster as it is now. Throws unless every member can take part, because the next incarnation waits for all. */
const checkClusterCanRewind = async ({ paths, env, signal }: BackupOptions) => {
  const { agent, state } = await openAgent({ paths, env });
  const { collector, ports, services, config } = await agent.assembly(signal);
  if (Object.values(config.services).some(({ profile, options }) => profile === 'mysql' && options['source']))
    throw new OperatorError(
      'refused',
      'the option source is set: a rewind would make this cluster writable beside its source',
      `once the source takes no more writes, remove that option on all hosts, and run ${reloadAgent}`,
    );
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
  const service = services.find(({ backup }) => backup !== undefined)?.name ?? '';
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
    if (status.services[service]?.['rewinds'] !== true)
      throw new OperatorError(
        'refused',
        `the agent of ${id} runs an earlier release, or has no backup option`,
        'give all hosts this release and the same configuration',
      );
  }
  return { self, record: roles.value, store: ports.store(members.value.incarnation), ctx };
};

/** Plans the rewind. Its only side effect is to archive binary logs. */
export const planFor = async (options: RewindOptions): Promise<RewindReport> => {
  const { to, signal } = options;
  await checkClusterCanRewind(options);
  const target = await openTarget(options);
  const { catalog, settings, cluster } = target;
  if ((await currentEligibility(target)).is !== 'idle') await archiveFirst(target, options);
  const [incarnationId, listing] = [await target.incarnationId(), await readCatalog(catalog, signal)];
  const { begin, ...plan } = await planRewind(catalog, listing, { ...options, incarnationId }, signal);
  const { manifest, steps } = plan;
  const [kind, keys] = [serverKinds[manifest.dialect], await unattendedKeys(target)];
  refuseArchiveGap(manifest, plan);
  await needTools(manifest.dialect);
  await accept({ manifest, signal });
  const logs = steps.map(({ log }) => log);
  const plain = logs.filter(({ encryption }) => encryption === undefined);
  for (const one of [manifest, ...logs.slice(0, 1), ...logs.slice(-1), ...plain])
    await authenticate(one, keys);
  const { datadir } = settings.server;
  const dataBytes = logs.reduce((sum, log) => sum + log.dataBytes, manifest.dataBytes);
  await checkRoom(
    { id: manifest.id, dataBytes },
    {
      directory: datadir,
      remedy: 'the old data is kept beside it: enlarge that disk on all hosts, or run agent rebuild --forget',
    },
  );
  const backup = { id: manifest.id, at: 0, ...listing.find(({ id }) => id === manifest.id), manifest };
  const lost =
    to === 'latest'
      ? undefined
      : await givenUpBy(catalog, backup, to.moment, {
          ...keys,
          kind: kind.logs,
          zstd: await hostZstd(),
          signal,
        });
  const iso = (ms: number): string => new Date(ms).toISOString();
  return {
    schema: 'hostkeel/rewind/1',
    ...{ cluster, incarnation: nextIncarnation(incarnationId.incarnation), begin, backup: manifest.id },
    logs: logs.filter(({ first }) => to === 'latest' || Date.parse(first) < to.moment).length,
    ...(to !== 'latest' && { to: iso(to.moment) }),
    ...(lost && {
      givenUp: {
        transactions: lost.transactions,
        first: nameOf(lost.first),
        from: iso(lost.first.at * 1_000),
        until: iso(lost.until),
      },
    }),
    passesRewind: manifest.incarnation !== incarnationId.incarnation,
    kept: join(datadir, 'lost+found'),
  };
};

/** Binary logs are archived only after a backup of their incarnation, which a cluster lacks right after a rewind. */
export const backUpUnlessDone = async (options: RewindOptions): Promise<void> => {
  const target = await openTarget(options);
  const { own } = restorableManifests(
    await readCatalog(target.catalog, options.signal),
    await target.incarnationId(),
  );
  if (own.length > 0 || (await currentEligibility(target)).is === 'idle') return;
  options.doing('making a backup of the present data, which has none');
  const lock = lockBackups(options);
  try {
    await makeBackup(target, { ...options, here: true, unencrypted: false, onBytes: () => undefined });
  } finally {
    lock.release();
  }
};

/** Writes the order to the role store. From there the agents continue by themselves. */
export const orderRewind = async (
  options: RewindOptions,
  { incarnation, begin }: RewindReport,
  by: string,
): Promise<void> => {
  await backUpUnlessDone(options);
  const { self, record, store, ctx } = await checkClusterCanRewind(options);
  const { key, value } = encode.pause({
    ...{
      number: (record.pauses?.at(-1)?.number ?? 0) + 1,
      instance: self,
      by,
      reason: `agent rewind, to ${begin}`,
    },
    ...{ at: new Date().toISOString(), until: never, rewind: { incarnation, begin } },
  });
  if ((await createIfOurs(store, key, value, ctx)).ours) return;
  throw new OperatorError(
    'tempfail',
    'another operator has paused or rewound the cluster just now',
    'agent status, then run it again',
  );
};
