/** Builds the real adapters to this machine, once per process. This is the only place that names them all. */

import { readFileSync } from 'node:fs';
import { systemClock } from '../../host/clock/system.ts';
import { diskFiles } from '../../host/files/disk.ts';
import { createHttp } from '../../host/http/node.ts';
import type { Downloads } from '../../host/http/port.ts';
import { linuxMachine } from '../../host/machine/linux.ts';
import { systemPackages } from '../../host/packages/index.ts';
import { systemProcesses } from '../../host/processes/system.ts';
import { mysql2Sql } from '../../host/sql/mysql2.ts';
import { withPostgres } from '../../host/sql/postgres.ts';
import { tcpLines } from '../../host/tcp/tcp.ts';
import { systemdBus } from '../../host/units/bus.ts';
import { offlineUnits } from '../../host/units/offline.ts';
import { shareQueries } from '../../host/units/shared-queries.ts';
import { systemdUnits } from '../../host/units/systemd.ts';
import { localUsers } from '../../host/users/local.ts';
import { linuxUnmountedVolumes } from '../../host/volumes/unmounted.ts';
import type { Paths } from '../../model/config.ts';
import { stateDirectory } from '../../model/places.ts';
import { createAws } from '../../providers/aws/client.ts';

export const createAdapters = (paths: Paths, env: { readonly [name: string]: string | undefined }) => {
  const clock = systemClock();
  const processes = systemProcesses();
  const { units, seen, forget } = shareQueries(
    paths.root === '/' ? systemdUnits(processes, clock, systemdBus()) : offlineUnits(paths.root, processes),
    clock,
  );
  const aws = createAws(env);
  return {
    clock,
    processes,
    files: diskFiles({ root: paths.root, state: stateDirectory }),
    units,
    /** `units` with shared readings, because a pass makes many of them. */
    seenUnits: seen,
    forgetUnits: forget,
    packages: systemPackages(paths.root, processes),
    users: localUsers(paths.root, processes),
    machine: linuxMachine(paths.root),
    sql: withPostgres(mysql2Sql(clock)),
    http: createHttp(),
    // Only images need it.
    download: (async (wanted, ctx) =>
      (await import('../../host/http/download.ts')).downloads(wanted, ctx)) satisfies Downloads,
    lines: tcpLines(),
    ...(paths.root === '/' && { unmountedVolumes: linuxUnmountedVolumes() }),
    aws,
    dns: async () => (await import('../../providers/dns/route53.ts')).route53(aws),
    machineId: (): string => {
      try {
        return readFileSync('/etc/machine-id', 'utf8').trim();
      } catch {
        return '';
      }
    },
  };
};

export type Adapters = ReturnType<typeof createAdapters>;
