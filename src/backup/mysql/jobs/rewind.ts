/** `agent rewind`: plans a rewind of the whole cluster, and orders it in the role store. The agents carry it out. */

import { join } from 'node:path';
import { nextIncarnation } from '../../../model/rewind.ts';
import type { BackupOptions, RewindRequest } from '../../backups.ts';
import type { RewindReport } from '../../report/rewind.ts';
import { checkClusterCanRewind, writeRewindOrder } from '../../rewind-order.ts';
import { nameOf } from '../binlogs/kind.ts';
import { dated } from '../binlogs/plan.ts';
import { hostZstd } from '../codec/zstd.ts';
import { readCatalog } from '../full/catalog.ts';
import { serverKinds } from '../full/kinds.ts';
import { authenticate } from '../full/open.ts';
import { accept } from '../full/restore.ts';
import { givenUpBy, planRewind } from '../full/rewind.ts';
import { checkRoom } from '../full/room.ts';
import { preferringUsable } from '../full/usable.ts';
import { backUpUnlessDone } from './backup-first.ts';
import { archiveFirst } from './binlogs-now.ts';
import { refuseArchiveGap } from './restore.ts';
import { currentEligibility, needTools, openTarget, unattendedKeys } from './target.ts';

export type RewindOptions = BackupOptions & RewindRequest;

/** Plans the rewind. Its only side effect is to archive binary logs. */
export const planFor = async (options: RewindOptions): Promise<RewindReport> => {
  const { to, signal } = options;
  await checkClusterCanRewind(options);
  const target = await openTarget(options);
  const { catalog, settings, cluster } = target;
  if ((await currentEligibility(target)).is !== 'idle') await archiveFirst(target, options);
  const incarnationId = await target.incarnationId();
  const listing = await readCatalog(catalog, signal);
  const { begin, ...plan } = await preferringUsable(listing, signal, (some) =>
    planRewind(catalog, some, { ...options, incarnationId }, signal),
  );
  const { manifest, steps } = plan;
  const kind = serverKinds[manifest.dialect];
  const keys = await unattendedKeys(target);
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
  const backup = dated(listing, manifest);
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
    cluster,
    incarnation: nextIncarnation(incarnationId.incarnation),
    begin,
    backup: manifest.id,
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

export const orderRewind = async (
  options: RewindOptions,
  rewind: RewindReport,
  by: string,
): Promise<void> => {
  await backUpUnlessDone(options);
  await writeRewindOrder(options, rewind, by);
};
