/** Installs packages without starting their services, for building an image. */
import type { CallContext } from '../../model/call.ts';
import type { Files } from '../files/port.ts';
import type { Packages } from './port.ts';

/** Debian packages run this script before they start or stop a service. Exit code 101 forbids it. */
const policy = {
  path: '/usr/sbin/policy-rc.d',
  mode: 0o755,
  owner: 'root',
  group: 'root',
  content: ['#!/bin/sh\nexit 101\n'],
};

/** The package lists are refreshed only once, so that an image is built from one state of the repositories. */
export const unstarted = (packages: Packages, files: Files): Packages => {
  let lists: Promise<void> | undefined;
  const refresh = (ctx: CallContext): Promise<void> => {
    lists ??= packages.refresh(ctx);
    return lists;
  };
  const install: Packages['install'] = async (names, ctx) => {
    await files.write(policy);
    try {
      await packages.install(names, ctx);
    } finally {
      await files.remove(policy.path);
    }
  };
  return { ...packages, refresh, install };
};
