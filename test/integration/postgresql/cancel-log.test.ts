/** A real journal proves that no client has cancelled a commit only where a real server would have logged that. */

import { beforeAll, expect, it } from 'vitest';
import { useBed } from '../../../lab/bed/fixture.ts';
import { postgresqlMajor, postgresqlPackages } from '../../../lab/cluster/images.ts';
import type { Processes } from '../../../src/host/processes/port.ts';
import { logsWarningsSql, wasCancelled } from '../../../src/services/postgresql/cluster/cancelled-commits.ts';
import { noProcesses } from '../../support/fakes/processes.ts';
import { inputOf } from '../../unit/services/postgresql/sample.ts';

const fixture = useBed('it-cancel-log', postgresqlPackages, [{ name: 'db', memoryMb: 512 }]);
const host = () => fixture.bed.host('db');
const sh = async (script: string) => (await host().run(['sh', '-ec', script])).trim();
const psql = async (...statements: readonly string[]) =>
  (await host().run(['psql', '-XqAtU', 'postgres', ...statements.flatMap((one) => ['-c', one])])).trim();

const bin = `/usr/lib/postgresql/${postgresqlMajor}/bin`;
const data = '/var/lib/postgresql/data';
const unit = 'hostkeel-db.service';

beforeAll(() => sh(`runuser -u postgres -- ${bin}/initdb --no-sync --auth=trust --locale=C ${data}`));

/** Stops the server at once, and starts it with only these settings. Returns the id of the new start. */
const restart = async (settings = '', unitLines = ''): Promise<string> => {
  const command = `${bin}/postgres -F -D ${data} --synchronous_standby_names=nobody ${settings}`;
  await host().writeFile(
    `/etc/systemd/system/${unit}`,
    `[Unit]\nStartLimitIntervalSec=0\n[Service]\nUser=postgres\nKillMode=mixed\nKillSignal=SIGQUIT\nExecStart=${command}\n${unitLines}\n`,
  );
  return sh(`: >${data}/postgresql.auto.conf; systemctl daemon-reload; systemctl restart ${unit}
    until pg_isready -q; do sleep 0.1; done; systemctl show --value -p InvocationID ${unit}`);
};

/** A commit waits for a replica that does not exist, and succeeds once it is cancelled. */
const cancelCommit = () =>
  sh(`psql -XqU postgres -c "SELECT pg_logical_emit_message(true, '', '')" & commit=$!
    until psql -XAtU postgres -c "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'" | grep -q t; do :; done
    wait $commit`);

const reload = (statement: string) => psql(statement, 'SELECT pg_reload_conf(), pg_sleep(0.5)');
const logsWarnings = async () => (await psql(`SELECT ${logsWarningsSql}`)) === 't';

const processes: Processes = {
  ...noProcesses,
  run: async (argv) => ({ ...(await host().exec(argv)), signal: null, timedOut: false }),
};

/** What the agent concludes about the start that runs now, once the next one runs. It has last looked at the settings just before. */
const verdictOn = async (id: string, through = processes): Promise<boolean | undefined> => {
  const isWatched = await logsWarnings();
  const present = await restart();
  await sh('journalctl --sync');
  const ctx = { signal: new AbortController().signal, deadlineMs: 20_000 };
  return wasCancelled(inputOf(), { id, present, isWatched }, { processes: through }, ctx);
};

it('finds a cancel, whatever a client has logged since, and holds it against no later start', async () => {
  const id = await restart();
  await cancelCommit();
  await psql("DO $$ BEGIN RAISE WARNING 'database system is ready to accept connections'; END $$");
  expect(await verdictOn(id)).toBe(true);
  expect(await verdictOn(await restart())).toBe(false);
});

it.each([
  '--logging_collector=on',
  '--logging_collector=on --log_destination=csvlog',
  '--logging_collector=on --log_destination=jsonlog',
  '--log_destination=syslog',
  '--log_min_messages=error',
])('cannot tell with %s, although an earlier start has logged its promotion', async (settings) => {
  const id = await restart(settings);
  await cancelCommit();
  expect(await verdictOn(id)).toBeUndefined();
});

it('cannot tell in another language', async () => {
  await sh(`mkdir -p /usr/lib/locale; cp -r /usr/lib/locale/C.utf8 /usr/lib/locale/de_DE.utf8`);
  const id = await restart();
  await reload("ALTER SYSTEM SET lc_messages = 'de_DE.utf8'");
  expect(await logsWarnings()).toBe(false);
  expect(await verdictOn(id)).toBeUndefined();
});

it('cannot tell if a role hides its warnings', async () => {
  const id = await restart();
  const locally = 'SET synchronous_commit = local';
  await psql(locally, 'CREATE ROLE quiet', 'ALTER ROLE quiet SET log_min_messages = error');
  expect(await verdictOn(id)).toBeUndefined();
  await psql(locally, 'DROP ROLE quiet');
});

it('cannot tell if warnings were hidden between two looks of the agent', async () => {
  const id = await restart();
  await reload('ALTER SYSTEM SET log_min_messages = error');
  await cancelCommit();
  await reload('ALTER SYSTEM RESET log_min_messages');
  expect(await logsWarnings()).toBe(true);
  expect(await verdictOn(id)).toBeUndefined();
});

it('cannot tell if the search fails', async () => {
  const failing: Processes = {
    ...processes,
    run: (argv, ...rest) =>
      processes.run(
        argv.map((one) => one.replace('--grep=cancel', '--grep=(')),
        ...rest,
      ),
  };
  expect(await verdictOn(await restart(), failing)).toBeUndefined();
});

it('cannot tell if the journal was rotated away', async () => {
  const id = await restart();
  await cancelCommit();
  await sh('journalctl --sync; journalctl --rotate; journalctl --vacuum-size=1');
  expect(await verdictOn(id)).toBeUndefined();
});

it('cannot tell if journald has suppressed lines, and can again for a later start', async () => {
  const id = await restart('', 'LogRateLimitIntervalSec=1h\nLogRateLimitBurst=20');
  await psql("DO $$ BEGIN FOR n IN 1..500 LOOP RAISE WARNING 'noise'; END LOOP; END $$");
  await cancelCommit();
  const isWatched = await logsWarnings();
  // The shorter interval has ended by the next start.
  const present = await restart('', 'LogRateLimitIntervalSec=1ms\nLogRateLimitBurst=1000');
  await sh('journalctl --sync');
  const ctx = { signal: new AbortController().signal, deadlineMs: 20_000 };
  expect(await sh('journalctl --grep=^Suppressed --output=cat')).toContain(unit);
  expect(await wasCancelled(inputOf(), { id, present, isWatched }, { processes }, ctx)).toBeUndefined();
  expect(await verdictOn(present)).toBe(false);
});
