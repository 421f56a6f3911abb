/** The files of bookies and brokers, byte by byte: a change of them restarts every one there is, one by one. */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import { sampleHostOf } from '../../src/model/sample-host.ts';
import { describeText } from '../../src/model/secret.ts';
import type { FileWant } from '../../src/model/want.ts';
import { bookkeeperProfile } from '../../src/services/pulsar/bookkeeper/index.ts';
import { brokerProfile } from '../../src/services/pulsar/broker/index.ts';
import { pulsarClientProfile } from '../../src/services/pulsar/client/index.ts';
import * as bookkeeper from '../support/builders/bookkeeper.ts';
import * as broker from '../support/builders/broker.ts';
import * as client from '../support/builders/pulsar-client.ts';

const render = {
  bookkeeper: (options: JsonObject): readonly FileWant[] => {
    const input = bookkeeper.input(options);
    expect(bookkeeperProfile.validate(input)).toEqual([]);
    return bookkeeperProfile.render(input, sampleHostOf(input.config));
  },
  broker: (options: JsonObject): readonly FileWant[] => {
    const input = broker.input(options);
    expect(brokerProfile.validate(input)).toEqual([]);
    return brokerProfile.render(input, sampleHostOf(input.config));
  },
};

const clientFiles = (options: JsonObject): readonly FileWant[] => {
  const input = client.input(options);
  expect(pulsarClientProfile.validate(input)).toEqual([]);
  return pulsarClientProfile.render(
    input,
    sampleHostOf(input.config, pulsarClientProfile.needs?.secretKeys?.(input)),
  );
};

const textOf = (files: readonly FileWant[]): string =>
  files.map((file) => `# ${file.path}\n${describeText(file.content)}`).join('\n');

const elsewhere = { zookeeper: ['zk-1.example:2181', 'zk-2.example:2181', 'zk-3.example:2181'] };
const movedBookie = {
  ...elsewhere,
  layout: 'apache',
  java: '/usr/lib/jvm/java-21/bin/java',
  user: 'bk',
  journal: '/journal',
  ledgers: ['/ledgers/1', '/ledgers/2'],
  port: 3182,
  http_port: 8001,
  http_bind: '0.0.0.0',
  heap: '1GiB',
  direct_memory: '2GiB',
  settings: { lostBookieRecoveryDelay: 600, gcWaitTime: 60_000 },
};
const movedBroker = {
  ...elsewhere,
  home: '/srv/pulsar',
  cluster: 'eu-west',
  ensemble: 3,
  write_quorum: 3,
  heap: '2GiB',
  direct_memory: '4GiB',
  settings: { brokerDeleteInactiveTopicsEnabled: false },
};

describe('the files', () => {
  it.each([
    ['bookkeeper', 'pulsar', {}],
    ['bookkeeper', 'apache', movedBookie],
    ['broker', 'pulsar', {}],
    ['broker', 'moved', movedBroker],
  ] as const)('of a %s, %s, are as in the golden files', async (profile, name, options) => {
    await expect(textOf(render[profile](options))).toMatchFileSnapshot(
      `pulsar/${profile}-${name}.golden.txt`,
    );
  });

  it.each([
    ['pulsar', {}],
    [
      'moved',
      {
        home: '/srv/pulsar',
        user: 'orders',
        brokers: ['pulsar.example'],
        port: 6651,
        settings: { memoryLimit: '64M' },
      },
    ],
  ])(
    'of clients, %s, are as in the golden files, and the token is for nobody else',
    async (name, options) => {
      const files = clientFiles(options);
      const modes = files.map((f) => `# ${f.mode.toString(8)} ${f.owner}:${f.group} ${f.path}\n`);
      await expect(`${modes.join('')}\n${textOf(files)}`).toMatchFileSnapshot(
        `pulsar/client-${name}.golden.txt`,
      );
    },
  );

  it('have each setting once, whatever an operator adds', () => {
    for (const [settings] of [render.bookkeeper(movedBookie), render.broker(movedBroker)]) {
      const text = describeText(settings?.content ?? []);
      const keys = text.split('\n').flatMap((line) => /^([^#=]+)=/.exec(line)?.[1] ?? []);
      expect(keys.filter((key, i) => keys.indexOf(key) !== i)).toEqual([]);
      expect(text).toMatch(/lostBookieRecoveryDelay=600|brokerDeleteInactiveTopicsEnabled=false/);
    }
  });

  it('let a broker hand its topics over before systemd stops it', () => {
    const text = textOf(render.broker({}));
    const drainMs = Number(/^brokerShutdownTimeoutMs=(\d+)$/m.exec(text)?.[1]);
    const stopSeconds = Number(/^TimeoutStopSec=(\d+)$/m.exec(text)?.[1]);
    expect(stopSeconds * 1000).toBeGreaterThan(drainMs);
  });
});

it.each([
  ['a new', 'always', true],
  ['an older', 'on-failure', false],
])('the bookie of %s cluster has Restart=%s', (_, restart, isNew) => {
  const input = bookkeeper.input({});
  const options = { ...input.options, origin: { defaults: Number(isNew) } };
  const files = bookkeeperProfile.render({ ...input, options }, sampleHostOf(input.config));
  expect(textOf(files)).toContain(`\nRestart=${restart}\n`);
});
