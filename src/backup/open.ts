/** Chooses the service that a backup command is about, and the implementation for it. */
import { openAgent } from '../daemon/wiring/open.ts';
import type { BoundService } from '../engine/profile/bind.ts';
import { didYouMean } from '../lib/suggest.ts';
import { OperatorError } from '../model/errors.ts';
import type { BackupOptions, Backups, Cloning } from './backups.ts';

type Candidate = Pick<BoundService, 'name' | 'backup' | 'repository'>;

/** Undefined if no service has backups, and none was named. */
export const chooseService = (
  services: readonly Candidate[],
  wanted: string | undefined,
): Candidate | undefined => {
  const backed = services.filter(({ backup, repository }) => (backup ?? repository) !== undefined);
  const names = backed.map(({ name }) => name);
  // MySQL's timers name no service.
  const found = backed.find(({ name, backup }) =>
    wanted === undefined ? backup !== undefined : name === wanted,
  );
  if (found !== undefined) return found;
  if (wanted === undefined && backed.length < 2) return backed[0];
  if (wanted === undefined)
    throw new OperatorError(
      'usage',
      `several services have backups: ${names.join(', ')}`,
      'name one: --service NAME',
    );
  throw new OperatorError(
    'usage',
    `no service "${wanted}" of this host has backups${didYouMean(wanted, names)}`,
    names.length === 0 ? 'set backup: { target: … } in its options' : `name one of ${names.join(', ')}`,
  );
};

/** Undefined unless the command is about a PostgreSQL that has backups. */
export const findRepository = async (options: BackupOptions, wanted: string | undefined) => {
  const opened = await openAgent({ paths: options.paths, env: options.env });
  // An assembly may ask the cloud, and MySQL's verbs make their own.
  const hasPostgresql = Object.values(opened.agent.config.services).some(
    ({ profile }) => profile === 'postgresql',
  );
  if (wanted === undefined && !hasPostgresql) return undefined;
  const { services } = await opened.agent.assembly(options.signal);
  const { name = '', repository } = chooseService(services, wanted) ?? {};
  return repository && ([opened, name, repository] as const);
};

/** Without any service that has backups, the verbs say what the configuration lacks. */
export const openBackups = async (options: BackupOptions, wanted: string | undefined): Promise<Backups> => {
  const found = await findRepository(options, wanted);
  return found === undefined
    ? (await import('./mysql/index.ts')).mysqlBackups(options)
    : (await import('./pgbackrest/index.ts')).pgbackrestBackups(options, ...found);
};

/** MySQL's agent names no service. */
export const openCloning = async (options: BackupOptions, wanted: string | undefined): Promise<Cloning> => {
  const opened = await openAgent({ paths: options.paths, env: options.env });
  const { services } = await opened.agent.assembly(options.signal);
  const found = services.find(({ name, clone }) =>
    wanted === undefined ? clone?.kind === 'mysql' : name === wanted,
  );
  if (found?.clone === undefined)
    throw new OperatorError('config', 'the service has no option clone', 'set it, and reload the agent');
  const { name: service, clone, repository } = found;
  if (clone.kind === 'mysql') {
    const { cloneHere, probeOrigin } = await import('./mysql/jobs/clone.ts');
    return {
      begin: (request) => cloneHere({ ...options, ...request, service }, clone),
      probe: () => probeOrigin(options, clone),
    };
  }
  const { cloneHere, probeOrigin } = await import('./pgbackrest/jobs/clone.ts');
  const job = { options, opened, service, clone, repository };
  return { begin: (request) => cloneHere(job, request), probe: () => probeOrigin(job) };
};
