/** Orchestrator's TLS, its API's login and its firewall, from the files of a host to its wants and requests. */
import { describe, expect, it } from 'vitest';
import type { ServicePorts } from '../../../../src/engine/profile/profile.ts';
import { reveal } from '../../../../src/host/reveal.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import { tlsPaths } from '../../../../src/services/mysql/tls/paths.ts';
import { evaluateAll } from '../../../../src/services/orchestrator/check.ts';
import { desired } from '../../../../src/services/orchestrator/desired.ts';
import { publish } from '../../../../src/services/orchestrator/index.ts';
import { isDown, observe } from '../../../../src/services/orchestrator/observe.ts';
import { firewallPaths, loadedCopy, paths } from '../../../../src/services/orchestrator/paths.ts';
import { authorityCertificate, issue, validityAt } from '../../../../src/tls/authority.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../support/fakes/files.ts';
import { FakeHttp } from '../../../support/fakes/http.ts';
import { FakeLines } from '../../../support/fakes/lines.ts';
import { instant, list, member, members } from '../../../support/membership/build.ts';
import {
  bundle,
  facts,
  formedState,
  input,
  password,
  raftStatus,
  unit,
} from '../../../support/membership/orchestrator.ts';

const dayMs = 86_400_000;

class Host {
  readonly files = new FakeFiles(new FakeClock());
  readonly http = new FakeHttp();
  readonly lines = new FakeLines();
  tls = 'on';
  options = {};
  unit = unit({ active: 'inactive' });

  /** The first seed's authority issues the certificate. */
  serve(verify: string, seeds = ['a'], at = instant(0).wall, names = ['10.0.0.1']): this {
    const request = { service: 'mysql', names, ...validityAt(at, dayMs) };
    const { key, chain } = issue(password(seeds[0] ?? ''), request);
    this.files.put(tlsPaths.verify, verify).put(tlsPaths.server, reveal([key, '\n', chain]));
    this.files.put(tlsPaths.authority, seeds.map((seed) => authorityCertificate(password(seed))).join(''));
    return this;
  }

  async pass(more: Partial<Facts> = {}) {
    const { config, ...rest } = input(this.options);
    const mysql = {
      profile: 'mysql',
      dependsOn: [],
      options: { tls: this.tls },
      stage: { timeoutMs: 1, required: true },
    };
    const given = { ...rest, config: { ...config, services: { ...config.services, mysql } } };
    const seen = facts({ state: formedState, ...more });
    const ports = { ...this, units: { states: async () => [this.unit] }, sql: { query: async () => [] } };
    const ctx = { signal: new AbortController().signal, deadlineMs: 2_000 };
    const observed = await observe(given, seen, ports as unknown as ServicePorts, ctx);
    const stages = desired(given, seen, observed);
    const wants = stages.flatMap((stage) => stage.wants);
    for (const want of wants) if (want.kind === 'file') await this.files.write(want);
    return {
      observed,
      settings: JSON.parse((await this.files.read(paths.config)) ?? '{}'),
      unit: wants.filter((want) => want.kind === 'unit').find(({ name }) => name === paths.unit),
      firewall: stages.find(({ name }) => name === 'orchestrator/firewall'),
      published: publish(observed),
      warnings: evaluateAll(given, seen, observed).flatMap(({ check, warning }) => (warning ? [check] : [])),
    };
  }

  /** Starts the unit with the files of one more pass. */
  async start(raft = raftStatus()): Promise<this> {
    const isSecured = (await this.pass()).settings.UseSSL === true;
    for (const path of [paths.config, paths.authority, paths.certificate])
      this.files.put(loadedCopy(path), isSecured ? ((await this.files.read(path)) ?? '') : '');
    const api = `GET ${isSecured ? 'https' : 'http'}://127.0.0.1:3000/api`;
    this.http.on(`${api}/raft-status`, { body: JSON.stringify(raft) });
    this.http.on(`${api}/health`, { body: '{"Details":{"Hostname":"h","Token":"t","AvailableNodes":null}}' });
    this.unit = unit();
    return this;
  }
}

describe('TLS', () => {
  it('is spared the bare connection by which status finds a stopped process', async () => {
    const host = new Host().serve('identity');
    const ctx = { signal: new AbortController().signal, deadlineMs: 2_000 };
    const probe = () => isDown(input(), host as unknown as ServicePorts, ctx);
    expect(await probe()).toBe(true);
    await host.start();
    host.lines.on('127.0.0.1:3000', 'closing');
    const before = host.lines.calls.length;
    expect([await probe(), host.lines.calls.length]).toEqual([false, before]);
  });

  it('is whole at the first start of a new host', async () => {
    const host = new Host().serve('identity');
    const first = await host.pass();
    expect(first.settings).toMatchObject({
      HTTPAdvertise: 'https://10.0.0.1:3000',
      MySQLTopologyUseMutualTLS: true,
    });
    expect(first.published).not.toHaveProperty('sqlClient');
    expect(await host.files.read(paths.private)).toContain(`'${tlsPaths.authority}', '${tlsPaths.server}'`);
    const next = await (await host.start()).pass();
    expect(next.unit).toEqual(first.unit);
    expect(next.published).toMatchObject({
      sqlClient: { verifies: 'identity' },
      logins: { presents: 'x509', current: true },
    });
  });

  it('comes to a running process by one restart, and only then to its logins', async () => {
    const host = await new Host().start();
    const plain = await host.pass();
    expect((await host.serve('none').pass()).unit).toEqual(plain.unit);
    await host.serve('identity').pass();
    const pending = await host.pass();
    expect(pending.settings).toMatchObject({ UseSSL: true, MySQLTopologyUseMutualTLS: false });
    expect(pending.published).toMatchObject({
      https: false,
      sqlClient: { verifies: 'none' },
      raft: { known: true },
    });
    expect(pending.unit?.cold).not.toBe(plain.unit?.cold);
    const restarted = await (await host.start()).pass();
    expect(restarted.settings.MySQLTopologyUseMutualTLS).toBe(true);
    expect(restarted.unit).toMatchObject({ cold: pending.unit?.cold, restart: 'governed' });
    expect(restarted.unit?.hot).not.toBe(pending.unit?.hot);

    host.tls = 'off';
    expect((await host.serve('none').pass()).unit).toEqual(plain.unit);
    expect((await host.pass()).published).toMatchObject({ sqlClient: { verifies: 'identity' } });
    expect((await (await host.start()).pass()).published).toMatchObject({ sqlClient: { verifies: 'none' } });
  });

  it('trusts a new authority only after a restart, and says so', async () => {
    const host = await new Host().serve('identity').start();
    const before = await host.pass();
    expect((await host.serve('identity', ['a', 'b']).pass()).unit?.cold).not.toBe(before.unit?.cold);
    expect((await host.pass()).published).toHaveProperty('sqlClient.trusts.length', 1);
    expect((await (await host.start()).pass()).published).toHaveProperty('sqlClient.trusts.length', 2);
  });

  it.each([
    [dayMs / 2, 'governed'],
    [dayMs * 2, 'free'],
  ])('renews after %d ms by a %s restart', async (ms, restart) => {
    const host = await new Host().serve('identity').start();
    const before = await host.pass();
    const at = instant(ms);
    const after = await host.serve('identity', ['a'], at.wall).pass({ at });
    expect(after.unit?.cold).not.toBe(before.unit?.cold);
    expect(after.unit?.restart).toBe(restart);
  });

  it("is not restarted for a new router's name, but for a new address of its own", async () => {
    const host = await new Host().serve('identity').start();
    const coldWith = async (...names: string[]) =>
      (await host.serve('identity', ['a'], instant(0).wall, names).pass()).unit?.cold;
    const before = await coldWith('10.0.0.1');
    expect(await coldWith('10.0.0.1', 'ip-10-0-0-4')).toBe(before);
    expect(await coldWith('10.0.0.9', '10.0.0.1')).not.toBe(before);
  });

  it.each([tlsPaths.verify, tlsPaths.server, tlsPaths.authority])('stays when %s is lost', async (path) => {
    const host = await new Host().serve('identity').start();
    const before = await host.pass();
    await host.files.remove(path);
    expect((await host.pass()).unit).toEqual(before.unit);
  });

  it('is not taken back in the middle of a restart, which would loosen the accounts', async () => {
    const host = await new Host().serve('identity').start();
    await host.files.remove(loadedCopy(paths.config));
    const { published } = await host.pass();
    expect(published).toMatchObject({ logins: { presents: 'x509' } });
    expect(published).not.toHaveProperty('https');
  });

  it('warns of certificates without addresses', async () => {
    const { warnings, published } = await (await new Host().serve('authority').start()).pass();
    expect(warnings).toContain('tls');
    expect(published).toMatchObject({ logins: { presents: 'ssl' } });
  });
});

describe("the leader's API", () => {
  it.each([
    ['identity', 'http://10.0.0.2:3000', undefined, 'http:'],
    ['identity', 'http://10.0.0.2:3000', true, 'https:'],
    ['identity', 'http://10.0.0.9:3000', undefined, 'https:'],
    ['none', 'https://10.0.0.2:3000', undefined, 'https:'],
  ])(
    'with %s here, announced as %s, https: %s, is asked only by %s',
    async (verify, LeaderURI, https, scheme) => {
      const host = await new Host().serve(verify).start(raftStatus({ LeaderURI }));
      const peer = {
        instance: 'i-2',
        address: '10.0.0.2',
        status: { services: { orchestrator: { https } } },
      };
      await host.pass({ peers: [peer] as unknown as Facts['peers'] });
      const calls = host.http.calls.filter(({ url }) => url.includes('10.0.0.2'));
      expect(new Set(calls.map(({ url }) => new URL(url).protocol))).toEqual(new Set([scheme]));
      expect(calls[0]?.trust).toEqual(
        scheme === 'http:' ? undefined : { file: tlsPaths.authority, anyName: false },
      );
    },
  );

  it('is read while it has another password than this host', async () => {
    const host = await new Host().start();
    const other = 'orchestrator-api-other:orchestrator-api-other-pw';
    host.http.on('GET http://10.0.0.2:3000/api/all-instances', ({ auth = [] }) =>
      reveal(auth) === other ? { body: '[]' } : { status: 401 },
    );
    const secrets = known(bundle('orchestrator', 'orchestrator-api', 'orchestrator-api-other'), instant(0));
    const { observed } = await host.pass({ secrets });
    expect([observed.instances.kind, reveal(observed.auth ?? [])]).toEqual(['known', other]);
  });
});

describe('the firewall', () => {
  const equipped = (): Host => {
    const host = new Host();
    host.files.put(firewallPaths.nft, '').put(paths.state, '', { type: 'directory', owner: paths.user });
    return host;
  };

  it('admits voters and launching members, and nothing but addresses', async () => {
    const host = equipped();
    const others = [
      member(4, { lifecycle: 'joining' }),
      member(5, { lifecycle: 'gone' }),
      member(6, { address: 'db-6' }),
    ];
    const { firewall } = await host.pass({ members: known(list([...members(1, 2), ...others]), instant(0)) });
    expect(firewall).toMatchObject({ required: false, dependsOn: [] });
    expect(await host.files.read(firewallPaths.rules)).toContain(
      '{ 10.0.0.1, 10.0.0.2, 10.0.0.3, 10.0.0.4 }',
    );
  });

  it('admits the nodes of the settings file while the cloud is away', async () => {
    const host = await equipped().start();
    expect((await host.pass({ members: unknown('away'), roles: unknown('away') })).firewall).toBeDefined();
    expect(await host.files.read(firewallPaths.rules)).toContain('{ 10.0.0.1, 10.0.0.2, 10.0.0.3 }');
  });

  it('is reported, and holds nothing up, without nft or with an open port', async () => {
    const reported = { warnings: ['raft-port'], unit: { running: true } };
    expect(await new Host().pass()).toMatchObject({ ...reported, firewall: undefined });
    const host = equipped();
    expect((await host.pass()).warnings).toEqual([]);
    host.lines.on('10.0.0.1:10008', { says: () => 'open' });
    expect(await host.pass()).toMatchObject(reported);
  });

  it('is there also without TLS, and is removed by its option', async () => {
    const host = Object.assign(equipped(), { tls: 'off' });
    expect((await host.pass()).firewall?.wants).toContainEqual(expect.objectContaining({ running: true }));
    host.options = { raft_firewall: false };
    expect((await host.pass()).firewall?.wants).toMatchObject([
      { running: false },
      { kind: 'absent' },
      { kind: 'absent' },
    ]);
  });
});
