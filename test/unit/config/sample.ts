/** A configuration in memory, and profiles with options of their own. */
import { z } from 'zod';
import { type LoadedConfig, loadConfig } from '../../../src/config/load.ts';
import { ConfigProblems, showProblem } from '../../../src/config/problem.ts';
import type { ProfileSchema } from '../../../src/config/profiles.ts';
import type { ConfigSource } from '../../../src/config/source.ts';
import { duration, size } from '../../../src/config/values.ts';
import type { FileWant } from '../../../src/model/want.ts';

export const main = '/etc/hostkeel/agent.yaml';

/** What stands above `services:` in most tests. */
export const base = `cluster:
  name: orders
  provider: aws-asg
secrets: { provider: aws-secrets-manager, credentials: orders/mysql }
roles: { provider: ssm }
`;

const fileOf = (path: string, text: string): FileWant => ({
  kind: 'file',
  path,
  mode: 0o644,
  owner: 'root',
  group: 'root',
  content: [text],
  because: 'a sample',
});

const database: ProfileSchema = {
  name: 'database',
  summary: 'a database',
  votes: true,
  options: z.strictObject({
    buffer: size().optional(),
    patience: duration().prefault('10s'),
    durability: z.enum(['local', 'semi-sync']).default('local'),
    adopt: z.boolean().default(false),
    connections: z.int().min(1).default(100),
    collation: z.string().regex(/^utf8/).default('utf8mb4'),
    raw: z.record(z.string(), z.string()).default({}),
  }),
  validate: ({ options, config }) => {
    const { raw } = options as { readonly raw: { readonly [key: string]: string } };
    const reserved = Object.hasOwn(raw, 'server_id') ? ['raw.server_id: is managed by the agent'] : [];
    return config.cluster.name === 'forbidden' ? [...reserved, 'this cluster has no database'] : reserved;
  },
  render: ({ options, specimen }) => {
    const { raw } = options as { readonly raw: { readonly [key: string]: string } };
    if (raw['bomb'] !== undefined) throw new Error('the bomb went off');
    const lines = Object.entries(raw).map(([key, value]) => `${key} = ${value}`);
    const report = `report_host = ${specimen.identity.address}`;
    return [
      fileOf('/etc/database.cnf', ['[server]', report, ...lines].join('\n')),
      fileOf('/etc/systemd/system/database.service', raw['unit'] ?? '[Unit]\nAfter=network.target\n'),
    ];
  },
};

const manager: ProfileSchema = {
  name: 'manager',
  summary: 'a topology manager',
  options: z.strictObject({ port: z.int().min(1).max(65_535), text: z.string().optional() }),
  validate: () => [],
  render: ({ options }) => [
    fileOf('/etc/manager.json', (options as { readonly text?: string }).text ?? '{}'),
  ],
};

export const profiles: readonly ProfileSchema[] = [database, manager];

const failure = (code: string): Error => Object.assign(new Error(code), { code });

/** Files by path; a path whose text is an error code fails with it. */
export const sourceOf = (files: { readonly [path: string]: string }): ConfigSource => ({
  read: async (path) => {
    const text = files[path];
    if (text === undefined || /^E[A-Z]+$/.test(text)) throw failure(text ?? 'ENOENT');
    return text;
  },
  list: async (directory) => {
    if (files[directory] !== undefined) throw failure(files[directory]);
    const names = Object.keys(files).filter((p) => p.startsWith(`${directory}/`));
    if (names.length === 0) throw failure('ENOENT');
    return names.map((p) => p.slice(directory.length + 1)).reverse();
  },
});

/** Loads one text, or several files by path. */
export const load = (files: string | { readonly [path: string]: string }): Promise<LoadedConfig> =>
  loadConfig(main, profiles, sourceOf(typeof files === 'string' ? { [main]: files } : files));

/** Every problem as its line, without the directory. Fails when there is none. */
export const problemsOf = async (
  files: string | { readonly [path: string]: string },
): Promise<readonly string[]> => {
  try {
    await load(files);
  } catch (error) {
    if (error instanceof ConfigProblems) {
      return error.problems.map((p) => showProblem(p).replace('/etc/hostkeel/', ''));
    }
    throw error;
  }
  throw new Error('no problem was found');
};
