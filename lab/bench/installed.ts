/** The launcher of a build as it is installed: beside its Node. */
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureBuild } from '../build.ts';

/** Runs with the path of `agent` in a folder that is gone afterwards. */
export const withInstalled = async <T>(
  run: (agent: string, scratch: string) => T | Promise<T>,
): Promise<T> => {
  const scratch = mkdtempSync(join(tmpdir(), 'hostkeel-bench-'));
  try {
    cpSync(await ensureBuild(), join(scratch, 'hostkeel'), { recursive: true });
    symlinkSync(process.execPath, join(scratch, 'hostkeel', 'node'));
    return await run(join(scratch, 'hostkeel', 'agent'), scratch);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
};
