/** Servers start from their distribution's settings, and what has to agree is derived or refused. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { sampleHostOf } from '../../../../../src/model/sample-host.ts';
import { describeText } from '../../../../../src/model/secret.ts';
import type { Want } from '../../../../../src/model/want.ts';
import { heading } from '../../../../../src/services/common/desired-files.ts';
import { baseSettings } from '../../../../../src/services/pulsar/bookkeeper/desired-settings.ts';
import { bookkeeperProfile } from '../../../../../src/services/pulsar/bookkeeper/index.ts';
import { brokerProfile } from '../../../../../src/services/pulsar/broker/index.ts';
import type { Observed } from '../../../../../src/services/pulsar/broker/observed.ts';
import { readSettingsFiles } from '../../../../../src/services/pulsar/java/defaults.ts';
import { propertiesFile } from '../../../../../src/services/pulsar/java/desired-files.ts';
import { type Properties, parseProperties } from '../../../../../src/services/pulsar/java/properties.ts';
import { pulsarProxyProfile } from '../../../../../src/services/pulsar/proxy/index.ts';
import * as bookie from '../../../../support/builders/bookkeeper.ts';
import * as broker from '../../../../support/builders/broker.ts';
import * as proxy from '../../../../support/builders/pulsar-proxy.ts';
import { wordsOf } from '../../../../support/builders/wants.ts';
import { facts } from '../../../../support/builders/zookeeper.ts';
import { FakeClock } from '../../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../../support/fakes/files.ts';
import { instant } from '../../../../support/membership/build.ts';

const at = instant(0);
const image = '/opt/pulsar/lib';
const config = '/opt/pulsar/conf/broker.conf';
const large = { maxMessageSize: 10_485_760 };
const withLarge = { config: broker.input({ settings: large }).config };

const settingsIn = (wants: readonly Want[] = []): Properties =>
  parseProperties(describeText(wants.find((want) => want.kind === 'file')?.content ?? []));

describe('a properties file', () => {
  it('is read as Java reads it', () => {
    const text = '\ufeff# no=1\\\r\na = 1 \r\n! no\rb:x\\\n   y\nc z\\\\\nd=\ne\\ f=\\u0041=\na=2\ng=end\\';
    expect(parseProperties(text)).toEqual({ a: '2', b: 'xy', c: 'z\\', d: '', 'e f': 'A=', g: 'end' });
  });

  it('gives back any value that the agent wrote, and any text gives something', async () => {
    const noise = fc.string({ unit: fc.constantFrom(...'\\\\=: #!u0aé\n\r') });
    const holds = fc.property(noise, (text) => {
      parseProperties(text);
      const value = text.replaceAll(/[\n\r]/g, '').trim();
      expect(settingsIn([propertiesFile(config, Object.entries({ value, next: 1 }), '')])).toEqual({
        value,
        next: '1',
      });
    });
    await fc.assert(holds, { seed: 1, numRuns: 500 });
  });
});

describe("the distribution's file", () => {
  const release = '/opt/pulsar-releases/ab';
  const read = (files: FakeFiles) =>
    readSettingsFiles(files, { home: '/opt/pulsar', config }, [image, `${release}/lib`], at);
  const wantsWith = async (files: FakeFiles) =>
    brokerProfile.desired(
      broker.input({ settings: { b: 'own' } }),
      facts(),
      broker.observed({ settingsFiles: await read(files) }),
    )[0]?.wants ?? [];

  it('is copied before it is replaced, and gives the same settings after each step', async () => {
    const text =
      'a=1\nb=2\nempty=\nbindAddress=::1\ntlsKeyStorePassword=x\nbookkeeperClientTimeoutInSeconds=30\n';
    const files = new FakeFiles(new FakeClock()).put(config, text);
    const [, copy, ...rest] = await wantsWith(files);
    expect(copy).toMatchObject({ step: { path: `${config}.dist`, content: [text], lasting: true } });
    expect(Object.entries(settingsIn(rest)).slice(0, 4).join(' ')).toMatch(
      /^a,1 b,own bookkeeperClientTimeoutInSeconds,10 metadataStoreUrl/,
    );
    expect((await wantsWith(files.put(`${config}.dist`, text))).slice(1)).toEqual(rest);
    expect((await wantsWith(files.put(config, heading))).slice(1)).toEqual(rest);
  });

  it("is found among an earlier agent's rollback files, and in each release", async () => {
    const files = new FakeFiles(new FakeClock()).put(config, 'a=1').put(`${release}/conf/broker.conf`, 'a=2');
    await files.keep(config);
    const defaults = { [image]: { a: '1' }, [`${release}/lib`]: { a: '2' } };
    expect(await read(files.put(config, `${heading}a=3`))).toMatchObject({
      value: { defaults, toKeep: 'a=1' },
    });
    await files.keep(config);
    expect(settingsIn(await wantsWith(files))).not.toHaveProperty('a');
  });

  it('is not replaced while it cannot be read', () => {
    const [stage] = brokerProfile.desired(
      broker.input(),
      facts(),
      broker.observed({ settingsFiles: unknown('EIO') }),
    );
    expect(wordsOf(stage?.wants ?? [])[0]).toBe("wait barrier: the distribution's settings are read");
  });
});

describe('a bookie', () => {
  const formats = (journal: string, fileInfo: string) => ({
    journalFormatVersionToWrite: journal,
    fileInfoFormatVersionToWrite: fileInfo,
  });
  const defaults = { ...formats('5', '0'), gcWaitTime: '900000', readBufferSizeBytes: '4096' };

  it.each([
    ['is new', { defaults }, false, {}, '5 0'],
    ['began with that format', { defaults, written: defaults }, true, {}, '5 0'],
    ['has lost the defaults since', { written: defaults }, true, {}, '5 0'],
    ['was started by an earlier agent', { defaults, written: {} }, true, {}, '6 1'],
    ['has written the newer format', { defaults, written: formats('6', '1') }, true, {}, '6 1'],
    ['has data from another host', { defaults }, true, {}, '6 1'],
    ['is given the journal format', { defaults }, false, { journalFormatVersionToWrite: 6 }, '6 1'],
    ['is given the other format', { defaults }, false, { fileInfoFormatVersionToWrite: 1 }, '6 1'],
  ])('that %s gets formats that fit its data and each other', (_, base, hasData, settings, expected) => {
    const found = baseSettings(bookie.input({ settings }), base, hasData);
    expect(`${found['journalFormatVersionToWrite']} ${found['fileInfoFormatVersionToWrite']}`).toBe(expected);
  });

  it('gets no default with which its own settings would keep it from starting', () => {
    const given = (minorCompactionInterval: number) =>
      baseSettings(bookie.input({ settings: { minorCompactionInterval } }), { defaults }, true);
    expect([given(900)['gcWaitTime'], given(700)['gcWaitTime'], given(700)['readBufferSizeBytes']]).toEqual([
      '900000',
      undefined,
      '4096',
    ]);
  });

  it("takes the brokers' largest message, also after they have stopped allowing it", () => {
    const limit = { nettyMaxFrameSizeBytes: 10_496_000 };
    expect(baseSettings({ ...bookie.input(), ...withLarge }, {}, true)).toMatchObject(limit);
    expect(
      baseSettings(bookie.input(), { written: { nettyMaxFrameSizeBytes: '10496000' } }, true),
    ).toMatchObject(limit);
  });

  it.each([
    [{ nettyMaxFrameSizeBytes: 10_485_760 }, 'must be at least 10496000'],
    [formats('5', '1'), 'does not go with'],
  ])('is refused %j', (settings, words) => {
    expect(bookkeeperProfile.validate({ ...bookie.input({ settings }), ...withLarge }).join()).toContain(
      words,
    );
  });
});

describe('a broker', () => {
  const ack = 'managedLedgerPersistIndividualAckAsLongArray';
  const stagesOf = (
    written: Properties | undefined,
    settings: JsonObject,
    frames: Observed['frames'] = {},
  ) => {
    const settingsFiles = known(
      { defaults: { [image]: { maxMessageSize: '5242880', [ack]: 'false' } }, written },
      at,
    );
    return brokerProfile.desired(
      broker.input({ settings }),
      facts(),
      broker.observed({ settingsFiles, frames }),
    );
  };

  it.each([
    ['5242880', 'done', '10485760', undefined],
    ['5242880', 'refused', '5242880', ['b']],
    ['5242880', 'hangs', '5242880', ['b']],
    ['10485760', 'hangs', '10485760', undefined],
    ['10485760', 'refused', '10485760', ['b']],
  ] as const)(
    'that allowed %s bytes, where a bookie asked for more is "%s", allows %s',
    (before, b, after, whom) => {
      const stages = stagesOf({ maxMessageSize: before }, large, { a: 'done', b });
      expect(settingsIn(stages[0]?.wants)['maxMessageSize']).toBe(after);
      const waits = stages.find(({ name }) => name === 'broker/message-size')?.wants;
      expect(waits?.find((want) => want.kind === 'wait')?.for).toEqual(whom);
    },
  );

  it('keeps the format of its acknowledgements', () => {
    const found = [undefined, {}, { [ack]: 'true' }].map(
      (written) => settingsIn(stagesOf(written, {})[0]?.wants)[ack],
    );
    expect(found).toEqual(['false', undefined, 'true']);
  });

  it.each([
    [{ maxMessageSize: '10MB' }, 'must be a number of bytes'],
    [{ ...large, bookkeeper_nettyMaxFrameSizeBytes: 5_253_120 }, 'must be at least 10496000'],
    [
      {
        allowAutoTopicCreationType: 'partitioned',
        defaultNumPartitions: 4,
        maxNumPartitionsPerPartitionedTopic: 2,
      },
      'must be at most',
    ],
  ])('is refused %j', (settings, words) => {
    expect(brokerProfile.validate(broker.input({ settings })).join()).toContain(words);
  });
});

it("a proxy takes the brokers' largest message", () => {
  const files = pulsarProxyProfile.render({ ...proxy.input(), ...withLarge }, sampleHostOf(withLarge.config));
  expect(settingsIn(files)['maxMessageSize']).toBe('10485760');
  const small = { ...proxy.input({ settings: { maxMessageSize: 5_242_880 } }), ...withLarge };
  expect(pulsarProxyProfile.validate(small).join()).toContain('must be at least 10485760');
});
