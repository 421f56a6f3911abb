/** What leads an outside address to a broker. */
import { connect, createServer } from 'node:net';

export interface Router {
  readonly connections: () => number;
  readonly close: () => void;
}

/** Passes connections to `port` of 127.0.0.1 on to the target. */
export const startRouter = (
  port: number,
  target: { readonly host: string; readonly port: number },
): Router => {
  let connections = 0;
  const server = createServer((outer) => {
    const inner = connect(target);
    connections += 1;
    for (const socket of [outer, inner]) socket.on('error', () => [outer, inner].map((one) => one.destroy()));
    outer.pipe(inner).pipe(outer);
  }).listen(port, '127.0.0.1');
  return { connections: () => connections, close: () => server.close() };
};
