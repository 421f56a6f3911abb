/** The answer rule against a model of a primary, its replicas and the kernel's table. Real ones are in test/integration. */
import { expect, it, onTestFinished } from 'vitest';
import { HeldAnswers } from '../../../src/guard/answers/held-answers.ts';
import { ProviderError } from '../../../src/model/errors.ts';
import { commitWaits } from '../../../src/services/postgresql/cluster/commit-waits.ts';
import { SteppedClock } from '../../support/fakes/stepped-clock.ts';

const stepMs = 25;

/** A client is known by its port, and a commit by its position. */
const begin = () => {
  const clock = new SteppedClock();
  const world = {
    server: 'writable' as 'writable' | 'read-only' | 'dead' | 'hung',
    acks: 1,
    hasRules: true,
    written: 0,
    replicated: 0,
    /** By client: the commit that waits, and the one whose answer is in the socket's queue. */
    waiting: new Map<number, number>(),
    queued: new Map<number, number>(),
    held: new Set<number>(),
    everHeld: 0,
    /** Each answer that has arrived, and whether the replicas had its commit then. */
    told: [] as boolean[],
    resets: 0,
    warnings: [] as string[],
  };
  const waits = () => commitWaits({ socket: 's', port: 5432, acks: world.acks });
  const answer = (query: unknown) =>
    query === waits().waiting
      ? [...world.waiting].map(([port, commit]) => ({ address: '10.0.0.9', port, commit }))
      : [
          {
            writable: Number(world.server === 'writable'),
            written: world.written,
            replicated: world.replicated,
          },
        ];
  const warn = (_: object, message: string) => void world.warnings.push(message);
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  void new HeldAnswers({
    clock,
    log: { debug: () => undefined, info: warn, warn, error: warn },
    ask: async (_, queries) => {
      if (world.server === 'dead') throw new ProviderError('unreachable', 'refused', '');
      if (world.server === 'hung') throw new ProviderError('timeout', 'no answer', '');
      return queries.map(answer);
    },
    nftables: {
      run: (commands) => {
        if (!world.hasRules) throw new Error('nftables: not permitted');
        world.held = new Set([...commands.matchAll(/10\.0\.0\.9 \. (\d+)/g)].map(([, port]) => Number(port)));
        world.everHeld = Math.max(world.everHeld, world.held.size);
        return [];
      },
    },
    sockets: {
      destroy: async (_, clients) => {
        for (const { port } of clients) for (const one of [world.waiting, world.queued]) one.delete(port);
        world.resets += clients.length;
        return [];
      },
    },
    primary: () => ({ ...waits(), start: 'a' }),
    askForReports: () => undefined,
  }).run(stop.signal);

  const endWait = (port: number): void => {
    const commit = world.waiting.get(port);
    if (commit !== undefined) world.queued.set(port, commit);
    world.waiting.delete(port);
  };
  const commit = (port: number): void => {
    if (!world.waiting.has(port) && !world.queued.has(port)) world.waiting.set(port, ++world.written);
  };
  const pass = async (ms: number, each?: () => void): Promise<void> => {
    for (let passed = 0; passed < ms; passed += stepMs) {
      each?.();
      await clock.step(stepMs);
      for (const [port, at] of world.waiting) if (at <= world.replicated) endWait(port);
      for (const [port, at] of [...world.queued].filter(([one]) => !world.held.has(one))) {
        world.told.push(at <= world.replicated);
        world.queued.delete(port);
      }
    }
  };
  const cancelled = async (): Promise<void> => {
    commit(1);
    await pass(500);
    endWait(1);
    await pass(500);
  };
  return { world, commit, endWait, pass, cancelled };
};

it('answers no cancelled commit before the replicas have it, however they advance', async () => {
  const { world, commit, endWait, pass } = begin();
  const ages = new Map<number, number>();
  let cancels = 0;
  let seed = 1;
  const random = (): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed / 2_147_483_647;
  };
  await pass(40_000, () => {
    commit(1 + Math.floor(random() * 8));
    if (random() < 0.04) world.replicated += Math.ceil(random() * (world.written - world.replicated));
    for (const [port, at] of world.waiting) {
      ages.set(at, (ages.get(at) ?? 0) + stepMs);
      if ((ages.get(at) ?? 0) <= 500) continue;
      endWait(port);
      cancels += 1;
    }
  });
  world.replicated = world.written;
  await pass(100);
  expect(cancels).toBeGreaterThan(100);
  expect([new Set(world.told), world.told.length, world.held.size]).toEqual([
    new Set([true]),
    world.written,
    0,
  ]);
});

it('stops holding after a stall, although the replicas stay 75 ms behind', async () => {
  const { world, commit, pass, cancelled } = begin();
  await cancelled();
  const positions = [1, 1, 1];
  const load = () => {
    commit(2 + (world.written % 50));
    positions.push(world.written);
    world.replicated = positions.shift() ?? 0;
  };
  await pass(1_000, load);
  world.everHeld = 0;
  await pass(3_000, load);
  expect(world.everHeld).toBe(0);
});

it.for([
  ['read-only', 1],
  ['dead', 1],
  ['hung', 0],
] as const)('gives no answer for a server that is %s, and ends %i connections', async ([server, resets]) => {
  const { world, pass, cancelled } = begin();
  await cancelled();
  world.server = server;
  await pass(5_000);
  expect([world.told, world.resets, world.held.size]).toEqual([[], resets, 1 - resets]);
});

it('releases all once its own epoch is asynchronous', async () => {
  const { world, pass, cancelled } = begin();
  await cancelled();
  world.acks = 0;
  await pass(100);
  expect([world.told, world.resets]).toEqual([[false], 0]);
});

it('says so once if the kernel takes no rule', async () => {
  const { world, cancelled } = begin();
  world.hasRules = false;
  await cancelled();
  expect(world.warnings).toEqual([
    'a cancelled commit may be answered before a replica has it: nftables: not permitted',
  ]);
});
