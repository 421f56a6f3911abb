/** Adapts to the packages of each vendor and distribution, so that only the agent controls their server. Pure. */

import { isAtLeast } from '../../../lib/version.ts';
import type { AgentConfig } from '../../../model/config.ts';
import type { HostFacts } from '../../../model/host.ts';
import type { PackageWant, Want } from '../../../model/want.ts';
import { directoryWant, rootFile } from '../../common/wants.ts';
import { keptFolder } from '../datadir/marker.ts';
import type { Dialect } from '../dialect/dialect.ts';
import type { Observed } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { hasOrchestrator, packagesOf } from '../options.ts';
import { command, refuse, waitFor } from './steps.ts';

/** The unit in every MySQL .rpm. Installations and upgrades enable it, and it reads none of the agent's settings. */
export const packageUnit = 'mysqld.service';

export const serverPackage = (dialect: Dialect, options: MysqlOptions): PackageWant => ({
  kind: 'package',
  anyOf: packagesOf(options).server ?? dialect.packages,
  ...(dialect.name === 'mysql' && packagesOf(options).server === undefined
    ? { source: "Percona's has percona-server-server: percona-release setup pdps-8.0" }
    : {}),
  because: 'it provides the server',
});

/** Keeps Oracle's or Percona's .deb from creating a database, as it does in an empty directory. Servers skip this name. */
export const beforePackage = ({ dialect, installed }: Observed, datadir: string): readonly Want[] =>
  dialect === 'mysql' && !installed
    ? [
        directoryWant(
          `${datadir}/${keptFolder}`,
          0o700,
          'root',
          'the package creates no database in a directory that is not empty',
        ),
      ]
    : [];

/** Masks the package's unit, if any. It is disabled first: while enabled, it may have the agent's unit name as an alias. */
export const maskWants = (stage: string, { otherUnit }: Observed): readonly Want[] => {
  if (otherUnit === undefined) return [];
  const because = `${packageUnit} of the package would start the server writable`;
  return [
    ...['disable', 'mask'].map((verb) =>
      command(stage, `${verb}-${packageUnit}`, ['/usr/bin/systemctl', verb, '--quiet', packageUnit], because),
    ),
    waitFor('local', `${packageUnit} is masked`, [packageUnit], because),
  ];
};

const rhelLike = new Set(['almalinux', 'amzn', 'centos', 'fedora', 'ol', 'rhel', 'rocky']);

const file = (path: string, content: string, because: string): readonly Want[] => [
  directoryWant(path.slice(0, path.lastIndexOf('/')), 0o755, 'root', because),
  { ...rootFile(path, [`# Written by hostkeel.\n${content}`], because), lasting: true },
];

/** Files for RHEL-like systems. They need no restart: the unit makes the server read the agent's settings everywhere. */
export const distributionWants = (
  { distribution }: HostFacts,
  dialect: Dialect,
  { socket }: MysqlOptions,
): readonly Want[] => {
  if (!rhelLike.has(distribution.id)) return [];
  const runtime = /^\/run\/([\w.@-]+)\/[^/]+$/.exec(socket)?.[1];
  return [
    ...file(
      '/etc/my.cnf.d/zz-hostkeel.cnf',
      `[client]\nsocket = ${socket}\n!include ${dialect.configPath}\n`,
      'programs of this distribution look for settings there',
    ),
    // /run/mariadb belongs to the package; as a RuntimeDirectory it would be removed at each stop.
    ...(dialect.name === 'mariadb' && runtime !== undefined && runtime !== 'mariadb'
      ? file(
          `/etc/systemd/system/${dialect.unit}.d/hostkeel-socket.conf`,
          `[Service]\nRuntimeDirectory=${runtime}\n`,
          'the package makes no directory for this socket',
        )
      : []),
  ];
};

/** Refuses MariaDB 12 and later beside Orchestrator. Empty while the server's version is unknown. */
export const versionWants = (config: AgentConfig, { dialect, server }: Observed): readonly Want[] => {
  if (dialect !== 'mariadb' || server.kind === 'unknown' || !isAtLeast(server.value.version, 12)) return [];
  if (!hasOrchestrator(config)) return [];
  return [
    refuse(
      `Orchestrator cannot read ${server.value.version}, whose read_only is a text: no failover would happen`,
      'give this host MariaDB 10.11 or 11, and an empty data directory',
    ),
  ];
};
