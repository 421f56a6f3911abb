/** `agent backup credentials`: answers pgBackRest until it is stopped. It needs neither the daemon nor the configuration. */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { repositoryServer } from '../../daemon/http/repository-endpoint.ts';
import { close, listen } from '../../daemon/http/server.ts';
import { systemClock } from '../../host/clock/system.ts';
import { createHttp } from '../../host/http/node.ts';
import { repositoryEndpoint } from '../../model/instance-metadata.ts';
import type { Repository } from '../../model/repository.ts';
import { createAws } from '../../providers/aws/client.ts';
import { repositoryCredentials } from '../../providers/aws/repository-credentials.ts';
import type { CommandContext } from '../command.ts';

export const serveCredentials = async ({ env, signal }: CommandContext, file: string): Promise<void> => {
  const repositories: readonly Repository[] = JSON.parse(await readFile(file, 'utf8'));
  const deps = { aws: createAws(env), clock: systemClock(), http: createHttp(), env, region: undefined };
  const server = repositoryServer({
    clock: deps.clock,
    renew: () => repositoryCredentials(deps, repositories, { signal, deadlineMs: 15_000 }),
  });
  await listen(server, repositoryEndpoint);
  if (!signal.aborted) await once(signal, 'abort');
  await close(server);
};
