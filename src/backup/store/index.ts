/** Opens the store for a backup target: a directory or an S3 bucket. */

import { join } from 'node:path';
import type { BackupTarget } from '../../model/backup.ts';
import type { Credential } from '../../model/secret.ts';
import type { Environment } from '../../providers/aws/endpoint.ts';
import { directoryStore } from './directory.ts';
import { checkMounted } from './mounts.ts';
import type { Store } from './port.ts';

export interface StorePlace {
  /** Directory targets are resolved below this path. */
  readonly root: string;
  readonly region: string | undefined;
  readonly env: Environment;
  /** An access key for S3. Absent: the host's own credentials. */
  readonly login?: Credential | undefined;
}

export const openStore = async (target: BackupTarget, { root, ...place }: StorePlace): Promise<Store> => {
  if (target.kind === 'directory') {
    const path = join(root, target.path);
    await checkMounted(path);
    return directoryStore(path);
  }
  const { s3Store } = await import('./s3.ts');
  return s3Store({ target, ...place });
};
