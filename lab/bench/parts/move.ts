/** A move of gigabytes from a plain server into a cluster, under load: one part for each server. */
import { burstSeconds, type Moved, measureMove, rate } from '../move/run.ts';
import { sources } from '../move/sources.ts';
import type { Part } from '../part.ts';
import { threads } from '../size/sysbench.ts';
import { tableOf } from '../table.ts';

const method = `\`npm run bench -- move --gb 5\` measures one move for each server; \`move-postgresql\` and \`move-mariadb\` measure one. 5 GB need 40 GB of the
machine's disk. The source, the three members and the clients share its processors and its disk, and saturate a small machine.

- **The load** is sysbench's \`oltp_write_only\` on one table with rows of 1 KiB, at ${rate} transactions a second.
- **The first copy** lasts from the boot of the blank members until all have a new row of the source.
- **In the burst**, ${threads} threads write as fast as they can for ${burstSeconds} s. The standby's rate counts the time until it has applied all of that.
- **The pause** runs from the last insert that the source acknowledged to the cluster's first. Its clients ask the servers who takes writes.
  A run fails if an acknowledged insert is missing afterwards.`;

const textOf = (moved: Moved): string => {
  const { bytes, copySeconds, progress, sourceRate, standbyRate, checkSeconds, pauseSeconds } = moved;
  const midway = progress[Math.floor(progress.length / 2)];
  return tableOf(
    ['', `${(bytes / 1e9).toFixed(1)} GB`],
    [
      ['the first copy, s', copySeconds.toFixed(0)],
      ['status during it', midway ? `after ${midway.seconds.toFixed(0)} s: ${midway.text}` : 'no progress'],
      ['transactions a second in the burst, source', sourceRate.toFixed(0)],
      ['transactions a second that the standby sustains', standbyRate.toFixed(0)],
      ['`agent cutover --check`, s', checkSeconds.toFixed(0)],
      ["the cutover's pause, s", pauseSeconds.toFixed(1)],
    ],
  );
};

export const moves: readonly Part[] = sources.map((source) => ({
  name: `move-${source.name}`,
  title: `Moving in: ${source.title}`,
  about: source === sources[0] ? method : 'Measured as [PostgreSQL](#moving-in-postgresql) is.',
  here: async ({ gigabytes }) => [
    { text: textOf(await measureMove(source, Math.max(...gigabytes))), budgets: [] },
  ],
}));
