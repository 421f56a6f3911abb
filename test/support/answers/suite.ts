/** What clients of a real server are told while the loop holds answers in the real kernel. */
import { setPriority } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { askerWithOwnConnection } from '../../../src/daemon/wiring/answers.ts';
import { HeldAnswers, type HeldAnswersDeps } from '../../../src/guard/answers/held-answers.ts';
import { readHeld } from '../../../src/guard/answers/table.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { libnftables } from '../../../src/host/nftables/libnftables.ts';
import { systemProcesses } from '../../../src/host/processes/system.ts';
import { ssSockets } from '../../../src/host/sockets/ss.ts';
import type { Client, Servers } from './servers.ts';

const soon = { timeout: 20_000, interval: 50 };

export const describeHeldAnswers = (open: () => Promise<Servers>): void => {
  const nftables = libnftables();
  const clock = systemClock();
  let servers: Servers;
  let stopAgent = async (): Promise<void> => undefined;
  let complaints: string[] = [];
  let rows = 0;

  const startAgent = (more: Partial<HeldAnswersDeps> = {}): void => {
    const stop = new AbortController();
    const say = (_: object, message: string) => void complaints.push(message);
    const running = new HeldAnswers({
      clock,
      log: { debug: say, info: say, warn: say, error: say },
      ask: askerWithOwnConnection(clock),
      nftables,
      sockets: ssSockets(systemProcesses()),
      primary: () => ({ ...servers.waits(), start: servers.start() }),
      askForReports: () => void servers.report(),
      ...more,
    }).run(stop.signal);
    stopAgent = () => {
      stop.abort();
      return running;
    };
  };

  const send = ({ query }: Client, text = `INSERT INTO app.t VALUES (${++rows})`) => {
    let told = 'nothing';
    const ended = query(text).then(
      () => 'committed',
      () => 'error',
    );
    void ended.then((how) => {
      told = how;
    });
    return { told: () => told, ended };
  };

  /** The voter is lost, and a commit is cancelled half a second into its wait. */
  const cancelled = async (host?: string, text?: string) => {
    const client = await servers.connect(host);
    await servers.loseVoter();
    const commit = send(client, text);
    await sleep(500);
    await client.cancel();
    await sleep(1_000);
    return commit;
  };

  beforeAll(async () => {
    servers = await open();
    // As in the agent's unit.
    setPriority(-15);
  }, 600_000);
  afterAll(() => servers?.stop());
  beforeEach(async () => {
    await servers.mend();
    complaints = [];
    startAgent();
  });
  afterEach(async () => {
    await stopAgent();
    nftables.run('flush ruleset');
  });

  it('is needed: without it, the server reports success for a cancelled commit', async () => {
    await stopAgent();
    expect((await cancelled()).told()).toBe('committed');
  });

  it.for([
    ['127.0.0.1', undefined],
    ['::1', 'CREATE TABLE app.other (a INT)'],
  ])('answers a cancelled commit from %s only when a voter has it, and reads go on', async ([host, text]) => {
    const commit = await cancelled(host, text);
    const reader = await servers.connect(host);
    const began = performance.now();
    for (let n = 0; n < 200; n++) await reader.query('/* a read */ SELECT COUNT(*) FROM app.t');
    expect(performance.now() - began).toBeLessThan(10_000);
    expect(commit.told()).toBe('nothing');
    await servers.mend();
    expect(await commit.ended).toBe('committed');
    expect([nftables.run('list tables').slice(1), complaints]).toEqual([[], []]);
  });

  it('holds all commits that one cancel would answer', async () => {
    const clients = await Promise.all(Array.from({ length: 24 }, () => servers.connect()));
    await servers.loseVoter();
    const commits = [];
    for (const [n, client] of clients.entries()) {
      if (n % 2 === 1) await client.query(`BEGIN`).then(() => send(client).ended);
      commits.push(n % 2 === 1 ? send(client, 'COMMIT') : send(client));
    }
    await sleep(500);
    for (const client of clients.toReversed()) await client.cancel();
    await sleep(1_500);
    expect(commits.filter(({ told }) => told() !== 'nothing')).toEqual([]);
    await servers.mend();
    await Promise.all(commits.map(({ ended }) => ended));
  });

  it('ends the connection if the server dies first', async () => {
    const commit = await cancelled();
    await servers.kill();
    expect(await commit.ended).toBe('error');
    await expect.poll(() => readHeld(nftables), soon).toEqual([]);
  });

  it('goes on in the next agent', async () => {
    const commit = await cancelled();
    await stopAgent();
    startAgent();
    await sleep(2_500);
    expect(commit.told()).toBe('nothing');
    await servers.mend();
    expect(await commit.ended).toBe('committed');
  });

  it('ends the connections of a server that has restarted while no agent ran', async () => {
    const commit = await cancelled();
    await stopAgent();
    await servers.kill();
    await servers.mend();
    startAgent();
    expect(await commit.ended).toBe('error');
  });

  it('keeps the rule for a socket that cannot be destroyed', async () => {
    await stopAgent();
    startAgent({ sockets: { destroy: async (_, clients) => clients } });
    const commit = await cancelled();
    await servers.kill();
    await sleep(3_000);
    expect([commit.told(), readHeld(nftables).length]).toEqual(['nothing', 1]);
    await stopAgent();
    startAgent();
    expect(await commit.ended).toBe('error');
  });

  it('writes its table again after a flush', async () => {
    const client = await servers.connect();
    await servers.loseVoter();
    const commit = send(client);
    await sleep(500);
    nftables.run('flush ruleset');
    await sleep(500);
    await client.cancel();
    await sleep(1_000);
    expect(commit.told()).toBe('nothing');
  });

  it('measures after how long a commit is held, and what an ordinary one then pays', async () => {
    const client = await servers.connect();
    const held: number[] = [];
    const late: number[] = [];
    for (let round = 0; round < 10; round++) {
      await servers.loseVoter();
      await sleep(200 + 15 * round);
      const began = performance.now();
      const commit = send(client);
      await expect.poll(() => readHeld(nftables), { ...soon, interval: 5 }).toHaveLength(1);
      held.push(Math.round(performance.now() - began));
      const [mended, answered] = await Promise.all(
        [servers.mend(), commit.ended].map((one) => one.then(() => performance.now())),
      );
      late.push(Math.round(Number(answered) - Number(mended)));
      expect(commit.told()).toBe('committed');
    }
    console.log(`held after ${held.join(', ')} ms; answered ${late.join(', ')} ms after an unheld commit`);
    // A busy machine delays single rounds, also before their wait begins.
    expect(held.toSorted((a, b) => a - b)[5]).toBeLessThan(500);
  });

  it('holds next to nothing on a busy primary whose voter keeps up', async () => {
    const clients = await Promise.all(Array.from({ length: 8 }, () => servers.connect()));
    const end = performance.now() + 4_000;
    const times: number[] = [];
    const write = async (client: Client) => {
      while (performance.now() < end) {
        const began = performance.now();
        await send(client).ended;
        times.push(performance.now() - began);
      }
    };
    await Promise.all(clients.map(write));
    const slow = times.filter((ms) => ms > 200).length;
    console.log(`${slow} of ${times.length} commits took over 200 ms`);
    expect(slow / times.length).toBeLessThan(0.02);
  });
};
