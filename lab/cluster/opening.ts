/** Foreign settings that would make a server start writable, in every place where it reads settings. */
import type { Host } from '../bed/index.ts';
import { sql } from './look.ts';
import { wordsOf } from './server.ts';

/** A file that sorts after the agent's own, and a drop-in that starts the server as its package does. */
const places = {
  mariadb: { folder: '/etc/mysql/mariadb.conf.d', program: '/usr/sbin/mariadbd' },
  mysql: { folder: '/etc/mysql/mysql.conf.d', program: '/usr/sbin/mysqld' },
} as const;

export const dropIn = 'zzz-orders.conf';

export const openEverywhere = async (host: Host): Promise<void> => {
  const { client, unit } = wordsOf(host);
  const { folder, program } = places[client === 'mysql' ? 'mysql' : 'mariadb'];
  const lines = ['[mysqld]', 'read_only = 0', ...(client === 'mysql' ? ['super_read_only = 0'] : []), ''];
  const text = lines.join('\\n');
  await host.run([
    'sh',
    '-ec',
    `printf "\\n${text}" | tee -a /etc/mysql/my.cnf >> /etc/my.cnf
mkdir -p ${folder}
printf "${text}" | tee ${folder}/zzz-orders.cnf /root/.my.cnf > /var/lib/mysql/.my.cnf
printf '[Service]\\nExecStart=\\nExecStart=${program}\\n' > /etc/systemd/system/${unit}.service.d/${dropIn}
systemctl daemon-reload
sync --file-system /etc /var/lib/mysql`,
  ]);
  if (client === 'mysql') await sql(host, 'SET PERSIST super_read_only = 0; SET PERSIST read_only = 0');
};

/** Whether the server is read-only after systemd has started it without the agent. */
export const isClosedAtStart = async (host: Host): Promise<boolean> => {
  await host.run(['systemctl', 'restart', wordsOf(host).unit]);
  return (await sql(host, 'SELECT @@read_only')).trim() === '1';
};
