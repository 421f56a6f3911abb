/** systemd's bus: what a reply may hold, and when systemctl is asked instead. The contract suite asks a real systemd. */
import { randomUUID } from 'node:crypto';
import { createServer, type Socket } from 'node:net';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type Bus, systemdBus } from '../../../src/host/units/bus.ts';
import { type Read, showByBus } from '../../../src/host/units/bus-show.ts';
import { decodeReply, type Value, wholeLength } from '../../../src/host/units/bus-wire.ts';
import type { Shown } from '../../../src/host/units/show.ts';
import { FakeClock } from '../../support/fakes/clock.ts';

const ctx = { signal: new AbortController().signal, deadlineMs: 5_000 };
const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');
/** The reply to call 1: a variant with the string "ok". */
const reply = hex(
  '6c020001 0b000000 07000000 0f000000 05017500 01000000 08016700 01760000 01730000 02000000 6f6b00',
);
const signal = hex('6c040001 00000000 06000000 00000000');
const welcome = Buffer.from('DATA\r\nOK 0123456789abcdef0123456789abcdef\r\n');
const call = { path: '/a', interface: 'a.b', member: 'C', args: ['d'] };

describe('a message', () => {
  it('is whole only with its last byte', () => {
    for (let cut = 0; cut < reply.length; cut += 1)
      expect(wholeLength(reply.subarray(0, cut))).toBeUndefined();
    expect(wholeLength(Buffer.concat([reply, signal]))).toBe(reply.length);
    expect([decodeReply(reply), decodeReply(signal)]).toEqual([{ to: 1, value: 'ok' }, undefined]);
  });

  it('that is damaged is read or refused in words, and nothing beyond it is read', async () => {
    const damage = fc.array(fc.tuple(fc.nat(reply.length - 1), fc.nat(255)), { maxLength: 4 });
    const holds = fc.property(damage, (changes) => {
      const message = Buffer.from(reply);
      for (const [at, byte] of changes) message[at] = byte;
      try {
        decodeReply(message);
      } catch (error) {
        expect(String(error)).toMatch(/^Error: D-Bus: /);
      }
    });
    await fc.assert(holds, { seed: 1, numRuns: 1_000 });
  });
});

describe('the connection', () => {
  const busTo = async (serve: (socket: Socket) => void): Promise<Bus> => {
    const server = createServer(serve);
    const path = `\0${randomUUID()}`;
    await new Promise<void>((resolve) => server.listen(path, resolve));
    onTestFinished(() => void server.close());
    return systemdBus(path);
  };

  it('passes over signals, and is made anew after systemd has ended it', async () => {
    const bus = await busTo((socket) =>
      socket.once('data', () => {
        socket.write(welcome);
        socket.once('data', () => {
          socket.write(Buffer.concat([signal, reply]));
          socket.once('data', () => socket.end());
        });
      }),
    );
    expect(await bus([call], ctx.signal)).toEqual(['ok']);
    await expect(bus([call], ctx.signal)).rejects.toThrow('has ended');
    expect(await bus([call], ctx.signal)).toEqual(['ok']);
  });

  it('fails if it is refused, silent or not there', async () => {
    const refusing = await busTo((socket) => socket.resume().write('REJECTED EXTERNAL\r\n'));
    await expect(refusing([call], ctx.signal)).rejects.toThrow('no login');
    const silent = await busTo((socket) => socket.resume());
    await expect(silent([call], AbortSignal.timeout(10))).rejects.toThrow('timeout');
    await expect(systemdBus('/nowhere/private')([call], ctx.signal)).rejects.toThrow('ENOENT');
  });
});

describe('systemctl is asked instead', () => {
  const otherwise: Read<Shown> = () => Promise.reject(new Error('systemctl was asked'));
  const read = (answer: (asked: string) => Value | undefined, unit = 'a.service') => {
    const bus: Bus = async (calls) => calls.map(({ args, member }) => answer(args[1] ?? member));
    return showByBus(bus, new FakeClock(), otherwise)([unit], ctx);
  };
  const steady = (asked: string): Value => (asked === 'ActiveState' ? 'active' : 0);

  it('not for a unit that keeps its state', async () => {
    expect(await read(steady)).toMatchObject([{ state: { active: 'active' }, busy: false }]);
  });

  it.each(['StateChangeTimestampMonotonic', 'Job'])('if %s changes between the questions', async (mark) => {
    let count = 0;
    await expect(read((asked) => (asked === mark ? count++ : steady(asked)))).rejects.toThrow('systemctl');
  });

  it('if a unit comes into memory between the questions', async () => {
    const found = [undefined, '/a'];
    await expect(read((asked) => (asked === 'GetUnit' ? found.shift() : ''))).rejects.toThrow('systemctl');
  });

  it('if a property is refused, and for other kinds of units', async () => {
    await expect(read((asked) => (asked === 'NRestarts' ? undefined : 0))).rejects.toThrow('systemctl');
    await expect(read(steady, 'a.mount')).rejects.toThrow('systemctl');
  });
});
