/** PostgreSQL beside an application on a Debian host. Each test builds on the one before. */
import { describe, expect, it, vi } from 'vitest';
import { useBed } from '../../../lab/bed/fixture.ts';
import { blankImage, configure, once, secretPath, sql, writeSecret } from '../../support/postgresql/index.ts';

const fixture = useBed('postgresql', () => blankImage(['postgresql-15-cron']), [{ name: 'pg1' }]);
const host = () => fixture.bed.host('pg1');
const sh = async (script: string): Promise<string> => (await host().run(['sh', '-c', script])).trim();
const patiently = { timeout: 60_000, interval: 200 };

const data = '/var/lib/hostkeel-db/data';
/** Each has `Pa55w0rd` in it, which no encoding changes. */
const first = '1 Pa55w0rd \'"\\$%@:/ü';
const second = '2 Pa55w0rd\n#?';

/** Logs in again and again, and notes each start and each answer. */
const application = String.raw`$| = 1;
@ENV{qw(PGUSER PGPASSWORD PGHOST PGPORT PGDATABASE)} =
  map { s/%(..)/chr hex $1/ger } $ENV{DATABASE_URL} =~ m{^postgresql://(.*):(.*)@(.*):(.*)/([^?]*)};
sub note { open my $f, '>>', '/tmp/tries'; print $f "@_\n" }
note 'start';
while (1) {
  note system('/usr/lib/postgresql/*/bin/psql -Xwqc ""') ? 'refused' : 'ok';
  select undef, undef, undef, 0.2;
}`;

const services = (options: object = {}) => ({
  db: { profile: 'postgresql', options: { database: 'shop', ...options } },
  web: { profile: 'service', depends_on: ['db'], options: { command: 'perl', args: ['/opt/app.pl'] } },
});

/** What the application has met, without repetitions. */
const story = async (): Promise<string> => (await sh('uniq /tmp/tries')).replaceAll('\n', ' ');
const startedAt = (): Promise<string> => sql(host(), 'SELECT pg_postmaster_start_time()');

const converge = async (): Promise<string> => {
  const { code, said } = await once(host());
  expect(code, said).toBe(0);
  return said;
};

/** Beside the daemon, with a service that is removed again. No YAML file changes between the edits. */
const expectEditsApplied = async (): Promise<void> => {
  const fragment = '/etc/hostkeel/conf.d/job.yaml';
  const args = ['-c', 'printenv WORD >/run/word; exec sleep 999'];
  const tasks = [{ name: 'schema', sql: '/opt/m' }];
  const options = { command: 'sh', args, env_file: '/opt/env', tasks };
  const job = { profile: 'service', depends_on: ['db'], options };
  await host().writeFile('/opt/m/1_a.sql', 'CREATE TABLE edits (n int);');
  await host().writeFile('/opt/env', 'WORD=old');
  await host().writeFile(fragment, JSON.stringify({ services: { job } }));
  await converge();
  await host().writeFile('/opt/m/2_b.sql', 'INSERT INTO edits VALUES (2);');
  expect(await sh('agent status || :')).toContain('differs from the one in force: /opt/m\n');
  expect(await sh('agent plan || :')).toContain('run psql with /opt/m');
  expect(await sql(host(), 'TABLE edits', 'shop')).toBe('');
  await converge();
  expect(await sql(host(), 'TABLE edits', 'shop')).toBe('2');
  await host().writeFile('/opt/env', 'WORD=new');
  await converge();
  await vi.waitFor(async () => expect(await sh('cat /run/word')).toBe('new'), patiently);
  await sh(`rm ${fragment} && agent once && agent remove job --data --confirm job --yes`);
};

const expectOperated = async (): Promise<void> => {
  expect(await sh('echo "SELECT user, current_database()" | agent sql -- -At')).toBe('postgres|shop');
  const before = await startedAt();
  expect(await sh('agent restart db')).toBe('db is restarted and ready');
  expect(await startedAt()).not.toBe(before);
  expect(await sh('agent status db')).toMatch(/^db: running · hostkeel-db.service/);
  expect(await sh('agent logs db --since 1h')).toContain('database system is shut down');
  // The application was refused meanwhile.
  await vi.waitFor(async () => expect(await story()).toMatch(/ok$/), patiently);
  await sh('printf "start\\nok\\n" >/tmp/tries');
};

describe('PostgreSQL on a host', { timeout: 300_000 }, () => {
  it('is made, and its application waits for a secret that does not exist yet', async () => {
    await host().writeFile('/opt/app.pl', application);
    await configure(host(), services());
    await host().run(['systemctl', 'start', '--no-block', 'hostkeel']);
    const waits = /waits until the secret can be read/;
    await vi.waitFor(async () => expect(await host().journal('hostkeel')).toMatch(waits), {
      ...patiently,
      timeout: 240_000,
      interval: 1_000,
    });
    expect(
      await sh('pg_lsclusters -h; find /etc/postgresql-common /tmp -name "hostkeel*.conf" -o -name tries'),
    ).toBe('');
    await writeSecret(host(), { db: first });
    await vi.waitFor(async () => expect(await story()).toBe('start ok'), patiently);
    await expectEditsApplied();
    await expectOperated();
    await host().run(['systemctl', 'stop', 'hostkeel']);
    expect(
      await sql(host(), "SELECT left(rolpassword, 13), rolsuper FROM pg_authid WHERE rolname = 'shop'"),
    ).toBe('SCRAM-SHA-256|f');
    expect(await sh("ss -Hltn 'sport = 5432' | awk '{print $4}'")).toBe('127.0.0.1:5432');
  });

  it('has nothing to do in a second run', async () => {
    expect(await converge()).toContain('converged: nothing to do');
  });

  it('keeps edits, and applies a changed option by a reload', async () => {
    const before = await startedAt();
    await sh(
      `echo "lock_timeout = 7s" >>${data}/postgresql.conf; echo "host all eve all reject" >>${data}/pg_hba.conf`,
    );
    await sql(host(), "ALTER SYSTEM SET work_mem = '9MB'");
    await configure(host(), services({ settings: { log_statement: 'all' } }));
    await converge();
    const shown =
      "SHOW lock_timeout; SHOW work_mem; SHOW log_statement; SELECT user_name FROM pg_hba_file_rules WHERE auth_method = 'reject'";
    expect(await sql(host(), shown)).toBe('7s\n9MB\nall\n{eve}');
    expect(await startedAt()).toBe(before);
    expect(await story()).toBe('start ok');
  });

  it('takes a new password, and the application restarts once and is refused only until then', async () => {
    const before = await startedAt();
    await writeSecret(host(), { db: second });
    await converge();
    await vi.waitFor(async () => expect(await story()).toMatch(/^start ok (refused )?start ok$/), patiently);
    expect(await startedAt()).toBe(before);
    // Both happen in one run of `agent once`, with one pass between them.
    const refusals = Number(await sh('grep -c refused /tmp/tries || :'));
    expect(refusals * 200).toBeLessThan(10_000);
  });

  it('says what is wrong with a secret, and leaves the application alone', async () => {
    const before = await story();
    await writeSecret(host(), { db: 1234 });
    const { code, said } = await once(host());
    expect(said).toMatch(/key "db" .*it is a number/);
    expect(code).toBe(78);
    expect(await story()).toBe(before);
    await writeSecret(host(), { db: second });
  });

  it('shows the password in no argument, journal, plan or readable file', async () => {
    await writeSecret(host(), { db: first });
    const plan = await sh(
      'agent plan 2>&1; agent plan --format json; agent config show; agent check; ps -eo args; :',
    );
    expect(plan).toContain('gets the password of the secret');
    const journal = await host().journal();
    expect(journal).toContain('statement: ');
    expect(plan + journal).not.toMatch(/Pa55w0rd|SCRAM-SHA-256\$/);
    const holding = 'grep -rlsD skip Pa55w0rd /etc /run /tmp /var/tmp /var/lib/hostkeel* /var/log || :';
    expect(await sh(holding)).toContain(secretPath);
    for (const user of ['nobody', 'postgres'])
      expect(await sh(`runuser -u ${user} -- sh -c '${holding}'`)).toBe('');
    await writeSecret(host(), { db: second });
  });

  it('keeps its settings while PostgreSQL refuses new ones, and restarts for one that needs it', async () => {
    await configure(host(), services({ settings: { wrok_mem: '1MB' } }));
    const { code, said } = await once(host());
    expect(said).toContain('unrecognized configuration parameter "wrok_mem"');
    expect(code).not.toBe(0);
    expect(await sh(`cat ${data}/postgresql.conf`)).not.toContain('wrok_mem');
    await sql(host(), "ALTER ROLE shop PASSWORD 'by hand'");
    await configure(host(), services({ drift: 'correct', settings: { max_connections: 33 } }));
    await converge();
    expect(await sql(host(), 'SHOW max_connections; SHOW lock_timeout')).toBe('33\n0');
    // Its value depends on the memory that the host sees.
    expect(await sql(host(), "SELECT sourcefile FROM pg_settings WHERE name = 'work_mem'")).toBe(
      `${data}/postgresql.conf`,
    );
    await vi.waitFor(async () => expect(await story()).toMatch(/ok$/), patiently);
  });

  it('refuses to preload a library that it lacks, and installs it from `packages`', async () => {
    const settings = { shared_preload_libraries: 'pg_cron', 'cron.database_name': 'shop' };
    const before = await startedAt();
    await configure(host(), services({ settings }));
    const { code, said } = await once(host());
    expect([code === 0, said, await startedAt()]).toEqual([
      false,
      expect.stringContaining('pg_cron'),
      before,
    ]);
    await configure(host(), services({ settings, packages: ['postgresql-15-cron'] }));
    await converge();
    expect(await sql(host(), 'CREATE EXTENSION pg_cron; SELECT count(*) FROM cron.job', 'shop')).toMatch(
      /0$/,
    );
  });

  it('does not go on running a program that apt has replaced', async () => {
    await sh('DEBIAN_FRONTEND=noninteractive apt-get install --yes --reinstall postgresql-15 2>&1');
    // Only the daemon runs in the sandbox.
    await sh('systemctl start hostkeel && systemctl stop hostkeel');
    expect(await sh(`readlink /proc/$(head -1 ${data}/postmaster.pid)/exe`)).toMatch(/\/postgres$/);
    expect(await converge()).toContain('converged: nothing to do');
  });

  it('refuses data that it did not make, and does not touch it', async () => {
    await sh('mkdir -p /srv/old/data && echo 15 >/srv/old/data/PG_VERSION');
    const look = () => sh('find /srv/old -printf "%p %u %m %C@\\n"');
    const before = await look();
    await configure(host(), services({ directory: '/srv/old' }));
    const { code, said } = await once(host());
    expect(said).toContain('/srv/old holds data that this agent did not make: data/PG_VERSION');
    expect(code).not.toBe(0);
    expect(await look()).toBe(before);
  });

  it('replaces vanished data only when told to, also after a kill in the middle of initdb', async () => {
    await sh('systemctl stop hostkeel-db; mkdir -p /srv/new/lost+found');
    await configure(host(), services({ directory: '/srv/new' }));
    expect((await once(host())).said).toContain(`db had its data in ${data}, and now there is none`);
    const left = await sh(`rm /etc/hostkeel-db/has-data; agent once >/dev/null 2>&1 &
      until [ -e /srv/new/.hostkeel-new/global/pg_control ]; do sleep 0.02; done
      kill -9 $!; systemctl kill --signal=KILL 'hostkeel-run-*'; wait; ls -A /srv/new`);
    expect(left).toBe('.hostkeel-new\nlost+found');
    await converge();
    expect(await sh('ls -A /srv/new')).toBe('data\nlost+found');
    expect(await sql(host(), 'SHOW data_directory', 'shop')).toBe('/srv/new/data');
  });
});
