/**
 * Answers pgBackRest in place of the instance metadata, with credentials for its repository alone. pgBackRest asks again when they
 * are about to expire, also in the middle of a backup. Only the firewall's rules decide who gets here.
 */
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { Files } from '../../host/files/port.ts';
import { messageOf } from '../../lib/message.ts';
import { OperatorError } from '../../model/errors.ts';
import { credentialsUnit, metadataFirewall, repositoryEndpoint } from '../../model/instance-metadata.ts';
import type { RepositoryCredentials } from '../../providers/aws/repository-credentials.ts';
import type { Parts } from '../parts.ts';
import { close } from './server.ts';

export interface RepositoryEndpointDeps extends Parts<'clock'> {
  readonly renew: () => Promise<RepositoryCredentials>;
}

/** Renews them in the background after half of their life, so that an outage of STS holds up no archiving until they expire. */
export const renewing = ({ clock, renew }: RepositoryEndpointDeps) => {
  let held: { readonly since: number; readonly value: RepositoryCredentials } | undefined;
  let renewal: Promise<RepositoryCredentials> | undefined;
  return async (): Promise<RepositoryCredentials> => {
    const now = clock.now().wall;
    const spent = held === undefined ? 1 : (now - held.since) / Math.max(1, held.value.expires - held.since);
    if (held !== undefined && spent < 0.5) return held.value;
    renewal ??= renew()
      .then((value) => {
        held = { since: now, value };
        return value;
      })
      .finally(() => {
        renewal = undefined;
      });
    if (held === undefined || spent >= 0.95) return renewal;
    renewal.catch(() => undefined);
    return held.value;
  };
};

const roles = '/latest/meta-data/iam/security-credentials';

/** pgBackRest quotes `Code` in its error. */
export const repositoryServer = (deps: RepositoryEndpointDeps): Server => {
  const credentials = renewing(deps);
  const document = async (): Promise<object> => {
    try {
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

/** A connection to the endpoint shows that the rules were flushed. So where no unit listens there, the daemon does. */
export const answerProbe = async (
  { clock, files }: Parts<'clock'> & { readonly files: Pick<Files, 'exists'> },
  signal: AbortSignal,
): Promise<void> => {
  const server = createServer((_, response) => response.writeHead(404).end()).on('error', () => undefined);
  const has = (path: string) => files.exists(path).catch(() => false);
  while (!signal.aborted) {
    const isWanted = (await has(metadataFirewall.rules)) && !(await has(credentialsUnit.repositories));
    // Whoever has taken the port answers the probe as well.
    if (isWanted && !server.listening)
      await once(server.listen(repositoryEndpoint), 'listening').catch(() => undefined);
    if (!isWanted && server.listening) await close(server);
    await clock.sleep(2_000, signal).catch(() => undefined);
  }
  await close(server);
};
