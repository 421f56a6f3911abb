/** For `node --expose-gc --import`: writes to MEMORY_FILE the most bytes that were alive at any look, and the peak of the process. */
import { writeFileSync } from 'node:fs';

let retained = 0;

const look = (): void => {
  if (globalThis.gc === undefined) throw new Error('node needs --expose-gc');
  globalThis.gc();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  retained = Math.max(retained, heapUsed + arrayBuffers);
};

setInterval(look, 500).unref();
process.on('exit', () => {
  look();
  const peak = process.resourceUsage().maxRSS * 1024;
  writeFileSync(process.env['MEMORY_FILE'] ?? '', JSON.stringify({ retained, peak }));
});
