/**
 * A client's process in a bed's network, through the broker's WebSockets: it produces, reads everything from the beginning again
 * and again, and looks who serves at ZooKeeper. Prints a line once each bookie has some of it; ends with its standard
 * input, after one more pass, and prints what it saw.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { watchQuorum } from './quorum.ts';
import type { Traffic } from './traffic.ts';
import { openAt, said, topic } from './websocket.ts';

/** argv: addresses of brokers with commas between them, then those of the ZooKeeper servers. */
const [listed = '', ...servers] = process.argv.slice(2);
const brokers = listed.split(',');
/** Ten ledgers: less than one time in ten thousand a bookie has none of them. Slower from then on, as each pass reads all. */
const first = 100;
const everyMs = 200;

const acknowledged = new Set<number>();
const failures: string[] = [];
const refusals: string[] = [];
const longest = { write: 0, read: 0, quorum: 0 };
let over = false;

const since = (at: number): number => Math.round(performance.now() - at);
const took = (what: keyof typeof longest, at: number): void => {
  longest[what] = Math.max(longest[what], since(at));
};

/** At the first broker that answers, as a client with a list of them does. */
const open = async (path: string): Promise<WebSocket | undefined> => {
  for (const broker of brokers) {
    const socket = await openAt(broker, path);
    if (socket !== undefined) return socket;
  }
  return undefined;
};

/** One message at a time, each until it is acknowledged. */
const produce = async (): Promise<void> => {
  let sent: number | undefined;
  for (let number = 0; !over;) {
    const socket = await open(`producer/${topic}`);
    if (socket === undefined) {
      // Before the first message the broker may not have all of its metadata yet.
      if (number > 0) refusals.push(`${number}: no connection`);
      await sleep(everyMs);
      continue;
    }
    const answers = said(socket);
    while (!over && socket.readyState === WebSocket.OPEN) {
      sent ??= performance.now();
      socket.send(JSON.stringify({ payload: btoa(String(number)) }));
      const { value } = await answers.next();
      took('write', sent);
      if (value?.result !== 'ok') {
        refusals.push(`${number}: ${JSON.stringify(value ?? 'closed')}`);
        break;
      }
      sent = undefined;
      acknowledged.add(number);
      number += 1;
      if (number === first) process.stdout.write('flows\n');
      await sleep(number < first ? 10 : everyMs);
    }
    socket.close();
  }
};

/** Reads from the first message on; answers which of these did not come. */
const readAll = async (wanted: Iterable<number>): Promise<readonly number[]> => {
  const missing = new Set(wanted);
  if (missing.size === 0) return [];
  let asked = performance.now();
  const socket = await open(`reader/${topic}?messageId=earliest`);
  if (socket === undefined) return [...missing];
  for await (const { messageId, payload = '' } of said(socket)) {
    took('read', asked);
    missing.delete(Number(atob(payload)));
    if (missing.size === 0) break;
    socket.send(JSON.stringify({ messageId }));
    asked = performance.now();
  }
  if (missing.size > 0) took('read', asked);
  socket.close();
  return [...missing];
};

const read = async (): Promise<number> => {
  for (let passes = 1; ; passes += 1) {
    const isLast = over;
    let missing: readonly number[] = [...acknowledged];
    // A broker that stops cuts its reader off. With several, the reader goes on at another.
    for (const _ of brokers) missing = await readAll(missing);
    if (missing.length > 0)
      failures.push(`pass ${passes}: ${missing.length} messages did not come, the first is ${missing[0]}`);
    if (isLast) return passes;
    await sleep(500);
  }
};

process.stdin.resume().once('end', () => {
  over = true;
});
const [passes, , quorum] = await Promise.all([read(), produce(), watchQuorum(servers, () => over)]);
longest.quorum = quorum;
const seen: Traffic = { acknowledged: acknowledged.size, passes, failures, refusals, longest };
process.stdout.write(`${JSON.stringify(seen)}\n`, () => process.exit(0));
