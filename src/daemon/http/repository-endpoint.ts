/**
 * Answers pgBackRest in place of the instance metadata, with credentials for its repository alone. pgBackRest asks again when they
 * are about to expire, also in the middle of a backup. Only the firewall's rules decide who gets here.
 */

import { createServer, type Server } from 'node:http';
import type { Files } from '../../host/files/port.ts';
import { messageOf } from '../../lib/message.ts';
import { OperatorError } from '../../model/errors.ts';
import { metadataFirewall, repositoryEndpoint } from '../../model/instance-metadata.ts';
import type { Repository } from '../../model/repository.ts';
import type { RepositoryCredentials } from '../../providers/aws/repository-credentials.ts';
import type { Parts } from '../parts.ts';
import { close, listen } from './server.ts';

export interface RepositoryEndpointDeps extends Parts<'clock' | 'log'> {
  readonly files: Pick<Files, 'exists'>;
  readonly repositories: () => readonly Repository[];
  readonly credentialsFor: (repositories: readonly Repository[]) => Promise<RepositoryCredentials>;
}

/** Renews them in the background after half of their life, so that an outage of STS holds up no archiving until they expire. */
export const renewing = ({
  clock,
  repositories,
  credentialsFor,
}: Omit<RepositoryEndpointDeps, 'files' | 'log'>) => {
  let held:
    | { readonly of: string; readonly since: number; readonly value: RepositoryCredentials }
    | undefined;
  let renewal: Promise<RepositoryCredentials> | undefined;
  return async (): Promise<RepositoryCredentials> => {
    const wanted = repositories();
    const of = JSON.stringify(wanted.map(({ target, folder }) => [target, folder]));
    const now = clock.now().wall;
    const own = held?.of === of ? held : undefined;
    const spent = own === undefined ? 1 : (now - own.since) / Math.max(1, own.value.expires - own.since);
    if (own !== undefined && spent < 0.5) return own.value;
    renewal ??= credentialsFor(wanted)
      .then((value) => {
        held = { of, since: now, value };
        return value;
      })
      .finally(() => {
        renewal = undefined;
      });
    if (own === undefined || spent >= 0.95) return renewal;
    renewal.catch(() => undefined);
    return own.value;
  };
};

const roles = '/latest/meta-data/iam/security-credentials';

/** pgBackRest quotes `Code` in its error. */
const serverOf = (deps: RepositoryEndpointDeps): Server => {
  const credentials = renewing(deps);
  const document = async (): Promise<object> => {
    try {
      if (!deps.repositories().some(({ target }) => target.kind === 's3'))
        return { Code: 'the agent knows of no repository in S3 yet' };
      const { accessKeyId, secretAccessKey, sessionToken, expires } = await credentials();
      const keys = { AccessKeyId: accessKeyId, SecretAccessKey: secretAccessKey, Token: sessionToken };
      return { Code: 'Success', ...keys, Expiration: new Date(expires).toISOString().replace(/\.\d+/, '') };
    } catch (error) {
      return { Code: `${messageOf(error)}${error instanceof OperatorError ? `: ${error.remedy}` : ''}` };
    }
  };
  const bodyOf = async (path = ''): Promise<string | undefined> => {
    if (path === '/latest/api/token') return 'none';
    if (path === roles || path === `${roles}/`) return 'backups';
    return path === `${roles}/backups` ? JSON.stringify(await document()) : undefined;
  };
  const server = createServer(
    { requestTimeout: 10_000, headersTimeout: 5_000 },
    async ({ url }, response) => {
      const body = await bodyOf(url);
      response.statusCode = body === undefined ? 404 : 200;
      // This side closes first: the last packet of a closed socket has no user, so the rules would not bring it here.
      response.setHeader('connection', 'close').end(body);
    },
  );
  return Object.assign(server, { maxConnections: 256 });
};

/** Listens while the host has the rules, also before the first cycle. */
export const serveRepositoryEndpoint = async (
  deps: RepositoryEndpointDeps,
  signal: AbortSignal,
  where: { host: string; port: number } = repositoryEndpoint,
): Promise<void> => {
  let server: Server | undefined;
  let hasFailed = false;
  while (!signal.aborted) {
    const isWanted = await deps.files.exists(metadataFirewall.rules).catch(() => server !== undefined);
    if (isWanted && server === undefined) {
      const next = serverOf(deps);
      const error = await listen(next, where).catch((err: unknown) => err);
      if (error === undefined) server = next;
      else if (!hasFailed) deps.log.error({ err: error }, 'pgBackRest can get no credentials from the agent');
      hasFailed = error !== undefined;
    } else if (!isWanted && server !== undefined) {
      await close(server);
      server = undefined;
    }
    await deps.clock.sleep(2_000, signal).catch(() => undefined);
  }
  if (server !== undefined) await close(server);
};
