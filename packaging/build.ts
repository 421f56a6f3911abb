/**
 * `npm run build`: bundles into dist/, with a launcher and the compiled form beside them.
 * `--out DIR` puts them elsewhere.
 * `--faults` adds the fault decorator and goes to dist-faults/: for the test bed only, never packaged.
 */
import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { buildPrograms, top } from './programs.ts';

const { values } = parseArgs({
  options: { faults: { type: 'boolean', default: false }, out: { type: 'string' } },
});
const { faults } = values;
const out = values.out === undefined ? join(top, faults ? 'dist-faults' : 'dist') : resolve(values.out);
await buildPrograms(out, faults);
execFileSync(process.execPath, [join(out, 'compile.mjs')], { stdio: 'inherit' });
