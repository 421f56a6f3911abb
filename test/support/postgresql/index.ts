/** Hosts of the bed for PostgreSQL, and what tests do on them. */
import {
  baseImage,
  type ExecResult,
  type Host,
  type Image,
  packageFiles,
  withAgent,
  withPackages,
  withRepository,
} from '../../../lab/bed/index.ts';
import { postgresqlPackages } from '../../../lab/cluster/images.ts';

/** What PostgreSQL's package needs takes longer to unpack than the package itself. */
const withLibraries = async (): Promise<Image> =>
  withPackages(await baseImage(), 'libraries', ['libllvm14', 'libxslt1.1', 'libpq5', 'locales', 'perl']);

export const postgresqlImage = async (): Promise<Image> => withAgent(await postgresqlPackages());

/** The agent, and a repository from which it can install Debian 12's PostgreSQL 15 and `more`. Installing takes some seconds. */
export const blankImage = async (more: readonly string[] = []): Promise<Image> => {
  const base = await withLibraries();
  return withRepository(await withAgent(base), await packageFiles(base, ['postgresql-15', ...more]));
};

export const secretPath = '/etc/hostkeel/secrets.json';

export const writeSecret = (host: Host, keys: object): Promise<void> =>
  host.writeFile(secretPath, JSON.stringify(keys), { mode: 0o600 });

/** `services`: the value of that key in the configuration. JSON is YAML. */
export const configure = (host: Host, services: object): Promise<void> =>
  host.writeFile(
    '/etc/hostkeel/agent.yaml',
    JSON.stringify({ secrets: { provider: 'file', credentials: secretPath }, services }, null, 2),
  );

/** `said`: both of its streams. */
export const once = async (
  host: Host,
  ...args: readonly string[]
): Promise<ExecResult & { said: string }> => {
  const result = await host.exec(['agent', 'once', ...args], { timeoutMs: 300_000 });
  return { ...result, said: result.stdout + result.stderr };
};

/** Runs SQL as the superuser, and returns the rows as `a|b` lines. */
export const sql = async (
  host: Host,
  statements: string,
  database = 'postgres',
  port = 5432,
): Promise<string> => {
  const psql = ['psql', '-XqAt', '--set=ON_ERROR_STOP=1', `--port=${port}`, `--dbname=${database}`];
  return (
    await host.run(['runuser', '-u', 'postgres', '--', ...psql], { input: statements, cwd: '/' })
  ).trim();
};
