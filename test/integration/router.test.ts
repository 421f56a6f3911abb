/** Where the real HAProxy leads a client, whatever the members' agents answer. */
import { setTimeout as sleep } from 'node:timers/promises';
import mysql2 from 'mysql2/promise';
import pg from 'pg';
import { expect, it } from 'vitest';
import { type Member, startMember, startRouter } from '../support/router/loopback.ts';

const pair = async (options: object = {}) => {
  const one = await startMember(1, 'primary');
  const two = await startMember(2, 'replica');
  const router = await startRouter([one, two], options);
  await router.until({ primary: one.address, replicas: 1, status: 200 });
  return { one, two, router };
};

it('leads no write to a replica, from its first moment on', async () => {
  const one = await startMember(1, 'replica');
  const two = await startMember(2, 'replica');
  const router = await startRouter([one, two]);
  const client = router.writer();
  await router.untilHeld();
  two.state.role = 'primary';
  expect(await client.server).toBe(two.address);
});

it('holds a connection that meets a dead primary, and ends the old ones when there is a new primary', async () => {
  const { one, two, router } = await pair();
  const old = router.writer();
  expect(await old.server).toBe(one.address);
  one.stopServer();
  const late = router.writer();
  await one.stopAgent();
  await router.untilHeld();
  await router.until({ primary: '', status: 200 });
  two.state.role = 'primary';
  expect([await late.server, await old.ended]).toEqual([two.address, 'closed']);
});

it('keeps connections while the agent restarts, a switchover is given up, and members come and go', async () => {
  const { one, router } = await pair();
  const client = router.writer();
  await client.server;
  await one.stopAgent();
  await router.until({ primary: '' });
  await one.startAgent();
  await router.until({ primary: one.address });
  one.state.admits = false;
  await router.until({ primary: '' });
  one.state.admits = true;
  const added = [await startMember(3, 'replica'), await startMember(4, 'replica')];
  router.list([one, ...added]);
  await router.until({ primary: one.address, replicas: 2 });
  expect(added.map(({ address }) => address)).toContain(await router.reader().server);
  expect(await client.echo('still here')).toBe('still here');
});

it("leads to neither of two primaries, and never to another group's", async () => {
  const { one, two, router } = await pair();
  two.state.role = 'primary';
  await router.until({ claims: 2 });
  const client = router.writer();
  await router.untilHeld();
  one.state.group = 'billing';
  expect(await client.server).toBe(two.address);
});

it('reads from the primary only while no replica is current', async () => {
  const { one, two, router } = await pair({ max_lag: '5s' });
  expect(await router.reader().server).toBe(two.address);
  two.state.lagSeconds = 6;
  await router.until({ replicas: 0 });
  expect(await router.reader().server).toBe(one.address);
});

it("closes a replica's readers once it stays beyond max_lag, and not for a short lag, a silent agent or a promotion", async () => {
  const { one, two, router } = await pair({ max_lag: '5s' });
  const others = await Promise.all([3, 4, 5, 6].map((n) => startMember(n, 'replica')));
  const [halted, paused, silent, promoted] = others as [Member, Member, Member, Member];
  router.list([one, two, ...others]);
  await router.until({ replicas: 5 });
  const readers = new Map<string, ReturnType<typeof router.reader>>();
  while (readers.size < 5) {
    const reader = router.reader();
    readers.set(await reader.server, reader);
  }
  two.state.lagSeconds = 6;
  Object.assign(halted.state, { isHalted: true, lagSeconds: 6 });
  Object.assign(paused.state, { isHalted: true, lagSeconds: 4 });
  await silent.stopAgent();
  one.state.role = 'none';
  promoted.state.role = 'primary';
  await router.until({ primary: promoted.address, replicas: 0 });
  expect(await readers.get(two.address)?.echo('not yet')).toBe('not yet');
  await Promise.all([two, halted].map(({ address }) => readers.get(address)?.ended));
  await sleep(3_000);
  for (const { address } of [paused, silent, promoted])
    expect(await readers.get(address)?.echo(address)).toBe(address);
  expect(await router.reader().server).toBe(promoted.address);
  await silent.startAgent();
}, 120_000);

it('closes the readers of a stale replica in a worker that a reload has replaced', async () => {
  const { two, router } = await pair({ max_lag: '5s' });
  const reader = router.reader();
  const writer = router.writer();
  await Promise.all([reader.server, writer.server]);
  router.retire();
  await sleep(3_000);
  expect(await reader.echo('current')).toBe('current');
  two.state.lagSeconds = 6;
  expect([await reader.ended, await writer.echo('still here')]).toEqual(['closed', 'still here']);
}, 120_000);

it('tells a MySQL client why it gets no server, and the load balancer that it has none', async () => {
  const { one, two, router } = await pair({ hold: '1s', reads_on_primary: false });
  const connect = (port: number) => mysql2.createConnection({ host: router.host, port });
  two.state.role = 'none';
  await router.until({ replicas: 0 });
  await expect(connect(6447)).rejects.toThrow('hostkeel router: no replica within 1 s');
  one.state.role = 'none';
  await router.until({ status: 503 });
  await expect(connect(6446)).rejects.toMatchObject({
    errno: 1053,
    message: expect.stringContaining('no primary'),
  });
});

it('tells a PostgreSQL client why it gets no server', async () => {
  const { host } = await startRouter([], { hold: '1s', protocol: 'postgresql' });
  const connect = (ssl: boolean) => new pg.Client({ host, port: 6446, user: 'shop', ssl }).connect();
  await Promise.all([
    expect(connect(false)).rejects.toMatchObject({
      code: '57P03',
      message: expect.stringContaining('no primary within 1 s'),
    }),
    expect(connect(true)).rejects.toThrow('does not support SSL'),
  ]);
});

it('follows a cutover to the standby and back, and reads only from the cluster that is open', async () => {
  const { one, two, router } = await pair({ standby: { group: 'orders-17' } });
  const three = await startMember(3, 'none');
  const four = await startMember(4, 'replica');
  for (const { state } of [three, four]) state.group = 'orders-17';
  router.list([three, four], 'members.standby');
  for (const [from, to, replica] of [
    [one, three, four],
    [three, one, two],
  ] as const) {
    const old = router.writer();
    expect(await old.server).toBe(from.address);
    from.state.closed = true;
    await router.until({ primary: '' });
    const held = router.writer();
    await router.untilHeld(to === three ? 1 : 2);
    Object.assign(to.state, { role: 'primary', closed: false });
    expect([await held.server, await old.ended]).toEqual([to.address, 'closed']);
    await expect.poll(() => router.reader().server, { timeout: 20_000 }).toBe(replica.address);
    await router.until({ replicas: 1 });
  }
});
