/**
 * Fills the empty data directory of a service that has the option `clone`. As in begin.ts, the data gets its name by one rename when all is
 * done. So a run that is killed opens nothing, and the next one starts over.
 */
import { randomBytes } from 'node:crypto';
import { dirname, join } from 'node:path';
import type { openAgent } from '../../../daemon/wiring/open.ts';
import { rm } from '../../../host/files/guarded.ts';
import { showMoment } from '../../../lib/moment.ts';
import type { PostgresqlClone } from '../../../model/clone.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { Repository } from '../../../model/repository.ts';
import type { BackupOptions, CloneRequest } from '../../backups.ts';
import { hasOwnBackups, recordOf } from '../../clone/origin.ts';
import { openTask } from '../../clone/task.ts';
import { isAccessible } from '../../runner/tool.ts';
import { type ClonePlan, endOf, endsAtGap, originOf, planClone, withSettings } from '../clone/plan.ts';
import { prepareClone } from '../clone/prepare.ts';
import { restoreWith } from '../restore.ts';
import { openRepositoryCatalog } from '../take.ts';
import type { Route } from '../timelines.ts';
import { whereOf } from '../tool.ts';
import { answering, claim, fill, putInPlace, restoringName } from './begin.ts';
import { type OpenRepository, openRepository } from './open.ts';
import { runtimeOf } from './restore.ts';

export interface CloneJob {
  readonly options: BackupOptions;
  readonly opened: Awaited<ReturnType<typeof openAgent>>;
  readonly service: string;
  readonly clone: PostgresqlClone;
  /** The clone's own repository. */
  readonly repository: Repository | undefined;
}

/** `kind` keeps the files of two runs apart. */
const openOrigin = ({ options, opened, service, clone }: CloneJob, kind: string): Promise<OpenRepository> =>
  openRepository(
    options,
    opened,
    service,
    originOf(clone, join(options.paths.runtime, `${kind}-${service}`)),
  );

const readHost = async ({ options: { signal }, opened, clone }: CloneJob) => {
  const { ports, identity } = await opened.agent.assembly(signal);
  const secret = await ports.secrets.bundle({ signal, deadlineMs: 15_000 });
  return { settings: clone.settingsOf(secret, identity.region), ownRoles: clone.ownRoles(secret) };
};

/** A file of the backup, or the WAL that makes it consistent, is not in the repository. */
const incomplete =
  /FileMissingError|missing file|unable to open .*manifest|required checkpoint record|WAL ends before|before consistent recovery point/;

const restoreBy = async (
  origin: OpenRepository,
  clone: PostgresqlClone,
  plan: ClonePlan,
  route: Route,
  request: CloneRequest,
) => {
  const to = endOf(clone);
  const restore = {
    ...origin,
    ...route,
    // `endsAtGap` judges a gap.
    backup: { ...route.backup, lastSegment: undefined },
    // This server only replays. It reads the origin by the instance profile, from which the service's own may be kept.
    service: `${origin.service}.origin`,
    to,
    directory: join(dirname(request.into), restoringName),
    runtime: runtimeOf(origin, 'begin'),
    doing: request.doing,
  };
  const { isCut, reached } = await restoreWith(restore, async (at) => ({
    isCut: to === 'latest' && (await endsAtGap(origin, plan, route, at)),
  }));
  const last = Math.max(Date.parse(reached.at ?? '') || 0, route.backup.ended);
  return { backup: route.backup.id, version: route.backup.version, at: clone.start.moment ?? last, isCut };
};

const restoreFirstWhole = async (origin: OpenRepository, clone: PostgresqlClone, request: CloneRequest) => {
  const plan = await planClone(origin, clone);
  const attempt = (route: Route, ...[next, ...rest]: readonly Route[]): ReturnType<typeof restoreBy> =>
    restoreBy(origin, clone, plan, route, request).catch((error: unknown) => {
      if (!(error instanceof OperatorError)) throw error;
      if (error.message.includes('no transaction at or after'))
        throw new OperatorError(
          'refused',
          `the WAL that ${clone.of} has archived ends before ${showMoment(clone.start.moment ?? 0)}`,
          `set clone.to to latest, or to an earlier moment; or run agent backup logs on ${clone.of}`,
        );
      if (next === undefined || !incomplete.test(error.message)) throw error;
      request.doing(`backup ${route.backup.id} is not complete, so an older one is tried: ${error.message}`);
      return attempt(next, ...rest);
    });
  return attempt(...plan.routes);
};

/** False unless the clone has made backups of its own. */
const fillFromOwn = async (job: CloneJob, request: CloneRequest): Promise<boolean> => {
  const { options, opened, service, repository, clone } = job;
  const own = repository && (await openRepository(options, opened, service, repository));
  if (own === undefined || (await openRepositoryCatalog(own)).backups.length === 0) return false;
  if (clone.ownBegin === undefined) throw hasOwnBackups(whereOf(own.repository), 'backup.name');
  return fill(own, { ...request, begin: clone.ownBegin });
};

export const cloneHere = async (job: CloneJob, request: CloneRequest): Promise<void> => {
  const { clone, service, options } = job;
  const { into, doing } = request;
  const origin = await openOrigin(job, 'origin');
  const directory = join(dirname(into), restoringName);
  await answering(origin, into, async () => {
    await rm(directory, { recursive: true, force: true });
    if (await fillFromOwn(job, request)) return true;
    const task = await openTask(clone.task, options.paths, { service, which: request.which });
    const { settings, ownRoles } = await readHost(job);
    const { version, ...made } = await withSettings(origin, settings, () =>
      restoreFirstWhole(origin, clone, request),
    );
    try {
      const runtime = runtimeOf(origin, 'begin');
      const found = await prepareClone({
        ...origin,
        directory,
        version,
        runtime,
        clone,
        ownRoles,
        task,
        doing,
      });
      await claim(origin, directory, {
        id: randomBytes(16).toString('hex'),
        clone: recordOf(clone, made, found, doing),
      });
      await putInPlace(
        { ...origin, repository: { ...origin.repository, isShared: clone.isMember } },
        directory,
        into,
      );
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
    doing(`${service} is a clone of ${clone.of} at ${showMoment(made.at)}, from backup ${made.backup}`);
    return true;
  });
};

/** For `agent doctor`. Undefined once the server has data. */
export const probeOrigin = async (job: CloneJob): Promise<string | undefined> => {
  const { clone } = job;
  if (await isAccessible(join(clone.server.datadir, 'PG_VERSION'))) return undefined;
  const origin = await openOrigin(job, 'origin-probe');
  const { routes } = await withSettings(origin, (await readHost(job)).settings, () =>
    planClone(origin, clone),
  );
  const [{ backup }] = routes;
  return `it would begin with backup ${backup.id} of ${clone.of}, which ended at ${showMoment(backup.ended)}`;
};
