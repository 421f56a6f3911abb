/** What Orchestrator reloads at SIGHUP, as in the recordings. */
import { chmod, readFile, rm, writeFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { Lab } from '../../lab/orchestrator/lab/lab.ts';
import type { Orchestrator } from '../../lab/orchestrator/lab/orchestrator.ts';
import { sleep, until } from '../../lab/orchestrator/lab/wait.ts';
import { settled } from './raft.ts';
import { recording } from './recordings.ts';

const minute = 60_000;

interface Case {
  readonly case: string;
  readonly survived?: boolean;
  readonly exit_code: number | null;
}

type Change = (node: Orchestrator) => Promise<void>;

const edit =
  (change: (settings: { [key: string]: unknown }) => void): Change =>
  async (node) => {
    const settings = JSON.parse(await readFile(node.configPath, 'utf8')) as { [key: string]: unknown };
    change(settings);
    await writeFile(node.configPath, JSON.stringify(settings, null, 2));
  };

const config =
  (text: string): Change =>
  (node) =>
    writeFile(node.configPath, text);

const credentials =
  (text: string): Change =>
  (node) =>
    writeFile(node.credentialsPath, text);

/** How each recorded case changes the files; the outcome is the recording's. */
const changes: { readonly [name: string]: Change } = {
  'unchanged file': async () => undefined,
  'unknown key added': edit((s) => {
    s['NoSuchKeyAnywhere'] = 1;
  }),
  'RaftNodes changed to [127.0.0.1,127.0.0.2,127.0.0.3]': edit((s) => {
    s['RaftNodes'] = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];
  }),
  'ListenAddress and RaftBind changed': edit((s) => {
    s['ListenAddress'] = '127.0.0.1:3999';
    s['RaftBind'] = '127.0.0.9';
  }),
  'invalid JSON (truncated)': config('{"Debug": true, "ListenAddr'),
  'empty config file': config(''),
  'wrong-typed value': edit((s) => {
    s['InstancePollSeconds'] = 'one';
  }),
  'missing credentials file': (node) => rm(node.credentialsPath),
  'garbage credentials file': credentials('this is no ini file\n'),
  'empty credentials file': credentials(''),
  'credentials file without [client]': credentials('user=orc\npassword=orcpw\n'),
  'config file missing': (node) => rm(node.configPath),
  'credentials file unreadable mode 000 (root)': (node) => chmod(node.credentialsPath, 0),
};

const cases = (recording('sighup')['cases'] as readonly Case[]).filter((c) => !c.case.startsWith('('));
const outcome = (name: string): Case => {
  const found = cases.find((c) => c.case === name);
  if (!found) throw new Error(`the recording has no case ${name}`);
  return found;
};

const alone = async (lab: Lab): Promise<Orchestrator> => {
  const node = lab.node(1);
  if (!node.up) {
    await node.configure();
    await node.start();
    await settled(lab, [node], '1');
  }
  return node;
};

describe.concurrent('SIGHUP', () => {
  test('sighup: what survives and what is fatal', { timeout: 3 * minute }, async () => {
    await using lab = await Lab.open();
    const differences: string[] = [];
    for (const [name, change] of Object.entries(changes)) {
      const node = await alone(lab);
      await change(node);
      node.signal('SIGHUP');
      const ended = await node.ended(400);
      const wanted = outcome(name);
      if ((ended?.code ?? null) !== wanted.exit_code)
        differences.push(`${name}: recorded ${wanted.exit_code}, ended ${ended?.code}`);
      if (!ended && (await node.json('raft-state')) !== 'Leader')
        differences.push(`${name}: leads no longer`);
      if (!ended && (await node.json<string[]>('raft-peers'))?.length !== 1)
        differences.push(`${name}: other members`);
      await node.configure();
      if (!ended) node.signal('SIGHUP');
      await sleep(50);
    }
    expect(differences).toEqual([]);
  });

  test('sighup: the reload through the API, and the ends by SIGTERM and SIGINT', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    const node = await alone(lab);
    const answered = (details: string) => ({ Code: 'OK', Message: 'Config reloaded', Details: details });
    expect((await node.api('reload-configuration')).json).toEqual(answered(''));
    expect((await node.api('reload-configuration?config=/nonexistent.json')).json).toEqual(
      answered('/nonexistent.json'),
    );
    await writeFile(node.configPath, '{"Debug": tr');
    expect((await node.api('reload-configuration')).status).toBe(599);
    expect(await node.ended(400)).toEqual({ code: 1, signal: null });
    await (await alone(lab)).kill('SIGTERM');
    expect(await node.ended(0)).toEqual({ code: 0, signal: null });
    await (await alone(lab)).kill('SIGINT');
    expect(await node.ended(0)).toEqual({ code: null, signal: 'SIGINT' });
  });

  test('sighup: files that are wrong at the start', { timeout: 3 * minute }, async () => {
    await using lab = await Lab.open();
    const node = lab.node(1);
    const starts: { readonly [name: string]: Change } = {
      'START with invalid JSON': config('{"Debug": true,'),
      'START with config file missing': (n) => rm(n.configPath),
      'START with missing credentials file': (n) => rm(n.credentialsPath),
      'START with RaftBind that is not a local address': edit((s) => {
        s['RaftBind'] = '192.0.2.1';
      }),
      'START with unknown key': edit((s) => {
        s['NoSuchKeyAnywhere'] = 1;
      }),
    };
    for (const [name, change] of Object.entries(starts)) {
      await node.configure();
      await change(node);
      await node.start();
      const ended = await node.ended(outcome(name).exit_code === null ? 700 : 5000);
      expect(ended?.code ?? null, name).toBe(outcome(name).exit_code);
      await node.kill();
    }
  });

  test('sighup: hook lists and credentials are hot; an absent key keeps its value, [] clears it', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    const hook = `${lab.dir}/hook`;
    const node = lab.node(1);
    await node.configure();
    await Promise.all([node.start(), lab.startDatabases(3)]);
    await settled(lab, [node], '1');
    await lab.discover(node);
    const valid = async (wanted: boolean) =>
      until(`readings are ${wanted ? 'valid' : 'invalid'}`, 10, async () => {
        const seen = await node.json<{ IsLastCheckValid: boolean }>('instance/127.0.0.2/3306');
        return seen?.IsLastCheckValid === wanted;
      });
    await lab.database(1).run("set password for 'orc'@'%' = password('changed')");
    await credentials('[client]\nuser=orc\npassword=changed\n')(node);
    node.signal('SIGHUP');
    await sleep(500);
    await valid(true);
    await credentials('[client]\nuser=orc\npassword=wrong\n')(node);
    node.signal('SIGHUP');
    const sessions = await lab
      .database(2)
      .sql("select id from information_schema.processlist where user='orc'");
    for (const { id } of sessions)
      await lab
        .database(2)
        .run(`kill ${id}`)
        .catch(() => undefined);
    await valid(false);
    await credentials('[client]\nuser=orc\npassword=changed\n')(node);
    await edit((s) => {
      s['PreFailoverProcesses'] = [`${hook} PreFailoverProcesses changed`];
      s['PostFailoverProcesses'] = [`${hook} PostFailoverProcesses changed`];
    })(node);
    node.signal('SIGHUP');
    await valid(true);
    await edit((s) => {
      delete s['PreFailoverProcesses'];
      s['PostMasterFailoverProcesses'] = [`${hook} PostMasterFailoverProcesses changed`];
    })(node);
    node.signal('SIGHUP');
    await sleep(300);
    await edit((s) => {
      s['PostMasterFailoverProcesses'] = [];
    })(node);
    node.signal('SIGHUP');
    await sleep(2500);
    await lab.database(1).kill();
    const runs = await lab.waitForHook('PostFailoverProcesses');
    expect(runs.map((r) => r.args)).toEqual([
      ['PreFailoverProcesses', 'changed'],
      ['PostFailoverProcesses', 'changed'],
    ]);
  });
});
