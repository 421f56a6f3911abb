/** The wants that run an exporter, and those that remove it. They never wait for it: whether it works is left to its check. Pure. */
import { lastKnown } from '../../../model/reading.ts';
import type { Want } from '../../../model/want.ts';
import { textFile } from '../desired-files.ts';
import { runningUnit } from '../desired-stage.ts';
import { commandOf, limitLines } from '../desired-unit.ts';
import { mib } from '../options.ts';
import { sandbox } from '../sandbox.ts';
import { absent, lasting, refuse, rootFile } from '../wants.ts';
import { type Exporter, exporterPlacesOf, exporterUser, launchOf, type Release } from './exporter.ts';
import type { ExporterSeen, ServerSeen } from './observe.ts';

const rule = { restart: 'free', restartBecause: 'no client of the database depends on it' } as const;

const off = (unit: string, because: string): Want => ({
  ...runningUnit(unit, [], rule, because),
  running: false,
  ifPresent: true,
});

/** Its path /probe connects to any address that a caller names, so the unit reaches none but this host's own. */
const unitText = ({ kind, service }: Exporter, { version }: Release, launch: ReturnType<typeof launchOf>) =>
  `[Unit]
Description=${[kind.name, version ?? []].flat().join(' ')} of ${service}
StartLimitIntervalSec=0

[Service]
User=${exporterUser}
Environment="DATA_SOURCE_NAME=${launch.dataSource}"
ExecStart=${commandOf(launch.argv)}
SyslogIdentifier=${kind.name}
Restart=always
RestartSec=10
TimeoutStopSec=2
LogRateLimitIntervalSec=60
LogRateLimitBurst=20
CPUWeight=50
Nice=5
OOMScoreAdjust=500
${limitLines({ memory: 256 * mib }).join('\n')}
IPAddressDeny=any
IPAddressAllow=localhost
NoNewPrivileges=true
CapabilityBoundingSet=
ProtectSystem=strict
ProtectHome=true
${sandbox}`;

const runningWants = (exporter: Exporter, release: Release, server: ServerSeen, seen: ExporterSeen) => {
  const { unitName, unitPath, configPath, targetPath, address } = exporter;
  const launch = launchOf(exporter, release, server.version);
  const files = [
    textFile(unitPath, unitText(exporter, release, launch), 'it defines how the exporter runs'),
    ...(launch.config ? [textFile(configPath, launch.config, 'the exporter logs in as it says')] : []),
  ].map(lasting);
  const target = rootFile(targetPath, [`[{ "targets": ["${address}"] }]\n`], 'the collector scrapes it');
  // Between systemd's attempts the stage would wait, and then fail. The next attempt reads the new files.
  const isSettled = ['active', 'inactive', 'failed'].includes(lastKnown(seen.unit)?.value.active ?? '');
  const unit: Want = { ...runningUnit(unitName, files, rule, 'the exporter'), noWayBack: true };
  return [...files, lasting(target), ...(isSettled ? [unit] : [])];
};

const softwareWants = ({ kind, service, program, isPackaged }: Exporter, seen: ExporterSeen): Want[] => {
  const option = `services.${service}.options.exporter.program`;
  if (isPackaged)
    return [
      {
        kind: 'package',
        anyOf: [kind.package],
        source: `Debian and Ubuntu have it; elsewhere, install ${kind.name} and name it in ${option}`,
        because: 'the option exporter is set',
      },
      off(`${kind.package}.service`, "the package's own unit would listen on all addresses"),
    ];
  return seen.release.kind === 'known' && seen.release.value === undefined
    ? [refuse(`${program} does not exist`, `install ${kind.name} there, or correct ${option}`)]
    : [];
};

/** The exporter starts once the server has its account, so that it fills no log with failed logins. */
export const exporterWants = (
  exporter: Exporter,
  server: ServerSeen,
  seen: ExporterSeen,
): readonly Want[] => {
  const release = lastKnown(seen.release)?.value;
  return [
    ...softwareWants(exporter, seen),
    { kind: 'user', name: exporterUser, home: '/nonexistent', because: 'the exporter runs as this user' },
    ...(release && server.hasAccount ? runningWants(exporter, release, server, seen) : []),
  ];
};

/** The unit's file goes last, for it shows that there was an exporter. */
export const removalWants = (service: string): readonly Want[] => {
  const { unitName, unitPath, configPath, targetPath } = exporterPlacesOf(service);
  const because = 'the option exporter is off';
  return [
    absent(targetPath, because),
    off(unitName, because),
    absent(configPath, because),
    absent(unitPath, because),
  ];
};
