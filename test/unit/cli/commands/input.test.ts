/** Wrong paths, a user who is not root, and a secret that is not whole: each command names what it was given. */
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { table } from '../../../../src/cli/commands/table.ts';
import type { Finding } from '../../../../src/cli/doctor/doctor.ts';
import { encode } from '../../../../src/protocol/record/entries.ts';
import { createFileStore } from '../../../../src/providers/role-store/file.ts';
import { type TestHost, testHost } from '../../../support/builders/host.ts';
import { votersEntry } from '../../../support/builders/mysql.ts';

let host: TestHost;
beforeEach(async () => {
  host = testHost();
  await host.configure();
});
afterEach(() => host.remove());

/** Root may do everything: it steps back for as long as the command takes. Its modules are loaded before that. */
const asAnybody = async (argv: readonly string[]) => {
  await table.find(({ name }) => name === argv[0])?.load();
  if (process.getuid?.() !== 0) return host.agent(argv);
  chmodSync(host.root, 0o755);
  process.seteuid?.(65_534);
  return host.agent(argv).finally(() => process.seteuid?.(0));
};

describe('a user who is not root', () => {
  const denied = { code: 77, stdout: '', stderr: expect.stringContaining('as root') };

  it.each(['failovers', 'plan', 'peers', 'once', 'drill', 'rebuild', 'drain'])(
    'gets 77 from %s, which asks the socket',
    async (verb) => {
      await host.daemon();
      chmodSync(join(host.root, 'run/hostkeel/agent.sock'), 0);
      expect(await asAnybody([verb])).toEqual(denied);
    },
  );

  it('gets 77 for the journal while no agent runs', async () => {
    const journal = join(host.root, 'var/lib/hostkeel/journal');
    mkdirSync(journal, { recursive: true });
    chmodSync(journal, 0);
    expect(await asAnybody(['failovers'])).toEqual(denied);
    chmodSync(journal, 0o700);
  });
});

describe('a path that is wrong', () => {
  it.each(['apply', 'verify'])('is the specification for image %s', async (action) => {
    expect(await host.agent(['image', action, '/nope'])).toMatchObject({
      code: 78,
      stderr:
        'agent: image specification /nope: there is no such file\n  remedy: name the YAML file that describes the image\n',
    });
  });

  it('is named by its option before a backup is looked for', async () => {
    expect(await host.agent(['backup', 'verify', '--scratch', host.config])).toMatchObject({
      code: 69,
      stderr: expect.stringContaining(`--scratch ${host.config}: there is no such directory`),
    });
  });
});

describe('a secret', () => {
  const twice = '{"peer":"Pa55-1","monitor":"Pa55","replication":"Pa55",\n"peer":"Pa55-2"}';
  const withSecret = async (text: string): Promise<void> => {
    await host.configure('services: { mysql: { profile: mysql } }');
    writeFileSync(join(host.root, 'secret.json'), text);
  };
  const finding = async (subject: string): Promise<Finding | undefined> => {
    const { findings } = (await host.json(['doctor'])) as { findings: readonly Finding[] };
    expect(JSON.stringify(findings)).not.toContain('Pa55');
    return findings.find((one) => one.subject === subject);
  };

  it('that lacks a key fails agent doctor, which names the purpose of the key', async () => {
    await withSecret('{"peer":"Pa55","monitor":"Pa55","replicaton":"Pa55"}');
    expect(await finding('keys of the secret')).toMatchObject({
      outcome: 'bad',
      found: `missing: key "replication" in secret ${host.root}/secret.json`,
      remedy: expect.stringMatching(/^add it: replicas log in .*"replicaton" is not read/),
    });
  });

  it('with a key twice fails the doctor, though it lacks none', async () => {
    await withSecret(twice);
    expect(await finding('credentials')).toMatchObject({
      outcome: 'bad',
      found: expect.stringContaining('key "peer" appears twice: line 1, column 2 and line 2, column 1'),
    });
    expect(await finding('keys of the secret')).toMatchObject({
      outcome: 'warn',
      found: expect.stringContaining('"peer" is shorter than 32 bytes'),
    });
  });

  it('with a key twice forms no cluster, and stops none that is formed', async () => {
    await withSecret(twice);
    const before = await host.agent(['plan']);
    expect(before.stdout).toContain('key "peer" appears twice');
    expect(before.stdout).not.toContain('Pa55');
    const { key, value } = encode.voters(votersEntry());
    const store = createFileStore(join(host.root, 'roles/orders/one'));
    await store.create(key, value, { signal: AbortSignal.timeout(10_000), deadlineMs: 10_000 });
    const after = await host.agent(['plan']);
    expect(after).toMatchObject({ code: 0, stdout: expect.not.stringContaining('appears twice') });
  });
});
