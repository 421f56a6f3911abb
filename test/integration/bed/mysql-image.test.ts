/** The second platform: Debian sid, whose systemd refuses legacy control groups, with Oracle's MySQL. */
import { describe, expect, it } from 'vitest';
import { useBed } from '../../../lab/bed/fixture.ts';
import { mysqlImage } from '../../../lab/bed/index.ts';
import { mysql } from '../../../src/services/mysql/dialect/mysql.ts';
import { optionsSchema } from '../../../src/services/mysql/options.ts';

/** Small, and where the agent has it. */
const settings = `[mysqld]
datadir=/var/lib/mysql
socket=/run/mysqld/mysqld.sock
secure_file_priv=NULL
loose_mysqlx=OFF
performance_schema=OFF
innodb_buffer_pool_size=16M
`;

/** Data with the marker without which the unit starts nothing. */
const initialise = `
getent passwd mysql || useradd --system --no-create-home mysql
install -d -o mysql -g mysql /var/lib/mysql
setpriv --reuid=mysql --regid=mysql --clear-groups mysqld --defaults-file=/etc/mysql/hostkeel.cnf --initialize-insecure
touch /var/lib/mysql/.hostkeel.json`;

describe('a host of the MySQL image', () => {
  const fixture = useBed('it-sid', mysqlImage, [
    { name: 'sid', memoryMb: 300 },
    { name: 'server', memoryMb: 1024 },
  ]);
  const sid = () => fixture.bed.host('sid');

  it('runs systemd 256 or later, with MySQL 9 or later installed and no server running', async () => {
    await sid().run(['systemctl', 'is-system-running', '--wait']);
    const [, version] = /^systemd (\d+)/.exec(await sid().run(['systemctl', '--version'])) ?? [];
    expect(Number(version)).toBeGreaterThanOrEqual(256);
    expect(await sid().run(['mysqld', '--version'])).toMatch(/Ver (9|[1-9]\d)\./);
    expect((await sid().exec(['pgrep', 'mysqld'])).code).toBe(1);
  });

  it('starts MySQL in the sandbox of the unit that the agent writes', async () => {
    const server = fixture.bed.host('server');
    const options = optionsSchema.parse({});
    const unit = mysql.unitText({ options, markerPath: '/var/lib/mysql/.hostkeel.json' });
    await server.writeFile('/etc/mysql/hostkeel.cnf', settings);
    await server.writeFile(mysql.unitPath, unit);
    await server.run(['sh', '-ec', initialise], { timeoutMs: 120_000 });
    await server.run(['systemctl', 'daemon-reload']);
    // It ends when the server says that it is ready.
    await server.run(['systemctl', 'start', mysql.unit], { timeoutMs: 60_000 });
    expect(await server.run(['ss', '-Hltn', 'sport = :3306'])).toContain('LISTEN');
  }, 240_000);

  it('is held to its memory like any other', async () => {
    expect(await sid().run(['sh', '-c', 'head -c 500M /dev/zero | tail | wc -c'])).toBe('0\n');
  }, 300_000);

  it('powers off and on, and stands still', async () => {
    await sid().freeze();
    await sid().thaw();
    await sid().powerOff();
    await sid().boot('running');
    expect(await sid().run(['hostname'])).toBe('sid\n');
  }, 300_000);
});
