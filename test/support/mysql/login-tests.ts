/** Who can log in to a formed cluster's servers, and how its logins are replaced. */
import { execFile } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { kindOf, newValue } from '../../../src/cli/keys/kinds.ts';
import type { SqlTls } from '../../../src/host/sql/port.ts';
import { Secret } from '../../../src/model/secret.ts';
import { serviceReport } from '../../../src/protocol/terms/service-report.ts';
import { tlsPaths } from '../../../src/tls/member-paths.ts';
import { testHost } from '../builders/host.ts';
import { bundle } from '../builders/mysql.ts';
import { column, first, until } from './ask.ts';
import { type LabHost, sqlPort } from './host.ts';
import type { Lab } from './lab.ts';
import { memberOf } from './member-files.ts';
import { replicationOf } from './record.ts';
import { type Words, words } from './words.ts';

type Login = readonly [username: string, password: string];

const port = 33_306;
const monitor: Login = ['monitor', 'm-pass'];
const old: Login = ['replication', 'r-pass'];

const credentialOf = (key: string, [username, password]: Login) => ({
  username,
  password: new Secret(`orders/${key}`, '2', password),
});

const logIn = (host: LabHost, login: Login, tls?: SqlTls) =>
  sqlPort.query({ host: host.address, port, credential: credentialOf('test', login), tls }, [['SELECT 1']], {
    signal: new AbortController().signal,
    deadlineMs: 30_000,
  });

const asMember = async (host: LabHost, login: Login) => logIn(host, login, await host.clientTls());

const store = ({ world }: Lab, keys: Record<string, Login>): void => {
  const changed = Object.entries(keys).map(([key, login]) => [key, credentialOf(key, login)]);
  world.secret = { ...bundle(), credentials: { ...bundle().credentials, ...Object.fromEntries(changed) } };
};

/** The primary is i-1. The tests leave the secret as they found it. */
export const loginTests = (labOf: () => Lab, wordsOf: () => Words): void => {
  const primary = () => labOf().host('i-1');
  const executed = async (host: LabHost) => (await first(host, wordsOf().executed))['g'];
  const users = (host: LabHost) => column(host, "SELECT user FROM mysql.user WHERE host = '%' ORDER BY 1");
  /** Passes until all is quiet, with no errant transaction. `invariant` holds after each step. */
  const settle = async (invariant?: () => Promise<void>, hosts = labOf().hosts): Promise<void> => {
    for (let quiet = 0, rounds = 0; quiet < 2; quiet++) {
      expect(rounds++).toBeLessThan(200);
      for (const host of hosts) {
        const before = host.steps.length;
        const isWaiting = (await host.pass()) !== undefined;
        if (host.steps.length > before) await invariant?.();
        if (isWaiting || host.steps.length > before) quiet = -1;
        if ((await executed(host)) !== (await executed(primary()))) quiet = -1;
      }
    }
  };

  const oneReceives = async (): Promise<void> => {
    const replicas = labOf().hosts.slice(1);
    const receivers = await Promise.all(replicas.map(async (host) => (await replicationOf(host))?.io));
    expect(receivers).not.toEqual(['stopped', 'stopped']);
  };

  it("admit the agent's accounts only with a member's certificate", async () => {
    await settle();
    const stranger = memberOf('billing', primary().dir, [primary().address]).tls;
    for (const host of labOf().hosts) {
      for (const login of [monitor, old, ['orchestrator', "o'pass\\"] as const]) {
        await asMember(host, login);
        await expect(logIn(host, login)).rejects.toThrow(/Access denied/);
      }
      const ca = (await host.clientTls())?.ca ?? '';
      await expect(logIn(host, monitor, { ...stranger, ca })).rejects.toThrow(/cannot log in/);
    }
  });

  it("with accounts_require: ssl, admit MariaDB's client, which verifies them by agent authority", async () => {
    primary().configure({ accounts_require: 'ssl' });
    await settle();
    const cli = testHost();
    const ca = join(primary().dir, 'printed.pem');
    await cli.configure('services: { mysql: { profile: mysql } }');
    cpSync(primary().tls.real(tlsPaths.authority), join(cli.root, tlsPaths.authority));
    writeFileSync(ca, (await cli.agent(['authority'])).stdout);
    await cli.remove();
    const place = [
      '--no-defaults',
      `--host=${primary().address}`,
      `--port=${port}`,
      '--user=monitor',
      '-NBe',
      'SELECT 7',
    ];
    await ensurePackages(['mariadb-client-core']);
    const client = (...tls: string[]) =>
      promisify(execFile)('mariadb', [...place, ...tls], { env: { ...process.env, MYSQL_PWD: monitor[1] } });
    expect((await client('--ssl-verify-server-cert', `--ssl-ca=${ca}`)).stdout).toBe('7\n');
    await expect(client('--skip-ssl')).rejects.toThrow(/Access denied/);
    primary().configure({ accounts_require: 'x509' });
    await settle();
    await expect(client(`--ssl-ca=${ca}`)).rejects.toThrow(/Access denied/);
  });

  it('replace a password while every login in use works, and one replica always receives', async () => {
    const lab: Lab = labOf();
    const next: Login = ['replication', "n'ew\\"];
    const works =
      (...logins: Login[]) =>
      async () => {
        for (const host of lab.hosts) for (const login of logins) await asMember(host, login);
        await oneReceives();
      };
    const isPending = () =>
      lab.hosts.map(({ id }) => serviceReport.anyAge(lab.world.published.get(id), 'mysql').keysPending);
    store(lab, { 'replication-other': next });
    await lab.host('i-3').pass();
    expect(isPending()[2]).toBe(true);
    await settle(works(old));
    store(lab, { replication: next, 'replication-other': old });
    await primary().pass();
    for (const host of lab.hosts)
      await until('the swap', async () => (await executed(host)) === (await executed(primary())));
    // A replica that has not switched logs in with what is now the second password.
    for (const statement of [wordsOf().stopReceiver, wordsOf().start]) await lab.host('i-3').query(statement);
    await until('it is in', async () => (await replicationOf(lab.host('i-3')))?.io === 'running');
    await settle(works(old, next));
    store(lab, { replication: next });
    await settle(works(next));
    expect(isPending()).toEqual([false, false, false]);
    for (const host of lab.hosts) await expect(asMember(host, old)).rejects.toThrow(/Access denied/);
  });

  it('have written none of these passwords to a binary log', () => {
    for (const { datadir } of labOf().hosts) {
      const logs = readdirSync(datadir).filter((name) => /^binlog\.\d+$/.test(name));
      const text = logs.map((name) => readFileSync(join(datadir, name), 'latin1')).join();
      expect(text.includes('ALTER USER')).toBe(true);
      expect(text.match(/[mr]-pass|o'+pass|n'+ew/g)).toBeNull();
    }
  });

  it('drop a replaced account once no member uses it, but none that was there before', async () => {
    const lab = labOf();
    await primary().query("CREATE USER theirs@'%'");
    store(lab, { replication: ['copier', 'c'], monitor: ['theirs', 't'] });
    await settle(undefined, lab.hosts.slice(0, 2));
    expect(await users(primary())).toEqual(['copier', 'monitor', 'orchestrator', 'replication', 'theirs']);
    await settle();
    for (const host of lab.hosts) expect(await users(host)).toEqual(['copier', 'orchestrator', 'theirs']);
    await expect(logIn(primary(), ['copier', 'c'])).rejects.toThrow(/Access denied/);
    store(lab, {});
    await settle(oneReceives);
    for (const host of lab.hosts)
      expect(await users(host)).toEqual(['monitor', 'orchestrator', 'replication', 'theirs']);
  });

  it("set a rotation's password on a primary that validates passwords", async () => {
    const plugin =
      wordsOf() === words.mariadb
        ? "SONAME 'simple_password_check'"
        : "COMPONENT 'file://component_validate_password'";
    const strong: Login = ['monitor', newValue(kindOf('monitor', []))];
    await primary().query(`INSTALL ${plugin}`);
    store(labOf(), { monitor: strong });
    await settle();
    await asMember(primary(), strong);
    await primary().query(`UNINSTALL ${plugin}`);
    store(labOf(), {});
    await settle();
  });
};
