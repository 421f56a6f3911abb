/** Turns a failed connection or statement into a ProviderError, without revealing any secret in the statement. */
import { ProviderError, type ProviderFault, UnverifiedServer } from '../../model/errors.ts';
import { describeText, hasSecret, type Text } from '../../model/secret.ts';
import type { SqlEndpoint } from './port.ts';

/** Characters of a statement that is shown. */
const MAX_STATEMENT = 120;

export const nameOf = (endpoint: SqlEndpoint): string =>
  'socket' in endpoint
    ? `${endpoint.user ?? 'root'} at ${endpoint.socket}`
    : `${endpoint.credential.username} at ${endpoint.host}:${endpoint.port}`;

interface Cause {
  readonly code: string;
  readonly errno?: number;
  readonly message: string;
}

export const causeOf = (error: unknown): Cause => {
  if (!(error instanceof Error)) return { code: '', message: String(error) };
  const code = 'code' in error && typeof error.code === 'string' ? error.code : '';
  const errno =
    'errno' in error && typeof error.errno === 'number' && error.errno > 0 ? error.errno : undefined;
  return { code, message: error.message, ...(errno === undefined ? {} : { errno }) };
};

const denied = new Set([
  'ER_ACCESS_DENIED_ERROR',
  'ER_DBACCESS_DENIED_ERROR',
  'ER_ACCESS_DENIED_NO_PASSWORD_ERROR',
  'ER_SPECIFIC_ACCESS_DENIED_ERROR',
  'ER_HOST_NOT_PRIVILEGED',
]);
const tooManyConnections = 1040;
const lost = new Set(['PROTOCOL_CONNECTION_LOST', 'ECONNRESET', 'EPIPE']);
const away = new Set([
  'ECONNREFUSED',
  'ENOENT',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
  'EAI_AGAIN',
  'EACCES',
]);

/** Errors from the server have an errno. Network errors have only a code. */
const faultOf = (cause: Cause, sent: boolean): ProviderFault => {
  if (denied.has(cause.code)) return 'denied';
  if (cause.errno === tooManyConnections) return 'throttled';
  if (cause.code === 'ETIMEDOUT') return 'timeout';
  if (lost.has(cause.code)) return sent ? 'doubt' : 'unreachable';
  return away.has(cause.code) || cause.errno === undefined ? 'unreachable' : 'invalid';
};

const remedies: { readonly [fault in ProviderFault]?: string } = {
  denied: 'compare the account and its password with the secret (agent doctor)',
  unreachable: 'check that the server is running and listens there (systemctl status, ss -lntx)',
  throttled: 'end connections that clients do not need, or raise max_connections',
  timeout: 'look at the load of the server and its process list',
  doubt: 'the statement may have run; the agent checks that in its next pass',
  invalid: "look at the server's error log",
};

const label = (cause: Cause): string => [cause.code || 'error', cause.errno ?? ''].join(' ').trim();

/**
 * The server echoes arbitrary parts of a statement that it cannot parse. So if the statement contains a secret, only the
 * error code is reported, not the server's message.
 */
export const statementError = (endpoint: SqlEndpoint, statement: Text, error: unknown): ProviderError => {
  const cause = causeOf(error);
  const fault = faultOf(cause, true);
  const shown = describeText(statement).replaceAll(/\s+/g, ' ').slice(0, MAX_STATEMENT);
  const detail = hasSecret(statement) ? label(cause) : `${label(cause)}: ${cause.message}`;
  return new ProviderError(fault, `${nameOf(endpoint)}: ${shown}: ${detail}`, remedies[fault] ?? '');
};

/** For a failure when only the login has been sent. */
export const connectError = (endpoint: SqlEndpoint, error: unknown): ProviderError => {
  const cause = causeOf(error);
  const fault = faultOf(cause, false);
  const isTls = ['HANDSHAKE_SSL_ERROR', 'HANDSHAKE_NO_SSL_SUPPORT'].includes(cause.code);
  return new (isTls ? UnverifiedServer : ProviderError)(
    fault,
    `cannot log in as ${nameOf(endpoint)}: ${label(cause)}: ${cause.message}`,
    isTls ? 'look at the certificate of that server: agent check, on its host' : (remedies[fault] ?? ''),
  );
};

export const timeoutError = (endpoint: SqlEndpoint, afterMs: number): ProviderError =>
  new ProviderError('timeout', `${nameOf(endpoint)}: no answer within ${afterMs} ms`, remedies.timeout ?? '');
