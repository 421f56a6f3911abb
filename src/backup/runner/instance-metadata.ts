/** Keeps a private server that needs the network from the instance metadata, if the host's own server is kept from it. */
import { readFile } from 'node:fs/promises';
import { denyMetadata, metadataDropIn } from '../../model/instance-metadata.ts';
import { isAccessible } from './tool.ts';

export const mysqlUnit = 'mysql.service';

/** A command prefix for root. In a scope the program stays the caller's child, and still dies with it. */
export const metadataLike = async (unit: string): Promise<readonly string[]> => {
  const rule = await readFile(metadataDropIn(unit), 'utf8').catch(() => '');
  return rule.includes(denyMetadata) && (await isAccessible('/run/systemd/system'))
    ? [
        'systemd-run',
        '--scope',
        '--collect',
        '--quiet',
        '--description=hostkeel: a private server',
        `--property=${denyMetadata}`,
        '--',
      ]
    : [];
};
