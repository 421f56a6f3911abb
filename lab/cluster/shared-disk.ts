/** A disk for backups that all hosts of a cluster have, as by NFS. */
import { chmodSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Aws } from '../aws/index.ts';
import type { Host } from '../bed/index.ts';
import { must, run } from '../bed/run.ts';
import { environmentOf } from './cluster.ts';

/** The units that read and write backups find AWS where the agent does. */
const units = [
  'hostkeel-backup',
  'hostkeel-upgrade',
  'hostkeel-logs',
  'hostkeel-proof',
  'hostkeel-take-mysql',
];

export const sharedDisk = (target: string) => {
  const disk = mkdtempSync(join(tmpdir(), 'hostkeel-shared-'));
  // PostgreSQL's account has to enter it.
  chmodSync(disk, 0o755);
  const places: string[] = [];
  const unmount = async (): Promise<void> => {
    for (const place of places.splice(0)) await run(['umount', '--lazy', place]);
  };
  return {
    /** The host is off. */
    mountOn: async (host: Host, aws: Aws): Promise<void> => {
      const place = join(host.root, target);
      mkdirSync(place, { recursive: true });
      await must(['mount', '--bind', disk, place]);
      places.push(place);
      for (const unit of units)
        await host.writeFile(
          `/etc/systemd/system/${unit}.service.d/aws.conf`,
          `[Service]\n${environmentOf(aws)}\n`,
        );
    },
    unmount,
    remove: async (): Promise<void> => {
      await unmount();
      rmSync(disk, { recursive: true });
    },
  };
};
