/**
 * Compares the configuration on disk with the one that this host's daemon has loaded. The files are parsed here, so that one
 * that somebody is still editing never occupies the event loop that keeps a primary's lease.
 */
import { fileDigests } from '../../config/file-digests.ts';
import type { LoadedConfig } from '../../config/load.ts';
import { diskSource, readSources } from '../../config/source.ts';
import { changedTrees } from '../../config/tree-digest.ts';
import type { Paths } from '../../model/config.ts';
import { OperatorError } from '../../model/errors.ts';
import { differing, type InForce, type OnDisk, startSettings } from '../../model/in-force.ts';
import type { CommandContext } from '../command.ts';
import { askIfRunning } from './daemon-client.ts';

/** Imports late: unchanged YAML files are compared without the schema and the services. */
export const loadFiles = async (file: string): Promise<LoadedConfig> => {
  const [{ loadConfig }, { profiles }] = await Promise.all([
    import('../../config/load.ts'),
    import('../../services/index.ts'),
  ]);
  return loadConfig(file, profiles);
};

/** The configuration that the daemon has loaded. Undefined if none runs. */
export const askInForce = (ctx: CommandContext, deadlineMs: number): Promise<InForce | undefined> =>
  askIfRunning(ctx, 'GET', '/configuration', { deadlineMs });

const changedTaskFiles = async ({ trees = [] }: InForce, paths: Paths): Promise<readonly string[]> => {
  if (trees.length === 0) return [];
  const { diskFiles } = await import('../../host/files/disk.ts');
  return changedTrees(diskFiles(paths), trees);
};

/** Rejects with the error of invalid files. */
export const compareWith = async (daemon: InForce, paths: Paths): Promise<OnDisk> => {
  const { file, digests, started, loaded, applying } = daemon;
  const isSame = differing(digests, fileDigests(await readSources(file, diskSource))).length === 0;
  const disk = isSame ? undefined : await loadFiles(file);
  const keys = differing(started, disk === undefined ? loaded : startSettings(disk.config));
  if (keys.length > 0) return { state: 'needs-restart', keys };
  const files = [
    ...(disk === undefined ? [] : differing(digests, fileDigests(disk.sources))),
    ...(await changedTaskFiles(daemon, paths)),
  ];
  if (files.length > 0) return { state: 'changed', files };
  return { state: applying ? 'applying' : 'in-force' };
};

/** Compares the files on disk with the daemon's configuration. Undefined if no daemon runs. */
export const compareDiskWithDaemon = async (ctx: CommandContext): Promise<OnDisk | undefined> => {
  const daemon = await askInForce(ctx, 5_000);
  try {
    return daemon && (await compareWith(daemon, ctx.paths));
  } catch (error) {
    if (!(error instanceof OperatorError)) throw error;
    return { state: 'invalid', error: error.message };
  }
};
