/** Each probe says what it found, or what is wrong with its remedy; nothing on the host is changed. */
import { describe, expect, it } from 'vitest';
import { examine, exitOf, type Finding } from '../../../../src/cli/doctor/doctor.ts';
import { type DoctorPorts, probesFor } from '../../../../src/cli/doctor/probes.ts';
import type { AgentConfig } from '../../../../src/model/config.ts';
import { ProviderError } from '../../../../src/model/errors.ts';
import { decodeRecord } from '../../../../src/protocol/record/entries.ts';
import { clusterConfig } from '../../../support/builders/config.ts';
import { agentConfig } from '../../../support/builders/daemon.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { FakeCloud, fakeIdentity, fakeMember } from '../../../support/fakes/cloud.ts';
import { FakeFiles } from '../../../support/fakes/files.ts';
import { FakeHttp } from '../../../support/fakes/http.ts';
import { FakeRoles } from '../../../support/fakes/roles.ts';
import { FakeSecrets } from '../../../support/fakes/secrets.ts';
import { FakeUnits } from '../../../support/fakes/units.ts';

const paths = {
  root: '/',
  config: '/etc/hostkeel/agent.yaml',
  state: '/var/lib/hostkeel',
  inbox: '/var/lib/hostkeel/inbox',
  journal: '/var/lib/hostkeel/journal',
  runtime: '/run/hostkeel',
};

const setUp = () => {
  const clock = new FakeClock();
  const cloud = new FakeCloud({
    identity: fakeIdentity('i-a', '10.0.0.1', 'orders'),
    list: { group: 'orders', incarnation: 'first', desired: 3, members: [fakeMember('i-a', '10.0.0.1')] },
  });
  const secrets = new FakeSecrets();
  secrets.put('{"peer":"p-Pa55","monitor":{"username":"watch","password":"m-Pa55"}}');
  const units = new FakeUnits(clock).put('hostkeel.service', { active: 'active', sub: 'running' });
  const http = new FakeHttp().on('GET http://127.0.0.1:8700/health', { body: 'running\n' });
  const roles = new FakeRoles(new Map([['writer/1', '{}']]));
  const stores: string[] = [];
  const store = (incarnation: string) => {
    stores.push(incarnation);
    return roles;
  };
  const files = new FakeFiles(clock);
  const ports = { clock, cloud, secrets, units, http, files, store, tags: ['hostkeel:role'] };
  return { ...ports, roles, stores, ports };
};

const found = async (
  ports: DoctorPorts,
  cluster: AgentConfig['cluster'] = clusterConfig(),
): Promise<{ readonly [subject: string]: Omit<Finding, 'subject'> }> => {
  const config = agentConfig({ cluster, api: { listen: '127.0.0.1:8700', peerListen: 'auto:8701' } });
  const findings = await examine(probesFor(ports, config, paths), 200);
  return Object.fromEntries(findings.map(({ subject, ...rest }) => [subject, rest]));
};

describe('the probes', () => {
  it('of a healthy host are all ok, by name and never by value', async () => {
    const world = setUp();
    const all = await found(world.ports);
    expect(Object.entries(all).map(([subject, f]) => `${subject} ${f.outcome}: ${f.found}`)).toEqual([
      'identity ok: i-a (10.0.0.1) in eu-west-1',
      'members ok: group orders: 1 members, 3 desired',
      'credentials ok: orders/mysql version v1: monitor, peer',
      'role store ok: 1 entries for incarnation first',
      'tag hostkeel:role ok: this host may set it',
      'systemd ok: hostkeel.service is active (running)',
      'space /var/lib/hostkeel ok: 9536 MiB free',
      'space /run/hostkeel ok: 9536 MiB free',
      'listener ok: 127.0.0.1:8700 answers: running',
    ]);
    expect(world.stores).toEqual(['first']);
    expect([...world.units.calls, ...world.files.calls]).toEqual([]);
    expect([...world.roles.entries]).toEqual([['writer/1', '{}']]);
    expect(world.cloud.list.members[0]?.tags).toEqual({});
    expect(JSON.stringify(all)).not.toContain('Pa55');
  });

  it('without metadata fail on the identity, and still run the rest', async () => {
    const world = setUp();
    world.cloud.trouble = 'unavailable';
    const all = await found(world.ports);
    expect(all['identity']).toEqual({
      outcome: 'bad',
      found: 'metadata: unavailable',
      remedy: 'allow metadata',
    });
    expect(all['members']).toEqual({ outcome: 'unknown', found: 'not checked: needs identity first' });
    expect(all['role store']).toEqual({ outcome: 'unknown', found: 'not checked: needs members first' });
    expect(all['credentials']?.outcome).toBe('ok');
    expect(all['systemd']?.outcome).toBe('ok');
    expect(world.stores).toEqual([]);
  });

  it('name keys of the secret that are probably a mistake, and none of its values', async () => {
    const world = setUp();
    world.secrets.put('{"orchestator":"Pa55","peer":"Pa55","Pa55-of-somebody":"x"}');
    expect((await found(world.ports))['credentials']).toEqual({
      outcome: 'warn',
      found: 'orders/mysql version v2: peer',
      remedy:
        'look at the secret orders/mysql: key "orchestator" is not read: rename it if "orchestrator" is meant',
    });
  });

  it('warn of a record in SSM from 1,000 entries on, and name the command for it', async () => {
    const world = setUp();
    Object.assign(world.roles, { lags: true });
    for (let n = 2; n < 1_000; n += 1) world.roles.entries.set(`writer/${n}`, '{}');
    expect((await found(world.ports))['role store']?.outcome).toBe('ok');
    world.roles.entries.set('writer/1000', '{}');
    expect((await found(world.ports))['role store']).toMatchObject({
      outcome: 'warn',
      remedy: expect.stringContaining('agent compact'),
    });
  });

  it('name the permission that the secret or the record lacks', async () => {
    const world = setUp();
    world.secrets.trouble = 'denied';
    world.roles.reading = { list: 'denied' };
    const all = await found(world.ports);
    expect(all['credentials']?.remedy).toBe('allow secretsmanager:GetSecretValue');
    expect(all['role store']?.remedy).toBe('allow ssm:GetParametersByPath');
  });

  it.each([
    ['ssm:GetParameter', { reading: { get: 'denied' } }],
    ['ssm:PutParameter', { creating: 'denied' }],
  ] as const)('name %s, which a full read of the record does not need', async (action, trouble) => {
    const world = setUp();
    Object.assign(world.roles, trouble);
    expect((await found(world.ports))['role store']?.remedy).toBe(`allow ${action}`);
    world.roles.entries.clear();
    expect((await found(world.ports))['role store']?.remedy).toBe(`allow ${action}`);
  });

  it('test the permission for the lifecycle hook without completing it', async () => {
    const world = setUp();
    const waits = { ...fakeMember('i-a', '10.0.0.1', 'leaving'), held: true } as const;
    world.cloud.put(waits);
    const cluster = clusterConfig({ terminationHook: 'goodbye' });
    expect((await found(world.ports, cluster))['hook goodbye']).toEqual({
      outcome: 'ok',
      found: 'this host may prolong and complete it',
    });
    expect(world.cloud.list.members).toEqual([waits]);
    world.cloud.release = async () => {
      throw new ProviderError('denied', 'not authorized', 'allow autoscaling:CompleteLifecycleAction');
    };
    expect((await found(world.ports, cluster))['hook goodbye']).toMatchObject({
      outcome: 'bad',
      remedy: 'allow autoscaling:CompleteLifecycleAction',
    });
  });

  it('add an entry that no agent reads to an empty record, and say so', async () => {
    const world = setUp();
    world.roles.entries.clear();
    expect((await found(world.ports))['role store']).toEqual({
      outcome: 'ok',
      found: '0 entries for incarnation first; doctor/1 was added to test write access',
    });
    const entries = [...world.roles.entries].map(([key, value]) => ({ key, value }));
    expect(entries).toHaveLength(1);
    expect(decodeRecord(entries)).toEqual(decodeRecord([]));
    expect((await found(world.ports))['role store']?.found).toBe('1 entries for incarnation first');
    expect(world.roles.entries.size).toBe(1);
  });

  it.each([
    [{ active: 'failed' }, 'hostkeel.service is failed'],
    [{ active: 'inactive', load: 'loaded' }, 'hostkeel.service is inactive'],
    [{ active: 'inactive', load: 'not-found' }, 'hostkeel.service is not installed'],
  ] as const)('warn of a daemon that does not run: %j', async (state, words) => {
    const world = setUp();
    world.units.put('hostkeel.service', state);
    expect((await found(world.ports))['systemd']).toEqual({
      outcome: 'warn',
      found: words,
      remedy: 'systemctl enable --now --no-block hostkeel.service',
    });
  });

  it.each([
    [256, 'ok', 'ok'],
    [255, 'bad', 'ok'],
    [16, 'bad', 'ok'],
    [15, 'bad', 'bad'],
  ])('with %i MiB free find the disk %s, and the memory below /run %s', async (mebibytes, disk, memory) => {
    const world = setUp();
    world.files.space = async () => ({ freeBytes: mebibytes * 1024 ** 2, totalBytes: 1024 ** 4, device: 1 });
    const { 'space /var/lib/hostkeel': state, 'space /run/hostkeel': runtime } = await found(world.ports);
    expect([state?.outcome, runtime?.outcome]).toEqual([disk, memory]);
    expect(state?.found).toBe(`${mebibytes} MiB free`);
    expect(state?.remedy).toBe(
      disk === 'bad' ? 'free space on the file system of /var/lib/hostkeel' : undefined,
    );
  });

  it('distinguish another program on the port from a daemon that does not listen', async () => {
    const world = setUp();
    world.http.on('GET http://127.0.0.1:8700/health', { status: 404 });
    expect((await found(world.ports))['listener']).toEqual({
      outcome: 'bad',
      found: '127.0.0.1:8700 answers 404',
      remedy: 'see who holds the port: ss -ltnp',
    });
    world.http.on('GET http://127.0.0.1:8700/health', 'refused');
    expect((await found(world.ports))['listener']).toMatchObject({
      outcome: 'bad',
      found: expect.stringContaining('the connection was refused'),
    });
  });

  it('find no fault in a host whose agent was never started, but in a port that somebody else holds', async () => {
    const world = setUp();
    world.units.put('hostkeel.service', { active: 'inactive', sub: 'dead' });
    world.http.on('GET http://127.0.0.1:8700/health', 'refused');
    const all = await found(world.ports);
    expect(all['listener']).toEqual({
      outcome: 'ok',
      found: '127.0.0.1:8700 is free: the agent does not run yet',
    });
    expect(exitOf(Object.entries(all).map(([subject, finding]) => ({ subject, ...finding })))).toBe('ok');
    world.http.on('GET http://127.0.0.1:8700/health', 'dropped');
    expect((await found(world.ports))['listener']?.outcome).toBe('bad');
  });
});
