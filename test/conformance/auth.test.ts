/** Orchestrator asks for a login as the recordings of the real one do. */
import { describe, expect, test } from 'vitest';
import { Lab } from '../../lab/orchestrator/lab/lab.ts';
import type { Orchestrator } from '../../lab/orchestrator/lab/orchestrator.ts';
import { playsMs, underOneLeader } from '../../lab/orchestrator/lab/steady.ts';
import { settled } from './raft.ts';
import { recording } from './recordings.ts';

const minute = 60_000;

interface Asked {
  readonly node: string;
  readonly as_user: string;
  readonly method: string;
  readonly path: string;
  readonly status: number;
  readonly text?: string;
  readonly json?: unknown;
}

interface Case {
  readonly method: string;
  readonly leader: string;
  readonly answers: readonly Asked[];
  readonly HEAD?: readonly Asked[] | null;
}

const header = (user: string, password: string) => ({
  authorization: `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`,
});

const callers: { readonly [name: string]: { readonly [header: string]: string } } = {
  anonymous: {},
  wrong: header('admin', 'wrong'),
  admin: header('admin', 's3cret'),
  readonly: header('readonly', 'anything'),
};

/** Web pages; answers that depend on databases; what unseats the leader for the questions after it. */
const elsewhere =
  /^\/($|web|debug|api\/(headers|raft-yield|recover|take-master|graceful|force|discover|cluster|master|topology|instance|submit|refresh|relocate|set-))/;

const replay = async (made: Case, lab: Lab, leader: Orchestrator): Promise<string[]> => {
  const follower = lab.nodes.find((n) => n !== leader) ?? leader;
  const differences: string[] = [];
  for (const asked of [...made.answers, ...(made.HEAD ?? [])]) {
    const refused = asked.status === 401 || JSON.stringify(asked.json ?? '').includes('"Unauthorized"');
    if (elsewhere.test(asked.path) && !refused) continue;
    const node = asked.node.startsWith(made.leader) ? leader : follower;
    const got = await lab.namespace.ask(`${node.host}:3000`, asked.path, {
      method: asked.method,
      headers: callers[asked.as_user] ?? {},
    });
    const text = asked.status === 401 && asked.method === 'GET' ? asked.text : got.text;
    if (got.status === asked.status && got.text === text) continue;
    differences.push(
      `${asked.as_user} ${asked.method} ${asked.path} at ${node.host}: recorded ${asked.status}, answered ${got.status} ${got.text.slice(0, 120)}`,
    );
  }
  return differences;
};

describe.concurrent('authentication', () => {
  const made = recording('raft-auth') as unknown as { readonly cases: readonly Case[] };

  test.for(made.cases.map((c) => c.method))('raft-auth: %s', { timeout: playsMs }, async (method) => {
    const wanted = made.cases.find((c) => c.method === method);
    if (!wanted) throw new Error(`no case ${method}`);
    await underOneLeader(async (lab) => {
      await lab.startNodes(3, {
        AuthenticationMethod: method,
        HTTPAuthUser: 'admin',
        HTTPAuthPassword: 's3cret',
      });
      const asAdmin = { headers: callers['admin'] ?? {} };
      for (const node of lab.nodes) {
        const plain = node.api.bind(node);
        node.json = async <T>(path: string) => (await plain(path, asAdmin)).json as T | undefined;
      }
      await settled(lab, lab.nodes, '1,2,3');
      const differences = await replay(wanted, lab, await lab.leader());
      expect(differences.join('\n')).toBe('');
    });
  });

  test('raft-auth: basic without a user refuses everybody; ReadOnly refuses changes', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    const node = lab.node(1);
    await node.configure({ AuthenticationMethod: 'basic' });
    await node.start();
    await lab.namespace.ask(`${node.host}:3000`, '/');
    for (let tries = 0; tries < 100 && (await node.api('status')).status === 599; tries += 1) {
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
    for (const headers of [{}, callers['admin'] ?? {}])
      expect((await node.api('status', { headers })).status).toBe(401);
    expect((await node.api('status', { headers: header('', '') })).status).toBe(200);
    await node.kill();
    await node.configure({ ReadOnly: true });
    await node.start();
    await settled(lab, [node], '1');
    expect((await node.api('clusters-info')).status).toBe(200);
    expect((await node.api('discover/127.0.0.1/3306')).json).toEqual({
      Code: 'ERROR',
      Message: 'Unauthorized',
      Details: null,
    });
  });
});
