/**
 * A Pulsar cluster of the real distribution: each host has a server of ZooKeeper and a bookie, one or more have a broker and
 * Pulsar's client.
 */
import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { runChild } from '../../../src/host/processes/child.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { serverOptions } from '../zookeeper/lab.ts';
import { brokerSettings, frugalFlags } from './frugal.ts';
import type { LabHost } from './host.ts';
import { type Lab, type LabPlace, makeLab, type Services } from './lab.ts';

/** Each host has the distribution's jars, and settings of its own. */
const layOut = (distribution: string, home: string): void => {
  mkdirSync(home, { recursive: true });
  for (const part of ['lib', 'bin']) symlinkSync(join(distribution, part), join(home, part));
  cpSync(join(distribution, 'conf'), join(home, 'conf'), { recursive: true });
};

/**
 * Bookies and brokers listen on each address, so hosts differ by their ports: a base for each net and number, below those that the
 * kernel gives to whoever connects.
 */
export const portsOf = ({ address, number }: LabPlace): number =>
  25_000 + (Number(address.split('.')[2]) % 100) * 60 + number * 6;

const bookieOptions = (place: LabPlace): JsonObject => ({
  home: join(place.dir, 'home'),
  journal: join(place.dir, 'journal'),
  ledgers: [join(place.dir, 'ledgers')],
  port: portsOf(place),
  http_port: portsOf(place) + 1,
  heap: '160MiB',
  direct_memory: '128MiB',
  // The machine's own disk may be fuller than a bookie likes.
  settings: {
    diskUsageThreshold: 0.99,
    diskUsageWarnThreshold: 0.98,
    diskCheckInterval: 1_000,
  },
});

const brokerOptions = (place: LabPlace): JsonObject => ({
  home: join(place.dir, 'home'),
  port: portsOf(place) + 2,
  web_port: portsOf(place) + 3,
  tls_port: portsOf(place) + 30,
  tls_web_port: portsOf(place) + 31,
  heap: '256MiB',
  direct_memory: '192MiB',
  settings: brokerSettings,
});

const optionsFor = { zookeeper: serverOptions, bookkeeper: bookieOptions, broker: brokerOptions };

/** A cluster whose hosts all have this one service. */
export const startGroup = (
  distribution: string,
  profile: keyof typeof optionsFor,
  more: JsonObject,
  size: 1 | 3,
): Lab =>
  makeLab((place) => {
    layOut(distribution, join(place.dir, 'home'));
    const client = { 'pulsar-client': { home: join(place.dir, 'home') } };
    return { [profile]: { ...optionsFor[profile](place), ...more }, ...(profile === 'broker' && client) };
  }, size);

/** `brokers`: numbers of the hosts that have one. `more`: a host's further services. */
export const startCluster = (
  distribution: string,
  brokers: readonly number[],
  more?: (place: LabPlace) => Services,
  size?: 1 | 3,
): Lab =>
  makeLab((place) => {
    layOut(distribution, join(place.dir, 'home'));
    return {
      zookeeper: serverOptions(place),
      bookkeeper: bookieOptions(place),
      ...(brokers.includes(place.number)
        ? { broker: brokerOptions(place), 'pulsar-client': { home: join(place.dir, 'home') } }
        : {}),
      ...more?.(place),
    };
  }, size);

/**
 * Passes of all hosts until each check of each has passed; what never did is in the error. Not all at one moment: where
 * other work goes on, a server is late now and then.
 */
export const wellAt = async (lab: Lab, limitMs = 400_000): Promise<void> => {
  const ailing = new Map<string, string>();
  const passed = new Set<string>();
  const well = async (): Promise<boolean> => {
    // A host that has become a spare has other checks than before.
    ailing.clear();
    for (const host of lab.hosts) {
      for (const { service, check, outcome, found, because } of await host.check()) {
        const name = `${host.id} ${service}/${check}`;
        if (outcome === 'pass') passed.add(name);
        else ailing.set(name, `${outcome}: ${found}: ${because}`);
      }
    }
    const isGated = lab.hosts.some(
      ({ config, state }) => 'broker' in config.services && !('broker.served' in state.notes),
    );
    return !isGated && [...ailing.keys()].every((name) => passed.has(name));
  };
  await lab.until('each check has passed', well, limitMs).catch((error: unknown) => {
    const never = [...ailing].filter(([name]) => !passed.has(name));
    throw new Error(never.map((entry) => entry.join(': ')).join('\n'), { cause: error });
  });
};

/** Pulsar's own client, as its host has it; what it printed. Rejects when it fails. */
export const pulsarClient = async (
  distribution: string,
  { dir }: Pick<LabHost, 'dir'>,
  ...command: readonly string[]
): Promise<string> => {
  const memory = [...frugalFlags, '-Xmx128m'].join(' ');
  const log = { PULSAR_LOG_DIR: '/dev', PULSAR_LOG_FILE: 'null' };
  const conf = { PULSAR_CLIENT_CONF: join(dir, 'home/conf/client.conf') };
  const env = { PULSAR_MEM: memory, PULSAR_GC: ' ', ...log, ...conf };
  const argv = [join(distribution, 'bin/pulsar-client'), ...command];
  const options = { env, deadlineMs: 180_000, signal: new AbortController().signal };
  const { code, stdout, stderr } = await runChild(argv, options);
  if (code !== 0)
    throw new Error(
      `${command.join(' ')}: ${stdout.replaceAll(/^\tat .*\n/gm, '').slice(-2000)}${stderr.slice(-2000)}`,
    );
  return stdout;
};
