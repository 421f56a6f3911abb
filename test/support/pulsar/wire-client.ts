/** A producer or consumer in Pulsar's protocol, for tests that must control permits. It needs a topic that is loaded. */
import { EventEmitter, once } from 'node:events';
import { connect } from 'node:net';
import { packetOf } from '../../../src/services/common/canary.ts';
import { decodeMessage, encodeMessage, type Field } from '../../../src/services/pulsar/protobuf.ts';

const types = {
  connect: 2,
  connected: 3,
  subscribe: 4,
  producer: 5,
  send: 6,
  sendReceipt: 7,
  message: 9,
  flow: 11,
  success: 13,
  error: 14,
  producerSuccess: 17,
  ping: 18,
  pong: 19,
} as const;

export interface Place {
  readonly host: string;
  readonly port: number;
}

const open = async ({ host, port }: Place) => {
  const socket = connect(port, host);
  const events = new EventEmitter().on('error', () => undefined);
  const say = (type: number, fields: readonly Field[], ...after: readonly Buffer[]): void =>
    void socket.write(
      packetOf(packetOf(encodeMessage([1, type], [type, encodeMessage(...fields)])), ...after),
    );
  let rest: Buffer = Buffer.alloc(0);
  socket.on('error', (error) => events.emit('error', error));
  socket.on('data', (chunk: Buffer) => {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= 4 && rest.length >= 4 + rest.readUInt32BE(0)) {
      const base = decodeMessage(rest.subarray(8, 8 + rest.readUInt32BE(4)));
      const type = Number(base.integer(1));
      rest = rest.subarray(4 + rest.readUInt32BE(0));
      if (type === types.ping) say(types.pong, []);
      if (type === types.error)
        events.emit('error', new Error(decodeMessage(base.bytes(type)).bytes(3).toString()));
      events.emit(String(type));
    }
  });
  const ask = async (answer: number, ...said: Parameters<typeof say>): Promise<void> => {
    say(...said);
    await once(events, String(answer));
  };
  await ask(types.connected, types.connect, [
    [1, 'test'],
    [4, 12],
  ]);
  return { say, ask, events, close: (): void => void socket.destroy() };
};

/** Resolves when the broker has acknowledged all of them. */
export const produce = async (place: Place, topic: string, count: number, bytes = 0): Promise<void> => {
  const { ask, close } = await open(place);
  const ids: readonly Field[] = [
    [1, topic],
    [2, 0],
    [3, 1],
  ];
  await ask(types.producerSuccess, types.producer, ids);
  for (let number = 0; number < count; number += 1) {
    const metadata = packetOf(encodeMessage([1, 'test'], [2, number], [3, Date.now()], [6, `key ${number}`]));
    const send: readonly Field[] = [
      [1, 0],
      [2, number],
    ];
    await ask(types.sendReceipt, types.send, send, metadata, Buffer.from(`message ${number}`.padEnd(bytes)));
  }
  close();
};

export interface Consumer {
  readonly received: () => number;
  readonly permit: (messages: number) => void;
  readonly close: () => void;
}

/** Exclusive, and from the first message on. It acknowledges nothing, and has no permits yet. */
export const subscribe = async (
  place: Place,
  topic: string,
  subscription: string,
  isCompacted = false,
): Promise<Consumer> => {
  const { say, ask, events, close } = await open(place);
  let received = 0;
  events.on(String(types.message), () => {
    received += 1;
  });
  await ask(types.success, types.subscribe, [
    [1, topic],
    [2, subscription],
    [3, 0],
    [4, 0],
    [5, 1],
    [11, Number(isCompacted)],
    [13, 1],
  ]);
  const permit = (messages: number): void =>
    say(types.flow, [
      [1, 0],
      [2, messages],
    ]);
  return { received: () => received, permit, close };
};
