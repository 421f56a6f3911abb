/** What shows that a former primary had commits to roll back, and has kept its data. */
import { expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { sql } from '../../../lab/cluster/look.ts';
import { ariaLogNote } from '../../../src/services/mysql/notes.ts';

/** `created`: when its system tablespace was made, which a copy changes. `saved`: the files of unacknowledged transactions. */
export const dataOf = async (host: Host): Promise<{ created: string; saved: readonly string[] }> => ({
  created: await host.run(['stat', '--format=%w', '/var/lib/mysql/ibdata1']),
  saved: (await host.exec(['ls', '/var/lib/hostkeel/unacknowledged'])).stdout.split('\n').filter(Boolean),
});

/** For a primary under load whose replicas have just stopped receiving. Its fence may kill it first. */
export const untilCommitWaits = (host: Host): Promise<void> => {
  const waiting =
    "SELECT COUNT(*) FROM information_schema.processlist WHERE state LIKE 'Waiting for semi-sync%'";
  return expect.poll(() => sql(host, waiting).catch(() => 'killed'), { timeout: 30_000 }).not.toBe('0');
};

/** Until then, a power loss of a MariaDB primary leads to a copy. */
export const untilAriaLogNoted = (host: Host): Promise<void> => {
  const isNoted = async () => {
    const { notes } = JSON.parse(await host.readFile('/var/lib/hostkeel/state.json'));
    const noted = ariaLogNote('mysql').whole({ notes });
    const changedAt = noted && Number(await host.run(['stat', '--format=%.3Y', noted.path])) * 1_000;
    return Math.abs(Number(changedAt) - Number(noted?.changedAt)) < 2;
  };
  return expect.poll(isNoted, { timeout: 60_000 }).toBe(true);
};
