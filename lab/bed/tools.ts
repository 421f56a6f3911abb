/** The few Debian packages that the bed itself stands on, installed when they are missing. */
import { ensurePackages } from '../apt.ts';

/** Rejects with the remedy when this machine cannot carry a bed at all. */
export const ensureBedTools = async (): Promise<void> => {
  if (process.getuid?.() !== 0)
    throw new Error('the bed boots real hosts and needs root. Remedy: run this as root.');
  await ensurePackages([
    'mmdebstrap',
    'systemd-container',
    'iproute2',
    'nftables',
    'apt-utils',
    'e2fsprogs',
    'procps',
  ]);
};
