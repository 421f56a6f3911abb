/** How fast data is copied, backed up and restored: one part for each database. */
import type { Part } from '../part.ts';
import { type Database, databases } from '../rates/databases.ts';
import { ratesResult } from '../rates/results.ts';
import { measureRates, tables } from '../rates/run.ts';
import { gp3 } from '../size/results.ts';

const method = `\`npm run bench -- rates --gb N\` measures this section and the next two, and so does \`size\`. \`rates-mariadb\`, \`rates-mysql\` and
\`rates-postgresql\` measure one each. Each GB needs 12 GB of the machine's disk. The cluster is [that of the failovers](#more-data-mariadb), without load.

- **The data** are ${tables} of sysbench's tables, with 1,600 more random digits in each row. They compress to half. Before each job they are
  dropped from the hosts' page cache, and a run in which a disk was read less than the data's size is not judged.
- **A rate** leaves out the fixed cost of a start. Each job runs once without rows and once with them, and the rate is the added bytes over the added time.
- **Each host has two disks** of ${gp3.bytesPerSecond / 1e6} MB/s and ${gp3.iops} operations a second: one for its data, and one for restores and a backup's scratch files.
  The bed limits reads and writes apart, and EBS their sum. So a job counts as taking at least as long as that sum would.
- **A copy** is that of \`agent rebuild --discard\`, from the start of its unit until the data is on the disk and ready for a server.
- **A backup** is \`agent backup now\` on a replica, encrypted, to a directory without a limit. **A restore** is \`agent restore --into\` and a \`sync\`.
- **By hand**, the database's own tool copies between the same two hosts, with TLS, and ends with a \`sync\`. Each 15 \`--rounds\` repeat the copies without a limit once.
- **The second table** is from the runs with the limit. At 1,000 MB/s a host needs as many free processors as it takes seconds for a GB. With
  those, the bound is the disk or the busiest thread. That is calculated, for this machine's processor and a network that carries the rate.`;

const aboutOf = (database: Database): string => {
  if (database === databases[0]) return method;
  const same = 'Measured as [MariaDB](#rates-mariadb) is.';
  return database.name === 'mysql'
    ? `${same} A backup [passes over the data twice](mysql.md#the-speed-of-copies-backups-and-restores), so half of the disk's rate is its limit.`
    : same;
};

export const rates: readonly Part[] = databases.map((database) => ({
  name: `rates-${database.name}`,
  title: `Rates: ${database.title}`,
  about: aboutOf(database),
  here: async ({ ratesGigabytes, rounds }) => {
    try {
      const measured = await measureRates(database, ratesGigabytes, Math.ceil(rounds / 15));
      return [ratesResult(measured, database.tool)];
    } catch (error) {
      // The other databases are still measured.
      console.error(error);
      process.exitCode = 1;
      return [];
    }
  },
}));
