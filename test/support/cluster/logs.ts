/** Binary logs that are old enough to go. */
import type { Host } from '../bed/index.ts';
import { sql } from './sql.ts';

/** As with binlog_expire_logs_seconds, without the wait. */
export const forgetLogs = async (host: Host): Promise<void> => {
  await sql(host, 'FLUSH BINARY LOGS');
  const newest = (await sql(host, 'SHOW BINARY LOGS')).split('\n').at(-1)?.split('\t')[0] ?? '';
  await sql(host, `PURGE BINARY LOGS TO '${newest}'`);
};
