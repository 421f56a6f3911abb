/** The application's login, from the options and the secret, and its URL. Pure. */
import { encodeAll, type Secret, type SecretBundle, secretMatches, type Text } from '../../model/secret.ts';
import { tlsSettingsOf } from '../common/tls-option.ts';
import { sslModeOf } from './desired-tls.ts';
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

/** The end of the URL. Only `require` has one, because not every driver knows these parameters. */
export const urlQueryOf = (input: Input): Text =>
  tlsSettingsOf(input.options.tls).mode === 'require'
    ? [`?sslmode=${sslModeOf(input)}&sslrootcert=`, ...encodeAll([placesOf(input).authority], 'url')]
    : [];
