/** What a Java service stands on: its user and directories, and what the image has to bring. Pure. */
import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import { withDoubts } from '../../model/secret.ts';
import type { DesiredStage, Want } from '../../model/want.ts';

/** Before anything is put into them. */
export const groundwork = (
  { user, home }: { readonly user: string; readonly home: string },
  directories: readonly string[],
): readonly Want[] => [
  { kind: 'user', name: user, home, because: 'the server runs as it' },
  ...[...new Set(directories)].map(
    (path): Want => ({
      kind: 'directory',
      path,
      mode: 0o750,
      owner: user,
      group: user,
      because: 'the server keeps its data there',
    }),
  ),
];

/** `missing`: paths of the distribution and of Java that are not there. */
export const prerequisitesOf = (
  missing: readonly string[],
  { secrets }: Pick<Facts, 'secrets'>,
): DesiredStage['prerequisites'] => {
  const bundle = lastKnown(secrets)?.value;
  const key: DesiredStage['prerequisites'] =
    bundle === undefined || bundle.credentials['peer'] !== undefined
      ? []
      : [
          {
            missing: `key "peer" in secret ${bundle.name}`,
            remedy: withDoubts('add it: agents sign what they tell each other with this key', bundle),
            exit: 'config',
          },
        ];
  const files = missing.map((path) => ({
    missing: path,
    remedy: 'put the distribution and Java into the image, or set the options home and java',
    exit: 'unavailable' as const,
  }));
  return [...key, ...files];
};
