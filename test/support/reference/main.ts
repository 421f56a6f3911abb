/** `npm run reference`: writes docs/reference. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { top } from '../architecture/graph.ts';
import { commandsPage } from './commands.ts';
import { keysPage } from './keys.ts';
import { checksPage, metricsPage } from './monitoring.ts';
import { reportsPage } from './reports.ts';

export const referencePages = Object.entries({
  'docs/reference/commands.md': commandsPage,
  'docs/reference/keys.md': keysPage,
  'docs/reference/checks.md': checksPage,
  'docs/reference/metrics.md': metricsPage,
  'docs/reference/reports.md': reportsPage,
});

if (import.meta.main) for (const [path, make] of referencePages) writeFileSync(join(top, path), await make());
