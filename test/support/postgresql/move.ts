/** Two bare servers on loopback, and a move between them. */
import { chownSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { must } from '../../../lab/bed/run.ts';
import { sourceLogin } from '../../../lab/cluster/standby.ts';
import type { PostgresSession } from '../../../src/host/sql/postgres-session.ts';
import { Secret } from '../../../src/model/secret.ts';
import { statusOf, survey } from '../../../src/moving-in/postgresql/follow.ts';
import { check, cutOver } from '../../../src/moving-in/postgresql/jobs.ts';
import { type Move, onServer, wayBackRole } from '../../../src/moving-in/postgresql/side.ts';
import { lock } from '../../../src/moving-in/postgresql/upkeep.ts';
import { portOf } from '../contract/serve.ts';
import { adminLogin } from './old-schema.ts';
import { programs } from './server.ts';

const nobody = 65_534;

export const startServer = async (version: number) => {
  const top = mkdtempSync(join(tmpdir(), 'hostkeel-pg-'));
  chownSync(top, nobody, nobody);
  const bin = await programs(top, version);
  const asNobody = (program: string, ...args: string[]) =>
    must(['runuser', '-u', 'nobody', '--', join(bin, program), '-D', join(top, 'data'), ...args], {
      timeoutMs: 300_000,
    });
  await asNobody(
    'initdb',
    '--no-sync',
    '--auth-local=trust',
    '--auth-host=scram-sha-256',
    '--username=postgres',
    '--locale=C.UTF-8',
  );
  writeFileSync(join(top, 'data/postgresql.conf'), 'wal_retrieve_retry_interval = 200\n', { flag: 'a' });
  const listener = createServer();
  const port = await portOf(listener);
  await new Promise((resolve) => listener.close(resolve));
  const options = `-F -h 127.0.0.1 -p ${port} -k ${top} --wal_level=logical --max_prepared_transactions=2`;
  await asNobody('pg_ctl', 'start', '-t', '240', '-l', join(top, 'log'), '-o', options);
  return {
    top,
    bin,
    port,
    sql: async (input: string, database = 'shop', user = 'postgres'): Promise<string> =>
      (
        await must(
          [
            join(bin, 'psql'),
            '-XqAt',
            '--set=ON_ERROR_STOP=1',
            '-h',
            top,
            '-p',
            String(port),
            database,
            user,
          ],
          { input, env: { PGCLIENTENCODING: 'UTF8' } },
        )
      ).trim(),
    stop: async (): Promise<void> => {
      await asNobody('pg_ctl', 'stop', '--mode=immediate');
      rmSync(top, { recursive: true, force: true });
    },
  };
};

export type Server = Awaited<ReturnType<typeof startServer>>;

export const shopPassword = 'S3cret-shop-3e7a';

export const moveBetween = (source: Server, own: Server): Move => {
  const passfile = join(own.top, 'pgpass');
  writeFileSync(passfile, `*:*:*:*:${sourceLogin.password.replaceAll('\\', '\\\\')}\n`, { mode: 0o600 });
  chownSync(passfile, nobody, nobody);
  const wayBackPassword = new Secret('way back', '', 'S3cretwayback');
  const as = ({ username, password }: typeof adminLogin | typeof sourceLogin) => ({
    name: 'the source',
    endpoint: {
      host: '127.0.0.1',
      port: source.port,
      credential: { username, password: new Secret(username, '', password) },
    },
    conninfo: [`host=127.0.0.1 port=${source.port} user=mover passfile=${passfile}`],
    operators: ['mover', 'master'],
  });
  return {
    id: 'hostkeel_move_test',
    service: 'db',
    own: {
      name: 'the cluster',
      endpoint: { socket: `${own.top}/.s.PGSQL.${own.port}` },
      conninfo: [`host=127.0.0.1 port=${own.port} user=${wayBackRole} password=`, wayBackPassword],
      operators: [],
    },
    source: as(sourceLogin),
    admin: as(adminLogin),
    bin: own.bin,
    account: { uid: nobody, gid: nobody },
    logins: new Map([['shop', new Secret('db', '', shopPassword)]]),
    wayBackPassword,
    accepted: [],
    signal: new AbortController().signal,
    doing: () => undefined,
  };
};

/** The jobs of the unit and of `agent cutover`, each in a session of its own. */
export const jobsOf = (current: () => Move) => {
  const run = <T>(job: (move: Move, own: PostgresSession) => Promise<T>, more: Partial<Move> = {}) =>
    onServer({ ...current(), ...more }, current().own, async (session) => {
      await lock(current(), session);
      return job({ ...current(), ...more }, session);
    });
  const problems = async () => {
    const status = statusOf(current(), await run(survey), [], 0);
    return [status.doing ?? [], status.problems.map(({ because }) => because)].flat();
  };
  const untilFollowing = () => expect.poll(problems, { timeout: 60_000, interval: 300 }).toEqual([]);
  const differences = async (more: Partial<Move> = {}) =>
    (await run(check, more)).comparison?.differences.map(({ name, because }) => `${name}: ${because}`);
  const rows = { at: '', tables: 0, differences: [], columns: {} };
  const handTo = (target: 'own' | 'source', more: Partial<Move> = {}) =>
    run(
      (one, session) => cutOver(one, session, target, { goes: true, waitMs: 0, rows, skipsCheck: false }),
      more,
    );
  return { run, problems, untilFollowing, differences, handTo };
};
