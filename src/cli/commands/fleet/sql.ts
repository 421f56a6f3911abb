/** `agent sql --group`: runs this machine's client as a declared user, through a tunnel to a member. */
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Cloud } from '../../../fleet/port.ts';
import { versionTextOf } from '../../../fleet/programs.ts';
import { addressFor, type Client, canVerify, clientCallOf, userNamed } from '../../../fleet/sql-login.ts';
import { safe } from '../../../fleet/text.ts';
import { needPlugin, withTunnel } from '../../../fleet/tunnel.ts';
import { runAttached } from '../../../host/processes/attached.ts';
import { reveal } from '../../../host/reveal.ts';
import { isFields, parseJson } from '../../../lib/json.ts';
import { type Exit, hasFault, OperatorError, ProviderError } from '../../../model/errors.ts';
import { docPage } from '../../../model/remedies.ts';
import type { Secret } from '../../../model/secret.ts';
import type { SqlUser, SqlUsersReport } from '../../../model/sql-access.ts';
import { parseBundle } from '../../../providers/secrets/parse.ts';
import { type CommandContext, optionList, optionText } from '../../command.ts';
import { askMember } from '../../remote/ask.ts';
import { openFleet } from './options.ts';

const clients = {
  postgresql: { programs: ['psql'], debian: 'postgresql-client' },
  mariadb: { programs: ['mariadb', 'mysql'], debian: 'mariadb-client' },
  mysql: { programs: ['mysql', 'mariadb'], debian: 'mariadb-client' },
} as const;

const findClient = async (ctx: CommandContext, { kind }: SqlUsersReport): Promise<Client> => {
  const { programs, debian } = clients[kind];
  for (const program of programs) {
    const version = await versionTextOf(program, ctx);
    if (version === undefined) continue;
    if (kind === 'postgresql') return { program, maker: kind };
    return { program, maker: version.includes('MariaDB') ? 'mariadb' : 'mysql' };
  }
  throw new OperatorError(
    'unavailable',
    `this machine has no ${programs.join(' or ')} in its PATH`,
    `install it; on Debian: apt-get install ${debian}`,
  );
};

const isReport = (value: unknown): value is SqlUsersReport =>
  isFields(value) &&
  value.schema === 'hostkeel/sql-users/1' &&
  Object.hasOwn(clients, String(value.kind)) &&
  isFields(value.secret) &&
  [value.users, value.addresses].every(Array.isArray);

/** An exit code if the host has refused, and said why. */
const askHost = async (
  ctx: CommandContext,
  service: string | undefined,
): Promise<SqlUsersReport | number> => {
  const { code, stdout, stderr } = await askMember(ctx, [
    'sql',
    '--list-users',
    ...(service ? [service] : []),
  ]);
  const report = parseJson(stdout);
  if (code === 0 && isReport(report)) return report;
  if (code === 0)
    throw new OperatorError(
      'unavailable',
      "the host's answer is not understood",
      "use the hosts' release of agent",
    );
  ctx.stderr.write(stderr);
  return code;
};

const passwordIn = (secret: Secret, key: string): Secret => {
  try {
    const found = parseBundle(reveal([secret]), secret.name, secret.version, [key], true).credentials[key];
    if (found !== undefined) return found.password;
  } catch (error) {
    throw error instanceof ProviderError
      ? new OperatorError('config', safe(error.message), error.remedy)
      : error;
  }
  throw new OperatorError(
    'config',
    safe(`the secret ${secret.name} has no key "${key}"`),
    `add the user's password there (${docPage('keys')})`,
  );
};

/** Undefined if the caller cannot read it, so that the client asks. */
const passwordOf = async (
  cloud: Cloud,
  { secret: { provider, credentials } }: SqlUsersReport,
  { secretKey }: SqlUser,
  say: (text: string) => void,
): Promise<string | undefined> => {
  if (provider !== 'aws-secrets-manager')
    return void say(`the password is in the hosts' file ${credentials}, so the client asks for it`);
  const secret = await cloud.secret(credentials).catch((error: unknown) => {
    if (!hasFault(error, 'denied')) throw error;
  });
  if (secret === undefined)
    return void say(
      `you may not read the secret ${credentials} (secretsmanager:GetSecretValue), so the client asks for the password`,
    );
  const password = reveal([passwordIn(secret, secretKey)]);
  // Node's refusal of such a variable would quote it.
  if (!password.includes('\0')) return password;
  throw new OperatorError(
    'config',
    safe(`the password under "${secretKey}" has a NUL character, which no client takes`),
    `rotate it (${docPage('keys')})`,
  );
};

/** An account that was made by hand counts too, if the secret has its password under its name. */
const undeclaredUser = async (
  cloud: Cloud,
  report: SqlUsersReport,
  name: string | undefined,
): Promise<SqlUser | undefined> => {
  if (name === undefined || report.users.some((one) => one.name === name)) return undefined;
  const user = { name, secretKey: name };
  const password = await passwordOf(cloud, report, user, () => undefined).catch(() => undefined);
  return password === undefined ? undefined : user;
};

/** `more`: the client's own options. Returns its exit code. */
export const sqlThroughTunnel = async (
  ctx: CommandContext,
  service: string | undefined,
  more: readonly string[],
): Promise<Exit | number> => {
  const { options, env } = ctx;
  const say = (text: string): void => void ctx.stderr.write(`agent: ${safe(text)}\n`);
  await needPlugin(ctx);
  const report = await askHost(ctx, service);
  if (typeof report === 'number') return report;
  const { instance, host, port, tls } = report;
  const fleet = await openFleet({ ...ctx, env: { ...env, HOSTKEEL_FLEET_BUCKET: undefined } });
  const name = optionText(options, 'user');
  const user = (await undeclaredUser(fleet.cloud, report, name)) ?? userNamed(report, name);
  const address = addressFor(report, user);
  const client = await findClient(ctx, report);
  const password = await passwordOf(fleet.cloud, report, user, say);
  const statements = optionList(options, 'execute');
  const tunnel = { instance, address, port, profile: optionText(options, 'profile'), env, warn: say };
  // The certificates are public. The folder keeps other users from replacing them.
  await using folder = await mkdtempDisposable(join(tmpdir(), 'hostkeel-sql-'));
  const file = join(folder.path, 'authority.pem');
  await writeFile(file, tls?.authority ?? '');
  return await withTunnel(fleet, tunnel, (localPort) => {
    const verified = canVerify(client, tls) ? 'verified by TLS' : 'not verified by TLS';
    if (ctx.live) say(`${user.name} on ${host}, ${verified}`);
    const login = { client, user, port: localPort, password, statements, env };
    const call = clientCallOf({ ...login, tls: tls && { ...tls, file } });
    ctx.signal.throwIfAborted();
    return runAttached([...call.argv, ...more], call.env);
  });
};
