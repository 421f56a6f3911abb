/** Gives a test file a network of its own, so that its rules and its sockets touch nothing else. */
import { dlopen } from 'node:ffi';
import { ensurePackages } from '../../../lab/apt.ts';
import { must } from '../../../lab/bed/run.ts';

const CLONE_NEWNET = 0x4000_0000;

/** It moves the main thread, which opens all sockets and starts all programs. Packages cannot be fetched afterwards. */
export const enterOwnNetwork = async (): Promise<void> => {
  await ensurePackages(['nftables', 'iproute2']);
  const { functions } = dlopen('libc.so.6', { unshare: { arguments: ['i32'], return: 'i32' } } as const);
  if (functions.unshare(CLONE_NEWNET) !== 0) throw new Error('no network namespace: run the test as root');
  await must(['ip', 'link', 'set', 'lo', 'up']);
};
