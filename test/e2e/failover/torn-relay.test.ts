/** A replica streams again by itself, whichever of its files a power loss has emptied, cut, zeroed, lost or put back. */
import { describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { must } from '../../../lab/bed/run.ts';
import { secrets } from '../../../lab/cluster/cluster.ts';
import { agent, sql, untilConverged } from '../../../lab/cluster/look.ts';
import { signalServer } from '../../../lab/cluster/server.ts';
import { cluster, shareCluster } from '../../../lab/cluster/shared.ts';
import {
  primaryHostOf,
  settledCluster,
  streamsFrom,
  untilStreamed,
  write,
} from '../../../lab/cluster/standing.ts';

const ways = `empty() { truncate --size=0 "$@"; }
cut() { for f; do truncate --size=$(($(stat -c %s $f) * 2 / 3)) $f; done; }
zero() { for f; do size=$(stat -c %s $f); empty $f; truncate --size=$size $f; done; }
lose() { rm "$@"; }
pad() { truncate --size=+4096 "$@"; }`;

const eachWay = (...files: readonly string[]) =>
  files.flatMap((file) => ['empty', 'cut', 'zero', 'lose'].map((way) => `${way} ${file}`));

/** It is synced at each commit, so only what was appended since can be torn. */
const newestLog = 'pad $(tail -n 1 binlog.index)';

/** Only a failing disk loses what was synced. InnoDB still has those transactions. */
const cutLog = 'cut $(tail -n 1 binlog.index)';

const own = (way: string) => `${way} /var/lib/hostkeel/*.json`;

/** `crashes` need only the server's next start, which is quicker than a boot. MySQL has its positions in tables. */
const tears = {
  mariadb: {
    crashes: [
      ...eachWay('master.info', 'relay-log.info', 'relay.index', 'relay.0*'),
      newestLog,
      cutLog,
      `sed -i s/${secrets.replication}/former/ master.info`,
    ],
    boots: [
      `empty binlog.index master.info; ${own('empty')}`,
      `zero *.index *.info relay.0*; ${own('zero')}`,
      'zero $(find /var/lib/orchestrator -type f)',
    ],
  },
  mysql: {
    crashes: [
      'empty relay.0*',
      'cut relay.0*',
      'zero relay.0*',
      'empty relay.index',
      'cut relay.index',
      newestLog,
      cutLog,
    ],
    boots: ['zero *.index', 'lose relay.0*; cut binlog.index'],
  },
  postgresql: {
    crashes: [],
    boots: [
      `empty postmaster.pid postmaster.opts postgresql.auto.conf global/pg_internal.init; ${own('cut')}`,
      `zero postmaster.pid postmaster.opts global/pg_internal.init; lose standby.signal; ${own('lose')}`,
    ],
  },
} as const;

/** No power loss does this to synced files, but a failing disk can. */
const zeroedLog = { how: 'zero $(tail -n 1 binlog.index)', cause: 'magic number' };
const damagedData = {
  mariadb: [{ how: 'zero ib_logfile0', cause: 'InnoDB' }, zeroedLog],
  mysql: [{ how: 'zero mysql.ibd', cause: 'InnoDB' }, zeroedLog],
  postgresql: [{ how: 'zero pg_logical/replorigin_checkpoint', cause: 'wrong magic' }],
};

const tear = (host: Host, how: string) => {
  const data = 'cd /var/lib/mysql || cd "$(dirname "$(find /var/lib -name postmaster.opts)")"';
  return must(['chroot', host.root, 'sh', '-ec', `${ways}\n${data}\n${how}`]);
};

describe.each(['mariadb', 'mysql', 'postgresql'] as const)('%s', (server) => {
  shareCluster(() => settledCluster({ name: 'torn-relay', server }));
  let round = 0;

  /** The replicas take turns. */
  const mends = async (damage: (replica: Host) => Promise<unknown>): Promise<void> => {
    const { hosts } = cluster;
    const primary = await primaryHostOf(hosts);
    const replica = hosts.filter((host) => host !== primary)[++round % 2] ?? primary;
    await write(
      hosts,
      'CREATE SCHEMA IF NOT EXISTS torn',
      'CREATE TABLE IF NOT EXISTS torn.t (id SERIAL PRIMARY KEY, filling TEXT)',
      "INSERT INTO torn.t (filling) VALUES (REPEAT('x', 10000))",
    );
    await untilStreamed(hosts, `before ${round}`);
    await damage(replica);
    await untilStreamed(hosts, `after ${round}`, 180_000);
    // Its receiver connects once more, to acknowledge.
    await expect.poll(() => streamsFrom(replica), { timeout: 60_000 }).toBe(primary.address);
    const count = 'SELECT COUNT(*) FROM torn.t';
    expect(await sql(replica, count)).toBe(await sql(primary, count));
  };

  const crash = async (replica: Host, how: string): Promise<void> => {
    await signalServer(replica, 'STOP');
    await tear(replica, how).finally(() => signalServer(replica, 'KILL'));
  };

  for (const how of tears[server].crashes)
    it(`after a crash: ${how}`, () => mends((replica) => crash(replica, how)), 300_000);

  it.each<string>(tears[server].boots)(
    'after a boot: %s',
    async (how) => {
      await mends(async (replica) => {
        // So that the files exist after the power loss.
        await replica.run(['sh', '-c', 'sync --file-system /var/lib/*/']);
        await replica.pullPlug();
        await tear(replica, how).finally(() => replica.boot('started'));
      });
      await untilConverged(cluster.hosts);
    },
    400_000,
  );

  it.each(damagedData[server])(
    'a replica with damaged data has the cause in the status, and a remedy that works: $how',
    async ({ how, cause }) => {
      const primary = await primaryHostOf(cluster.hosts);
      await mends(async (replica) => {
        await crash(replica, how);
        await expect
          .poll(async () => (await agent(primary, 'status')).stdout, { timeout: 90_000, interval: 2_000 })
          .toMatch(new RegExp(`${replica.name}: .*${cause}.*agent rebuild --yes`, 's'));
        await replica.run(['agent', 'rebuild', '--yes'], { timeoutMs: 300_000 });
      });
    },
    600_000,
  );

  if (server === 'mariadb')
    it("a replica gets past the torn end of its primary's binary log", async () => {
      const primary = await primaryHostOf(cluster.hosts);
      await mends(async (replica) => {
        await replica.run([
          'agent',
          'pause',
          '--cluster',
          '--for',
          '10m',
          '--reason',
          'the primary is to stay',
        ]);
        await sql(replica, 'STOP SLAVE');
        await sql(primary, "INSERT INTO torn.t (filling) VALUES ('before the crash')");
        await crash(primary, 'last=$(tail -n 1 binlog.index); head -c 60 $last | tail -c 56 >> $last');
        await expect.poll(() => sql(primary, 'SELECT @@read_only'), { timeout: 120_000 }).toBe('0');
        await sql(replica, 'START SLAVE');
        await expect
          .poll(() => replica.journal(), { timeout: 30_000 })
          .toContain('binlog truncated in the middle of event');
        await replica.run(['agent', 'resume', '--cluster']);
      });
    }, 600_000);

  if (server === 'mysql')
    it('stops after five resets that fail alike, with a remedy that works', async () => {
      await mends(async (replica) => {
        // systemd starts the server again, so the agent cannot mend the index first.
        await crash(replica, 'zero relay.index');
        await expect
          .poll(async () => (await agent(replica, 'explain')).stdout, { timeout: 180_000, interval: 3_000 })
          .toMatch(/not even after a reset: .* 1373.*agent rebuild --yes/s);
        await replica.run(['agent', 'rebuild', '--yes'], { timeoutMs: 300_000 });
      });
    }, 600_000);
});
