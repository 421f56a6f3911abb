/** The package manager of the distribution. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Processes } from '../processes/port.ts';
import { aptPackages } from './apt.ts';
import { dnfPackages } from './dnf.ts';
import type { Packages } from './port.ts';
import { rememberInstalled } from './remembered.ts';

/** Debian can have dnf installed too, so dnf is chosen only where there is no dpkg database. */
export const systemPackages = (
  root: string,
  processes: Processes,
  scratch: readonly string[] = [],
): Packages => {
  const isDebian = existsSync(join(root, 'var/lib/dpkg/status')) || !existsSync(join(root, 'usr/bin/dnf'));
  return isDebian
    ? rememberInstalled(root, aptPackages(root, processes, scratch))
    : dnfPackages(root, processes, scratch);
};
