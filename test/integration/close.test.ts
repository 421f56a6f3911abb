/** Closing without an agent, as the unit does it: at the lease's end, by SQL or by a kill, and within its bound. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { createConnection } from 'mysql2/promise';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../src/host/clock/system.ts';
import { mysql2Sql } from '../../src/host/sql/mysql2.ts';
import { defaultTerms, enforcement } from '../../src/model/lease.ts';
import { type Close, installedClose, openServer } from '../support/close/close.ts';

/** F of the lease rule in docs/internals/protocol.md, ms. */
const bound = defaultTerms.closeMs;
/** Time for Node's start, as when an agent dies with a fresh lease; ms. */
const freshMs = 2_500;
const killed = ['kill --signal=KILL -- hostkeel-test.service'];

let close: Close;
let server: ChildProcess | undefined;
beforeEach(async () => {
  server = undefined;
  close = await installedClose();
}, 300_000);
afterEach(() => {
  server?.kill('SIGKILL');
  close.remove();
});

describe('the fencing unit', () => {
  it('does nothing where there is no lease', async () => {
    expect(await close.close()).toMatchObject({ code: 0, stdout: '' });
    expect(close.kills()).toEqual([]);
  });

  it('fences the server by SQL when the lease expires, not before, and records that for the next agent', async () => {
    server = await openServer(close);
    close.lease(freshMs);
    const { code, stdout, ms } = await close.close();
    expect(stdout).toMatch(
      /^agent close-after-lease: mysql was fenced in \d+ ms by read_only: no agent renewed its lease, .* expired 0\.\d s ago\n$/,
    );
    expect(code).toBe(0);
    expect(ms).toBeGreaterThan(freshMs - 50);
    expect(ms).toBeLessThan(freshMs + bound);
    const ctx = { signal: new AbortController().signal, deadlineMs: 2_000 };
    const rows = await mysql2Sql(systemClock()).query(
      { socket: close.socket },
      [['SELECT @@global.read_only AS closed']],
      ctx,
    );
    expect(rows).toEqual([[{ closed: 1 }]]);
    expect(close.kills()).toEqual([]);
    expect(close.file.closed()).toMatchObject({
      epoch: 3,
      start: 'start-1',
      note: { key: 'mysql.opening' },
    });
  });

  it('disconnects a client that holds a lock, and does not kill the server', async () => {
    server = await openServer(close);
    const client = await createConnection({ socketPath: close.socket, user: 'root', database: 'test' });
    client.on('error', () => undefined);
    await client.query('CREATE TABLE held (id INT)');
    await client.query('LOCK TABLES held WRITE');
    close.lease(2_000);
    expect((await close.close()).stdout).toContain('by read_only');
    expect(close.kills()).toEqual([]);
    await expect(client.query('INSERT INTO held VALUES (1)')).rejects.toThrow();
  });

  it('records no fencing if the server was already read-only', async () => {
    server = await openServer(close);
    const ctx = { signal: new AbortController().signal, deadlineMs: 2_000 };
    const sql = mysql2Sql(systemClock());
    await sql.query({ socket: close.socket }, [['SET GLOBAL read_only = 1']], ctx);
    close.lease(freshMs);
    expect(await close.close()).toMatchObject({ code: 0 });
    expect([close.kills(), close.file.closed()]).toEqual([[], undefined]);
  });

  it('kills the server at once if it starts after the grace, unless an earlier run has fenced that', async () => {
    server = await openServer(close);
    close.lease(freshMs);
    await close.close();
    await sleep(enforcement.graceMs);
    close.replaceNode('exec sleep 60');
    await close.close();
    expect(close.kills()).toEqual([]);
    close.lease(-enforcement.graceMs - 20);
    expect((await close.close()).ms).toBeLessThan(enforcement.graceMs);
    expect(close.kills()).toEqual(killed);
  });

  it('leaves it to the agent that renewed the lease meanwhile', async () => {
    close.lease(500);
    const ended = close.close();
    setTimeout(() => close.lease(5_000), 200);
    const { code, stdout, ms } = await ended;
    expect({ code, stdout }).toEqual({ code: 0, stdout: '' });
    expect(ms).toBeLessThan(1_500);
    expect(close.kills()).toEqual([]);
  });

  it('waits for the end of a renewal during a restart, and fences the server then', async () => {
    server = await openServer(close);
    close.lease(-5_000);
    close.renewal(freshMs);
    const began = performance.now();
    const { code, stdout } = await close.close();
    expect([code, close.kills()]).toEqual([0, []]);
    expect(stdout).toMatch(/mysql was fenced in \d+ ms by read_only/);
    expect(performance.now() - began).toBeGreaterThan(freshMs - 50);
  });

  it('fences the server although a renewal comes at the last moment: nothing else would', async () => {
    server = await openServer(close);
    close.lease(-100);
    const run = `${close.directory}/run`;
    close.replaceNode(`sed 's/^end=/end=9/' ${run}/lease >${run}/renewal; exec ${process.execPath} "$@"`);
    expect((await close.close()).stdout).toMatch(/mysql was fenced|is killed/);
  });

  it.each([{ epoch: 2 }, { start: 'start-0' }])('does not wait for a renewal of %j', async (other) => {
    close.replaceNode('exit 1');
    close.lease(0);
    close.renewal(3_600_000, other);
    await close.close();
    expect(close.kills()).toEqual(killed);
  });

  it('does nothing when the agent found the server read-only and took the lease away', async () => {
    close.lease(500);
    const ended = close.close();
    setTimeout(() => close.file.remove(), 200);
    expect(await ended).toMatchObject({ code: 0, stdout: '' });
  });

  it('spares a server whose agent fenced it and removed the lease at the last moment', async () => {
    const { directory } = close;
    // Between the launcher's last read of the lease and the program's first.
    close.replaceNode(`{ cat; rm ${directory}/run/lease; } | ${process.execPath} "$@"`);
    close.lease(freshMs);
    const { code, stdout } = await close.close();
    expect([code, close.kills()]).toEqual([0, []]);
    expect(stdout).toContain('there is no lease any more');
  });

  it('kills a server that hangs, within the bound', async () => {
    server = await openServer(close);
    server.kill('SIGSTOP');
    const left = 1_500;
    close.lease(left);
    const { code, stdout, ms } = await close.close();
    expect(stdout).toContain('hostkeel-test.service is killed');
    expect([code, close.kills()]).toEqual([0, killed]);
    expect(ms).toBeLessThan(left + bound);
  });

  it.each([
    ['its Node hangs', 'exec sleep 60'],
    ['its Node says nothing useful', 'echo "a warning"; exit 1'],
    ['its Node is broken', 'kill -SEGV $$'],
  ])('kills the server when %s', async (_, script) => {
    close.replaceNode(script);
    close.lease(0);
    const { code, ms } = await close.close();
    expect([code, close.kills()]).toEqual([0, killed]);
    expect(ms).toBeLessThan(bound);
  });

  it.each([
    ['was restarted', 'ActiveState=activating\\nInvocationID=start-2\\n'],
    ['does not run', 'ActiveState=failed\\nInvocationID=start-1\\n'],
  ])('spares a server that %s: it is read-only', async (_, shown) => {
    close.replaceNode('exit 1');
    close.systemctl(shown);
    close.lease(0);
    expect((await close.close()).code).toBe(0);
    expect(close.kills()).toEqual([]);
  });
});

describe('the stop of a server that cannot be asked', () => {
  it.each([
    ['kills it if its commits waited for replicas', { semiSync: true }, false, 'SIGKILL'],
    ['kills it also if Node fails', { semiSync: true }, true, 'SIGKILL'],
    ['spares it if they did not', {}, false, 'SIGTERM'],
    ['spares it also if Node fails', {}, true, 'SIGTERM'],
    ['spares it if the lease is of an earlier start', { semiSync: true, start: 'start-0' }, false, 'SIGTERM'],
  ] as const)('%s', async (_, lease, fails, signal) => {
    server = spawn('sleep', ['60']);
    const ended = once(server, 'exit');
    close.lease(5_000, lease);
    if (fails) close.replaceNode('exit 1');
    await close.beforeStop(server.pid);
    server.kill('SIGTERM');
    expect(await ended).toEqual([null, signal]);
  });
});
