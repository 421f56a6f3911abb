/** Five troubles of an application on one cluster. An operator on another machine finds each with one command. */
import { once } from 'node:events';
import { CreateDocumentCommand } from '@aws-sdk/client-ssm';
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import { startCrowd } from '../../../../lab/client/crowd.ts';
import { type Cluster, type ClusterOptions, hurried, layCluster } from '../../../../lab/cluster/cluster.ts';
import { attachDataDisks } from '../../../../lab/cluster/data-disks.ts';
import { sql } from '../../../../lab/cluster/look.ts';
import { asOperator, startAsOperator } from '../../../../lab/cluster/operator.ts';
import type { Connection } from '../../../../lab/database/driver.ts';
import { driverOf } from '../../../../lab/database/index.ts';
import type { QueriesReport } from '../../../../src/activity/queries-report.ts';
import { resets } from '../../../../src/activity/queries-text.ts';
import type { SessionsReport } from '../../../../src/activity/sessions-report.ts';
import type { TopReport } from '../../../../src/activity/top-report.ts';
import { operateFromAfar } from '../../../support/journey/from-afar.ts';
import { operate } from '../../../support/journey/steps.ts';
import { keepPicture, openTab, startBrowser } from '../../../support/page/browser.ts';
import { forward } from '../../../support/page/forward.ts';
import { patiently, reconfigure, untilWhole } from '../../../support/postgresql/cluster.ts';

export interface Troubles extends Pick<ClusterOptions, 'name' | 'server'> {
  /** With a line that begins with `settings:`. */
  readonly yaml: string;
}

const password = 'S3cret-shop-41';
/** A value in the application's statements. */
const address = 'ann@example.com';

const digits = '(SELECT 0 AS n UNION ALL SELECT 1 UNION ALL SELECT 2 UNION ALL SELECT 3 UNION ALL SELECT 4)';
const fill = `INSERT INTO orders SELECT id, CONCAT('customer', id, '@example.com'), MOD(id * 7919, 100000), REPEAT('x', 100)
  FROM (SELECT ROW_NUMBER() OVER () AS id FROM ${[...'abcdefg'].map((name) => `${digits} AS ${name}`).join(', ')}) AS numbers`;

export const describeTroubles = ({ yaml, ...options }: Troubles): void => {
  const isPostgresql = options.server === 'postgresql';
  let cluster: Cluster;
  let primary: Host;
  let replica: Host;
  const connections: Connection[] = [];

  const connect = async (host = primary): Promise<Connection> => {
    const to = { root: `/proc/${host.leaderPid()}/root` };
    const connection = await driverOf(host).connect({
      to,
      user: 'web',
      password,
      database: 'shop',
      timeoutMs: 120_000,
    });
    connections.push(connection);
    return connection;
  };
  /** Sends a statement that may have to wait. */
  const send = async (statement: string) => {
    const answer = (await connect()).query(statement);
    answer.catch(() => undefined);
    return { answer };
  };
  /** Runs statements in turn until the step ends. */
  const work = async (...statements: readonly ((turn: number) => string)[]): Promise<void> => {
    const connection = await connect();
    const run = async () => {
      for (let turn = 1; ; turn += 1)
        for (const statement of statements) await connection.query(statement(turn));
    };
    run().catch(() => undefined);
  };
  const afar = (line: string) => operateFromAfar(cluster, line);
  const json = async <Report>(host: Host, line: string): Promise<Report> =>
    JSON.parse(await operate(host, `${line} --format=json`));
  const chainOn = async (host: Host) =>
    (await json<SessionsReport>(host, 'sessions')).sessions.filter(({ depth }) => depth !== undefined);
  const blockMigration = async (column: string) => {
    const forgetful = await connect();
    await forgetful.query('BEGIN');
    await forgetful.query(`SELECT total FROM orders WHERE id = 7 AND email <> '${address}'`);
    const migration = await send(`ALTER TABLE orders ADD ${column} INT`);
    await expect.poll(() => chainOn(primary), patiently).toHaveLength(2);
    await send('SELECT total FROM orders WHERE id = 8');
    await expect.poll(() => chainOn(primary), patiently).toHaveLength(3);
    return { forgetful, migration };
  };
  const typeRemedyOf = (printed: string) =>
    afar(`sessions ${/run this command with (.*)/.exec(printed)?.[1]} --yes`);
  const byKey = (turn: number) => `SELECT total FROM orders WHERE id = ${turn}`;

  beforeAll(async () => {
    cluster = await layCluster({ ...options, yaml: hurried(yaml) });
    for (const host of cluster.hosts) await attachDataDisks(host);
    await cluster.bed.bootAll();
    primary = await untilWhole(cluster.hosts);
    replica = cluster.hosts.find((host) => host !== primary) as Host;
    if (!isPostgresql) await sql(primary, 'CREATE DATABASE shop');
    for (const statement of driverOf(primary).account('web', password)) await sql(primary, statement);
    const shop = await connect();
    await shop.query(
      'CREATE TABLE orders (id INT PRIMARY KEY, email VARCHAR(80), total INT, note VARCHAR(200))',
    );
    await shop.query(fill);
    await shop.query(isPostgresql ? 'VACUUM ANALYZE orders' : 'ANALYZE TABLE orders');
  }, 900_000);
  afterEach(() => {
    for (const connection of connections.splice(0)) connection.destroy();
  });
  afterAll(() => cluster?.down(), 120_000);
  const step = (title: string, act: () => Promise<void>) => it(title, { timeout: 900_000 }, act);

  step('a forgotten transaction blocks a migration', async () => {
    const { migration } = await blockMigration('coupon');
    const seen = await afar('sessions');
    expect(seen).toMatch(
      /idle in transaction +SELECT total .*\n└ \d+ .*waits for table \w+\.orders +ALTER TABLE.*\n {2}└ \d+ .*id = 8/,
    );
    await typeRemedyOf(seen);
    await migration.answer;
  });

  step('an index is missing', async () => {
    await work(
      byKey,
      byKey,
      byKey,
      (turn) => `SELECT id, total FROM orders WHERE email = 'customer${turn}@example.com'`,
    );
    const seen = await afar('queries --for 5s');
    expect(seen).toMatch(/STATEMENT\n\d+% .* scans +shop +SELECT .*WHERE `?email`? = (\?|\$1)\n/);
    expect(seen).not.toContain('example.com');
    await (await connect()).query('CREATE INDEX by_email ON orders (email)');
    const { statements } = await json<QueriesReport>(primary, 'queries --for=2s');
    expect(statements.filter(({ statement }) => statement?.includes('email'))).toMatchObject([
      { findings: [] },
    ]);
  });

  step('a sort spills to the disk', async () => {
    await work(byKey, () => 'SELECT id, email, note FROM orders ORDER BY total, email LIMIT 50 OFFSET 70000');
    expect(await afar('queries --for 5s')).toMatch(/STATEMENT\n\d+% .*spills.* shop +SELECT .*ORDER BY/);
  });

  step('a query holds a replica up', async () => {
    const sleep = isPostgresql ? 'pg_sleep(1) IS NOT NULL' : 'SLEEP(1) = 0';
    const report = (await connect(replica)).query(`SELECT SUM(total) FROM orders WHERE ${sleep}`);
    report.catch(() => undefined);
    await expect.poll(() => operate(replica, 'sessions'), patiently).toContain('SUM(total)');
    await (await connect()).query('ALTER TABLE orders ADD channel INT');
    await expect.poll(() => chainOn(replica), patiently).toHaveLength(2);
    const seen = await afar(`sessions --host ${replica.name}`);
    expect(seen).toMatch(
      /SELECT SUM\(total\).*\n└ \d+ +\((startup|replication)\) .*waits for table \w+\.orders/,
    );
    const lag = async () =>
      (await json<TopReport>(primary, 'top --once --every=1s')).replicas.find(
        ({ name }) => name === replica.name,
      )?.lagSeconds;
    await expect.poll(lag, patiently).toBeGreaterThan(0);
    await typeRemedyOf(seen);
    await expect(report).rejects.toThrow();
    await expect.poll(lag, patiently).toBe(0);
  });

  step('a storm takes every connection', async () => {
    const crowd = await startCrowd(cluster);
    try {
      await crowd.untilFull([primary]);
      const seen = await afar('sessions');
      const [, open, most] = /has (\d+) of (\d+) connections/.exec(seen) ?? [];
      const [, ofOneClient] = /CLIENT.*\n(\d+) +\d+ +client .*10\.77\./.exec(seen) ?? [];
      expect(Math.min(Number(open), Number(ofOneClient))).toBeGreaterThan(0.8 * Number(most));
      await afar('queries');
      await afar('top --once');
    } finally {
      await crowd.stop();
    }
    await untilWhole(cluster.hosts);
  });

  step('agent top shows it all, and renews itself until it is interrupted', async () => {
    await work(byKey, (turn) => `UPDATE orders SET total = total + 1 WHERE id = ${turn + 100}`);
    const holder = await connect();
    await holder.query('BEGIN');
    await holder.query('UPDATE orders SET total = 0 WHERE id = 7');
    await send('UPDATE orders SET total = 1 WHERE id = 7');
    await expect.poll(() => chainOn(primary), patiently).toHaveLength(2);
    expect(await afar('top --once')).toMatch(
      /\(primary\).*\nThroughput +[1-9].*\nConnections .*\nCache +\d.*\nDisk +\d+% busy .* free\nLag +\d[\s\S]*blocks 1 session[\s\S]*costliest/,
    );
    const top = await startAsOperator(cluster, ['top', '--group=orders', '--every=1s']);
    let printed = '';
    top.stdout?.on('data', (chunk) => (printed += chunk));
    await expect.poll(() => printed, patiently).toContain('blocks 1 session');
    await holder.query('COMMIT');
    await expect
      .poll(() => printed.split('---').at(-1), patiently)
      .toMatch(/^(?![\s\S]*blocks)[\s\S]*costliest/);
    top.kill('SIGINT');
    await once(top, 'exit');
    await expect
      .poll(
        () => primary.run(['systemctl', 'list-units', '--plain', '--no-legend', 'hostkeel-job-*']),
        patiently,
      )
      .toBe('');
  });

  step('the look-only policy and other members see no value, and no log has one', async () => {
    const typed = async (line: string) => (await asOperator(cluster, line.split(' '))).stdout;
    const policy = JSON.parse(await typed('iam-policy --look --account 123456789012 --group orders'));
    const Content = await typed('iam-policy --look-document');
    await cluster.aws.world.clients.ssm.send(
      new CreateDocumentCommand({ Name: 'hostkeel-look-orders', DocumentType: 'Command', Content }),
    );
    await (await connect()).query(`SELECT /* for ${address} */ MAX(total) FROM orders`);
    const { forgetful, migration } = await blockMigration('gift');
    const look = (line: string) =>
      asOperator(cluster, [...line.split(' '), '--group=orders'], { user: 'looker', policy });
    for (const line of ['sessions --all', 'queries --limit=1000 --whole', 'top --once --every=1s']) {
      const { code, stdout, stderr } = await look(`${line} --format=json`);
      expect(code, stderr).toBe(0);
      for (const printed of [stdout, await operate(replica, `${line} --host=primary --format=json`)]) {
        expect(printed).toContain('shop');
        for (const hidden of [address, password, 'ADD gift', 'CREATE TABLE'])
          expect(printed).not.toContain(hidden);
      }
    }
    expect((await look('queries --limit=1000')).stdout).toMatch(/WHERE `?email`? = /);
    expect((await look(`sessions --end=${(await chainOn(primary))[0]?.id} --yes`)).code).toBe(77);
    const whole = await operate(primary, 'queries --limit=1000 --whole');
    // PostgreSQL would keep any password in a utility statement.
    expect(whole.includes('CREATE TABLE')).toBe(!isPostgresql);
    expect(whole).not.toMatch(/SCRAM-SHA-256|pg_stat_replication|processlist/i);
    for (const host of cluster.hosts)
      expect(await host.journal('hostkeel.service')).not.toContain('FROM orders');
    await forgetful.query('COMMIT');
    await migration.answer;
  });

  step('the printed command makes a server count anew, and breaks no replica', async () => {
    for (const host of [replica, primary]) {
      await (await connect(host)).query('SELECT MIN(total) FROM orders');
      expect(await operate(host, 'queries --limit=1000')).toContain('MIN');
      await host.run(['sh', '-c', resets[isPostgresql ? 'postgresql' : 'mysql']]);
      expect(await operate(host, 'queries --limit=1000')).not.toContain('MIN');
    }
    await untilWhole(cluster.hosts);
  });

  step("a replica's page shows the primary's figures and chains, also after a switchover", async () => {
    const [browser, tunnel] = await Promise.all([startBrowser(), forward(replica)]);
    onTestFinished(async () => {
      tunnel.close();
      await browser.close();
    });
    const { forgetful, migration } = await blockMigration('wrapping');
    const { page, complaints } = await openTab(browser);
    await page.goto(tunnel.url);
    const shown = () => page.locator('.activity').innerText();
    await expect
      .poll(shown, patiently)
      .toMatch(
        new RegExp(
          `on ${primary.name}\\s+Throughput\\s+[\\d,]+/s[\\s\\S]*blocks 2 sessions[\\s\\S]*waits for table`,
        ),
      );
    await keepPicture(page, options.name);
    const sent = await (await fetch(`${tunnel.url}activity.json`)).text();
    expect(sent).toContain('idle in transaction');
    expect(sent).not.toMatch(/SELECT|ALTER/);
    await forgetful.query('COMMIT');
    await migration.answer;
    await expect.poll(shown, patiently).toContain('No session waits for another.');
    await operate(primary, `switchover --to ${replica.name} --yes`);
    [primary, replica] = [replica, primary];
    await expect.poll(shown, patiently).toMatch(new RegExp(`on ${primary.name}\\s+Throughput`));
    expect(complaints).toEqual([]);
    await page.close();
    for (const host of cluster.hosts)
      await expect
        .poll(() => host.run(['sh', '-c', 'cat /proc/[0-9]*/cmdline; :']), patiently)
        .not.toContain('no-statements');
  });

  if (options.server === 'mysql') return;

  step('without the option statistics, agent queries names the remedy', async () => {
    await untilWhole(cluster.hosts);
    const withOption = (value: boolean) =>
      hurried(yaml.replace(/^ +(?=settings:)/m, `$&statistics: ${value}\n$&`), 'restart_interval: 1s');
    const codeOf = async () => (await replica.exec(['agent', 'queries'])).code;
    await reconfigure([replica], withOption(false));
    await expect
      .poll(async () => (await replica.exec(['agent', 'queries'])).stderr, { ...patiently, timeout: 240_000 })
      .toContain('set statistics: true');
    expect(await codeOf()).toBe(69);
    expect(await operate(replica, 'top --once')).toContain('Statements are not counted');
    await reconfigure([replica], withOption(true));
    await expect.poll(codeOf, { ...patiently, timeout: 240_000 }).toBe(0);
  });
};
