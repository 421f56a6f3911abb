/** What may be said about every Java service, and what speaks against it. */
import * as z from 'zod';
import { duration, size } from '../../config/values.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { ProfileInput } from '../profile.ts';

export const mib: number = 1024 ** 2;

export const absolute = z
  .string()
  .regex(/^\/(?:[\w.@-]+\/)*[\w.@-]+$/, 'an absolute path of letters, digits, and . _ @ -');
export const port = (preset: number) => z.int().min(1).max(65_535).default(preset);
export const java = (least: number) => absolute.default('/usr/bin/java').describe(`Java ${least} or later`);
export const user = z
  .string()
  .regex(/^[a-z_][\w-]*$/, 'the name of a user')
  .optional();
/** Of a service whose process may be restarted for nothing but its silence. */
export const restartHung = duration(10_000)
  .optional()
  .describe('restart a process that has answered nobody for so long, one host at a time; absent: never');
export const settings = z
  .record(
    z.string().regex(/^[A-Za-z0-9][\w.-]*$/, 'the name of a setting'),
    z.union([z.string(), z.number(), z.boolean()]),
  )
  .default({});

/** `least`: MiB below which the service does not start. */
export const memory = (least: number, preset: string) =>
  size(least * mib)
    .optional()
    .describe(`${preset} when absent`);

/** Of a service that is in Pulsar's distribution and has one of its own. */
export const distribution = (name: 'ZooKeeper' | 'BookKeeper', leastJava: number) => {
  const own = name.toLowerCase();
  return {
    layout: z
      .enum(['pulsar', 'apache'])
      .default('pulsar')
      .describe(`whose distribution it is: Pulsar's, or ${name}'s own`),
    home: absolute.optional().describe(`where it is unpacked; /opt/pulsar or /opt/${own} when absent`),
    java: java(leastJava),
    user: user.describe(`whom it runs as; pulsar or ${own} when absent`),
  };
};

export type Settings = z.output<typeof settings>;

/** Why the agent keeps a setting to itself; undefined when an operator may set it. */
export type Reserved = (key: string) => string | undefined;

const settingProblem = (key: string, value: Settings[string], reserved: Reserved): string | undefined => {
  const because = reserved(key);
  if (because !== undefined) return `is managed by the agent: ${because}`;
  const text = String(value);
  if (/[\n\r\0]/.test(text)) return 'must be one line';
  return text.trim() === text && text !== ''
    ? undefined
    : 'must neither be empty nor begin or end with a space';
};

export const settingProblems = (given: Settings, reserved: Reserved): readonly string[] =>
  Object.entries(given).flatMap(([key, value]) => {
    const problem = settingProblem(key, value, reserved);
    return problem === undefined ? [] : [`settings.${key}: ${problem}`];
  });

/** Two of a service's own ports that are the same. */
const portProblems = (ports: { readonly [name: string]: number }): readonly string[] =>
  [...Map.groupBy(Object.entries(ports), ([, number]) => number)].flatMap(([number, same]) =>
    same.length === 1 ? [] : [`${same.map(([name]) => name).join(' and ')}: both are ${number}`],
  );

interface MemoryOptions {
  readonly heap?: number | undefined;
  readonly direct_memory?: number | undefined;
}

const memoryProblems = (
  { heap = 0, direct_memory = 0 }: MemoryOptions,
  { host }: Pick<AgentConfig, 'host'>,
): readonly string[] =>
  host.memoryBytes === undefined || heap + direct_memory <= host.memoryBytes
    ? []
    : ['heap: heap and direct memory do not fit into host.memory'];

/** What speaks against a service's options, whichever it is. `ports`: those that it listens on. */
export const commonProblems = (
  { options, config }: ProfileInput<MemoryOptions & { readonly settings: Settings }>,
  ports: { readonly [name: string]: number },
  reserved: Reserved,
): readonly string[] => [
  ...portProblems(ports),
  ...memoryProblems(options, config),
  ...settingProblems(options.settings, reserved),
];
