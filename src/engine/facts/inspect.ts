/**
 * Reads the current state of everything that is wanted. Takes one call to systemd, and one or two to the package manager.
 */
import type { Files } from '../../host/files/port.ts';
import type { Packages } from '../../host/packages/port.ts';
import type { Units } from '../../host/units/port.ts';
import type { Users } from '../../host/users/port.ts';
import type { CallContext } from '../../model/call.ts';
import type { Current } from '../../model/current.ts';
import { UntrustedLink } from '../../model/errors.ts';
import type { FileState } from '../../model/files.ts';
import { archiveMarker } from '../../model/image.ts';
import { hasSecret } from '../../model/secret.ts';
import type { DesiredStage, FileWant, Want } from '../../model/want.ts';

export interface InspectPorts {
  readonly files: Files;
  readonly units: Units;
  readonly packages: Packages;
  readonly users: Users;
  /** False when the root directory is not `/`. */
  readonly online: boolean;
}

type WantOf<K extends Want['kind']> = Extract<Want, { readonly kind: K }>;

const pick = <K extends Want['kind']>(wants: readonly Want[], kind: K): readonly WantOf<K>[] =>
  wants.filter((want): want is WantOf<K> => want.kind === kind);

const unique = (names: readonly string[]): readonly string[] => [...new Set(names)];

/** Inspects the wanted paths. A file's text is read only if a diff of it may be shown, or if it is an archive's marker. */
const readFiles = async (wants: readonly Want[], files: Files): Promise<ReadonlyMap<string, FileState>> => {
  const markers = pick(wants, 'archive').map(({ path }) => archiveMarker(path));
  const shown = new Set([
    ...pick(wants, 'file').flatMap((want) => (hasSecret(want.content) ? [] : [want.path])),
    ...markers,
  ]);
  const paths = unique([
    ...markers,
    ...pick(wants, 'file').map((want) => want.path),
    ...pick(wants, 'directory').map((want) => want.path),
    ...pick(wants, 'user').flatMap(({ owns = [] }) => owns.map((data) => `${data.directory}/${data.sample}`)),
    ...pick(wants, 'absent').map((want) => want.path),
    ...pick(wants, 'unit').flatMap((want) => want.reads),
  ]);
  const read = async (path: string) => {
    const state = await files.inspect(path, { text: shown.has(path) }).catch((error: unknown): FileState => {
      // One service's user must not stop the plan of all. The step that writes there fails, and names the link.
      if (error instanceof UntrustedLink) return { path, type: 'absent' };
      throw error;
    });
    return [path, state] as const;
  };
  return new Map(await Promise.all(paths.map(read)));
};

const readUnits = async (
  wants: readonly Want[],
  units: Units,
  ctx: CallContext,
): Promise<Current['units']> => {
  const names = unique(pick(wants, 'unit').map((want) => want.name));
  const states = names.length === 0 ? [] : await units.states(names, ctx);
  return new Map(states.map((state) => [state.name, state]));
};

/** Queries the repositories only if a package is missing, so a converged host pays nothing for it. */
const readPackages = async (
  wants: readonly Want[],
  packages: Packages,
  ctx: CallContext,
): Promise<Pick<Current, 'installed' | 'available'>> => {
  const groups = pick(wants, 'package').map((want) => want.anyOf);
  const names = unique(groups.flat());
  if (names.length === 0) return { installed: new Map(), available: new Set() };
  const installed = await packages.installed(names, ctx);
  const missing = groups.filter((group) => !group.some((name) => installed.has(name))).flat();
  const available = missing.length === 0 ? [] : await packages.available(unique(missing), ctx);
  return { installed, available: new Set(available) };
};

const fingerprints = (wants: readonly FileWant[], files: Files): Current['wanted'] =>
  new Map(wants.map((want) => [want.path, files.fingerprint(want.content)]));

/** Only reads. Throws an OperatorError if anything cannot be read, because a plan from partial readings would be wrong. */
export const inspect = async (
  desired: readonly DesiredStage[],
  ports: InspectPorts,
  ctx: CallContext,
): Promise<Current> => {
  const wants = desired.flatMap((stage) => (stage.shouldRun.run ? stage.wants : []));
  const names = unique(pick(wants, 'user').map((want) => want.name));
  const [files, units, packages, users] = await Promise.all([
    readFiles(wants, ports.files),
    readUnits(wants, ports.units, ctx),
    readPackages(wants, ports.packages, ctx),
    names.length === 0 ? new Set<string>() : ports.users.exists(names),
  ]);
  const wanted = fingerprints(pick(wants, 'file'), ports.files);
  return { online: ports.online, files, wanted, units, ...packages, users };
};
