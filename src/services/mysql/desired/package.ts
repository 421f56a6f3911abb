/** What the packages of one maker or distribution need, so that their server is the agent's alone. Pure. */
import type { HostFacts } from '../../../model/host.ts';
import type { PackageWant, Want } from '../../../model/want.ts';
import type { Dialect } from '../dialect/dialect.ts';
import { keptFolder } from '../marker.ts';
import type { Observed } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { command, waitFor } from './steps.ts';

/** Of every .rpm of MySQL. Installations and upgrades enable it, and it reads none of the agent's settings. */
export const packageUnit = 'mysqld.service';

export const serverPackage = (dialect: Dialect, { packages }: MysqlOptions): PackageWant => ({
  kind: 'package',
  anyOf: packages ?? dialect.packages,
  ...(dialect.name === 'mysql' && packages === undefined
    ? { source: "Percona's has percona-server-server: percona-release setup pdps-8.0" }
    : {}),
  because: 'the server comes with it',
});

/** The .deb of Oracle and that of Percona make a database in an empty directory. Every server passes over this name. */
export const beforePackage = ({ dialect, installed }: Observed, datadir: string): readonly Want[] =>
  dialect === 'mysql' && !installed
    ? [
        {
          kind: 'directory',
          path: `${datadir}/${keptFolder}`,
          mode: 0o700,
          owner: 'root',
          group: 'root',
          because: 'the package makes no database of its own where something stands',
        },
      ]
    : [];

/** Empty where there is no such unit. Disabled first: enabled, it may have the name of the agent's unit as a second one. */
export const maskWants = (stage: string, { otherUnit }: Observed): readonly Want[] => {
  if (otherUnit === undefined) return [];
  const because = `${packageUnit} of the package would start the server open`;
  return [
    ...['disable', 'mask'].map((verb) =>
      command(stage, `${verb}-${packageUnit}`, ['/usr/bin/systemctl', verb, '--quiet', packageUnit], because),
    ),
    waitFor('local', `${packageUnit} is masked`, [packageUnit], because),
  ];
};

const rhelLike = new Set(['almalinux', 'amzn', 'centos', 'fedora', 'ol', 'rhel', 'rocky']);

const file = (path: string, content: string, because: string): readonly Want[] => {
  const own = { owner: 'root', group: 'root', because };
  return [
    { kind: 'directory', path: path.slice(0, path.lastIndexOf('/')), mode: 0o755, ...own },
    {
      kind: 'file',
      path,
      mode: 0o644,
      content: [`# Written by hostkeel.\n${content}`],
      lasting: true,
      ...own,
    },
  ];
};

/** No part of what a server has loaded: its unit makes it read the agent's settings on every distribution. */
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
    // /run/mariadb is the package's own, and would go with each stop.
    ...(dialect.name === 'mariadb' && runtime !== undefined && runtime !== 'mariadb'
      ? file(
          `/etc/systemd/system/${dialect.unit}.d/hostkeel-socket.conf`,
          `[Service]\nRuntimeDirectory=${runtime}\n`,
          'the package makes no directory for this socket',
        )
      : []),
  ];
};
