/** How clients in a bed's network talk to brokers: WebSockets, which need no library. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

export const topic = 'persistent/public/default/traffic';
/** A client to whom nothing comes for so long gives its connection up. */
const patienceMs = 30_000;
const openMs = 15_000;

interface Said {
  readonly result?: string;
  readonly messageId?: string;
  readonly payload?: string;
}

/** The socket's messages one after another; ends with it, or after `patienceMs` of silence. */
export async function* said(socket: WebSocket): AsyncGenerator<Said> {
  const queue: Said[] = [];
  let wake = (): void => undefined;
  let isClosed = false;
  socket.addEventListener('message', ({ data }) => {
    queue.push(JSON.parse(String(data)) as Said);
    wake();
  });
  const ended = (): void => {
    isClosed = true;
    wake();
  };
  for (const end of ['close', 'error']) socket.addEventListener(end, ended);
  for (;;) {
    const next = queue.shift();
    if (next !== undefined) yield next;
    else if (isClosed) return;
    else {
      const woken = new Promise<true>((resolve) => {
        wake = () => resolve(true);
      });
      const limit = new AbortController();
      const late = sleep(patienceMs, false, { signal: limit.signal }).catch(() => false);
      const came = await Promise.race([woken, late]);
      limit.abort();
      if (!came) return;
    }
  }
}

/** With a token it is TLS. */
export const endpointOf = (broker: string, token?: string) =>
  token === undefined
    ? { origin: `http://${broker}:8080`, headers: {} }
    : { origin: `https://${broker}:8443`, headers: { authorization: `Bearer ${token}` } };

/** Undefined when it does not open in time. */
export const openAt = async (
  broker: string,
  path: string,
  token?: string,
): Promise<WebSocket | undefined> => {
  const { origin, headers } = endpointOf(broker, token);
  const socket = new WebSocket(`${origin.replace('http', 'ws')}/ws/v2/${path}`, { headers });
  await Promise.race([once(socket, 'open'), once(socket, 'close'), sleep(openMs)]).catch(() => undefined);
  if (socket.readyState === WebSocket.OPEN) return socket;
  socket.close();
  return undefined;
};
