/** Random histories are the same in each run, so that a failure is the change's; `npm run soak` plays others. */
import * as fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env['HOSTKEEL_SEED'] ?? 1) });
