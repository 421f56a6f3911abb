/** A cluster's way from no TLS to `require`, through new certificates and authorities, and back. Each test builds on the last. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { TLSSocket } from 'node:tls';
import { createConnection } from 'mysql2/promise';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { reveal } from '../../../../src/host/reveal.ts';
import type { JsonObject } from '../../../../src/model/json.ts';
import { tlsPaths } from '../../../../src/services/mysql/tls/paths.ts';
import { authorityCertificate, issue, validityAt } from '../../../../src/tls/authority.ts';
import { secretFor } from '../../../../src/tls/keys.ts';
import { bundle } from '../../../support/builders/mysql.ts';
import { column, first, until } from '../../../support/mysql/ask.ts';
import { type LabHost, sqlPort } from '../../../support/mysql/host.ts';
import { formingMs, type Lab, startLab } from '../../../support/mysql/lab.ts';
import type { Programs } from '../../../support/mysql/programs.ts';
import { recordOpened, replicationOf } from '../../../support/mysql/record.ts';
import { type Words, words } from '../../../support/mysql/words.ts';
import { operatorCertificates } from '../../../support/pulsar/certificates.ts';

const port = 33_306;
const seed = (letter: string) => secretFor('tls', letter.repeat(32));
const trusted = (host: LabHost): string => readFileSync(host.tls.real(tlsPaths.authority), 'utf8');

/** Logs in as an application. With `ca`, it answers the names in the server's certificate. */
const login = async ({ address }: LabHost, ca?: string): Promise<string | undefined> => {
  const client = await createConnection({
    host: address,
    port,
    user: 'app',
    password: 'app',
    allowPublicKeyRetrieval: true,
    ...(ca && { ssl: { ca } }),
  });
  const { stream } = (client as unknown as { connection: { stream: TLSSocket } }).connection;
  const names = ca && stream.getPeerCertificate().subjectaltname;
  await client.end();
  return names;
};

export const describeTls = (name: string, programs: () => Promise<Programs>): void => {
  describe(`TLS in a cluster of ${name}`, () => {
    let lab: Lab;
    let say: Words;
    let primary: LabHost;
    let epoch = 1;
    let row = 0;
    const replicas = () => lab.hosts.filter((host) => host !== primary);
    const starts = () => lab.hosts.map(({ process }) => process.state.invocation);
    const executed = async (host: LabHost) => (await first(host, say.executed))['g'];
    const verified = () =>
      Promise.all(replicas().map(async (host) => (await replicationOf(host))?.tls?.verifies));
    const verdict = async () => (await primary.check()).find(({ check }) => check === 'tls');
    const reconnect = async (host: LabHost) => {
      for (const statement of [say.stopReceiver, say.start]) await host.query(statement);
    };
    const configure = (options: JsonObject) => {
      for (const host of lab.hosts) host.configure(options);
    };
    const store = (keys: Record<string, string>) => {
      const more = Object.entries(keys).map(([key, text]) => [
        key,
        { username: key, password: secretFor(key, text) },
      ]);
      lab.world.secret = {
        ...bundle(),
        credentials: { ...bundle().credentials, ...Object.fromEntries(more) },
      };
    };
    const inStep = async () => {
      for (const host of replicas())
        await until('the same GTIDs', async () => (await executed(host)) === (await executed(primary)));
    };
    /** A step may follow from what another host has published or replicated, although that one took none. */
    const settle = async (hosts = lab.hosts) => {
      const count = () => hosts.flatMap(({ steps }) => steps).length;
      for (let quiet = 0; quiet < 2;) {
        const before = count();
        await lab.settle(hosts, 60_000);
        if (hosts === lab.hosts) await inStep();
        quiet = count() === before ? quiet + 1 : 0;
      }
    };
    /** Over new connections, and with no errant transaction. */
    const replicates = async () => {
      for (const host of replicas()) await reconnect(host);
      await primary.query(`INSERT INTO app.t VALUES (${++row})`);
      await inStep();
      for (const host of replicas()) expect(await column(host, 'SELECT a FROM app.t')).toHaveLength(row);
    };
    /** Orchestrator's statements, which set no TLS option. */
    const takeOver = async (to: LabHost) => {
      await primary.query('SET GLOBAL read_only = 1');
      await inStep();
      for (const statement of [say.stop, say.reset]) await to.query(statement);
      for (const statement of [say.demote(to.address, port, 'replication', 'r-pass'), say.start])
        await primary.query(statement);
      await recordOpened(lab, ++epoch, to);
      primary = to;
    };
    /** Puts a certificate into the primary behind its agent's back, for one connection. */
    const refuses = async (authority: string, names: readonly string[]) => {
      const path = primary.tls.real(tlsPaths.server);
      const [replica = primary] = replicas();
      const { key, chain } = issue(seed(authority), {
        service: 'mysql',
        names,
        ...validityAt(Date.now(), 86_400_000),
      });
      const reload = () =>
        primary.query(say === words.mariadb ? 'FLUSH LOCAL SSL' : 'ALTER INSTANCE RELOAD TLS');
      const caPath = primary.tls.real(tlsPaths.serverAuthority);
      const ca = readFileSync(caPath, 'utf8');
      const own = readFileSync(path);
      const trust = (text: string) => writeFileSync(caPath, text);
      // MySQL loads only a certificate that it trusts itself.
      trust(ca + authorityCertificate(seed(authority)));
      writeFileSync(path, reveal([key, chain]));
      await reload();
      await reconnect(replica);
      await until('the replica refuses it', async () =>
        /SSL|TLS/.test((await replicationOf(replica))?.error ?? ''),
      );
      trust(ca);
      writeFileSync(path, own);
      await reload();
      await replicates();
    };

    beforeAll(async () => {
      const found = await programs();
      say = words[found.dialect];
      lab = await startLab(found, { durability: 'async', tls: 'off' });
      primary = lab.host('i-1');
      await lab.settle(lab.hosts, formingMs);
      for (const statement of [
        'CREATE DATABASE app',
        'CREATE TABLE app.t (a INT PRIMARY KEY)',
        "CREATE USER app IDENTIFIED BY 'app'",
      ])
        await primary.query(statement);
    });
    afterAll(() => lab.stop());

    it('restarts only the replicas, and requires nothing while the primary has no certificate', async () => {
      const [before] = starts();
      configure({ tls: 'on', settings: { require_secure_transport: true } });
      await settle();
      expect(starts()[0]).toBe(before);
      for (const host of replicas()) expect(await login(host, trusted(primary))).toContain(host.address);
      for (const host of lab.hosts) await login(host);
      await replicates();
    });

    it('gives no password to that primary once it is to be verified', async () => {
      const credential = { username: 'app', password: secretFor('app', 'app') };
      const endpoint = { host: primary.address, port, credential, tls: { ca: trusted(primary) } };
      const limits = { signal: new AbortController().signal, deadlineMs: 30_000 };
      await expect(sqlPort.query(endpoint, [['SELECT 1']], limits)).rejects.toThrow(/HANDSHAKE_\w*SSL/);
    });

    it('verifies and requires TLS after one switchover', async () => {
      await takeOver(lab.host('i-2'));
      await settle();
      expect(await verified()).toEqual(['identity', 'identity']);
      expect((await verdict())?.found).toContain('clients must use TLS');
      for (const host of lab.hosts) await expect(login(host)).rejects.toThrow(/denied|insecure transport/);
      await replicates();
    });

    it('repairs each old primary that a takeover leaves without verification', async () => {
      for (const id of ['i-3', 'i-1']) {
        await takeOver(lab.host(id));
        await settle();
        expect(await verified()).toEqual(['identity', 'identity']);
        await replicates();
      }
    });

    it('renews certificates with no restart and no transaction', async () => {
      const before = [starts(), await executed(primary)];
      configure({ tls: { mode: 'require', names: ['db.orders.example'], lifetime: '300d' }, settings: {} });
      await settle();
      for (const host of lab.hosts)
        expect(await login(host, trusted(primary))).toBe(
          `IP Address:${host.address}, DNS:db.orders.example, DNS:localhost, IP Address:127.0.0.1`,
        );
      expect([starts(), await executed(primary)]).toEqual(before);
    });

    it('changes the authority so that replicas can connect after every pass', async () => {
      const before = starts();
      const old = trusted(primary);
      store({ tls: 'a'.repeat(32) });
      const next = authorityCertificate(seed('a'));
      for (let round = 0; lab.hosts.some((host) => trusted(host) !== next); round++) {
        expect(round).toBeLessThan(20);
        for (const host of lab.hosts) {
          await host.pass();
          await replicates();
        }
      }
      await settle();
      await login(primary, next);
      await expect(login(primary, old)).rejects.toThrow(/certificate/);
      expect(starts()).toEqual(before);
    });

    it('takes back a member that was down through a change of the authority', async () => {
      const away = lab.host('i-3');
      await away.process.stop();
      lab.world.published.delete(away.id);
      store({ tls: 'b'.repeat(32) });
      await settle(lab.hosts.filter((host) => host !== away));
      expect(trusted(primary)).toBe(authorityCertificate(seed('b')));
      await settle();
      await login(away, trusted(primary));
      await expect(login(away)).rejects.toThrow(/denied|insecure transport/);
      await replicates();
    });

    it('replicates from no server with another name or authority', async () => {
      await refuses('b', ['other.example']);
      await refuses('c', [primary.address]);
    });

    it("keeps its certificate while the operator's is missing, and says so", async () => {
      configure({ tls: { mode: 'require', certificates: 'secret' } });
      await settle();
      expect(await verdict()).toMatchObject({
        outcome: 'degraded',
        because: expect.stringContaining('no key "tls-authority"'),
      });
      await replicates();
    });

    it("takes the operator's certificate, which names no address, one replica after another", async () => {
      const before = starts();
      const { authority, certificate, key } = operatorCertificates();
      store({ 'tls-authority': authority, 'tls-certificate': certificate, 'tls-key': key });
      for (const host of [...lab.hosts, ...lab.hosts, ...lab.hosts]) {
        await host.pass();
        const receivers = await Promise.all(
          replicas().map(async (one) => (await first(one, say.status))[say.receiver]),
        );
        expect(receivers).not.toEqual(['No', 'No']);
      }
      await settle();
      for (const host of lab.hosts) await login(host, authority);
      expect([starts(), await verified(), (await verdict())?.outcome]).toEqual([
        before,
        ['authority', 'authority'],
        'pass',
      ]);
      await refuses('c', [primary.address]);
    });

    it('goes back with one switchover, and leaves no key', async () => {
      configure({ tls: 'off' });
      await settle();
      for (const host of lab.hosts) await login(host);
      await replicates();
      await takeOver(lab.host('i-2'));
      await settle();
      await replicates();
      expect(lab.hosts.filter((host) => existsSync(host.tls.real(tlsPaths.server)))).toEqual([]);
      expect(await verdict()).toBeUndefined();
    });
  });
};
