/** Files of a Java service as text: its settings, its memory and its unit. Pure. */
import type { FileWant } from '../../model/want.ts';
import { mib, type Settings } from './options.ts';
import { type Distribution, type UnitPlaces, unitPlaces } from './places.ts';
import { sandbox } from './sandbox.ts';

/** What a distribution brings lacks it. */
export const heading = '# Written by hostkeel; changes are undone.\n';

const file = (path: string, text: string, because: string): FileWant => ({
  kind: 'file',
  path,
  mode: 0o644,
  owner: 'root',
  group: 'root',
  content: [`${heading}${text}`],
  because,
});

/** A backslash begins an escape in this format. */
const escaped = (value: Settings[string]): string => String(value).replaceAll('\\', '\\\\');

/** Java properties. Of a key that is there twice the later value counts, at the place of the first. */
export const propertiesFile = (
  path: string,
  settings: readonly (readonly [string, Settings[string]])[],
  because: string,
): FileWant => {
  const lines = [...new Map(settings)].map(([key, value]) => `${key}=${escaped(value)}\n`);
  return file(path, lines.join(''), because);
};

/** Bytes. */
export interface Memory {
  readonly heap: number;
  readonly direct: number;
}

/** A share of the host's memory in whole MiB, within bounds. */
export const shareOf = (memoryBytes: number, part: number, least: number, most: number): number =>
  Math.floor(Math.min(Math.max(memoryBytes / part, least), most) / mib) * mib;

export const environmentFile = ({ environmentPath }: UnitPlaces, { heap, direct }: Memory): FileWant => {
  const inMib = (bytes: number): number => Math.floor(bytes / mib);
  const flags = [
    `-Xms${inMib(heap)}m`,
    `-Xmx${inMib(heap)}m`,
    `-XX:MaxDirectMemorySize=${inMib(direct)}m`,
    '-XX:+UseG1GC',
    '-XX:MaxGCPauseMillis=50',
    '-XX:+ExitOnOutOfMemoryError',
  ];
  return file(environmentPath, `JVM_FLAGS=${flags.join(' ')}\n`, "memory by the host's size");
};

/** Where the logging that Pulsar's distribution brings writes: to the unit's output, and so to the journal. */
export const pulsarLogging = (home: string, logDirectory: string, name: string): readonly string[] => [
  `-Dlog4j.configurationFile=${home}/conf/log4j2.yaml`,
  `-Dpulsar.log.dir=/var/log/${logDirectory}`,
  `-Dpulsar.log.file=${name}.log`,
  '-Dpulsar.log.appender=Console',
];

/** What ends after some seconds is not worth the second compiler. */
export const shortLived: readonly string[] = ['-Xmx128m', '-XX:TieredStopAtLevel=1'];

/** For a command that runs once: the file that the distribution's logging opens in any case holds nothing. */
export const onceLogging = (home: string): readonly string[] => [
  `-Dlog4j.configurationFile=${home}/conf/log4j2.yaml`,
  '-Dpulsar.log.dir=/dev',
  '-Dpulsar.log.file=null',
  '-Dpulsar.log.appender=Console',
];

const opened = [
  'java.base/java.io',
  'java.base/java.util.zip',
  'java.base/java.nio',
  'java.base/jdk.internal.misc',
  'java.base/jdk.internal.platform',
  'java.management/sun.management',
  'jdk.management/com.sun.management.internal',
];

/** Nodes of up to 10 MiB instead of 1: servers and clients of ZooKeeper each refuse what is larger. As Pulsar's scripts have it. */
export const largeNodes = '-Djute.maxbuffer=10485760';

/** For bookies and brokers: clients of ZooKeeper that reach for Java's own buffers. As Pulsar's scripts have them. */
export const clientProperties: readonly string[] = [
  '-Djava.net.preferIPv4Stack=true',
  largeNodes,
  '-Dzookeeper.clientTcpKeepAlive=true',
  '-Dio.netty.tryReflectionSetAccessible=true',
  '-Dlog4j2.is.webapp=false',
  ...opened.map((name) => `--add-opens=${name}=ALL-UNNAMED`),
];

export interface JavaCommand {
  readonly java: string;
  readonly distribution: Distribution;
  readonly properties: readonly string[];
  /** Its class, then what it is given. */
  readonly main: readonly string[];
}

/** Java itself, so that its process is the one that systemd sees and signals. */
export const commandOf = ({ java, distribution, properties, main }: JavaCommand): readonly string[] => [
  java,
  '$JVM_FLAGS',
  ...properties,
  '-cp',
  `${distribution.home}/conf:${distribution.libraries}/*`,
  ...main,
];

export interface UnitText {
  readonly description: string;
  /** The unit starts nothing without these files. */
  readonly guard?: { readonly paths: readonly string[]; readonly because: string };
  /** What it may write to. */
  readonly volumes: readonly string[];
  /** Where it runs. */
  readonly directory: string;
  readonly user: string;
  readonly command: readonly string[];
  /** Services that it still needs while it stops: when the host shuts down, they stop after it. */
  readonly needs?: readonly string[];
  /** Longer than the service takes to stop in good order, s. */
  readonly stopSeconds: number;
  /** It ends by itself when it is done; absent: it is to run for ever. */
  readonly ends?: true;
}

export const unitFile = (
  { unitPath, environmentPath, logDirectory }: UnitPlaces,
  { description, guard, volumes, directory, user, command, needs = [], stopSeconds, ends }: UnitText,
): FileWant => {
  const written = [...new Set(volumes)].join(' ');
  const conditions = (guard?.paths ?? []).map((path) => `ConditionPathExists=${path}\n`).join('');
  const guarded = guard === undefined ? '' : `# ${guard.because}\n${conditions}`;
  const mounts = written === '' ? '' : `RequiresMountsFor=${written}\n`;
  const writable = written === '' ? '' : `ReadWritePaths=${written}\n`;
  const text = `[Unit]
Description=${description}
After=${['network.target', ...needs.map((name) => unitPlaces(name).unitName)].join(' ')}
${guarded}${mounts}StartLimitIntervalSec=120
StartLimitBurst=10

[Service]
Type=exec
User=${user}
Group=${user}
WorkingDirectory=${directory}
EnvironmentFile=${environmentPath}
ExecStart=${command.join(' ')}
Restart=${ends === true ? 'no' : 'on-failure'}
RestartSec=2
SuccessExitStatus=143
TimeoutStopSec=${stopSeconds}
LimitNOFILE=65536
LogsDirectory=${logDirectory}
UMask=0027
NoNewPrivileges=true
CapabilityBoundingSet=
ProtectSystem=strict
${writable}ProtectHome=true
${sandbox}
[Install]
WantedBy=multi-user.target
`;
  return file(unitPath, text, 'the distribution brings no unit');
};
