/** Which copies of the record and the secret an agent starts from. */
import { readFile, stat, writeFile } from 'node:fs/promises';
import { beforeEach, expect, it } from 'vitest';
import { keptReadings } from '../../../../src/daemon/wiring/kept.ts';
import { known } from '../../../../src/model/reading.ts';
import { secretTag } from '../../../../src/model/secret.ts';
import { type AgentState, emptyState } from '../../../../src/model/state.ts';
import { encode } from '../../../../src/protocol/record/entries.ts';
import { recordCopy } from '../../../../src/providers/role-store/copy.ts';
import { copyingSecrets } from '../../../../src/providers/secrets/copy.ts';
import { parseBundle } from '../../../../src/providers/secrets/parse.ts';
import * as by from '../../../support/builders/mysql.ts';
import { ownFolder } from '../../../support/engine/folder.ts';

const ctx = { signal: new AbortController().signal, deadlineMs: 10_000 };
const config = by.config();
const origin = { prefix: '/a', provider: 'ssm', boot: 'b1' };
const acknowledged = { incarnation: 'inc-1', epoch: 1, voters: 1 };
const lost: AgentState = { ...emptyState, members: known(by.members(), by.now) };
const secret = JSON.stringify({ peer: 'the-key-of-the-peers', unrelated: "another tool's" });
const bundle = parseBundle(secret, config.secrets.credentials, 'v7');

let folder: string;
const place = (name: string) => ({ path: `${folder}/${name}.json`, writes: true });
const kept = (state: AgentState = { ...lost, acknowledged }, now = origin, from = config) =>
  keptReadings(
    from,
    state,
    { record: () => recordCopy(place('record'), now), secret: place('secret'), keys: [] },
    ctx,
  );

beforeEach(async () => {
  folder = await ownFolder();
  const entries = [encode.writer(by.writerEntry(1, 'i-1')), ...by.record().voters.map(encode.voters)];
  await recordCopy(place('record'), origin).save(entries);
  await copyingSecrets({ bundle: async () => bundle }, place('secret')).bundle(ctx);
  await expect
    .poll(() => stat(place('secret').path).then(({ mode }) => mode & 0o777), { timeout: 10_000 })
    .toBe(0o600);
});

it('has both, and of the secret only the keys that it reads', async () => {
  const { roles, secrets, isOfThisBoot } = await kept();
  expect([roles?.value.writers.length, isOfThisBoot, secrets?.value.version]).toEqual([1, true, 'v7']);
  const tags = [secrets?.value, bundle].map((one) =>
    Object.values(one?.credentials ?? {}).map(({ password }) => secretTag(password)),
  );
  expect(tags[0]).toEqual(tags[1]);
  expect(await readFile(place('secret').path, 'utf8')).not.toContain('another');
  expect(await kept(undefined, { ...origin, boot: 'b2' })).toMatchObject({ isOfThisBoot: false });
});

it('has no record that lacks what it has acknowledged, or is of another store', async () => {
  for (const ahead of [{ epoch: 2 }, { voters: 2 }, { incarnation: 'inc-2' }])
    expect((await kept({ ...lost, acknowledged: { ...acknowledged, ...ahead } })).roles).toBeUndefined();
  for (const other of [{ prefix: '/b' }, { provider: 'dynamodb' }])
    expect((await kept(undefined, { ...origin, ...other })).roles).toBeUndefined();
});

it('has nothing after it has lost its state, no other secret, and no damaged file', async () => {
  expect(await kept(lost)).toEqual({});
  const other = { ...config, secrets: { ...config.secrets, credentials: 'other' } };
  expect((await kept(undefined, origin, other)).secrets).toBeUndefined();
  for (const name of ['record', 'secret']) await writeFile(place(name).path, '\0\0');
  expect(await kept()).toEqual({});
});
