/** Gives the jobs of a standby this host's server and the source. */
import type { BackupOptions } from '../../backup/backups.ts';
import { openAgent } from '../../daemon/wiring/open.ts';
import { OperatorError } from '../../model/errors.ts';
import { known } from '../../model/reading.ts';
import { docPage } from '../../model/remedies.ts';
import type { Text } from '../../model/secret.ts';
import { observedDialect } from '../../services/mysql/observe.ts';
import { optionsSchema } from '../../services/mysql/options.ts';
import { readServerState } from '../../services/mysql/server-state.ts';
import { configuredIn } from '../../services/mysql/settings/configured.ts';
import { chooseSource } from '../../services/mysql/source/choice.ts';
import { type SourceEndpoint, sourceEndpoints, surveySource } from '../../services/mysql/source/observe.ts';

export const openSides = async ({ paths, env, signal }: BackupOptions) => {
  const { adapters, agent } = await openAgent({ paths, env });
  const { ports, config, identity } = await agent.assembly(signal);
  const [service = '', configured] =
    Object.entries(config.services).find(([, { profile }]) => profile === 'mysql') ?? [];
  const options = configured && optionsSchema.parse(configured.options);
  const source = options?.source;
  if (options === undefined || source === undefined)
    throw new OperatorError(
      'config',
      'the configuration has no source',
      `set source in the options of the service mysql (${docPage('mysql/source')})`,
    );
  const { sql } = adapters;
  const { socket } = options;
  const ctx = { signal, deadlineMs: 30_000 };
  const { dialect } = await observedDialect(ports.service, options);
  const secret = await ports.secrets.bundle(ctx);
  const at = adapters.clock.now();
  const seen = { at, identity: known(identity, at), secrets: known(secret, at) };
  const endpoints = await sourceEndpoints(source, options.tls, seen, ports.service);
  return {
    service,
    options,
    source,
    dialect,
    secret,
    endpoints,
    sql,
    ctx,
    configured: await configuredIn(ports.service.files, dialect, options.settings),
    memoryBytes: async () => (await adapters.machine.facts(config.host.memoryBytes)).memoryBytes,
    here: (statements: readonly Text[]) => sql.query({ socket }, statements, ctx),
    server: () => readServerState({ sql }, dialect, { socket, start: '', boot: '' }, ctx),
    survey: (some: readonly SourceEndpoint[] = endpoints) => surveySource(sql, some, signal),
  };
};

export type Sides = Awaited<ReturnType<typeof openSides>>;

/** The source's server to read the data from. */
export const reachSource = async ({ survey, endpoints }: Sides, current?: string) => {
  const { servers, failures } = await survey();
  const server = servers.find(({ host }) => host === current) ?? chooseSource(servers);
  const endpoint = endpoints.find(({ host }) => host === server?.host);
  if (server !== undefined && endpoint !== undefined) return { server, endpoint };
  throw new OperatorError(
    'unavailable',
    failures.map(({ because }) => because).join('; '),
    `check source.hosts, the firewall, and the account of the secret's key source (${docPage('mysql/source')})`,
  );
};

export type Reached = Awaited<ReturnType<typeof reachSource>>;
