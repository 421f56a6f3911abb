/** Searches an image for what the build machine, its users and its services have left behind. */
import type { Files } from '../host/files/port.ts';
import type { Entry, FileState } from '../model/files.ts';
import type { ImageFinding, ImageSpec } from '../model/image.ts';
import { secretIn } from './secrets.ts';
import { traceOf } from './traces.ts';

/** Directories that the kernel provides, or that each boot recreates. */
const passing = ['/dev', '/proc', '/run', '/sys'];

/** The package managers' own records. */
const records = ['/var/lib/dpkg', '/var/lib/rpm'];

/** Package files below these paths are skipped. They are compared with their packages separately. */
const forPackages = /^\/(boot|usr\/(?!local\/))/;

async function* filesBelow(
  files: Files,
  directory: string,
  skipped: ReadonlySet<string>,
): AsyncGenerator<Entry> {
  for (const entry of await files.entries(directory)) {
    if (skipped.has(entry.path)) continue;
    if (entry.type === 'directory') yield* filesBelow(files, entry.path, skipped);
    else yield entry;
  }
}

export interface Remains {
  /** What the seal removes. */
  readonly clear: readonly string[];
  /** What the seal must not remove. These are the reasons to refuse sealing. */
  readonly refuse: readonly ImageFinding[];
}

export const machineId = '/etc/machine-id';

/** A log that its service could not recreate, since only root can create files in /var/log. Otherwise undefined. */
export const lastingLog = async (files: Files, path: string): Promise<FileState | undefined> => {
  if (!/^\/var\/log\/[^/]+$/.test(path)) return undefined;
  const state = await files.inspect(path);
  return state.type === 'file' && state.owner !== 'root' ? state : undefined;
};

/** Ignores `lost+found`, which every new volume has, except for data that a rebuild has kept there. */
const namesIn = async (files: Files, path: string): Promise<readonly string[]> => {
  const names = await files.list(path);
  const found = names.includes('lost+found') ? await files.list(`${path}/lost+found`) : [];
  const kept = found.filter((name) => name.startsWith('hostkeel-')).map((name) => `lost+found/${name}`);
  return [...names.filter((name) => name !== 'lost+found'), ...kept];
};

/** Data directories have to be empty whatever their files are called. */
const dataIn = async (files: Files, { data }: ImageSpec): Promise<readonly ImageFinding[]> => {
  const findings = data.map(async ({ path }): Promise<readonly ImageFinding[]> => {
    const names = await namesIn(files, path);
    const few = names.length > 3 ? [...names.slice(0, 3), '…'] : names;
    return names.length === 0
      ? []
      : [{ subject: path, found: `data of a service lies there: ${few.join(', ')}` }];
  });
  return (await Promise.all(findings)).flat();
};

const reasonsIn = async (files: Files, { path, type }: Entry): Promise<readonly ImageFinding[]> => {
  const trace = traceOf(path);
  const text = type === 'file' ? await files.text(path) : undefined;
  const secret = text === undefined ? undefined : secretIn(path, text);
  return [
    ...(trace === undefined ? [] : [{ subject: path, found: `it is ${trace.what}` }]),
    ...(secret === undefined ? [] : [{ subject: path, found: `it holds ${secret}` }]),
  ];
};

/** Changes nothing. `contents` are the paths that packages installed. */
export const lookForRemains = async (
  files: Files,
  spec: ImageSpec,
  contents: ReadonlySet<string>,
): Promise<Remains> => {
  const brought = [...contents].filter((path) => forPackages.test(path));
  const skipped = new Set([...passing, ...records, ...spec.data.map(({ path }) => path), ...brought]);
  const clear: string[] = [];
  const refuse: ImageFinding[] = [...(await dataIn(files, spec))];
  for await (const entry of filesBelow(files, '/', skipped)) {
    if (traceOf(entry.path)?.fate !== 'clear') refuse.push(...(await reasonsIn(files, entry)));
    else if ((await lastingLog(files, entry.path))?.size !== 0) clear.push(entry.path);
  }
  // It must be empty. Absent or `uninitialized` means a first boot, at which systemd applies presets: machine-id(5).
  if ((await files.read(machineId)) !== '') clear.push(machineId);
  return { clear, refuse };
};
