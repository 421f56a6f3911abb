/** Tests Orchestrator's login from the current secret before it replaces a login that works. */

import type { ServicePorts } from '../../engine/profile/profile.ts';
import { isFields, parseJson } from '../../lib/json.ts';
import { messageOf } from '../../lib/message.ts';
import type { CallContext } from '../../model/call.ts';
import { type Credential, Secret, type Text } from '../../model/secret.ts';
import { credentialsFile, type OrchestratorSecrets, privateFile } from './desired-files.ts';
import type { Tls } from './observe-tls.ts';
import { paths } from './paths.ts';

export interface Server {
  readonly host: string;
  readonly port: number;
}

/** The login's timeout, in ms. It is short so that a hung server does not hide the API's answers. */
const loginMs = 400;

/** The login's error; undefined on success. */
export const tryLogin = async (
  { sql }: Pick<ServicePorts, 'sql'>,
  server: Server,
  credential: Credential,
  ctx: CallContext,
): Promise<string | undefined> => {
  try {
    await sql.query({ ...server, credential }, [['SELECT 1']], ctx);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
};

/**
 * The error with which this host's server rejects the secret's login, which must then not replace the login on disk yet.
 * Undefined when the login works, when both are the same, or when there is none on disk. Never throws.
 */
export const refusedLogin = async (
  ports: Pick<ServicePorts, 'files' | 'sql'>,
  server: Server,
  secrets: OrchestratorSecrets,
  ctx: CallContext,
): Promise<string | undefined> => {
  const present = await ports.files.inspect(paths.credentials).catch(() => undefined);
  if (present?.type !== 'file') return undefined;
  if (present.sha256 === ports.files.fingerprint(credentialsFile(secrets).content)) return undefined;
  const signal = AbortSignal.any([ctx.signal, AbortSignal.timeout(loginMs)]);
  return tryLogin(ports, server, secrets.topology, { signal, deadlineMs: loginMs });
};

/** Whether the files have the secret's logins. Never throws. */
export const hasCurrentLogins = async (
  files: ServicePorts['files'],
  secrets: OrchestratorSecrets,
  tls: Tls | undefined,
): Promise<boolean> => {
  for (const { path, content } of [credentialsFile(secrets), privateFile(secrets, tls)]) {
    const found = await files.inspect(path).catch(() => undefined);
    if (found?.sha256 !== files.fingerprint(content)) return false;
  }
  return true;
};

/** `user:password` from the private file; undefined when the text has none. */
const authIn = (text: string | undefined, where: string): Text | undefined => {
  const file = parseJson(text ?? '');
  const { HTTPAuthUser: user, HTTPAuthPassword: password } = isFields(file) ? file : {};
  if (typeof user !== 'string' || typeof password !== 'string') return undefined;
  return [`${user}:`, new Secret(`the API's password in ${where}`, 'on disk', password)];
};

type Read = Pick<ServicePorts['files'], 'read'>;
type Kept = Pick<ServicePorts['files'], 'kept'>;

/** The API's `user:password` from the file on disk, for use while the files are not replaced. Never throws. */
export const authOnDisk = async (files: Read): Promise<Text | undefined> =>
  authIn(await files.read(paths.private).catch(() => undefined), paths.private);

/** The API's `user:password` from the previous file, which a process started with that file still expects. Never throws. */
export const formerAuth = async (files: Kept): Promise<Text | undefined> =>
  authIn(await files.kept(paths.private).catch(() => undefined), `the previous version of ${paths.private}`);
