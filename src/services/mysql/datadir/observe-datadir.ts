/** Reads the data directory without changing it. */
import { isDeepStrictEqual } from 'node:util';
import type { Files } from '../../../host/files/port.ts';
import { UntrustedLink } from '../../../model/errors.ts';
import type { DatadirState } from '../observed.ts';
import { isKept, keptFolder, names, parseInit, parseMarker } from './marker.ts';

const listIf = async (files: Files, path: string): Promise<readonly string[] | undefined> =>
  (await files.inspect(path)).type === 'directory' ? await files.list(path) : undefined;

const uuidIn = (auto: string | undefined): string | undefined =>
  /^\s*server[-_]uuid\s*=\s*([0-9a-f-]{36})\s*$/im.exec(auto ?? '')?.[1]?.toLowerCase();

/** An unreadable folder counts as empty, so that it does not block the server. */
const keptIn = async (files: Files, datadir: string): Promise<readonly string[]> => {
  const all = await listIf(files, `${datadir}/${keptFolder}`).catch(() => undefined);
  return (all ?? []).filter(isKept).toSorted();
};

const readDatadir = async (files: Files, datadir: string): Promise<DatadirState> => {
  const at = await files.inspect(datadir);
  if (at.type !== 'directory' && at.type !== 'link' && at.type !== 'absent') {
    throw new Error(`${datadir} is not a directory`);
  }
  const scratchData = `${datadir}/${names.scratch}/data`;
  const [space, entries, marker, init, auto, scratch, scratchThere, kept] = await Promise.all([
    files.space(datadir),
    at.type === 'absent' ? [] : files.list(datadir),
    files.read(`${datadir}/${names.marker}`),
    files.read(`${datadir}/${names.init}`),
    files.read(`${datadir}/auto.cnf`),
    listIf(files, scratchData),
    files.inspect(`${datadir}/${names.scratch}`),
    keptIn(files, datadir),
  ]);
  const autoUuid = uuidIn(auto);
  const present = scratch ?? (scratchThere.type === 'absent' ? undefined : []);
  return {
    exists: at.type !== 'absent',
    entries: [...entries].toSorted(),
    ...(present === undefined ? {} : { scratch: present.toSorted() }),
    marker: parseMarker(marker),
    init: parseInit(init),
    ...(autoUuid === undefined ? {} : { autoUuid }),
    ...(kept.length === 0 ? {} : { kept }),
    ...space,
  };
};

/** The server's role depends on its marker, so no link keeps the agent from it. */
export const readMarker = async (
  files: Pick<Files, 'read'>,
  datadir: string,
): Promise<DatadirState['marker']> =>
  parseMarker(await files.read(`${datadir}/${names.marker}`, { anyParent: true }));

/** A member may be running behind an untrusted link. Other data there counts as unreadable. */
const behindLink = async (files: Files, datadir: string, link: UntrustedLink): Promise<DatadirState> => {
  const marker = await readMarker(files, datadir);
  if (marker.kind !== 'ok' || !marker.value.decided) throw link;
  return {
    exists: true,
    entries: [names.marker],
    marker,
    init: { kind: 'absent' },
    untrustedLink: { because: link.message, remedy: link.remedy },
    ...(await files.space(datadir)),
  };
};

/** Rejects when the directory cannot be read. An absent directory is a valid result. */
export const observeDatadir = (files: Files, datadir: string): Promise<DatadirState> =>
  readDatadir(files, datadir).catch((error: unknown) => {
    if (error instanceof UntrustedLink) return behindLink(files, datadir, error);
    throw error;
  });

/** Reads only the marker and the free space again. Any other marker comes with other changes. */
export const observeDatadirAgain = async (
  files: Files,
  datadir: string,
  earlier: DatadirState,
): Promise<DatadirState> => {
  const [marker, space] = await Promise.all([readMarker(files, datadir), files.space(datadir)]);
  return isDeepStrictEqual(marker, earlier.marker)
    ? { ...earlier, ...space }
    : observeDatadir(files, datadir);
};
