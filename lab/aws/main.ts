/** The emulator's process: front door, metadata and moto, where it was started; obeys the control socket. */
import { rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { type AddressInfo, createServer as createSocket } from 'node:net';
import { join } from 'node:path';
import { socketName } from './control.ts';
import { controlListener } from './control-listener.ts';
import type { Door } from './front-door/context.ts';
import { doorListener } from './front-door/door.ts';
import { FaultRegistry } from './front-door/faults.ts';
import { CallLog } from './front-door/log.ts';
import { MotoLink } from './front-door/moto-link.ts';
import { bed } from './front-door/request.ts';
import { DoorState } from './front-door/state.ts';
import { handlersOf } from './handlers.ts';
import { Identities } from './metadata/identities.ts';
import { MetadataServer } from './metadata/server.ts';
import { presentTags } from './metadata/tags.ts';
import { type Moto, startMoto } from './moto.ts';
import { RootTasks } from './root-volumes/tasks.ts';
import { RunCommand } from './run-command/service.ts';
import type { Settings } from './settings.ts';

const listening = (server: Server, listen: (done: () => void) => void): Promise<void> =>
  new Promise((resolve, reject) => {
    server.once('error', reject);
    listen(resolve);
  });

/** A port that is free right now. */
async function freePort(): Promise<number> {
  const probe = createSocket();
  await new Promise<void>((resolve) => probe.listen(0, '127.0.0.1', resolve));
  const { port } = probe.address() as AddressInfo;
  await new Promise((resolve) => probe.close(resolve));
  return port;
}

async function motoOf({ moto, directory }: Settings): Promise<Moto | undefined> {
  if (moto === undefined) return undefined;
  const port = moto.port || (await freePort());
  return startMoto({ ...moto, host: '127.0.0.1', port, logFile: join(directory, 'moto.log') });
}

/** A killed test run must leave nothing behind, whatever started this process in between. */
function endWith(parent: number, end: () => void): void {
  const alive = (): boolean => {
    try {
      return process.kill(parent, 0);
    } catch {
      return false;
    }
  };
  setInterval(() => alive() || end(), 500).unref();
}

/** Answers what ends this process and its moto. */
function ending({ directory, ownDirectory, parent }: Settings, moto: Moto | undefined): () => void {
  const end = async (): Promise<never> => {
    await moto?.stop();
    rmSync(ownDirectory ? directory : join(directory, socketName), { recursive: true, force: true });
    process.exit(0);
  };
  const endSoon = (): void => void setTimeout(end, 20);
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, endSoon);
  if (parent !== undefined) endWith(parent, endSoon);
  return endSoon;
}

/** The bed's code is loaded at the first command: most runs send none. */
function commandsOn(bed: string, identities: Identities): () => Promise<RunCommand> {
  const service = new RunCommand();
  service.unknownMs = 300;
  return async () => {
    const { registerHosts } = await import('./run-command/bed-hosts.ts');
    registerHosts(service.managed, bed, identities.all());
    return service;
  };
}

function rootTasksOn(
  bed: string | undefined,
  identities: Identities,
  { moto, state, log }: Required<Pick<Door, 'moto' | 'state' | 'log'>>,
): RootTasks {
  const identityOf = (instance: string) => identities.all().find(({ id }) => id === instance);
  return new RootTasks({
    moto,
    machineOf: async (instance) => {
      const identity = identityOf(instance);
      if (bed === undefined || identity === undefined) return undefined;
      return (await import('./root-volumes/bed-machines.ts')).machineIn(bed, identity);
    },
    show: (instance, image) => {
      state.images.set(instance, image);
      const identity = identityOf(instance);
      if (identity !== undefined) identities.set({ ...identity, image });
    },
    onBug: (error) =>
      log.unknown({
        service: 'ec2',
        action: 'CreateReplaceRootVolumeTask',
        host: 'bed',
        because: String(error),
      }),
  });
}

async function main(settings: Settings): Promise<void> {
  const socket = join(settings.directory, socketName);
  const moto = await motoOf(settings);
  const link = moto && new MotoLink(moto, settings.moto?.port !== 0);
  await link?.reset();
  const identities = new Identities();
  const state = new DoorState();
  const log = new CallLog();
  const door: Door = {
    state,
    faults: new FaultRegistry(),
    log,
    ...(link && { moto: link, rootTasks: rootTasksOn(settings.bed, identities, { moto: link, state, log }) }),
    ...(settings.bed !== undefined && { commands: commandsOn(settings.bed, identities) }),
  };
  const parts = { identities, faults: door.faults, log: door.log, tagsOf: presentTags(door) };
  const metadata = new MetadataServer(parts, settings.metadata.host, settings.metadata.port);
  if (settings.metadataOpen) await metadata.open();
  const front = createServer(doorListener(door));
  await listening(front, (done) => front.listen(settings.port, settings.host, done));
  const stop = ending(settings, moto);
  const ready = () => ({
    pid: process.pid,
    endpoint: `http://${settings.host}:${(front.address() as AddressInfo).port}`,
    metadataEndpoint: `http://${settings.metadata.host}${metadata.port === 80 ? '' : `:${metadata.port}`}`,
    metadataHost: settings.metadata.host,
    metadataPort: metadata.port,
  });
  const handlers = handlersOf({ door, identities, metadata, ready, stop });
  const control = createServer(controlListener(handlers, doorListener(door, bed)));
  rmSync(socket, { force: true });
  await listening(control, (done) => control.listen(socket, done));
}

await main(JSON.parse(process.argv[2] ?? '{}') as Settings);
