/** The application's login, from the options and the secret, and its URL. Pure. */

import { databaseFactsOf } from '../../model/formed.ts';
import type { Published } from '../../model/report.ts';
import { encodeAll, type Secret, type SecretBundle, secretMatches, type Text } from '../../model/secret.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import { urlQuery } from '../common/url-tls.ts';
import { memberTlsMode, sslModeOf } from './desired-tls.ts';
import { defaultsOf, type Observed } from './observed.ts';
import { databaseOf, type Input, secretKeyOf, userProblem } from './options.ts';
import { placesOf } from './places.ts';

export interface Login {
  readonly user: string;
  readonly database: string;
  readonly password: Secret;
}

/** Undefined while the secret lacks the key. */
export const loginOf = (input: Input, secrets: SecretBundle | undefined): Login | undefined => {
  const key = secretKeyOf(input);
  const credential =
    secrets !== undefined && Object.hasOwn(secrets.credentials, key) && secrets.credentials[key];
  if (!credential) return undefined;
  const database = databaseOf(input);
  // A key without a username has its own name there.
  const user = input.options.user ?? (credential.username === key ? database : credential.username);
  return { user, database, password: credential.password };
};

/** Why PostgreSQL cannot have this login. */
export const loginProblem = ({ user, password }: Login): string | undefined => {
  if (secretMatches(password, /\0/)) return 'its password has a NUL character';
  const problem = userProblem(user);
  return problem === undefined ? undefined : `its username is invalid: ${problem}`;
};

export const usableLogin = (input: Input, secrets: SecretBundle | undefined): Login | undefined => {
  const login = loginOf(input, secrets);
  return login === undefined || loginProblem(login) !== undefined ? undefined : login;
};

export const urlOf = (
  { user, password, database }: Login,
  port: number,
  address = `127.0.0.1:${port}`,
): Text => [
  'postgresql://',
  ...encodeAll([user], 'url'),
  ':',
  ...encodeAll([password], 'url'),
  `@${address}/`,
  ...encodeAll([database], 'url'),
];

/** The end of the URL. `byDefault`: the data was created with URLs that ask for TLS. */
export const urlQueryOf = (input: Input, byDefault = false): Text => {
  const { url_tls } = input.options;
  const mode = memberTlsMode(input.options);
  const asks = mode !== 'off' && (url_tls ?? (byDefault || mode === 'require')) !== false;
  return urlQuery(url_tls, asks, `sslmode=${sslModeOf(input)}&sslrootcert=`, placesOf(input).authority);
};

export const publishUrlTls = (observed: Observed): Published =>
  serviceReport.write({ urlsAskForTls: databaseFactsOf(defaultsOf(observed)).urlsAskForTls || undefined });
