/** The life of a PostgreSQL cluster, under one ledger. */
import { expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { startImpatient } from '../../../lab/client/impatient.ts';
import { numbersOn } from '../../../lab/client/ledger.ts';
import { hurried, idOf, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { updatablePostgresqlImage } from '../../../lab/cluster/images.ts';
import { untilOutOfSync } from '../../../lab/cluster/in-sync.ts';
import { agent, sql, untilAnswered } from '../../../lab/cluster/look.ts';
import { allowOperator } from '../../../lab/cluster/policy.ts';
import { untilListed } from '../../../lab/cluster/replace.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import type { BackupReport } from '../../../src/backup/report/backup.ts';
import { fileNames } from '../../../src/services/postgresql/edits.ts';
import { config, fileWith, storeFirst } from '../../support/configuration/stored.ts';
import {
  application,
  appUrlOn,
  backupTarget,
  beginJourney,
  endJourney,
  form,
  life,
  nextMoment,
  placeNewcomerBeside,
  roles,
} from '../../support/journey/database.ts';
import { systemctlSparesThePrimary, verifiesEveryRouter } from '../../support/journey/habits.ts';
import { poolsTheDeclaredUser } from '../../support/journey/pooler.ts';
import { waitsForTheRestart } from '../../support/journey/postgresql-crash.ts';
import { bringsTableBack } from '../../support/journey/postgresql-table.ts';
import { showsTheLoad } from '../../support/journey/queries.ts';
import { findsTheBlocker } from '../../support/journey/sessions.ts';
import { operate } from '../../support/journey/steps.ts';
import { opensTheClient } from '../../support/journey/tunnel.ts';
import {
  asReplicator,
  deniedTo,
  expectFenced,
  fillsOf,
  patiently,
  untilCertificateNeeded,
} from '../../support/postgresql/cluster.ts';

const yaml = hurried(
  `${postgresqlYaml}      databases: [crm]
      users: { app: { database: crm, url_variable: APP_URL, require_tls: true } }
      backup: { target: ${backupTarget}, incremental: never }
  router: { profile: router }
${application('db')}notify: { webhook: true, after: 5s }
`,
  'cycle: 6s',
  'discovery: 4s',
  'restart_interval: 1s',
);

const step = beginJourney({
  name: 'journey-pg',
  server: 'postgresql',
  yaml,
  image: updatablePostgresqlImage,
});

/** As the application on this host logs in: through its router. */
const asApp = async (host: Host, statement: string, url?: URL): Promise<string> => {
  const { stdout, stderr } = await host.exec([
    'psql',
    '-XwqAt',
    String(url ?? (await appUrlOn(host))),
    '-c',
    statement,
  ]);
  return (stdout + stderr).trim();
};

const onAll = (statement: string, database?: string) =>
  Promise.all(life.hosts.map((host) => sql(host, statement, database).catch(String)));

const leads = 'SELECT count(*) FROM leads';
const untilAllHaveLeads = () =>
  expect.poll(() => onAll(leads, 'crm'), patiently).toEqual(['20000', '20000', '20000']);

step('three blank hosts form a cluster whose commits wait for a quorum, over TLS', async () => {
  await storeFirst(life.cluster, [...life.hosts, life.newcomer], yaml);
  await form();
  const [primary] = await roles();
  const replicas = `SELECT string_agg(sync_state || ' ' || ssl, ', ')
    FROM pg_stat_replication JOIN pg_stat_ssl USING (pid) WHERE state = 'streaming'`;
  expect(await sql(primary, replicas)).toBe('quorum true, quorum true');
});

step('the everyday commands describe it', async () => {
  const [primary, one] = await roles();
  await untilAnswered(one, ['status'], 0, `the loss of ${primary.name} would be survived`);
  await untilAnswered(one, ['check', 'db'], 0, 'pass');
  await untilAnswered(one, ['drill'], 0, 'ends with one primary');
  await untilAnswered(one, ['promote', '--writer-gone', '--dry-run'], 4, 'is not gone');
  await untilAnswered(one, ['rebuild', '--anyway', '--dry-run'], 0, '1. ');
  expect(await operate(one, 'keys status')).toContain('replication');
  expect(await operate(one, 'config validate')).toContain('valid');
});

step('the key replication needs a certificate, and no server may reach the instance metadata', async () => {
  const [primary, one] = await roles();
  await untilCertificateNeeded(life.hosts);
  for (const more of ['sslmode=disable', 'sslmode=disable replication=true', 'dbname=crm'])
    expect(await asReplicator(one, primary, more)).toContain('rejects');
  for (const host of life.hosts) expect(await deniedTo(host, 'hostkeel-db')).toContain('169.254.169.254');
  expect(await deniedTo(one, 'hostkeel-db.fill')).toContain('169.254.169.254');
});

step('a declared user writes through the router', async () => {
  const [primary, one] = await roles();
  expect(await asApp(one, 'SELECT host(inet_server_addr())')).toBe(primary.address);
  expect(
    await asApp(one, 'CREATE TABLE leads AS SELECT n, md5(n::text) FROM generate_series(1, 20000) n'),
  ).toBe('');
  await untilAllHaveLeads();
});

step('agent sessions finds a forgotten transaction, and ends it', findsTheBlocker);

step('agent queries and agent top show what the clients run', showsTheLoad);

step("an operator's own client reaches the primary through a tunnel", opensTheClient);

step('a client verifies the certificate through every router', () => verifiesEveryRouter('psql'));

step('the declared user reaches the primary through a pooler', poolsTheDeclaredUser);

step('systemctl restart postgresql fails on the primary, with the remedy', systemctlSparesThePrimary);

step('an operator on another machine stores a setting, which all servers load', async () => {
  const file = fileWith(
    life.cluster,
    yaml.replace('      databases:', '      settings: { work_mem: 7MB }\n$&'),
  );
  expect(await config(life.cluster, 2, 'apply', file)).toContain('work_mem');
  expect(await config(life.cluster, 0, 'apply', file, '--yes')).toContain('cost: a reload on each host\n');
  expect(await onAll('SHOW work_mem')).toEqual(['7MB', '7MB', '7MB']);
  expect(await config(life.cluster, 0, 'status')).toContain(life.hosts[0]?.name);
  expect(await config(life.cluster, 0, 'history')).toContain('work_mem');
});

step('the timers make a backup, which restores', async () => {
  const [primary] = await roles();
  const stored = async () =>
    (JSON.parse(await primary.run(['agent', 'backup', 'list', '--format=json'])) as BackupReport).backups;
  await expect.poll(stored, { ...patiently, interval: 3_000 }).not.toEqual([]);
  const id = (await stored())[0]?.id ?? 'none';
  await untilAnswered(primary, ['backup', 'verify', id], 0, id);
  expect(await operate(primary, 'backup list')).toMatch(new RegExp(`^${id} +full .* verified`, 'm'));
  await primary.run(['systemctl', 'is-active', 'hostkeel-db.proof.timer']);
  expect(JSON.parse(await primary.run(['agent', 'backup', 'list', '--format=json']))).toMatchObject({
    keep: '14d',
  });
  expect((await agent(primary, 'doctor')).stdout).toMatch(/backups of db .*: \d+ backups?, the newest of/);
});

step('a table is read from before a mistake', async () => {
  const [primary, one] = await roles();
  const moment = await nextMoment();
  await sql(primary, 'ALTER TABLE leads RENAME TO mislaid', 'crm');
  await operate(primary, 'backup logs');
  const [, from = '', to = ''] =
    /every second from (.+) to (.+) UTC/.exec(await operate(one, 'backup list')) ?? [];
  const second = moment.slice(0, 19).replace('T', ' ');
  expect([from, second, to].toSorted()).toEqual([from, second, to]);
  const printed = await one.run(['agent', 'restore', '--to', moment, '--into', '/srv/back'], {
    timeoutMs: 180_000,
  });
  const [start, , stop] = printed.split('\n').filter((line) => line.startsWith('  '));
  const read = `runuser -u postgres -- psql -XAt -h /srv/back -d crm -c '${leads}'`;
  expect(await one.run(['sh', '-ec', `${start} >&2; ${read}; ${stop} >&2`], { cwd: '/' })).toBe('20000\n');
  await sql(primary, 'ALTER TABLE mislaid RENAME TO leads', 'crm');
});

step('a table is brought back into the live cluster', async () => {
  const [primary, one] = await roles();
  await bringsTableBack(primary, one, 'crm');
});

step("the user's password is rotated, and the application gets the new one", async () => {
  const [primary, one] = await roles();
  const old = await appUrlOn(one);
  await allowOperator(life.cluster.aws, life.hosts, 'keys');
  await operate(primary, 'keys rotate app --ready --timeout 12m');
  expect(await asApp(one, 'SELECT 1')).toBe('1');
  expect(await asApp(one, 'SELECT 1', old)).toContain('password authentication failed');
});

step('a switchover moves the writes, and the old primary follows with its data as it is', async () => {
  const [old, target] = await roles();
  const fills = await fillsOf(old);
  await untilAnswered(old, ['switchover', '--to', target.name], 2, target.name);
  await operate(old, `switchover --to ${target.name} --yes`);
  expect((await roles())[0]).toBe(target);
  expect(await asApp(old, 'SELECT host(inet_server_addr())')).toBe(target.address);
  expect(await fillsOf(old)).toEqual(fills);
});

step(
  'a primary that is cut off is fenced and replaced, a webhook hears of it, and it is rewound',
  async () => {
    const [old, ...replicas] = await roles();
    const { bed } = life.cluster;
    await bed.partition(
      [old.name],
      replicas.map(({ name }) => name),
    );
    await life.load.untilAcknowledged(Date.now(), replicas);
    await expectFenced(old);
    await bed.heal();
    const [successor] = await roles();
    expect((await fillsOf(old)).at(-1)).toBe('rewound');
    // As if the agent had changed its rules and changed them back while the server started.
    const loadTime = () => sql(old, 'SELECT pg_conf_load_time()');
    const before = await loadTime();
    await old.run(['touch', '-c', fileNames.hba, fileNames.record], { cwd: '/var/lib/hostkeel-db/data' });
    await expect.poll(loadTime, patiently).not.toBe(before);
    await untilAnswered(successor, ['failovers'], 0, 'no client had killed or cancelled a commit');
    expect((await life.receiver.fires('failover')).text).toContain(successor.name);
  },
);

step('a killed primary with little WAL to replay gets the time to restart', waitsForTheRestart);

step('a rewind takes the whole cluster back to before a mistake', async () => {
  const [primary] = await roles();
  // What the clients wrote after the moment would be given up with the mistake.
  await life.load.whileHeld(async () => {
    const moment = await nextMoment().then(nextMoment);
    await sql(primary, 'DROP TABLE leads', 'crm');
    expect(await operate(primary, `rewind --to ${moment}`, 2)).toContain('--yes');
    await operate(primary, `rewind --to ${moment} --yes --timeout 12m`);
    expect(await onAll('SHOW max_prepared_transactions')).toEqual(['0', '0', '0']);
  });
  await untilAllHaveLeads();
});

step(
  'the primary is cut off from its replicas under impatient writers, and then lost for good: a blank host takes its place',
  async () => {
    const [lost, ...replicas] = await roles();
    const { cluster, newcomer } = life;
    await placeNewcomerBeside(lost);
    const impatient = await startImpatient(cluster, lost);
    await cluster.bed.partition(
      [lost.name],
      replicas.map(({ name }) => name),
    );
    await life.load.untilAcknowledged(Date.now(), replicas);
    const successor = await primaryHostOf(replicas);
    await impatient.untilEnded();
    const kept = await numbersOn(successor);
    expect(impatient.cancelled).not.toEqual([]);
    expect(impatient.acknowledged.filter((n) => !kept.has(n))).toEqual([]);
    await lost.pullPlug();
    await cluster.bed.heal();
    await untilOutOfSync(replicas, lost);
    await cluster.aws.world.terminate(idOf(lost));
    await cluster.aws.world.attach('orders', idOf(newcomer));
    await newcomer.boot('started');
    life.hosts = [...replicas, newcomer];
    await untilListed(cluster, life.hosts);
    expect((await roles())[0]).toBe(successor);
    await untilAllHaveLeads();
  },
);

endJourney();
