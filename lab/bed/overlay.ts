/** Stacked file systems: read-only layers below, one writable directory above. */
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { must } from './run.ts';
import { unmountEverywhere } from './volume.ts';

export interface Overlay {
  /** Uppermost first. */
  readonly lower: readonly string[];
  readonly upper: string;
  /** Scratch of the file system, beside `upper` on the same device. */
  readonly work: string;
  readonly merged: string;
}

/** Paths with a comma or colon would be read as options. */
const assertPlain = (paths: readonly string[]): void => {
  const odd = paths.find((path) => /[,:\\\s]/.test(path));
  if (odd !== undefined) {
    throw new Error(
      `${odd}: overlay paths may hold no comma, colon, backslash or space. Remedy: set HOSTKEEL_CACHE to a plain path.`,
    );
  }
};

export const overlayOptions = (overlay: Overlay): string =>
  `lowerdir=${overlay.lower.join(':')},upperdir=${overlay.upper},workdir=${overlay.work}`;

export const mountOverlay = async (overlay: Overlay): Promise<void> => {
  assertPlain([...overlay.lower, overlay.upper, overlay.work, overlay.merged]);
  for (const directory of [overlay.upper, overlay.work, overlay.merged])
    mkdirSync(directory, { recursive: true });
  // Without redirect_dir, a directory of a lower layer cannot be renamed as on a disk, and mv copies it file by file.
  const options = `${overlayOptions(overlay)},redirect_dir=on`;
  await must(['mount', '-t', 'overlay', 'hostkeel', '-o', options, overlay.merged]);
};

/** With all that is mounted in it. */
export const unmountOverlay = (overlay: Overlay): Promise<void> => unmountEverywhere(overlay.merged);

/** Mount points at or below a directory, the innermost first. */
export const mountsBelow = (directory: string): readonly string[] =>
  readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .map((line) => (line.split(' ')[4] ?? '').replaceAll('\\040', ' '))
    .filter((point) => point === directory || point.startsWith(`${directory}/`))
    .reverse();

/**
 * Runs a shell script in a chroot of `lower` whose changes land in `upper`. All mounts are in a mount namespace
 * of its own, so they end with it, even when it is killed.
 */
export const layerByScript = async (
  lower: readonly string[],
  directory: string,
  script: string,
): Promise<void> => {
  const build = `${directory}.build`;
  const overlay = { lower, upper: directory, work: join(build, 'work'), merged: join(build, 'merged') };
  assertPlain([...lower, directory]);
  for (const path of [overlay.work, overlay.merged]) mkdirSync(path, { recursive: true });
  const outside = [
    'set -e',
    `mount -t overlay hostkeel -o '${overlayOptions(overlay)},volatile' '${overlay.merged}'`,
    `mount -t proc proc '${overlay.merged}/proc'`,
    `mount -t tmpfs tmpfs '${overlay.merged}/run'`,
    `cd '${overlay.merged}'`,
    'exec chroot . /bin/sh -ec "$1"',
  ].join('\n');
  try {
    await must(
      ['unshare', '--mount', '--pid', '--fork', '--kill-child', 'sh', '-c', outside, 'sh', script],
      { timeoutMs: 900_000, env: { DEBIAN_FRONTEND: 'noninteractive', LC_ALL: 'C.UTF-8' } },
      `building ${directory}`,
    );
  } finally {
    rmSync(build, { recursive: true, force: true });
  }
};
