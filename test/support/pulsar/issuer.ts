/** The configuration and the secret that `agent token` needs. It asks no server. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestHost } from '../builders/host.ts';

export const prepareIssuer = async (host: TestHost, keys: object): Promise<void> => {
  await host.configure(`services:
  zookeeper: { profile: zookeeper }
  broker: { profile: broker, options: { tokens: { anonymous: refused } } }`);
  const secret = join(host.root, 'secret.json');
  writeFileSync(secret, JSON.stringify({ ...JSON.parse(readFileSync(secret, 'utf8')), ...keys }));
};
