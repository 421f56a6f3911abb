/** What a start costs: a light verb and the failover hook, through the launcher, against bare Node. */
import { dirname, join } from 'node:path';
import { withInstalled } from '../installed.ts';
import { compare, comparisonTable } from '../measure.ts';
import type { Options, Part, Result } from '../part.ts';

const measure = async ({ rounds }: Options): Promise<readonly Result[]> =>
  withInstalled((agent, scratch) => {
    const phase = ['--phase', 'post-master', '--inbox', join(scratch, 'inbox')];
    const program = join(dirname(agent), 'hook.cjs');
    const rows = compare(
      [
        { name: 'bare Node, `node -e 0`', argv: [process.execPath, '-e', '0'] },
        { name: '`agent version`', argv: [agent, 'version'] },
        { name: '`agent failover-hook`', argv: [agent, 'failover-hook', ...phase] },
        { name: 'the same without the launcher', argv: [process.execPath, program, ...phase] },
      ],
      rounds * 2,
    );
    const measured = rows[2]?.wallRatio ?? Number.NaN;
    return [
      {
        text: comparisonTable(rows),
        budgets: [{ what: "the hook against bare Node's start", measured, allowed: 1.3, unit: '×' }],
      },
    ];
  });

export const start: Part = {
  name: 'start',
  title: 'Start',
  about:
    'Through the launcher, as Orchestrator and people call it. The hook does not wait for its Node, so its own memory is in the last line.',
  here: measure,
};
