/** Decides whose data a folder holds, and creates the data once. Never deletes anything but its own half-made work. Pure. */

import { createHash } from 'node:crypto';
import type { Facts } from '../../model/facts.ts';
import { rewindNames } from '../../model/repository.ts';
import type { FileWant, RefuseWant, Want } from '../../model/want.ts';
import { textFile } from '../common/desired-files.ts';
import { markerName } from '../common/marker.ts';
import { ownerOf } from '../common/places.ts';
import { lasting, refuse, rootFile, waitFor } from '../common/wants.ts';
import { limitSettings } from './cluster/program.ts';
import { listed } from './desired-software.ts';
import { fileNames } from './edits.ts';
import type { DataMarker, Disk, Observed } from './observed.ts';
import { type Input, superuser } from './options.ts';
import { type Binaries, placesOf } from './places.ts';
import { asked } from './settings.ts';
import { serverCommand } from './steps.ts';
import { creationOn } from './tuning.ts';

export type DataOwnership =
  | { readonly kind: 'own'; readonly marker: DataMarker }
  /** There is no data, and there never was any. */
  | { readonly kind: 'blank' }
  /** There is no data, but there was. */
  | { readonly kind: 'lost'; readonly refusal: RefuseWant }
  | { readonly kind: 'foreign'; readonly refusal: RefuseWant };

const foreign = (because: string, remedy: string): DataOwnership => ({
  kind: 'foreign',
  refusal: refuse(because, remedy),
});

const elsewhere = 'move it away, or choose an empty folder with the option directory';

const withoutMarker = (input: Input, disk: Disk): DataOwnership => {
  const { folder, data, witness } = placesOf(input);
  if (disk.data.join() === 'lost+found')
    return foreign(`${data} is a mount point`, `mount the volume at ${folder} instead`);
  const found = [
    ...disk.folder.filter(
      (name) => !/^(data$|lost\+found$|\.hostkeel)/.test(name) && !name.startsWith(rewindNames.kept),
    ),
    ...disk.data.map((name) => `data/${name}`),
  ];
  if (found.length > 0) {
    const some = `${found.slice(0, 5).join(', ')}${found.length > 5 ? ', …' : ''}`;
    return foreign(`${folder} holds data that this agent did not make: ${some}`, elsewhere);
  }
  if (disk.witness === undefined) return { kind: 'blank' };
  const { backup, clone } = input.options;
  const option = backup?.begin === undefined ? clone && 'clone' : 'backup.begin';
  const anew = option === undefined ? 'with an empty database' : `as ${option} says`;
  const refusal = refuse(
    `${input.service} had its data in ${disk.witness}, and now there is none in ${data}`,
    `mount its volume, move the data there, or restore a backup; to begin ${anew}: rm ${witness}`,
  );
  return { kind: 'lost', refusal };
};

export const dataOwnership = (input: Input, disk: Disk): DataOwnership => {
  const { data, marker: path } = placesOf(input);
  const { marker } = disk;
  if (marker.kind === 'absent') return withoutMarker(input, disk);
  if (marker.kind === 'broken') return foreign(`${path} cannot be parsed: ${marker.because}`, elsewhere);
  if (marker.value.service !== input.service) {
    const remedy = `if the service was renamed, correct its name in ${path}; otherwise ${elsewhere}`;
    return foreign(`${data} belongs to the service ${marker.value.service}`, remedy);
  }
  if (disk.major === undefined)
    return foreign(`${data} is damaged: it has no usable PG_VERSION`, 'restore a backup');
  return { kind: 'own', marker: marker.value };
};

/** A server reads only data of its own major version. */
export const versionRefusal = (
  input: Input,
  { major }: Disk,
  { binaries, others }: Observed,
): readonly Want[] => {
  const { version } = input.options;
  if (major === undefined) return [];
  const has = `${placesOf(input).data} holds data of PostgreSQL ${major}`;
  const upgrade = 'the agent does not upgrade data: use pg_upgrade, or pg_dump into a new service';
  if (version !== undefined && version !== major)
    return [
      refuse(`${has}, and the option version asks for ${version}`, `set version: ${major}; ${upgrade}`),
    ];
  if (version !== undefined || binaries !== undefined || others.length === 0) return [];
  return [
    refuse(`${has}, and this host has only ${listed(others)}`, `install PostgreSQL ${major}; ${upgrade}`),
  ];
};

/**
 * The data gets its name by one rename, with its marker in it. The lock is held by every child, so a second run waits for an
 * initdb that has outlived its agent. The agent writes the settings files afterwards.
 */
const initScript = `set -eu
folder=$1 new=$1/.hostkeel-new limits=$2
shift 2
marker=$(cat)
exec 9<"$folder"
flock 9
[ ! -e "$folder/data/${markerName}" ] || exit 0
rm -rf "$new"
"$@" --pgdata="$new" >/dev/null
cd "$new"
# A member starts as a standby, which needs at least the limits that its data has recorded. initdb records its own.
[ -z "$limits" ] || "\${1%/*}/postgres" --single -D . $limits template1 </dev/null >/dev/null || :
rm ${fileNames.settings} ${fileNames.hba} ${fileNames.ident}
printf '%s\\n' "$marker" >${markerName}
sync ${markerName} .
mv -T "$new" "$folder/data"
sync "$folder"
`;

export const initFile = (input: Input): FileWant => ({
  ...textFile(`${placesOf(input).settings}/initdb.sh`, initScript, 'it creates the data'),
  ...ownerOf('root', input.config),
});

/** Pure code has no random numbers, so this is a hash of facts. */
export const uniqueOf = ({ host, at }: Facts, purpose: string): Buffer =>
  createHash('sha256')
    .update(JSON.stringify([host.machineId, host.bootId, at, purpose]))
    .digest()
    .subarray(0, 16);

/** Only a folder that is blank gets another owner. */
export const folderWant = (input: Input): Want => {
  const { folder, own } = placesOf(input);
  return { kind: 'directory', path: folder, mode: 0o750, ...own, because: 'the server keeps its data there' };
};

export const createWants = (input: Input, facts: Facts, { bin }: Binaries): readonly Want[] => {
  const { service, options } = input;
  const { folder, data } = placesOf(input);
  const script = initFile(input);
  const marker: DataMarker = {
    v: 1,
    profile: 'postgresql',
    service,
    id: uniqueOf(facts, data).toString('hex'),
    ...creationOn(input, facts.host),
  };
  const limits = Object.entries(asked(input))
    .filter(([name, value]) => limitSettings.includes(name) && /^\d+$/.test(String(value)))
    .map(([name, value]) => `--${name}=${value}`);
  const initdb = [`${bin}/initdb`, `--username=${superuser}`, '--auth=reject', '--data-checksums'];
  const argv = ['/bin/sh', script.path, folder, limits.join(' '), ...initdb, '--encoding=UTF8'];
  return [
    script,
    serverCommand(input, 'initdb', {
      argv: [...argv, `--locale=${options.locale}`],
      input: [JSON.stringify(marker)],
      timeoutMs: 300_000,
      because: `${data} is created`,
    }),
    waitFor('local', 'the data is found', [data], 'the next pass checks the result'),
  ];
};

export const witnessFile = (input: Input): FileWant => {
  const { witness, data } = placesOf(input);
  const because = 'data that vanishes must not be replaced by an empty database';
  return lasting({ ...rootFile(witness, [`${data}\n`], because), ...ownerOf('root', input.config) });
};
