/** The verbs that ask the daemon over its socket: what it says is shown, what it cannot say is no bug of ours. */
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { controlRoutes } from '../../../../src/daemon/http/routes.ts';
import type { Routes } from '../../../../src/daemon/http/server.ts';
import type { PauseRecord } from '../../../../src/model/state.ts';
import { makeEvent } from '../../../../src/operations/hooks/events/event.ts';
import { snapshotOf } from '../../../support/builders/daemon.ts';
import { type TestHost, testHost } from '../../../support/builders/host.ts';
import { controlSample, viewSample } from '../../../support/builders/view.ts';
import { epochs } from '../../status/reports/failover-sample.ts';
import { at, facts, outcomeOf, result } from '../../status/reports/sample.ts';

let host: TestHost;
beforeEach(() => {
  host = testHost();
});
afterEach(() => host.remove());

/** Root may do everything: it steps back for as long as this takes. */
const asAnybody = async <T>(body: () => Promise<T>): Promise<T> => {
  if (process.getuid?.() !== 0) return body();
  process.seteuid?.(65_534);
  try {
    return await body();
  } finally {
    process.seteuid?.(0);
  }
};

const asking = ['status', 'peers', 'explain', 'pause', 'resume'] as const;
const two = viewSample({ snapshot: () => snapshotOf(outcomeOf(result('mysql'), result('proxy'))) });

describe('a verb that only the daemon can answer', () => {
  it.each(asking)('%s says how to start one where none listens', async (verb) => {
    expect((await host.agent([verb])).stderr).toContain(`remedy: write ${host.config}, then start it: `);
    await host.configure();
    expect(await host.agent([verb])).toEqual({
      code: 69,
      stdout: '',
      stderr: `agent: no agent listens on ${host.root}/run/hostkeel/agent.sock\n  remedy: start it: systemctl start --no-block hostkeel\n`,
    });
  });

  it('distinguishes a missing permission from a daemon that is not running', async () => {
    await host.daemon();
    expect(await host.agent(['status'])).toMatchObject({ code: 0 });
    const socket = `${host.root}/run/hostkeel/agent.sock`;
    chmodSync(socket, 0);
    expect(await asAnybody(() => host.agent(['status']))).toEqual({
      code: 77,
      stdout: '',
      stderr: `agent: no permission to ask ${socket}\n  remedy: run this as root\n`,
    });
  });

  it.each(['peers', 'explain'] as const)('%s must wait for the first cycle', async (verb) => {
    await host.daemon(controlRoutes(viewSample({ snapshot: () => undefined }), controlSample()));
    expect(await host.agent([verb])).toEqual({
      code: 75,
      stdout: '',
      stderr:
        'agent: the agent cannot answer yet: the first cycle has not finished yet\n  remedy: try again in a moment; if this persists, see journalctl -u hostkeel\n',
    });
  });

  it.each([
    ['internal error\n', 'internal error'],
    ['', 'it answered 500'],
    ['null', 'it answered 500'],
  ])('does not take an error of the daemon for its own: %j', async (body, said) => {
    const routes: Routes = { get: { '/status': () => ({ status: 500, body }) } };
    await host.daemon(routes);
    const { code, stderr } = await host.agent(['status']);
    expect(code).toBe(75);
    expect(stderr).toContain(`the agent cannot answer yet: ${said}\n`);
  });

  it.each(['peers', 'explain'] as const)('%s shows what the daemon knows', async (verb) => {
    await host.daemon();
    expect(await host.json([verb])).toMatchObject({ schema: `hostkeel/${verb}/1` });
    const { code, stdout } = await host.agent([verb]);
    expect(code).toBe(0);
    expect(stdout).toContain(verb === 'explain' ? 'mysql: completed' : 'i-0b');
  });
});

describe('agent status --watch', () => {
  it('shows it again and again until it is interrupted', async () => {
    const { get } = controlRoutes(viewSample(), controlSample());
    const stop = new AbortController();
    let asked = 0;
    const status: Routes['get'][string] = (request) => {
      asked += 1;
      if (asked === 3) stop.abort(new DOMException('stopped', 'AbortError'));
      return get['/status']?.(request) ?? { status: 404, body: '' };
    };
    await host.daemon({ get: { ...get, '/status': status } });
    const { code, stdout, stderr } = await host.agent(['status', '--watch', '--format', 'json'], stop.signal);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(stdout.match(/hostkeel\/status\/1/g)).toHaveLength(2);
  });
});

describe('agent explain', () => {
  it('shows one service alone', async () => {
    await host.daemon(controlRoutes(two, controlSample()));
    const { code, stdout } = await host.agent(['explain', 'proxy']);
    expect({ code, stdout }).toEqual({ code: 0, stdout: expect.stringContaining('proxy: completed') });
    expect(stdout).not.toContain('mysql');
  });

  it.each([
    ['mysqll', ', did you mean "mysql"?'],
    ['zzz', ': services are mysql, proxy'],
  ])('does not know "%s"', async (name, hint) => {
    await host.daemon(controlRoutes(two, controlSample()));
    expect(await host.agent(['explain', name])).toEqual({
      code: 64,
      stdout: '',
      stderr: `agent: there is no service "${name}" on this host${hint}\n  remedy: name one of them, or none for all\n`,
    });
  });
});

describe('agent pause and resume', () => {
  it('say who, why and until when', async () => {
    const control = await host.daemon();
    const before = Date.now();
    const { stdout } = await host.agent(['pause', '--reason', 'kernel', '--for', '2h']);
    const [, record] = control.calls[0] ?? [];
    if (typeof record !== 'object') throw new Error('nothing was paused');
    expect(record).toMatchObject({ reason: 'kernel', by: 'ada' });
    expect(record.since).toBeGreaterThanOrEqual(before);
    expect((record.until ?? 0) - record.since).toBe(7_200_000);
    expect(stdout).toBe(`paused until ${new Date(record.until ?? 0).toISOString()}\n`);
  });

  it('last until somebody resumes when no time is given', async () => {
    const control = await host.daemon();
    expect(await host.agent(['pause'])).toMatchObject({ code: 0, stdout: 'paused until agent resume\n' });
    expect(control.calls[0]?.[1]).not.toHaveProperty('until');
    expect(await host.agent(['resume'])).toMatchObject({ code: 0, stdout: 'resumed\n' });
    expect(control.calls.map(([what]) => what)).toEqual(['pause', 'resume']);
  });

  it('report the same in JSON', async () => {
    const control = await host.daemon();
    const schema = 'hostkeel/pause/1';
    const paused = await host.json(['pause', '--reason', 'kernel']);
    expect(paused).toEqual({ schema, paused: control.calls[0]?.[1] });
    expect(await host.json(['resume'])).toEqual({ schema });
    const stage = 'mysql/role';
    expect(await host.json(['resume', '--retry', stage])).toEqual({ schema: 'hostkeel/retry/1', stage });
  });

  it('refuse an invalid duration', async () => {
    const control = await host.daemon();
    expect(await host.agent(['pause', '--for', 'ever'])).toEqual({
      code: 64,
      stdout: '',
      stderr: 'agent: --for "ever" is not a duration\n  remedy: write it like 30m or 2h\n',
    });
    expect(control.calls).toEqual([]);
  });

  const clusterAnswer = (recoveries: 'enabled' | 'disabled' | 'unknown') => {
    const report = { schema: 'hostkeel/cluster-pause/1', recoveries } as const;
    const asked: unknown[] = [];
    const cluster = {
      pause: async (record: PauseRecord) => {
        asked.push(record);
        return report;
      },
      resume: async (by: string) => {
        asked.push(by);
        return report;
      },
    };
    return { asked, routes: controlRoutes(viewSample(), controlSample({ cluster })) };
  };

  it.each([
    ['disabled', 0, ''],
    ['enabled', 75, 'recoveries are still enabled; the agents keep trying, see agent status\n'],
    ['unknown', 75, 'recoveries are still unknown; the agents keep trying, see agent status\n'],
  ] as const)('--cluster reports the result: %s', async (recoveries, code, stderr) => {
    const { asked, routes } = clusterAnswer(recoveries);
    await host.daemon(routes);
    const ran = await host.agent(['pause', '--cluster', '--for', '30m', '--reason', 'disks']);
    const [record] = asked as readonly Required<PauseRecord>[];
    expect(record).toMatchObject({ reason: 'disks', by: 'ada', until: (record?.since ?? 0) + 1_800_000 });
    const stdout = `the cluster is paused until ${new Date(record?.until ?? 0).toISOString()}\n`;
    expect(ran).toEqual({ code, stdout, stderr });
  });

  it('--cluster ends it by name', async () => {
    const { asked, routes } = clusterAnswer('enabled');
    await host.daemon(routes);
    const stdout = 'resumed, on the whole cluster\n';
    expect(await host.agent(['resume', '--cluster'])).toEqual({ code: 0, stdout, stderr: '' });
    expect(asked).toEqual(['ada']);
    expect((await host.agent(['resume', '--cluster', '--retry'])).code).toBe(64);
    const report = { schema: 'hostkeel/cluster-pause/1', recoveries: 'enabled' };
    expect(await host.json(['resume', '--cluster'])).toEqual(report);
    expect(await host.json(['pause', '--cluster', '--for', '30m'])).toEqual(report);
  });

  it.each(['disabled', 'unknown'] as const)('--cluster is not over while recoveries are %s', async (now) => {
    const { routes } = clusterAnswer(now);
    await host.daemon(routes);
    expect(await host.agent(['resume', '--cluster'])).toEqual({
      code: 75,
      stdout: 'resumed, on the whole cluster\n',
      stderr: `recoveries are still ${now}; see agent check\n`,
    });
  });

  it('of one agent say that the cluster is paused still', async () => {
    const { roles } = facts();
    if (roles.kind === 'unknown') throw new Error('the sample has a record');
    const until = new Date(at.wall + 60_000).toISOString();
    const pauses = [{ number: 1, by: 'bob', reason: 'disks', instance: 'i-0b', at: until, until }];
    const paused = snapshotOf(undefined, {
      facts: facts({ roles: { ...roles, value: { ...roles.value, pauses } } }),
    });
    await host.daemon(controlRoutes(viewSample({ snapshot: () => paused }), controlSample()));
    expect(await host.agent(['resume'])).toEqual({
      code: 0,
      stdout: 'resumed\n',
      stderr: `the cluster is paused by bob until ${until}; to end that pause: agent resume --cluster\n`,
    });
  });

  it('--cluster takes no pause without an end', async () => {
    const control = await host.daemon();
    expect(await host.agent(['pause', '--cluster'])).toEqual({
      code: 64,
      stdout: '',
      stderr:
        'agent: --cluster needs --for: a dead primary is not replaced during the pause\n  remedy: add a duration, such as --for 30m\n',
    });
    expect(control.calls).toEqual([]);
  });

  it('end the backoff of all stages or of one, and leave a pause alone', async () => {
    const control = await host.daemon();
    expect((await host.agent(['resume', '--retry'])).stdout).toBe('will be tried again now\n');
    expect((await host.agent(['resume', '--retry', 'mysql/role'])).stdout).toBe(
      'will be tried again now: mysql/role\n',
    );
    expect(control.calls).toEqual([['retry'], ['retry', 'mysql/role']]);
  });

  it('do not resume everything when one stage was meant', async () => {
    const control = await host.daemon();
    expect(await host.agent(['resume', 'mysql'])).toEqual({
      code: 64,
      stdout: '',
      stderr:
        'agent: resume: "mysql" needs --retry: agent resume --retry mysql\n  remedy: see "agent help resume"\n',
    });
    expect(control.calls).toEqual([]);
  });
});

describe('agent failover-hook', () => {
  it('called past the launcher stores nothing and says how to call it', async () => {
    expect(await host.agent(['failover-hook', '--phase', 'post'])).toEqual({
      code: 64,
      stdout: '',
      stderr:
        'agent: failover-hook must be the first argument, so that the launcher runs it: nothing is stored\n  remedy: call it as: agent failover-hook --phase PHASE\n',
    });
  });

  it('lists in its help what each phase may do', async () => {
    const { stdout } = await host.agent(['help', 'failover-hook']);
    expect(stdout).toMatch(/^ {2}pre +a recovery starts; .* stops it +4 in a takeover, or while a veto /m);
    expect(stdout).toContain('--phase detection|pre-graceful|pre|');
    expect((await host.agent(['completion', 'bash'])).stdout).toContain('post-unsuccessful');
  });
});

it('agent failovers shows what was journaled, all of it or one', async () => {
  const journal = join(host.root, 'var/lib/hostkeel/journal');
  mkdirSync(journal, { recursive: true });
  for (const uid of ['1:a', '2:b']) {
    const event = { ...makeEvent('post-master', { ORC_RECOVERY_UID: uid, ORC_FAILED_HOST: 'db1' }, 1, 1) };
    writeFileSync(join(journal, `${uid.slice(0, 1)}-1-ab.json`), JSON.stringify(event));
  }
  const all = (await host.agent(['failovers'])).stdout;
  expect(all).toContain('1:a');
  expect(all).toContain('2:b');
  const one = (await host.agent(['failovers', '2:b'])).stdout;
  expect(one).toContain('2:b');
  expect(one).not.toContain('1:a');
});

it('agent failovers asks the running agent for the record', async () => {
  const body = JSON.stringify(epochs());
  await host.daemon({ get: { '/epochs': () => ({ status: 200, body }) } });
  expect(await host.json(['failovers', 'u1'])).toMatchObject({
    schema: 'hostkeel/failovers/1',
    failovers: [{ uid: 'u1', epoch: 2, events: [] }],
  });
  expect((await host.agent(['failovers'])).stdout).toContain('activated: epoch 2 may write');
});

it('agent failovers is about the journal alone when the agent answers something else', async () => {
  await host.daemon({ get: { '/epochs': () => ({ status: 503, body: '{"error":"starting"}' }) } });
  expect((await host.agent(['failovers'])).stdout).toContain('only the hooks of this host');
});

it('agent failovers shows an empty journal, and knows no event of that name', async () => {
  expect(await host.agent(['failovers'])).toMatchObject({ code: 0, stderr: '' });
  expect(await host.agent(['failovers', '1:a'])).toEqual({
    code: 1,
    stdout: '',
    stderr: 'agent: no failover "1:a" in this host\'s journal\n  remedy: list them: agent failovers\n',
  });
});
