/** The packages, accounts, directories and files of a described service. Pure. */

import { dirname } from 'node:path';
import { secretKeysIn, secretText } from '../../config/secret-text.ts';
import type { SecretBundle } from '../../model/secret.ts';
import type { DirectoryWant, FileWant, Want } from '../../model/want.ts';
import { packageWants } from '../common/packages.ts';
import { ownerOf } from '../common/places.ts';
import type { Observed } from './observed.ts';
import { foldersOf, type Input, pathOf } from './places.ts';

type Groups = Observed['groups'];

interface FilePermissions {
  readonly mode?: number | undefined;
  readonly owner?: string | undefined;
  readonly group?: string | undefined;
}

const declared = 'the configuration declares it';

const permissionsOf = (
  { config }: Input,
  groups: Groups,
  given: FilePermissions,
  preset: { mode: number; owner: string },
) => {
  const owner = given.owner ?? preset.owner;
  const group = given.group ?? (Object.hasOwn(groups, owner) ? groups[owner] : undefined);
  return { mode: given.mode ?? preset.mode, ...ownerOf(owner, config, group) };
};

/** A file with a secret belongs to the service's user alone. One whose secret is missing is left out. */
export const filesOf = (
  input: Input,
  secrets: SecretBundle | undefined,
  groups: Groups = {},
): readonly FileWant[] =>
  Object.entries(input.options.files).flatMap(([name, file]): readonly FileWant[] => {
    const content = secretText(file.content ?? '', secrets);
    if (content === undefined) return [];
    const isSecret = secretKeysIn(file.content ?? '').length > 0;
    const given: FilePermissions = 'mode' in file || 'owner' in file || 'group' in file ? file : {};
    const isPrivate = isSecret || ((given.mode ?? 0o644) & 0o004) === 0;
    const preset = isSecret ? (given.group === undefined ? 0o600 : 0o640) : 0o644;
    const owner = (isPrivate ? input.options.user : undefined) ?? 'root';
    const permissions = permissionsOf(input, groups, given, { mode: preset, owner });
    return [{ kind: 'file', path: pathOf(name, input), ...permissions, content, because: declared }];
  });

/** The folders of the files in the settings, outermost first. */
export const settingsFolders = (input: Input): readonly string[] => {
  const { settings } = foldersOf(input);
  const above = (path: string): readonly string[] =>
    path.startsWith(`${settings}/`) ? [...above(dirname(path)), dirname(path)] : [];
  const paths = Object.keys(input.options.files).map((name) => pathOf(name, input));
  return [...new Set([...(input.options.tasks.length > 0 ? [settings] : []), ...paths.flatMap(above)])];
};

const directoriesOf = (input: Input, groups: Groups): readonly Want[] => {
  const { user = 'root', directories } = input.options;
  const directory = (
    path: string,
    given: FilePermissions,
    mode: number,
    owner: string,
    because: string,
  ): DirectoryWant => ({
    kind: 'directory',
    path,
    ...permissionsOf(input, groups, given, { mode, owner }),
    because,
  });
  const all = [
    ...settingsFolders(input).map((path) => directory(path, {}, 0o755, 'root', 'it holds settings')),
    directory(foldersOf(input).data, {}, 0o750, user, 'the service keeps its data there'),
    ...directories.map((one) =>
      directory(
        one.path,
        'mode' in one || 'owner' in one || 'group' in one ? one : {},
        0o750,
        user,
        declared,
      ),
    ),
  ];
  // What the configuration says of a folder replaces its default.
  return [...new Map(all.map((want) => [want.path, want])).values()];
};

/** Without root's rights nothing can be installed and no user can be created. */
export const prerequisiteWants = (input: Input, groups: Groups): readonly Want[] => {
  const { packages, user } = input.options;
  const because = `${input.service} needs it`;
  const software: readonly Want[] = [
    ...packageWants(packages, because),
    ...(user === undefined
      ? []
      : [{ kind: 'user', name: user, home: foldersOf(input).data, because } as const]),
  ];
  return [
    ...(input.config.foreground?.account === undefined ? software : []),
    ...directoriesOf(input, groups),
  ];
};
