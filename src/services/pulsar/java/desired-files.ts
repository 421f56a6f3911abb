/** Renders what every Java service needs: a properties file, memory settings and a command line. Pure. */
import type { FileWant } from '../../../model/want.ts';
import { textFile } from '../../common/desired-files.ts';
import { mib, type Settings } from '../../common/options.ts';
import type { UnitPlaces } from '../../common/places.ts';
import type { Distribution } from './places.ts';

/** A backslash begins an escape in this format. A line end in a value would begin another setting. */
const escaped = (value: Settings[string]): string =>
  String(value).replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('\r', '\\r');

/** A Java properties file. A repeated key gets its last value, at the position of its first occurrence. */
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

/** Sends the log of Pulsar's distribution to the unit's output, and so to the journal. */
export const pulsarLogging = (home: string, logDirectory: string, name: string): readonly string[] => [
  `-Dlog4j.configurationFile=${home}/conf/log4j2.yaml`,
  `-Dpulsar.log.dir=/var/log/${logDirectory}`,
  `-Dpulsar.log.file=${name}.log`,
  '-Dpulsar.log.appender=Console',
];

/** Flags for a command that ends within seconds, for which the second JIT compiler does not pay off. */
export const shortLived: readonly string[] = ['-Xmx128m', '-XX:TieredStopAtLevel=1'];

/** Logging for a one-off command. The distribution always opens a log file, so that file is /dev/null. */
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

/** Allows znodes of 10 MiB instead of 1, as Pulsar's scripts do. ZooKeeper's servers and clients each enforce the limit. */
export const largeNodes = '-Djute.maxbuffer=10485760';

/** Flags for bookies and brokers, as in Pulsar's scripts. Both are ZooKeeper clients, and access Java's internal buffers. */
export const clientProperties: readonly string[] = [
  '-Djava.net.preferIPv4Stack=true',
  largeNodes,
  '-Dzookeeper.clientTcpKeepAlive=true',
  '-Dio.netty.tryReflectionSetAccessible=true',
  '-Dlog4j2.is.webapp=false',
  ...opened.map((name) => `--add-opens=${name}=ALL-UNNAMED`),
];

/**
 * As in Pulsar's scripts. `ExitOnOutOfMemoryError` misses direct memory, without which a broker or proxy stays up and serves
 * no client.
 */
export const exitOnDirectOom = '-Dpulsar.allocator.exit_on_oom=true';

export interface JavaCommand {
  readonly java: string;
  readonly distribution: Distribution;
  readonly properties: readonly string[];
  /** The main class, then its arguments. */
  readonly main: readonly string[];
}

/** Runs a class of the distribution: `main` has it, and then its arguments. */
export const toolOf = (
  java: string,
  { home, libraries }: Distribution,
  flags: readonly string[],
  main: readonly string[],
): readonly string[] => [java, ...flags, '-cp', `${home}/conf:${libraries}/*`, ...main];

/** Runs Java directly, so that systemd tracks and signals the JVM itself. */
export const commandOf = ({ java, distribution, properties, main }: JavaCommand): readonly string[] =>
  toolOf(java, distribution, ['$JVM_FLAGS', ...properties], main);
