/**
 * A client's process in a bed's network: writes numbered rows through whoever answers `/primary` with 200, as behind a
 * load balancer, and says one line for each row: what it asked, and whether that was acknowledged. argv: JSON of `Login`.
 */
import { get } from 'node:http';
import { flushCompileCache } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import mysql2, { type Connection } from 'mysql2/promise';
import { betweenMs, type Login, type Row } from './row.ts';

const { hosts, user, password, first } = JSON.parse(process.argv[2] ?? '') as Login;

/** Not by fetch, which takes several times the processor's time, for each row. */
const isPrimary = (host: string): Promise<boolean> =>
  new Promise((resolve) => {
    const asking = get({ host, port: 8701, path: '/primary' }, (answer) =>
      resolve(answer.resume().statusCode === 200),
    );
    const late = setTimeout(() => asking.destroy(), 400);
    asking.on('error', () => resolve(false)).once('close', () => clearTimeout(late));
  });

let session: { readonly host: string; readonly to: Connection } | undefined;

/** For so long a balancer believes its last look, ms. A real one looks far less often. */
const believedMs = 200;
let lookedAt = 0;

/** Whom it writes to is asked first: the others only when that is the primary no longer. */
const primary = async (): Promise<string | undefined> => {
  const host = session?.host;
  if (host !== undefined && performance.now() - lookedAt < believedMs) return host;
  lookedAt = performance.now();
  if (host !== undefined && (await isPrimary(host))) return host;
  const answers = await Promise.all(hosts.map(async (h) => ({ h, is: await isPrimary(h) })));
  return answers.find((a) => a.is)?.h;
};

const drop = (): void => {
  session?.to.destroy();
  session = undefined;
};

/** Balancers look again and again; a connection to whom they no longer name is given up. */
const sessionTo = async (host: string): Promise<Connection> => {
  if (session?.host === host) return session.to;
  drop();
  const to = await mysql2.createConnection({ host, user, password, connectTimeout: 1_000 });
  to.on('error', drop);
  session = { host, to };
  return to;
};

const inTime = <T>(work: Promise<T>): Promise<T> =>
  Promise.race([
    work,
    sleep(1_000).then(() => {
      throw new Error('no answer within 1 s');
    }),
  ]);

const write = async (n: number): Promise<Row> => {
  const host = await primary();
  if (host === undefined) return { n, at: Date.now(), because: 'no primary' };
  try {
    const connection = await inTime(sessionTo(host));
    await inTime(connection.query('INSERT INTO client.numbers (n) VALUES (?)', [n]));
    return { n, at: Date.now(), host, acknowledged: true };
  } catch (error) {
    drop();
    return { n, at: Date.now(), host, because: error instanceof Error ? error.message : String(error) };
  }
};

// It ends by a signal, at which Node writes none.
flushCompileCache();

for (let n = first; ; n += 1) {
  process.stdout.write(`${JSON.stringify(await write(n))}\n`);
  await sleep(betweenMs);
}
