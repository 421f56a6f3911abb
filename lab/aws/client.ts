/** Starts or finds the emulator's process, and speaks to it over its control socket. */
import { mkdirSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { compileCache } from '../bed/paths.ts';
import { callsOf, faultsOf, unknownsOf } from './control-client/observe.ts';
import { type Control, controlAt } from './control-client/send.ts';
import { forksVariable } from './forks.ts';
import { prepareMoto } from './moto.ts';
import type { Settings } from './settings.ts';
import { spawnHere } from './spawn.ts';
import type { Aws, AwsOptions } from './types.ts';
import { makeWorld } from './world/world.ts';

export const region = 'eu-west-1';
const program = join(dirname(fileURLToPath(import.meta.url)), 'main.ts');

function settingsOf(options: AwsOptions, directory: string): Settings {
  const loopback = options.mode === 'loopback';
  const { host = '127.0.0.1', port = 0, moto = true, motoPort = 0 } = options;
  // One that stays must not end with the run that forks.
  const forks = options.detached ? undefined : process.env[forksVariable];
  const linkLocal = loopback ? { host: '127.0.0.1', port: 0 } : { host: '169.254.169.254', port: 80 };
  return {
    directory,
    ownDirectory: options.directory === undefined,
    host,
    port,
    metadata: options.metadata ?? linkLocal,
    bed: options.bed,
    metadataOpen: options.metadataOpen ?? true,
    ...(moto && { moto: { python: prepareMoto((line) => console.error(line)), port: motoPort, forks } }),
    ...(!options.detached && { parent: process.pid }),
  };
}

/** What an agent needs in its environment to speak to this AWS. */
const environmentOf = (endpoint: string, metadataEndpoint: string): Readonly<Record<string, string>> => ({
  AWS_ENDPOINT_URL: endpoint,
  AWS_EC2_METADATA_SERVICE_ENDPOINT: metadataEndpoint,
  AWS_EC2_METADATA_V1_DISABLED: 'true',
  AWS_REGION: region,
  AWS_ACCESS_KEY_ID: 'AKIAEXAMPLE',
  AWS_SECRET_ACCESS_KEY: 'dummy',
});

async function gone(pid: number): Promise<void> {
  const deadline = Date.now() + 10_000;
  while (Date.now() < deadline) {
    try {
      process.kill(pid, 0);
    } catch {
      return;
    }
    await sleep(20);
  }
  throw new Error(`the emulator (pid ${pid}) did not end within 10 s`);
}

async function connect(control: Control, directory: string): Promise<Aws> {
  const ready = await control.send('ready.show', null);
  const { endpoint, metadataEndpoint } = ready;
  const unknownActions = () => control.send('unknown.list', null);
  const world = makeWorld(control, ready);
  return {
    directory,
    endpoint,
    metadataEndpoint,
    environment: environmentOf(endpoint, metadataEndpoint),
    world,
    faults: faultsOf(control),
    calls: callsOf(control),
    metadata: {
      open: async () => void (await control.send('metadata.open', null)),
      close: async () => void (await control.send('metadata.close', null)),
    },
    allow: async (policy) => void (await control.send('policy.set', policy)),
    addUser: (user) => control.send('user.add', user),
    unknownActions,
    assertNoUnknownActions: unknownsOf(unknownActions),
    reset: async () => {
      await control.send('world.reset', null);
    },
    stop: async () => {
      await control.send('stop', null);
      await gone(ready.pid);
    },
  };
}

export async function launch(options: AwsOptions): Promise<Aws> {
  const directory = options.directory ?? mkdtempSync(join(tmpdir(), 'hostkeel-aws-'));
  mkdirSync(directory, { recursive: true });
  const logFile = join(directory, 'emulator.log');
  const settings = JSON.stringify(settingsOf(options, directory));
  // It mounts the disks of a host whose root it replaces, and does so as its caller would.
  const { PATH = '/usr/bin:/bin', VITEST } = process.env;
  const env = { PATH, VITEST, ...compileCache() };
  const child = (options.spawn ?? spawnHere)([process.execPath, program, settings], { env, logFile });
  const control = controlAt(directory);
  const deadline = Date.now() + 300_000;
  while (!(await control.answers())) {
    if (child.exitCode !== null || Date.now() > deadline) {
      child.kill('SIGTERM');
      const log = readFileSync(logFile, 'utf8').slice(-2000);
      throw new Error(`the AWS emulator did not come up (exit code ${child.exitCode}):\n${log}`);
    }
    await sleep(25);
  }
  if (options.detached) child.unref();
  return connect(control, directory);
}

export async function attach(directory: string): Promise<Aws> {
  return connect(controlAt(directory), directory);
}
