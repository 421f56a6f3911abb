/** Turns a Procfile and the `.env` beside it into services (docs/services/procfile.md). */
import { basename, dirname, join, resolve } from 'node:path';
import type { ConfigDocument } from '../../config/document.ts';
import { parseDotenv } from '../../config/dotenv.ts';
import { readEnvFile, type Variables, variableIn } from '../../config/env-files.ts';
import { showPath } from '../../config/path.ts';
import type { Problem } from '../../config/problem.ts';
import type { ConfigSource, SourceFile } from '../../config/source.ts';
import { OperatorError } from '../../model/errors.ts';
import type { JsonObject } from '../../model/json.ts';
import { type ProcessType, parseProcfile } from './procfile-lines.ts';
import { literal, serviceNames, type Translated } from './translated.ts';

const release = 'release';
const portStep = 100;
const envFile = { path: '.env', required: false };

/** A task is done once for its content. With this in it, `release` runs at each start, and not at a reload. */
const thisRun = String(performance.timeOrigin);

const firstPort = async (
  path: string,
  count: number,
  source: ConfigSource,
  env: Variables,
): Promise<number> => {
  const file = await readEnvFile(source, resolve(dirname(path), envFile.path), false);
  const own = file && parseDotenv(file, (name) => variableIn(env, name)).values.get('PORT');
  const text = own || env['PORT'] || '5000';
  const highest = 65_535 - portStep * Math.max(0, count - 1);
  if (/^[1-9]\d*$/.test(text) && Number(text) <= highest) return Number(text);
  throw new OperatorError(
    'config',
    `PORT in ${own ? file?.path : 'the environment'} gives no ports for the ${count} programs of ${path}, which are ${portStep} apart`,
    highest < 1 ? 'split the file' : `set it to a number from 1 to ${highest}`,
  );
};

const optionsOf = (type: ProcessType, port: number): JsonObject => {
  const command = ['/bin/sh', '-c', literal(type.command)];
  const common = { env_file: envFile, environment: { PORT: String(port), PS: `${type.name}.1` } };
  return type.name === release
    ? {
        ...common,
        tasks: [{ name: release, command, timeout: '1h', environment: { HOSTKEEL_RUN: thisRun } }],
      }
    : { ...common, command, essential: true, stdin_open: true };
};

/** Warns of files next to the Procfile that a user may expect to be read. */
const unreadNeighbours = async (path: string, source: ConfigSource): Promise<readonly Problem[]> => {
  const names = await source.list(dirname(path)).catch(() => []);
  return names.flatMap((name) => {
    const subject = join(dirname(path), name);
    if (name === 'Procfile.dev' && basename(path) === 'Procfile')
      return [{ subject, message: 'is not read: name it with -c to run it in place of Procfile' }];
    const isSettings = name === '.foreman' || name === '.overmind.env';
    return isSettings ? [{ subject, message: 'is not read: set PORT and other variables in .env' }] : [];
  });
};

/** With `release` in `disable`, the others do not depend on it. Throws OperatorError `config`. */
export const readProcfile = async (
  file: SourceFile,
  source: ConfigSource,
  { env, disable }: { readonly env: Variables; readonly disable: readonly string[] },
): Promise<Translated> => {
  const types = parseProcfile(file);
  const programs = types.filter(({ name }) => name !== release);
  const port = await firstPort(file.path, programs.length, source, env);
  const names = serviceNames(
    types.map(({ name }) => name),
    /[^a-z0-9_-]/g,
  );
  const first = disable.includes(release) ? undefined : names.get(release);
  const serviceOf = (type: ProcessType): JsonObject => ({
    profile: 'service',
    depends_on: first === undefined || type.name === release ? [] : [first],
    options: optionsOf(type, port + portStep * Math.max(0, programs.indexOf(type))),
  });
  const named = types.map((type) => [names.get(type.name) ?? type.name, type] as const);
  const document: ConfigDocument = {
    file: file.path,
    value: { services: Object.fromEntries(named.map(([name, type]) => [name, serviceOf(type)])) },
    places: new Map(named.map(([name, { at }]) => [showPath(['services', name]), { key: at, value: at }])),
    problems: [],
    broken: false,
  };
  const labels = new Map(named.map(([service, { name }]) => [service, name]));
  return { document, labels, warnings: await unreadNeighbours(file.path, source) };
};
