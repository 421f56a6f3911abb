/**
 * The clients' process in a bed's network. Each client keeps its connection, writes numbered rows, reads the newest, and
 * says what came of it, one line of JSON each. argv: JSON of `Plan`.
 */
import { existsSync, openSync, readFileSync } from 'node:fs';
import { flushCompileCache } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Connection, drivers } from '../database/index.ts';
import { balancerOf, writableOf } from './balancer.ts';
import { type Entry, numbers, type Outcome, type Plan, type Row } from './row.ts';

const plan = JSON.parse(process.argv[2] ?? '') as Plan;
const { user, password, first, home, betweenMs, router } = plan;
const driver = drivers[plan.driver];
const primary = plan.asksServers ? writableOf(plan) : balancerOf(plan.hosts);

const say = (entry: Entry): void => void process.stdout.write(`${JSON.stringify(entry)}\n`);
const clientErrorText = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** No cut in the network comes between. By a descriptor: another process may get the PID once the host is off. */
const root = `/proc/self/fd/${openSync(`/proc/${home.pid}`, 'r')}/root`;

interface Session {
  readonly id: number;
  readonly host: string;
  readonly to: Connection;
  isOpen: boolean;
}

let sessions = 0;
let next = first;

type Reached = Pick<Session, 'host' | 'to'>;

const byRouter = async (host: string): Promise<Reached> => {
  const to = await driver.connect({ to: { host, port: 6446 }, user, password, timeoutMs: 120_000 });
  const [row] = await to.query(`SELECT ${driver.ownAddress}`);
  return { host: String(row?.[0]), to };
};

const trusted = (): Buffer | undefined =>
  plan.authority !== undefined && existsSync(plan.authority) ? readFileSync(plan.authority) : undefined;

const directly = async (isLocal: boolean, again?: string): Promise<Reached> => {
  const host = isLocal ? home.address : (again ?? (await primary()));
  if (host === undefined) throw new Error('no primary');
  const where = isLocal ? { root } : { host, ca: trusted() };
  const to = await driver.connect({ to: where, user, password, timeoutMs: again ? patienceMs : 1_000 });
  return { host, to };
};

const connect = async (isLocal: boolean, again?: string): Promise<Session> => {
  const { host, to } = await (isLocal || router === undefined ? directly(isLocal, again) : byRouter(router));
  const session = { id: ++sessions, host, to, isOpen: true };
  to.onLost(() => {
    session.isOpen = false;
  });
  return session;
};

/** Rows that are sent and have no answer yet. */
const waiting = new Map<number, Omit<Row, 'outcome' | 'at'>>();

/** True where the connection is still of use; so with `read`. */
const write = async ({ id, host, to }: Session): Promise<boolean> => {
  const row = { n: next++, host, connection: id, sent: Date.now() };
  waiting.set(row.n, row);
  try {
    await to.query(`INSERT INTO client.numbers (n) VALUES (${row.n})`);
    say({ row: { ...row, outcome: 'acknowledged', at: Date.now() } });
    return true;
  } catch (error) {
    const outcome: Outcome = driver.refusals.includes(driver.codeOf(error)) ? 'refused' : 'in doubt';
    say({ row: { ...row, outcome, at: Date.now(), because: clientErrorText(error) } });
    return false;
  } finally {
    waiting.delete(row.n);
  }
};

const newest = `SELECT n FROM client.numbers WHERE n BETWEEN ${first} AND ${first + numbers - 1}
  AND ${driver.isWritable} ORDER BY n DESC LIMIT ${4 * (plan.clients + plan.local)}`;

const read = ({ host, to }: Session): Promise<boolean> =>
  to.query(newest).then(
    (found) => {
      say({ read: { host, rows: found.map(([n]) => Number(n)) } });
      return true;
    },
    () => false,
  );

/** ms after which a client without an answer reconnects to the same primary: its host may have booted meanwhile. */
const patienceMs = 5_000;

/**
 * A client that has no answer goes on elsewhere, as a pool would, but never hangs up: an OK that comes late, when the
 * server is fenced or stopped, is a promise as any other.
 */
const answered = async (session: Session, isLocal: boolean, work: Promise<boolean>): Promise<boolean> => {
  // The router has to end a connection that leads nowhere.
  if (router !== undefined && !isLocal) return work;
  const began = Date.now();
  for (;;) {
    const { promise: late, resolve } = Promise.withResolvers<undefined>();
    const timer = setTimeout(resolve, plan.asksServers ? 20 : 250, undefined);
    const answer = await Promise.race([work, late]).finally(() => clearTimeout(timer));
    if (answer !== undefined) return answer;
    if (Date.now() - began > patienceMs) return false;
    if (!isLocal && ((await primary()) ?? session.host) !== session.host) return false;
  }
};

/** It reads first: what a fence has just made visible is seen by a client that reconnects. */
const use = async (session: Session, isLocal: boolean): Promise<'renew' | undefined> => {
  for (let turn = 0; session.isOpen; turn += 1) {
    if (turn >= 20 && trusted() !== undefined) {
      void session.to.end().catch(() => undefined);
      return 'renew';
    }
    const isRead = turn % 5 === 0;
    const work = isRead ? read(session) : write(session);
    if (!(await answered(session, isLocal, work))) return void work.then(() => session.to.destroy());
    if (!isRead && betweenMs > 0) await sleep(betweenMs);
  }
  return undefined;
};

const client = async (isLocal: boolean, afterMs: number): Promise<never> => {
  await sleep(afterMs);
  for (let again: string | undefined; ;) {
    const sent = Date.now();
    const session = await connect(isLocal, again).catch((error) => {
      say({ row: { n: next++, outcome: 'unsent', sent, at: Date.now(), because: clientErrorText(error) } });
    });
    again = session !== undefined && (await use(session, isLocal)) === 'renew' ? session.host : undefined;
    // A local one that is refused has nowhere else to go.
    await sleep(isLocal && Date.now() - sent < 250 ? 250 : 30);
  }
};

if (plan.idle) {
  const { to, host } = await connect(true);
  say({ idle: { host } });
  to.onLost(() => say({ idle: { host, disconnectedAt: Date.now() } }));
}

process.once('SIGTERM', () => {
  for (const row of waiting.values())
    say({ row: { ...row, outcome: 'in doubt', at: Date.now(), because: 'no answer until the end' } });
  flushCompileCache();
  process.exit(0);
});

const all = plan.clients + plan.local;
await Promise.all(Array.from({ length: all }, (_, i) => client(i >= plan.clients, (i * betweenMs) / all)));
