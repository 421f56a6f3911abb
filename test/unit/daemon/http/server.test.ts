/** Listeners answer what is in their table, and nothing gets past their limits. */
import type { Server } from 'node:http';
import { request } from 'node:http';
import { type AddressInfo, createServer } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { close, json, listen, listenerFor, type Routes } from '../../../../src/daemon/http/server.ts';

const open: Server[] = [];
afterEach(async () => {
  await Promise.all(open.splice(0).map(close));
});

const serve = async (routes: Routes, errors: unknown[] = []): Promise<number> => {
  const server = listenerFor(routes, (e) => errors.push(e));
  open.push(server);
  await listen(server, { host: '127.0.0.1', port: 0 });
  return (server.address() as AddressInfo).port;
};

interface Got {
  readonly status: number;
  readonly allow: string | undefined;
  readonly body: string;
}

const ask = (port: number, method: string, path: string, body = ''): Promise<Got> =>
  new Promise((resolve, reject) => {
    const asking = request({ host: '127.0.0.1', port, method, path }, (answer) => {
      let text = '';
      answer.on('data', (chunk: Buffer) => {
        text += chunk.toString();
      });
      answer.on('end', () =>
        resolve({ status: answer.statusCode ?? 0, allow: answer.headers.allow, body: text }),
      );
    });
    asking.on('error', reject);
    asking.end(body);
  });

const routes: Routes = { get: { '/health': () => ({ status: 200, body: 'running\n' }) } };

describe('a listener', () => {
  it('answers GET with a body and HEAD without one', async () => {
    const port = await serve(routes);
    expect(await ask(port, 'GET', '/health')).toMatchObject({ status: 200, body: 'running\n' });
    expect(await ask(port, 'HEAD', '/health')).toMatchObject({ status: 200, body: '' });
  });

  it("answers OPTIONS, HAProxy's default for a check, with the status of GET", async () => {
    const port = await serve({ get: { '/primary': () => ({ status: 503, body: 'not primary\n' }) } });
    expect(await ask(port, 'OPTIONS', '/primary')).toMatchObject({ status: 503 });
  });

  it('refuses other methods, and lists its own', async () => {
    const port = await serve(routes);
    expect(await ask(port, 'POST', '/health')).toEqual({
      status: 405,
      allow: 'GET, HEAD, OPTIONS',
      body: 'POST is not allowed for /health\n',
    });
    expect(await ask(port, 'GET', '/secret')).toMatchObject({ status: 404, body: 'no /secret here\n' });
  });

  it('posts only where a table has it, and bounds the body', async () => {
    const errors: unknown[] = [];
    const port = await serve({ get: {}, post: { '/pause': ({ body }) => json(200, { got: body }) } }, errors);
    expect(await ask(port, 'POST', '/pause', 'x')).toMatchObject({ status: 200, body: '{"got":"x"}\n' });
    expect(await ask(port, 'POST', '/pause', 'x'.repeat(20_000))).toMatchObject({
      status: 500,
      body: 'internal error\n',
    });
    expect(errors.map(String)).toEqual(['OperatorError: a body over 16384 bytes']);
  });

  it('logs an exception of a handler, and hides it from the caller', async () => {
    const errors: unknown[] = [];
    const port = await serve({ get: { '/x': () => Promise.reject(new Error('password=1')) } }, errors);
    expect(await ask(port, 'GET', '/x')).toMatchObject({ status: 500, body: 'internal error\n' });
    expect(errors).toHaveLength(1);
  });

  it('answers on after it could not accept connections, however often', async () => {
    const port = await serve(routes);
    // As Node tells where the host has no file descriptors left.
    for (const _ of [1, 2, 3]) open[0]?.emit('error', new Error('accept ENFILE'));
    expect(await ask(port, 'GET', '/health')).toMatchObject({ status: 200 });
  });

  it('names the address that is taken and the remedy', async () => {
    const holder = createServer();
    await new Promise<void>((resolve) => holder.listen(0, '127.0.0.1', () => resolve()));
    const { port } = holder.address() as AddressInfo;
    const server = listenerFor(routes, () => undefined);
    await expect(listen(server, { host: '127.0.0.1', port })).rejects.toMatchObject({
      exit: 'unavailable',
      message: `listening on 127.0.0.1:${port}: EADDRINUSE`,
      remedy: 'find the process that uses it (ss -ltnp) or set another address under "api"',
    });
    holder.close();
  });
});
