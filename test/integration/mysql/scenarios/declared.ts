/** Declared databases and users on three real servers, judged by what their clients can do. */
import { readdirSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createConnection } from 'mysql2/promise';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { binder } from '../../../../src/engine/profile/bind.ts';
import { reveal } from '../../../../src/host/reveal.ts';
import type { JsonObject } from '../../../../src/model/json.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import { Secret, type SecretBundle } from '../../../../src/model/secret.ts';
import { mysqlProfile } from '../../../../src/services/mysql/index.ts';
import { bundle } from '../../../support/builders/mysql.ts';
import { first, until } from '../../../support/mysql/ask.ts';
import { inSession, verdictOf } from '../../../support/mysql/contents.ts';
import type { LabHost } from '../../../support/mysql/host.ts';
import { formingMs, type Lab, startLab } from '../../../support/mysql/lab.ts';
import type { Programs } from '../../../support/mysql/programs.ts';
import { recordOpened } from '../../../support/mysql/record.ts';
import { words } from '../../../support/mysql/words.ts';

const password = "Clear-'\\@/%:ü";
const databases = { my_shop: { collation: 'utf8mb4_bin' }, "o'dd ü": null };
const users = {
  shop: { database: 'my_shop' },
  'b.i': {
    secret_key: 'bi',
    allow: ['127.1.2.3/8'],
    require_tls: true,
    max_connections: 7,
    grants: {
      'my_shop.orders': 'select',
      "o'dd ü.*": ['SELECT', 'CREATE'],
      '*.*': 'PROCESS, replication client',
    },
  },
};

const secretWith = (shop: string, other?: string): SecretBundle => {
  const logins = Object.entries({ shop, bi: 'Clear-bi', ...(other && { 'shop-other': other }) }).map(
    ([key, value]) => [key, { username: key, password: new Secret(`orders/${key}`, '2', value) }],
  );
  return { ...bundle(), credentials: { ...bundle().credentials, ...Object.fromEntries(logins) } };
};

/** Returns `ok`, or the error's code. */
const client = async (login: object, statement = 'SELECT 1'): Promise<string> => {
  try {
    const connection = await createConnection({
      ssl: { rejectUnauthorized: false },
      allowPublicKeyRetrieval: true,
      ...login,
    });
    await connection.query(statement).finally(() => connection.end());
    return 'ok';
  } catch (error) {
    return (error as { code: string }).code;
  }
};

const at = ({ address }: LabHost, user: string, password: string) => ({
  host: address,
  port: 33_306,
  user,
  password,
});

export const describeDeclared = (name: 'MariaDB' | 'MySQL', programs: () => Promise<Programs>): void => {
  describe(`declared databases and users on ${name}`, () => {
    let lab: Lab;
    let primary: LabHost;
    let living: readonly LabHost[];
    const isMariadb = name === 'MariaDB';
    const executed = async (host: LabHost) =>
      (await first(host, words[isMariadb ? 'mariadb' : 'mysql'].executed))['g'];
    const publishedBy = async (host: LabHost) => (await host.look()).published?.['mysql'];
    const shop = (statement?: string) => client(at(primary, 'shop', password), statement);
    const bi = (statement?: string) => client(at(primary, 'b.i', 'Clear-bi'), statement);
    /** The replicas publish first. All end with the same transactions. */
    const settle = async (): Promise<void> => {
      // A pass whose reading has timed out is quiet too.
      do await lab.settle([...living.filter((host) => host !== primary), primary], 60_000);
      while ((await verdictOf(primary, 'declared')).outcome !== 'pass');
      for (const host of living)
        await until(`${host.id} has all`, async () => (await executed(host)) === (await executed(primary)));
    };
    const declare = (options: JsonObject, hosts = living): Promise<void> => {
      for (const host of hosts) host.configure(options);
      return settle();
    };
    const store = (main: string, other?: string): Promise<void> => {
      lab.world.secret = secretWith(main, other);
      return settle();
    };

    beforeAll(async () => {
      lab = await startLab(await programs(), { databases, users, durability: 'async' });
      primary = lab.host('i-1');
      living = lab.hosts;
      lab.world.secret = secretWith(password);
      expect(await publishedBy(primary)).toMatchObject({ pendingLogins: ['shop'], keysPending: true });
      await lab.settle(lab.hosts, formingMs);
      await settle();
    });
    afterAll(() => lab.stop());

    it('gives a URL that asks for TLS', async () => {
      expect(await publishedBy(primary)).toMatchObject({ urlsAskForTls: true });
      const offer = binder(mysqlProfile).offer('mysql', primary.config);
      const { searchParams } = new URL(
        reveal(offer?.environment(lab.world.secret, true)?.['DATABASE_URL'] ?? []),
      );
      const ca = readFileSync(primary.tls.real(searchParams.get('ssl-ca') ?? ''), 'utf8');
      expect(await client({ ...at(primary, 'shop', password), ssl: { ca, rejectUnauthorized: true } })).toBe(
        'ok',
      );
    });

    it('gives a URL that works, for its database and no similar one', async () => {
      const offer = binder(mysqlProfile).offer('mysql', primary.config);
      const uri = reveal(offer?.environment(lab.world.secret)?.['DATABASE_URL'] ?? []);
      expect(await client({ uri }, 'CREATE TABLE cards (id INT PRIMARY KEY)')).toBe('ok');
      expect(await shop('CREATE DATABASE myxshop')).toBe('ER_DBACCESS_DENIED_ERROR');
      for (const host of living) {
        expect(await client(at(host, 'shop', password))).toBe('ok');
        expect(await publishedBy(host)).toMatchObject({ pendingLogins: [] });
      }
      expect(await bi("CREATE TABLE `o'dd ü`.t (id INT PRIMARY KEY)")).toBe('ok');
      expect(await bi('SHOW REPLICA STATUS')).toBe('ok');
      expect(await client({ ...at(primary, 'b.i', 'Clear-bi'), ssl: false })).toBe('ER_ACCESS_DENIED_ERROR');
    });

    it('grants on a table once it exists', async () => {
      expect((await verdictOf(primary, 'declared')).found).toContain('waits for the table my_shop.orders');
      await shop('CREATE TABLE my_shop.orders (id INT PRIMARY KEY)');
      await settle();
      expect(await bi('SELECT * FROM my_shop.orders')).toBe('ok');
      expect(await bi('SELECT * FROM my_shop.cards')).toBe('ER_TABLEACCESS_DENIED_ERROR');
    });

    it('corrects what was changed by hand, and then writes nothing', async () => {
      const who = "'b.i'@'127.0.0.0/255.0.0.0'";
      const state = () =>
        inSession(primary, [
          'SHOW GRANTS FOR shop',
          `SHOW GRANTS FOR ${who}`,
          'SHOW CREATE DATABASE my_shop',
        ]);
      const before = await state();
      await inSession(primary, [
        'ALTER DATABASE my_shop CHARACTER SET latin1',
        "ALTER USER shop IDENTIFIED BY 'by hand' ACCOUNT LOCK",
        'REVOKE INSERT ON `my\\_shop`.* FROM shop',
        'GRANT USAGE ON `my\\_shop`.* TO shop WITH GRANT OPTION',
        'GRANT ALL ON my_shop.* TO shop WITH GRANT OPTION',
        'CREATE ROLE admins',
        'GRANT admins TO shop',
        `GRANT ALL ON *.* TO ${who} WITH GRANT OPTION`,
        `GRANT SELECT (id), UPDATE (id) ON my_shop.cards TO ${who} WITH GRANT OPTION`,
        `GRANT DELETE, UPDATE (id) ON my_shop.orders TO ${who}`,
        `ALTER USER ${who} REQUIRE NONE WITH MAX_USER_CONNECTIONS 1 PASSWORD EXPIRE`,
      ]);
      expect(await verdictOf(primary, 'declared')).toMatchObject({ outcome: 'degraded' });
      await settle();
      expect(await state()).toEqual(before);
      expect([await shop('INSERT INTO my_shop.cards VALUES (1)'), await bi()]).toEqual(['ok', 'ok']);
      expect(await bi('SELECT id FROM my_shop.cards')).toBe('ER_TABLEACCESS_DENIED_ERROR');
      expect(await verdictOf(primary, 'declared')).toMatchObject({ outcome: 'pass', found: 'as declared' });
    });

    it('takes over an account, and leaves its grants if none are declared', async () => {
      await inSession(primary, [
        "CREATE USER legacy IDENTIFIED BY 'by hand'",
        'GRANT SELECT ON my_shop.* TO legacy',
        'DROP USER shop',
      ]);
      await declare({ users: { ...users, legacy: { secret_key: 'bi' } } });
      expect(await client(at(primary, 'legacy', 'Clear-bi'), 'SELECT * FROM my_shop.cards')).toBe('ok');
      expect(await shop('SELECT * FROM my_shop.cards')).toBe('ok');
    });

    it('shuts out a network that has left allow, and no client that is still allowed', async () => {
      const admitted = async (...allow: string[]): Promise<readonly string[]> => {
        await declare({ databases: [], users: { legacy: { secret_key: 'bi', allow } } });
        const login = at(primary, 'legacy', 'Clear-bi');
        const addresses = ['127.8.65.1', '127.8.70.1', '127.8.100.1', '127.9.0.1'];
        const answers = await Promise.all(
          addresses.map((localAddress) =>
            client({ ...login, stream: () => connect({ ...login, localAddress }) }),
          ),
        );
        return addresses.filter((_, index) => answers[index] === 'ok');
      };
      await primary.query('CREATE DEFINER = legacy VIEW my_shop.of_legacy AS SELECT id FROM my_shop.cards');
      expect(await admitted('127.8.64.0/18')).toEqual(['127.8.65.1', '127.8.70.1', '127.8.100.1']);
      expect(await admitted('127.8.70.0/24')).toEqual(['127.8.70.1']);
      expect((await verdictOf(primary, 'declared')).warning).toBeUndefined();
      expect(await shop('SELECT * FROM my_shop.of_legacy')).toBe('ok');
      expect(await admitted('127.8.0.0/15')).toHaveLength(4);

      // MariaDB would try the account of 127.8.64.0/18 first, so that one stays open until its warning is followed.
      expect(await admitted('127.8.100.0/24')).toContain('127.8.100.1');
      const { warning } = await verdictOf(primary, 'declared');
      expect(warning !== undefined).toBe(isMariadb);
      if (warning) await primary.query(warning.remedy.split(': ').at(-1) ?? 'no remedy');
      expect(await admitted('127.8.100.0/24')).toEqual(['127.8.100.1']);
      await declare({ databases, users });
    });

    it('does not replace a vanished database by an empty one', async () => {
      await primary.query("DROP DATABASE `o'dd ü`");
      const stop = await primary.pass();
      expect(stop).toMatchObject({ because: "the database o'dd ü no longer exists" });
      await primary.query((stop?.kind === 'refuse' && stop.remedy.split(': ').at(-1)) || 'no remedy');
      await settle();
    });

    it('changes a user only once all members have the same configuration', async () => {
      const locked = { users: { ...users, shop: { ...users.shop, locked: true } } };
      await declare(locked, living.slice(0, 2));
      expect(await shop()).toBe('ok');
      expect((await verdictOf(primary, 'declared')).warning?.because).toContain('differs on i-3');
      await declare(locked);
      expect(await shop()).not.toBe('ok');
      await declare({ users });
    });

    // MySQL caches logins. MariaDB has its pool in e2e/trouble/users.test.ts.
    if (!isMariadb)
      it('refuses a pool no login through two rotations', async () => {
        const outcomes: string[] = [];
        for (const [used, other] of [
          [password, 'Clear-1'],
          ['Clear-1'],
          ['Clear-1', password],
          [password],
        ] as const) {
          let isOver = false;
          const pool = living.map(async (host) => {
            for (let after = 0; after < 10; after += Number(isOver)) {
              outcomes.push(await client({ ...at(host, 'shop', used), ssl: false }));
              await sleep(10);
            }
          });
          await store(used, other).finally(() => {
            isOver = true;
          });
          await Promise.all(pool);
        }
        expect([...new Set(outcomes)]).toEqual(['ok']);
        expect(await client(at(primary, 'shop', 'Clear-1'))).toBe('ER_ACCESS_DENIED_ERROR');
      });

    it('keeps the password in use valid, after whichever statement a primary stops', async () => {
      /** Runs only the next ALTER USER, and so records nothing. */
      const interrupt = async (used: string): Promise<void> => {
        for (const host of living.slice(1)) await host.pass();
        const stage = primary.service
          .desired(await primary.look())
          .find(({ name }) => name === 'mysql/user/shop');
        const statements = stage?.wants.flatMap((want) =>
          want.kind === 'do' && want.step.kind === 'sql.run' ? want.step.statements : [],
        );
        await primary.query(statements?.map(reveal).find((one) => one.startsWith('ALTER USER')) ?? 'DO 0');
        expect(await client(at(primary, 'shop', used))).toBe('ok');
      };
      // One that is taken back, and a whole one.
      const steps = [
        [password, 'Clear-2'],
        [password],
        [password, 'Clear-3'],
        ['Clear-3', password],
        ['Clear-3'],
      ];
      for (const [used = '', other] of steps) {
        lab.world.secret = secretWith(used, other);
        await interrupt(used);
        await interrupt(used);
        await settle();
        for (const host of living)
          for (const tried of [password, 'Clear-2', 'Clear-3'])
            expect((await client(at(host, 'shop', tried))) === 'ok', `${tried} on ${host.id}`).toBe(
              tried === used || tried === other,
            );
      }
    });

    it('keeps both passwords on a successor that has an older secret', async () => {
      await store('Clear-3', password);
      await primary.process.stop('SIGKILL');
      lab.world.published.delete(primary.id);
      primary = lab.host('i-2');
      living = living.slice(1);
      primary.daemon = { secrets: known(secretWith('Clear-3'), primary.base().at) };
      await recordOpened(lab, 2, primary);
      await settle();
      expect(await shop('INSERT INTO my_shop.cards VALUES (2)')).toBe('ok');
      const third = lab.host('i-3');
      third.daemon = { secrets: unknown('it does not answer', known(lab.world.secret, third.base().at)) };
      await settle();
      expect(await shop()).toBe('ok');
      primary.daemon = {};
      third.daemon = {};
      lab.world.secret = secretWith(password);
      expect(await publishedBy(third)).toHaveProperty('keysPending');
      await settle();
      expect(await publishedBy(third)).not.toHaveProperty('keysPending');
      expect(await client(at(primary, 'shop', 'Clear-3'))).toBe('ER_ACCESS_DENIED_ERROR');
    });

    it('writes no password to a binary log, even if the server validates passwords', async () => {
      await primary.query(
        `INSTALL ${isMariadb ? "SONAME 'simple_password_check'" : "COMPONENT 'file://component_validate_password'"}`,
      );
      lab.world.secret = secretWith('Clear-Aa1-strong');
      const stop = await primary.pass();
      expect(stop?.kind).toBe(isMariadb ? 'refuse' : undefined);
      if (stop?.kind === 'refuse') await primary.query(stop.remedy.split(': ').at(-1) ?? '');
      await settle();
      expect(await client(at(primary, 'shop', 'Clear-Aa1-strong'))).toBe('ok');
      for (const { datadir } of lab.hosts) {
        const logs = readdirSync(datadir).filter((file) => /^binlog\.\d+$/.test(file));
        const text = logs.map((file) => readFileSync(join(datadir, file), 'latin1')).join();
        expect([/ALTER USER .shop/.test(text), text.includes('Clear-')]).toEqual([true, false]);
      }
    });
  });
};
