/** Each rung may fail or hang: at the bound the server is killed, and whoever climbs is back. */

import { describe, expect, it } from 'vitest';
import { type FencePorts, fenceServer } from '../../../src/guard/fence/server.ts';
import { sqlFence } from '../../../src/guard/fence/sql.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { describeText } from '../../../src/model/secret.ts';
import { guardedServer } from '../../support/fakes/guard.ts';

type Answer = 'done' | 'fails' | 'hangs';

/** F for these tests, ms: 300 of it are for the kill. */
const closeMs = 700;

const always: readonly Answer[] = Array(9).fill('fails');
const look = 'SELECT @@global.read_only AS closed';
const readOnly = 'SET GLOBAL read_only = 1';
const clients = 'KILL CLIENTS';
const first = `${look}; ${readOnly}`;

const ladder = (
  answers: { [statement: string]: readonly Answer[] },
  kill: Answer = 'done',
  /** What @@global.read_only is. */
  closed = 0,
) => {
  const asked: string[] = [];
  const killed: string[] = [];
  const act = async (answer: Answer): Promise<void> => {
    if (answer === 'fails') throw new Error('it fails');
    if (answer === 'hangs') await new Promise(() => undefined);
  };
  const ports: FencePorts = {
    clock: systemClock(),
    fence: sqlFence({
      query: async (endpoint, statements, ctx) => {
        const text = statements.map(describeText).join('; ');
        expect(endpoint).toEqual({ socket: '/run/mysqld/mysqld.sock' });
        expect(ctx.signal.aborted).toBe(false);
        asked.push(text);
        const before = asked.filter((a) => a === text).length - 1;
        await act(answers[text]?.[before] ?? 'done');
        return text.startsWith(look) ? [[{ closed }]] : [];
      },
    }),
    kill: async ({ unit }) => {
      killed.push(unit);
      await act(kill);
    },
  };
  return { asked, killed, run: () => fenceServer(guardedServer(), ports, closeMs) };
};

describe('fencing', () => {
  it('sets read_only, disconnects clients, and sets read_only again in case it was turned off meanwhile', async () => {
    const { run, asked, killed } = ladder({});
    expect(await run()).toMatchObject({ by: 'read_only', because: '' });
    expect([asked, killed]).toEqual([[look, first, clients, readOnly], []]);
  });

  it('retries read_only once the clients that held locks are gone', async () => {
    const { run, asked, killed } = ladder({ [first]: ['fails'] });
    expect(await run()).toMatchObject({ by: 'read_only' });
    expect([asked, killed]).toEqual([[look, first, clients, readOnly], []]);
  });

  for (const [name, answers] of Object.entries({
    'the first rung fails each time': { [first]: ['fails'], [readOnly]: always },
    'clients cannot be ended': { [clients]: always },
  } as const)) {
    it(`kills the server when ${name}`, async () => {
      const { run, killed } = ladder(answers);
      expect(await run()).toMatchObject({ by: 'kill', because: 'it fails' });
      expect(killed).toEqual(['mariadb.service']);
    });
  }

  for (const hanging of [first, clients]) {
    it(`kills the server within the bound when ${hanging} hangs`, async () => {
      const { run, killed } = ladder({ [hanging]: ['hangs'] });
      const climbed = await run();
      expect(climbed).toMatchObject({ by: 'kill', because: 'no answer within 400 ms' });
      expect(climbed.ms).toBeLessThan(closeMs);
      expect(killed).toEqual(['mariadb.service']);
    });
  }

  it.each([
    ['open', 0, 'done', true],
    ['closed by others', 1, 'done', false],
    ['open, and slow to say so', 0, 'hangs', true],
  ] as const)(
    'reports whether it found the server writable: it is %s',
    async (_, closed, answer, wasOpen) => {
      const found = await ladder({ [look]: [answer] }, 'done', closed).run();
      expect(found).toMatchObject({ by: 'read_only', wasOpen });
    },
  );

  it('does not count a server as writable that never reported it', async () => {
    const found = await ladder({ [look]: ['fails'], [first]: ['fails'] }).run();
    expect(found).toMatchObject({ by: 'read_only', wasOpen: false });
  });

  it('does not kill a server because another fencing has cut its connection once', async () => {
    const { run, asked, killed } = ladder({ [clients]: ['fails'] });
    expect(await run()).toMatchObject({ by: 'read_only' });
    expect([asked.slice(2), killed]).toEqual([[clients, clients, readOnly], []]);
  });

  it('does not kill a server because another fencing has cut its connection twice', async () => {
    expect(await ladder({ [clients]: ['fails', 'fails'] }).run()).toMatchObject({ by: 'read_only' });
  });

  it('reports that the server was writable even if only the kill fenced it', async () => {
    expect(await ladder({ [clients]: always }).run()).toMatchObject({
      by: 'kill',
      wasOpen: true,
    });
  });

  it('says so within the bound when the kill fails or hangs as well', async () => {
    const failing = await ladder({ [first]: ['hangs'] }, 'fails').run();
    expect(failing).toMatchObject({ by: 'nothing', because: 'no answer within 400 ms; it fails' });
    const hanging = await ladder({ [first]: ['hangs'] }, 'hangs').run();
    expect(hanging.because).toBe('no answer within 400 ms; no answer within 300 ms');
    expect(hanging.ms).toBeLessThan(closeMs + 200);
  });
});
