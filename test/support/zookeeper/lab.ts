/** Ensembles of Debian's ZooKeeper on loopback addresses. */

import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ensurePackages } from '../../../lab/apt.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { type Lab, type LabPlace, makeLab } from '../pulsar/lab.ts';

/** Debian's ZooKeeper 3.8: jars only, no unit. */
export const installZookeeper = (): Promise<void> =>
  ensurePackages(['libzookeeper-java', 'default-jre-headless']);

export const clientPort = 32_181;

/** A distribution of ZooKeeper's own. */
const layOut = (home: string): void => {
  mkdirSync(join(home, 'conf'), { recursive: true });
  mkdirSync(join(home, 'lib'), { recursive: true });
  for (const jar of ['zookeeper.jar', 'slf4j-simple.jar'])
    symlinkSync(join('/usr/share/java', jar), join(home, 'lib', jar));
};

/** What a server in a lab is told besides its distribution. */
export const serverOptions = ({ address, dir }: LabPlace): JsonObject => ({
  home: join(dir, 'home'),
  data: join(dir, 'data'),
  bind: address,
  client_port: clientPort,
  follower_port: 31_788,
  election_port: 31_888,
  admin_port: 20_000 + Number(address.split('.')[2]) * 20 + Number(address.split('.')[3]),
  heap: '64MiB',
  write_probe: true,
});

/** `apart`: the transaction log has a directory of its own. */
export const startLab = (apart = false): Lab =>
  makeLab((place) => {
    layOut(join(place.dir, 'home'));
    const log = apart ? { log: join(place.dir, 'log') } : {};
    return { zookeeper: { ...serverOptions(place), layout: 'apache', ...log } };
  });
