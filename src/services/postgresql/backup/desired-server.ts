/** pgBackRest's TLS server, through which a replica starts and ends its backup on the primary. Pure. */

import { sha256 } from '../../../lib/sha256.ts';
import { denyMetadata } from '../../../model/instance-metadata.ts';
import { superuserSessionOn } from '../../../model/postgresql-session.ts';
import { backupServerOf } from '../../../model/repository.ts';
import type { FileWant, UnitWant, Want } from '../../../model/want.ts';
import type { TlsMaterial, TlsSource } from '../../../tls/sources.ts';
import { textFile } from '../../common/desired-files.ts';
import { runningUnit } from '../../common/desired-stage.ts';
import { unitPathOf } from '../../common/desired-timer.ts';
import { fingerprintOf } from '../../common/fingerprint.ts';
import { absent, lasting } from '../../common/wants.ts';
import { type Backed, configPathOf, repositoryOf } from './options.ts';

type Named = Pick<Backed, 'service' | 'config'>;

const placesOf = ({ service, config }: Named) => backupServerOf(service, configPathOf(service, config));

/** Whoever is admitted is the superuser. Other services and clusters may have the same authority, but not this name. */
const commonNameOf = ({ config }: Named): string => `pgbackrest.${sha256(config.cluster.name).slice(0, 16)}`;

/** Never the operator's authority, which may give that name to anybody. */
export const certificateSourceOf = (named: Named): TlsSource => ({
  certificates: 'own',
  secretKey: 'tls',
  server: { service: commonNameOf(named), names: [], roleless: true, dnsOnly: true },
});

export const serverArgv = (backed: Backed): readonly string[] => {
  const { port, authority, certificate, keepAlive } = placesOf(backed);
  return [
    ...['pgbackrest', 'server', '--no-config', '--log-level-file=off', ...keepAlive],
    '--tls-server-address=0.0.0.0',
    `--tls-server-port=${port}`,
    `--tls-server-ca-file=${authority}`,
    `--tls-server-cert-file=${certificate}`,
    `--tls-server-key-file=${certificate}`,
    `--tls-server-auth=${commonNameOf(backed)}=${repositoryOf(backed).stanza}`,
  ];
};

const unitText = (backed: Backed, major: number | undefined): string => `[Unit]
Description=pgBackRest's server for ${backed.service}
StartLimitIntervalSec=0

[Service]
Type=exec
User=${backed.server.user}
Environment="PGOPTIONS=${superuserSessionOn(major).replaceAll('\\', '\\\\')}"
ExecStart=${serverArgv(backed).join(' ')}
ExecReload=/bin/sh -c "kill -s HUP \${MAINPID}"
Restart=always
RestartSec=5
TimeoutStopSec=5
# It forks for each connection, before it knows the caller.
TasksMax=64
CPUWeight=20
Nice=10
OOMScoreAdjust=500
NoNewPrivileges=yes
ProtectSystem=strict
ReadWritePaths=${backed.server.socketDirectory}
${denyMetadata}
`;

const unitOf = (named: Named, files: readonly FileWant[], because: string): UnitWant => ({
  ...runningUnit(
    placesOf(named).unit,
    files,
    { restart: 'free', restartBecause: 'only backups use it' },
    because,
  ),
  noWayBack: true,
});

/** It runs on every member, so a change of roles has nothing to do with it. */
export const serverWants = (
  backed: Backed,
  tls: TlsMaterial | undefined,
  major?: number,
): readonly Want[] => {
  const [own] = tls?.certificates ?? [];
  if (tls === undefined || own === undefined) return [];
  const { unit, authority, certificate } = placesOf(backed);
  const { user } = backed.server;
  const because = 'a replica makes the backups';
  const file = (path: string, text = ''): FileWant => lasting(textFile(path, text, because));
  const definition = file(unitPathOf(unit), unitText(backed, major));
  const keys = [
    { ...file(authority), content: tls.authorities.map(({ pem }) => pem) },
    { ...file(certificate), content: [own.key, own.chain], mode: 0o600, owner: user, group: user },
  ];
  const files = [definition, ...keys];
  const reads = files.map(({ path }) => path);
  return [
    ...files,
    { ...unitOf(backed, [definition], because), hot: fingerprintOf(keys), reload: 'signal', reads },
  ];
};

/** The unit's file is last, since it marks a removal as unfinished. */
export const serverLeaves = (named: Named) => {
  const { unit, authority, certificate } = placesOf(named);
  return { units: [unit], files: [certificate, authority, unitPathOf(unit)] };
};

export const serverRemoval = (named: Named): readonly Want[] => {
  const because = 'only a cluster with backups needs it';
  return [
    { ...unitOf(named, [], because), running: false },
    ...serverLeaves(named).files.map((path) => absent(path, because)),
  ];
};
