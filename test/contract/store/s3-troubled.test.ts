/** Backups in a bucket whose server throttles, fails and loses its answers. */
import { buffer } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { login, type Minio, startMinio } from '../../../lab/s3/minio.ts';
import { type FaultyProxy, faultyProxy, type Operation, type S3Fault } from '../../../lab/s3/troubled.ts';
import type { Store } from '../../../src/backup/store/port.ts';
import { s3Store } from '../../../src/backup/store/s3.ts';
import { pieces, data as whole } from './suite.ts';

/** Two parts of an upload. */
const data = whole.subarray(0, 6 * 1024 ** 2);

const { signal } = new AbortController();
const before = { ...process.env };
let minio: Minio;
let way: FaultyProxy;
/** One that waits for as long as it takes, and one that soon gives up. */
let patient: Store;
let store: Store;
beforeAll(async () => {
  minio = await startMinio('safe');
  way = await faultyProxy(minio.endpoint);
  Object.assign(process.env, login);
  const target = { kind: 's3', bucket: 'safe', prefix: 'x', endpoint: way.endpoint } as const;
  const open = (ms: number): Promise<Store> =>
    s3Store({ target, region: undefined, env: {}, patience: { silentMs: ms, knownMs: ms, restMs: 1 } });
  patient = await open(60_000);
  store = await open(100);
}, 300_000);
afterEach(async () => {
  way.trouble(() => undefined);
  await patient.discard('a', signal);
});
afterAll(async () => {
  for (const name of Object.keys(login)) delete process.env[name];
  Object.assign(process.env, before);
  await way?.stop();
  await minio?.stop();
});

it.each<S3Fault>(['SlowDown', 'InternalError', 'cut', 'late'])(
  'goes on when the first two calls of each kind end with %s',
  async (trouble) => {
    const troubled = new Set<Operation>();
    way.trouble((operation, nth) => {
      // S3 begins to answer before it knows the end only where it puts parts together.
      if (nth > 2 || (trouble === 'late' && operation !== 'complete')) return undefined;
      troubled.add(operation);
      return trouble;
    });
    await patient.put('a/data', pieces(data), signal);
    expect(minio.uploads()).toBe(0);
    await patient.put('a/few', pieces(Buffer.from('few')), signal);
    expect(await patient.create('a/text', 'a few words', signal)).toBe(true);
    expect(await patient.read('a/text', signal)).toBe('a few words');
    expect((await buffer(patient.get('a/data', signal))).equals(data)).toBe(true);
    expect((await patient.list('a', signal)).map(({ key }) => key)).toEqual(['a/data', 'a/few', 'a/text']);
    await patient.remove('a/text', signal);
    await patient.discard('a', signal);
    expect(await patient.list('a', signal)).toEqual([]);
    expect(troubled.size).toBeGreaterThanOrEqual(trouble === 'late' ? 1 : 8);
  },
);

describe('a download of several ranges', () => {
  const long = Buffer.concat([whole, whole, whole]);
  beforeEach(() => patient.put('a/long', pieces(long), signal), 120_000);

  it('asks for the next ones before one has come, and resumes each that breaks', async () => {
    let stall: ReturnType<FaultyProxy['stall']> | undefined;
    way.trouble((_, nth) => {
      if (nth === 2) stall = way.stall('get');
      if (nth === 4) stall?.end();
      return [2, 3, 6].includes(nth) ? 'cut' : undefined;
    });
    expect((await buffer(patient.get('a/long', signal))).equals(long)).toBe(true);
  }, 120_000);

  it('fails if the object is replaced meanwhile', async () => {
    const reading = patient.get('a/long', signal)[Symbol.asyncIterator]();
    await reading.next();
    await patient.put('a/long', pieces(long.subarray(1)), signal);
    await expect(buffer({ [Symbol.asyncIterator]: () => reading })).rejects.toThrow('PreconditionFailed');
  }, 120_000);
});

it('asks again after a conflict, which does not tell whether the key is taken', async () => {
  way.trouble((operation, nth) =>
    operation === 'put' && nth % 2 === 1 ? 'ConditionalRequestConflict' : undefined,
  );
  expect(await patient.create('a/text', 'first', signal)).toBe(true);
  expect(await patient.create('a/text', 'second', signal)).toBe(false);
  expect(await patient.read('a/text', signal)).toBe('first');
  way.trouble((operation) => (operation === 'put' ? 'ConditionalRequestConflict' : undefined));
  await expect(store.create('a/free', 'x', signal)).rejects.toMatchObject({ fault: 'throttled' });
});

const causes = {
  SlowDown: /^s3:PutObject at http:\S+\/safe: SlowDown \(HTTP 503\): Please try again\.$/,
  InternalError: /^s3:PutObject at http:\S+\/safe: InternalError \(HTTP 500\): Please try again\.$/,
  late: /^s3:PutObject at http:\S+\/safe: InternalError \(HTTP 503\): Please try again\.$/,
  cut: /^s3:PutObject at http:\S+\/safe: no connection \(ECONNRESET\)$/,
} as const;

it.each<readonly [keyof typeof causes, Operation]>([
  ['SlowDown', 'begin'],
  ['cut', 'begin'],
  ['InternalError', 'part'],
  ['cut', 'part'],
  ['SlowDown', 'complete'],
  ['late', 'complete'],
])('has nothing of an upload that ends with %s at each "%s", and says why', async (trouble, where) => {
  way.trouble((operation) => (operation === where ? trouble : undefined));
  await expect(store.put('a/data', pieces(data), signal)).rejects.toThrow(causes[trouble]);
  expect([await store.list('a', signal), minio.uploads()]).toEqual([[], 0]);
});

it('stores no part that was damaged on its way', async () => {
  way.trouble((operation) => (operation === 'part' ? 'damaged' : undefined));
  await expect(store.put('a/data', pieces(data), signal)).rejects.toThrow(/checksum/i);
  expect([await store.list('a', signal), minio.uploads()]).toEqual([[], 0]);
});

it('has stored what the server put together, though no answer says so', async () => {
  way.trouble((operation) => (operation === 'complete' ? 'cut' : undefined));
  await store.put('a/data', pieces(data), signal);
  expect((await buffer(store.get('a/data', signal))).equals(data)).toBe(true);
});

it('names the bucket when it can neither be listed, read nor cleared', async () => {
  way.trouble(() => 'SlowDown');
  const found = /^s3:\w+ at http:\S+\/safe: SlowDown/;
  await expect(store.list('a', signal)).rejects.toThrow(found);
  await expect(store.read('a/text', signal)).rejects.toThrow(found);
  await expect(buffer(store.get('a/data', signal))).rejects.toThrow(found);
  await expect(store.remove('a/text', signal)).rejects.toMatchObject({
    fault: 'throttled',
    remedy: 'try again later: the S3 server reports a temporary failure',
  });
});

it('ends at once for who gives up while the server is busy', async () => {
  const controller = new AbortController();
  way.trouble((operation, nth) => {
    if (operation !== 'part') return undefined;
    if (nth === 3) controller.abort(new Error('a person said so'));
    return 'SlowDown';
  });
  await expect(store.put('a/data', pieces(data), controller.signal)).rejects.toThrow('a person said so');
  expect([await store.list('a', signal), minio.uploads()]).toEqual([[], 0]);
});

it('tells whose time is up what the server said until then', async () => {
  const controller = new AbortController();
  way.trouble((_, nth) => {
    if (nth === 3) controller.abort(new DOMException('too late', 'TimeoutError'));
    return 'SlowDown';
  });
  await expect(patient.list('a', controller.signal)).rejects.toThrow(/\/safe: SlowDown/);
});
