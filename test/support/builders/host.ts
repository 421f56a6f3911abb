/** A host in a folder of its own: a configuration, a secret, and a daemon's socket when a test wants one. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { table } from '../../../src/cli/commands/table.ts';
import { fileDigests } from '../../../src/config/file-digests.ts';
import { diskSource, readSources } from '../../../src/config/source.ts';
import { controlRoutes } from '../../../src/daemon/http/routes.ts';
import { close, json, listen, listenerFor, type Routes } from '../../../src/daemon/http/server.ts';
import type { InForce } from '../../../src/model/in-force.ts';
import { type Ran, run } from '../../unit/cli/commands/sample.ts';
import { controlSample, type ToldControl, viewSample } from './view.ts';

export interface TestHost {
  readonly root: string;
  /** Runs a verb as a shell would. */
  agent(argv: readonly string[], signal?: AbortSignal): Promise<Ran>;
  json(argv: readonly string[]): Promise<unknown>;
  /** A static cluster of this host alone, with free ports; `services` as YAML. */
  configure(services?: string): Promise<string>;
  readonly config: string;
  /** A daemon that answers by these routes; or by those of a view and control of samples. */
  daemon(routes?: Routes): Promise<ToldControl>;
  remove(): Promise<void>;
}

/** A port that was free a moment ago. */
export const freePort = (): Promise<number> =>
  new Promise((resolve) => {
    const server = createServer().listen(0, '127.0.0.1', () => {
      const { port } = server.address() as AddressInfo;
      server.close(() => resolve(port));
    });
  });

/** The kernel may hand out a port again that it has just taken back, and a configuration with one port twice is refused. */
const twoFreePorts = async (): Promise<readonly number[]> => {
  const ports = new Set<number>();
  while (ports.size < 2) ports.add(await freePort());
  return [...ports];
};

const configuration = (root: string, services: string, ports: readonly number[]): string => `cluster:
  name: orders
  provider: static
  expected: 1
  incarnation: one
  members: [{ id: one, address: 127.0.0.1 }]
secrets: { provider: file, credentials: ${root}/secret.json }
roles: { provider: file, path: ${root}/roles }
api: { listen: '127.0.0.1:${ports[0]}', peer_listen: '127.0.0.1:${ports[1]}' }
${services}
`;

/** What a daemon reports whose configuration no test edits. */
const unedited = async (root: string): Promise<InForce> => {
  const file = join(root, 'loaded.yaml');
  writeFileSync(file, 'services: {}\n');
  const digests = fileDigests(await readSources(file, diskSource));
  return { file, digests, started: {}, loaded: {}, applying: false, refused: false };
};

export const testHost = (): TestHost => {
  const root = mkdtempSync(join(tmpdir(), 'hostkeel-commands-'));
  const config = join(root, 'agent.yaml');
  const closing: (() => Promise<void>)[] = [];
  const agent: TestHost['agent'] = (argv, signal) =>
    run([...argv, '--root', root, '--config', config], table, {
      env: { SUDO_USER: 'ada' },
      ...(signal === undefined ? {} : { signal }),
    });
  return {
    root,
    agent,
    json: async (argv) => {
      const { stdout, stderr } = await agent([...argv, '--format', 'json']);
      if (stdout === '') throw new Error(`agent ${argv.join(' ')} printed no JSON: ${stderr}`);
      return JSON.parse(stdout) as unknown;
    },
    config,
    configure: async (services = 'services: {}') => {
      writeFileSync(
        join(root, 'secret.json'),
        '{"monitor":"m0n-Pa55-7c1e94b0","peer":"p33r-Pa55-3f8a60d2c5b7194e0a6d8c2f"}',
        { mode: 0o600 },
      );
      writeFileSync(config, configuration(root, services, await twoFreePorts()));
      return config;
    },
    daemon: async (routes) => {
      const control = controlSample();
      const given = routes ?? controlRoutes(viewSample(), control);
      const get = { '/configuration': async () => json(200, await unedited(root)), ...given.get };
      const server = listenerFor({ ...given, get }, () => undefined);
      mkdirSync(join(root, 'run/hostkeel'), { recursive: true });
      await listen(server, { path: join(root, 'run/hostkeel/agent.sock') });
      closing.push(() => close(server));
      return control;
    },
    remove: async () => {
      await Promise.all(closing.splice(0).map((end) => end()));
      rmSync(root, { recursive: true, force: true });
    },
  };
};
