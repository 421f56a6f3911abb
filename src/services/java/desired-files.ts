/** What only a Java service has: its properties, its memory and its command line. Pure. */
import type { FileWant } from '../../model/want.ts';
import { textFile } from '../common/desired-files.ts';
import { mib, type Settings } from '../common/options.ts';
import type { UnitPlaces } from '../common/places.ts';
import type { Distribution } from './places.ts';

/** A backslash begins an escape in this format. */
const escaped = (value: Settings[string]): string => String(value).replaceAll('\\', '\\\\');

/** Java properties. Of a key that is there twice the later value counts, at the place of the first. */
export const propertiesFile = (
  path: string,
  settings: readonly (readonly [string, Settings[string]])[],
  because: string,
): FileWant => {
  const lines = [...new Map(settings)].map(([key, value]) => `${key}=${escaped(value)}\n`);
  return textFile(path, lines.join(''), because);
};

/** Bytes. */
export interface Memory {
  readonly heap: number;
  readonly direct: number;
}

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
  return textFile(environmentPath, `JVM_FLAGS=${flags.join(' ')}\n`, "memory by the host's size");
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
