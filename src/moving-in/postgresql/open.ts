/** Builds a move from this host's configuration and secret, and finds the source's primary. */
import type { BackupOptions } from '../../backup/backups.ts';
import { openAgent } from '../../daemon/wiring/open.ts';
import { replaceFile } from '../../host/files/atomic.ts';
import { readFile, rm, stat } from '../../host/files/guarded.ts';
import { reveal } from '../../host/reveal.ts';
import type { PostgresSession } from '../../host/sql/postgres-session.ts';
import { messageOf } from '../../lib/message.ts';
import { sha256 } from '../../lib/sha256.ts';
import { OperatorError, ProviderError, UnverifiedServer } from '../../model/errors.ts';
import { known } from '../../model/reading.ts';
import { docPage } from '../../model/remedies.ts';
import { replicatedIn } from '../../model/replicated.ts';
import { type Credential, deriveSecret, encodeSecret, type SecretBundle } from '../../model/secret.ts';
import { adminKey, sourceKey } from '../../model/source.ts';
import { usersOf } from '../../services/postgresql/declared/options.ts';
import { passwordOf } from '../../services/postgresql/declared/passwords.ts';
import { memberTlsMode } from '../../services/postgresql/desired-tls.ts';
import { usableLogin } from '../../services/postgresql/login.ts';
import { type Input, optionsSchema } from '../../services/postgresql/options.ts';
import { placesOf, socketOf } from '../../services/postgresql/places.ts';
import { authoritiesFileOf, passwordFileOf } from '../../services/postgresql/source/desired.ts';
import { movePrefix } from '../../services/postgresql/source/names.ts';
import { trustOf, unverifiedRemedy } from '../../services/postgresql/source/trust.ts';
import { standingOf } from './follow.ts';
import { conninfoValue, type Move, onServer, wayBackRole } from './side.ts';

const patience = 'connect_timeout=10 tcp_user_timeout=20000 keepalives_idle=10 keepalives_interval=3';

const loginsOf = (input: Input, secret: SecretBundle): Move['logins'] => {
  const all = [
    usableLogin(input, secret),
    ...usersOf(input.options).map((user) => ({ user: user.name, password: passwordOf(user, secret) })),
  ];
  return new Map(all.flatMap((login) => (login?.password ? [[login.user, login.password] as const] : [])));
};

const writePasswordFile = (path: string, { password }: Credential, account: Move['account']) =>
  replaceFile(path, reveal(['*:*:*:*:', encodeSecret(password, 'pgpass'), '\n']), {
    mode: 0o600,
    ...account,
  });

const keepAuthorities = async ({ path, ca }: { path: string; ca: string }, account: Move['account']) => {
  if ((await readFile(path, 'utf8').catch(() => '')) !== ca)
    await replaceFile(path, ca, { mode: 0o644, ...account });
};

export interface Opened {
  readonly own: Pick<Move['own'], 'endpoint'>;
  /** One for each of `source.hosts`. It also keeps the source's password in its file, for as long as a subscription may need it. */
  readonly moves: (
    own: PostgresSession,
    running: Pick<Move, 'signal' | 'doing' | 'accepted'>,
  ) => Promise<readonly [Move, ...Move[]]>;
}

export const openMove = async ({ paths, env, signal }: BackupOptions): Promise<Opened> => {
  const { ports, config, identity } = await (await openAgent({ paths, env })).agent.assembly(signal);
  const service = replicatedIn(config.services)?.service ?? '';
  const input = { service, config, options: optionsSchema.parse(config.services[service]?.options ?? {}) };
  const { source, port } = input.options;
  if (source === undefined)
    throw new OperatorError(
      'config',
      'the configuration has no source',
      `run it on the cluster that has that option (${docPage('postgresql/source')})`,
    );
  const ctx = { signal, deadlineMs: 30_000 };
  const secret = await ports.secrets.bundle(ctx);
  const { [sourceKey]: credential, [adminKey]: admin = credential } = secret.credentials;
  if (credential === undefined || admin === undefined)
    throw new OperatorError(
      'config',
      `the secret has no key ${sourceKey}`,
      `add "${sourceKey}": {"username": "…", "password": "…"}`,
    );
  const at = ports.clock.now();
  const seen = { at, identity: known(identity, at), secrets: known(secret, at) };
  const trust = await trustOf(input, source, seen, ports.service.files);
  const tls = trust && { ca: trust.ca };
  const ssl = trust ? `sslmode=verify-full sslrootcert=${conninfoValue(trust.path)}` : 'sslmode=prefer';
  const { uid, gid } = await stat(placesOf(input).data);
  const passwordFile = passwordFileOf(input);
  const login = `user=${conninfoValue(credential.username)} passfile=${passwordFile} ${ssl} ${patience}`;
  const wayBackPassword = deriveSecret(credential.password, wayBackRole);
  // A source such as RDS can have no file with our authority. With channel binding the cluster has to prove that it knows the
  // password, which is random and is never sent.
  const ownSsl = memberTlsMode(input.options) === 'off' ? 'prefer' : 'require channel_binding=require';
  const own = {
    name: `cluster ${config.cluster.name}`,
    endpoint: { socket: socketOf(input) },
    conninfo: [
      `host=${identity.address} port=${port} user=${wayBackRole} sslmode=${ownSsl} ${patience} password=`,
      wayBackPassword,
    ],
    operators: [],
  };
  const sideAt = (host: string, as: Credential) => ({
    name: host,
    endpoint: { host, port: source.port, credential: as, tls },
    conninfo: [`host=${host} port=${source.port} ${login}`],
    operators: [...new Set([credential.username, admin.username])],
  });
  const moves: Opened['moves'] = async (session, running) => {
    const shared = {
      ...running,
      id:
        movePrefix +
        sha256(String(await session.value('SELECT system_identifier FROM pg_control_system()'))).slice(0, 8),
      bin: String(await session.value("SELECT setting FROM pg_config WHERE name = 'BINDIR'")),
      account: { uid, gid },
      service,
      own,
      wayBackPassword,
      logins: loginsOf(input, secret),
      accepted: [...running.accepted, ...(source.accept ?? [])],
    };
    const isLinked = !['unrelated', 'detached'].includes(await standingOf(shared.id, session));
    await (isLinked
      ? writePasswordFile(passwordFile, credential, shared.account)
      : Promise.all([passwordFile, authoritiesFileOf(input)].map((path) => rm(path, { force: true }))));
    if (isLinked && trust && source.authority === undefined) await keepAuthorities(trust, shared.account);
    const to = (host: string): Move => ({
      ...shared,
      source: sideAt(host, credential),
      admin: sideAt(host, admin),
    });
    const [first = '', ...others] = source.hosts;
    return [to(first), ...others.map(to)];
  };
  return { own, moves };
};

/** The fault is `unreachable` only if no server has answered at all. */
export const reachSource = async (moves: readonly Move[]): Promise<Move> => {
  const found = new AbortController();
  const ask = (move: Move) =>
    onServer({ signal: AbortSignal.any([move.signal, found.signal]) }, move.source, async (session) => {
      if (await session.value('SELECT pg_is_in_recovery()'))
        throw new Error(`${move.source.name} is a replica`);
      return move;
    });
  try {
    return await Promise.any(moves.map(ask));
  } catch (error) {
    const { errors } = error as AggregateError;
    throw new ProviderError(
      errors.every((one) => one instanceof ProviderError && one.fault === 'unreachable')
        ? 'unreachable'
        : 'invalid',
      errors.map(messageOf).join('; '),
      `${errors.some((one) => one instanceof UnverifiedServer) ? unverifiedRemedy : `check source.hosts, the firewall, and the account of the secret's key ${sourceKey}`} (${docPage('postgresql/source')})`,
    );
  } finally {
    found.abort();
  }
};
