/** Makes the application's user and database, keeps the password as the secret has it, and waits for a real login. Pure. */

import { identifier, literal } from '../../lib/postgresql-quote.ts';
import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import { type Secret, scramVerifiers, secretTag, type Text, withDoubts } from '../../model/secret.ts';
import type { DoWant, RefuseWant, WaitWant, Want } from '../../model/want.ts';
import { note } from '../common/desired-steps.ts';
import { misconfigured, refuse, waitFor } from '../common/wants.ts';
import { uniqueOf } from './desired-data.ts';
import { type Login, loginOf, loginProblem } from './login.ts';
import { loginNote } from './notes.ts';
import type { DataMarker, LoginAnswer } from './observed.ts';
import { type Input, secretKeyOf, superuser } from './options.ts';
import { type Binaries, placesOf } from './places.ts';
import { serverCommand } from './steps.ts';

/** ms before a password is set again that the server still refuses. */
const againMs = 10_000;

/** A step that runs SQL as the superuser, over the socket. */
const sqlWant = (input: Input, { bin }: Binaries, sql: Text, because: string): DoWant => {
  const { socket, port } = placesOf(input);
  const target = [`--host=${socket}`, `--port=${port}`, `--username=${superuser}`, '--dbname=postgres'];
  return serverCommand(input, 'login', {
    // A terse error does not quote the statement.
    argv: [`${bin}/psql`, '-Xwq', ...target, '--set=ON_ERROR_STOP=1', '--set=VERBOSITY=terse'],
    env: {
      PGCLIENTENCODING: 'UTF8',
      PGCONNECT_TIMEOUT: '5',
      PGOPTIONS: '-c pg_stat_statements.track=none',
    },
    input: sql,
    timeoutMs: 120_000,
    because,
  });
};

/**
 * The server gets only the password's verifier, and logs not even that. A user that is new to an existing database becomes a
 * member of its owner, and so has the tables.
 */
const statements = ({ user, database }: Login, verifier: Secret, mayCreate: boolean): Text => [
  `SET log_statement = none; SET log_min_error_statement = panic; SET log_min_duration_statement = -1;
SET log_min_duration_sample = -1; SET log_transaction_sample_rate = 0; SET default_transaction_read_only = off;
SELECT NOT EXISTS (SELECT FROM pg_roles WHERE rolname = ${literal(user)}) AS is_new \\gset
BEGIN;
\\if :is_new
CREATE ROLE ${identifier(user)} LOGIN;
SELECT format('GRANT %I TO %I', rolname, ${literal(user)}) FROM pg_database JOIN pg_roles ON pg_roles.oid = datdba
  WHERE datname = ${literal(database)} AND NOT rolsuper \\gexec
\\endif
ALTER ROLE ${identifier(user)} PASSWORD '`,
  verifier,
  `';
COMMIT;
SELECT format('CREATE DATABASE %I OWNER %I', ${literal(database)}, ${literal(user)})
  WHERE ${mayCreate} AND NOT EXISTS (SELECT FROM pg_database WHERE datname = ${literal(database)}) \\gexec
`,
];

/** Why there is no login to set up. */
export const secretProblem = (
  input: Input,
  { secrets }: Pick<Facts, 'secrets'>,
): WaitWant | RefuseWant | undefined => {
  const key = secretKeyOf(input);
  const bundle = lastKnown(secrets)?.value;

  const give = `give it the key "${key}" with the password of the database's user`;
  if (bundle === undefined && secrets.kind === 'unknown') {
    return secrets.invalid === true
      ? misconfigured(secrets.because, secrets.remedy ?? `correct the secret, and ${give}`)
      : waitFor('barrier', 'the secret can be read', ['the secret'], secrets.because);
  }
  const login = loginOf(input, bundle);
  if (login === undefined)
    return misconfigured(`secret ${bundle?.name} has no key "${key}"`, withDoubts(give, bundle ?? {}));
  const problem = loginProblem(login);
  if (problem === undefined) return undefined;
  return misconfigured(
    `key "${key}" in secret ${bundle?.name} cannot be used: ${problem}`,
    'correct the secret',
  );
};

/** Whether the application's login was ever set up in this data. */
export const hasServed = ({ service }: Input, { state }: Facts, { id }: DataMarker): boolean =>
  loginNote(service).read(state).data === id;

interface Running {
  readonly binaries: Binaries;
  readonly marker: DataMarker;
  readonly login: Login;
  readonly answer: LoginAnswer;
}

/** Sets up the application's login. For a server that takes connections. Empty once the application's login works. */
export const loginWants = (
  input: Input,
  facts: Facts,
  { binaries, marker, login, answer }: Running,
): readonly Want[] => {
  const { service } = input;
  const { user, database, password } = login;
  const { unit, socket, port } = placesOf(input);
  const noted = loginNote(service);
  const last = noted.read(facts.state);
  const hadDatabase = last.data === marker.id && last.database === database;
  const isSet = hadDatabase && last.user === user && last.tag === secretTag(password);
  // A full server is a matter for the checks: there is nothing to set.
  if (isSet && (answer.kind === 'ok' || answer.kind === 'full')) return [];
  const until = `${user} can log in to ${database}`;
  if (isSet && answer.kind === 'database') {
    const create = `CREATE DATABASE ${identifier(database)} OWNER ${identifier(user)}`;
    const remedy = `restore a backup; for an empty one, run in psql -h ${socket} -p ${port} -U ${superuser}: ${create}`;
    return [refuse(`the database ${database} no longer exists`, remedy)];
  }
  const waiting = [waitFor('local', until, [unit], answer.said)];
  if (isSet && answer.kind !== 'password') return waiting;
  const verifiers = scramVerifiers(password, uniqueOf(facts, noted.key));
  const form = isSet ? (Number(last.form) + 1) % verifiers.length : 0;
  const verifier = verifiers[form];
  if (verifier === undefined || (isSet && form === 0 && Math.abs(facts.at.wall - Number(last.at)) < againMs))
    return waiting;
  const because = `${user} gets the password of the secret${hadDatabase ? '' : `, and the database ${database}`}`;
  const set = { data: marker.id, database, user, tag: secretTag(password), form, at: facts.at.wall };
  return [
    sqlWant(input, binaries, statements(login, verifier, !hadDatabase), because),
    { kind: 'do', step: note(service, noted.write(set), 'the login is set up') },
    waitFor('local', until, [unit], 'it is tried again'),
  ];
};
