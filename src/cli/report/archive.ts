/** Packs the parts of a report as JSON files into a .tar.gz. */
import { mkdir, mkdtempDisposable, open, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemProcesses } from '../../host/processes/system.ts';
import type { Fields } from '../../lib/json.ts';

/** Replaces no file, and does not write through a link in its place. */
const create = async (file: string, content: Buffer): Promise<void> => {
  await using handle = await open(file, 'wx', 0o600);
  await handle.writeFile(content).catch(async (error: unknown) => {
    await rm(file);
    throw error;
  });
};

export const writeArchive = async (
  file: string,
  folder: string,
  parts: Fields,
  signal: AbortSignal,
): Promise<void> => {
  // In memory, because a full disk may be what is reported.
  await using directory = await mkdtempDisposable('/dev/shm/hostkeel-report-').catch(() =>
    mkdtempDisposable(join(tmpdir(), 'hostkeel-report-')),
  );
  const scratch = directory.path;
  await mkdir(join(scratch, folder));
  for (const [name, part] of Object.entries(parts))
    await writeFile(join(scratch, folder, `${name}.json`), `${JSON.stringify(part, null, 2)}\n`);
  const packed = join(scratch, 'packed');
  const argv = [
    'tar',
    '--create',
    '--gzip',
    '--numeric-owner',
    `--file=${packed}`,
    `--directory=${scratch}`,
    folder,
  ];
  const { code, stderr } = await systemProcesses().run(argv, {}, { signal, deadlineMs: 30_000 });
  if (code !== 0) throw new Error(`tar failed: ${stderr.trim()}`);
  await create(file, await readFile(packed));
};
