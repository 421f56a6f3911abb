/**
 * A client's process in a bed's network: writes numbered rows through whoever answers `/primary` with 200, as behind a
 * load balancer, and says one line for each row: what it asked, and whether that was acknowledged. argv: JSON of `Login`.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import mysql2, { type Connection } from 'mysql2/promise';
import { betweenMs, type Login, type Row } from './row.ts';

const { hosts, user, password, first } = JSON.parse(process.argv[2] ?? '') as Login;

const isPrimary = async (address: string): Promise<boolean> => {
  try {
    const answer = await fetch(`http://${address}:8701/primary`, { signal: AbortSignal.timeout(400) });
    await answer.arrayBuffer();
    return answer.status === 200;
  } catch {
    return false;
  }
};

let session: { readonly host: string; readonly to: Connection } | undefined;

/** Whom it writes to is asked first: the others only when that is the primary no longer. */
const primary = async (): Promise<string | undefined> => {
  if (session !== undefined && (await isPrimary(session.host))) return session.host;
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

for (let n = first; ; n += 1) {
  process.stdout.write(`${JSON.stringify(await write(n))}\n`);
  await sleep(betweenMs);
}
