/**
 * Has a broker answer a lookup, take a message and deliver it, in the protocol of its clients (PulsarApi.proto). The topic is in
 * the broker's heartbeat namespace, which no other broker ever owns. The subscription is not durable, so nothing is retained.
 */
import type { Lines } from '../../host/line/port.ts';
import { decodeMessage, encodeMessage, type Field, type Message, sizedHead } from '../../lib/protobuf.ts';
import type { CallContext } from '../../model/call.ts';
import { type Secret, secretBytes, type Text, withoutSecrets } from '../../model/secret.ts';
import { type Canary, packetOf, runCanary, type Turn } from '../common/canary.ts';
import type { Server } from '../zookeeper/servers.ts';

/** A command's type is also the number of its field in BaseCommand. */
const types = {
  connect: 2,
  connected: 3,
  subscribe: 4,
  producer: 5,
  send: 6,
  sendReceipt: 7,
  sendError: 8,
  message: 9,
  flow: 11,
  success: 13,
  error: 14,
  closeProducer: 15,
  closeConsumer: 16,
  producerSuccess: 17,
  lookup: 23,
  lookupResponse: 24,
} as const;

/** Of ServerError: AuthenticationError and AuthorizationError. */
const barring = [3n, 4n];
const topicNotFound = 11n;
/** Of LookupType. */
const lookupFailed = 2n;
/** Exclusive, Shared, Failover and Key_Shared. */
const subscriptionKinds = [0, 1, 2, 3];
/** Brokers send a client of this version nothing that it has to understand besides. */
const protocolVersion = 12;
/** As much as a small message of an application. */
const payloadBytes = 1_024;
/** Other agents' messages may arrive first. */
const permits = 32;

export const commandOf = (type: number, fields: readonly Field[], ...after: readonly Buffer[]): Buffer =>
  packetOf(packetOf(encodeMessage([1, type], [type, encodeMessage(...fields)])), ...after);

/** The token is the last field of its packet, so that it stays a secret until it is sent. */
export const connectWith = (token: Secret | undefined, behind?: string): Text => {
  const own: readonly Field[] = [
    [1, 'hostkeel'],
    [4, protocolVersion],
    ...(behind === undefined ? [] : [[6, behind] as const]),
  ];
  if (token === undefined) return [commandOf(types.connect, own).toString('latin1')];
  const length = secretBytes(token);
  const connect = Buffer.concat([encodeMessage(...own, [5, 'token']), sizedHead(3, length)]);
  const head = [
    encodeMessage([1, types.connect]),
    sizedHead(types.connect, connect.length + length),
    connect,
  ];
  return [
    packetOf(packetOf(...head, Buffer.alloc(length)))
      .toString('latin1')
      .slice(0, -length || undefined),
    token,
  ];
};

const errorOf = (command: Message, codeField: number, token: Secret | undefined): Canary => {
  const code = command.integer(codeField) ?? 0n;
  if (barring.includes(code)) return { kind: 'barred' };
  if (code === topicNotFound)
    return {
      kind: 'barred',
      why: 'it creates no topic for the agent: turn on systemTopicEnabled or allowAutoTopicCreation',
    };
  const words = command
    .bytes(codeField + 1)
    .toString()
    .slice(0, 200);
  const because = withoutSecrets(words, token === undefined ? [] : [token]);
  return { kind: 'refused', because };
};

export interface Broker extends Server {
  /** Its name in ZooKeeper: "10.0.0.1:8080". */
  readonly name: string;
  /** Host and port are a proxy's, which is to connect to this address of the broker. */
  readonly behind?: string;
  readonly tlsPort?: number | undefined;
}

export const topicOf = (name: string): string => `persistent://pulsar/${name}/hostkeel`;

/** Producer and message say that they are encrypted, since a broker may take no others. It never looks inside. */
const producerOf = (topic: string): Buffer =>
  commandOf(types.producer, [
    [1, topic],
    [2, 0],
    [3, 1],
    [5, 1],
  ]);

export const lookupOf = (topic: string): Buffer =>
  commandOf(types.lookup, [
    [1, topic],
    [2, 0],
  ]);

const sendOf = (producer: string, wall: number, payload: Buffer): Buffer => {
  const key = encodeMessage([1, 'none'], [2, 'none']);
  const metadata = packetOf(encodeMessage([1, producer], [2, 0], [3, wall], [13, key]));
  const flow = commandOf(types.flow, [
    [1, 0],
    [2, permits],
  ]);
  return Buffer.concat([
    flow,
    commandOf(
      types.send,
      [
        [1, 0],
        [2, 0],
      ],
      metadata,
      payload,
    ),
  ]);
};

/** Not durable, and from the newest message on. */
const subscribeOf = (topic: string, producer: string, kind: number): Buffer =>
  commandOf(types.subscribe, [
    [1, topic],
    [2, `hostkeel-${producer}-${kind}`],
    [3, kind],
    [4, 0],
    [5, 2 + kind],
    [8, 0],
  ]);

/** `looksUp`: not behind a proxy, which has answered the lookup on another connection. */
const dialogue = (
  topic: string,
  wall: number,
  token: Secret | undefined,
  looksUp: boolean,
): ((packet: Buffer) => Turn) => {
  // The broker gives each producer a name of its own.
  let producer = '';
  /** The kinds of subscription that are left to try: a broker may allow only some. */
  let kinds: number[] = [];
  const payload = (): Buffer => Buffer.alloc(payloadBytes, `${producer} `);
  const open = new Set([
    ...(looksUp ? ['answer to a lookup'] : []),
    'producer',
    'subscription',
    'receipt for a message',
    'delivery of a message',
  ]);
  const waiting = (had = '', send: Buffer = Buffer.alloc(0)): Turn => {
    open.delete(had);
    const [awaits] = open;
    return awaits === undefined ? { kind: 'done' } : { send, awaits };
  };
  const subscribing = (): Turn => waiting('producer', subscribeOf(topic, producer, kinds.shift() ?? 0));
  return (packet) => {
    const end = 4 + packet.readUInt32BE(0);
    const base = decodeMessage(packet.subarray(4, end));
    const type = Number(base.integer(1));
    const command = decodeMessage(base.bytes(type));
    switch (type) {
      case types.connected:
        return waiting('', Buffer.concat([...(looksUp ? [lookupOf(topic)] : []), producerOf(topic)]));
      case types.lookupResponse:
        return command.integer(3) === lookupFailed
          ? errorOf(command, 6, token)
          : waiting('answer to a lookup');
      case types.producerSuccess:
        [producer, kinds] = [command.bytes(2).toString(), [...subscriptionKinds]];
        return subscribing();
      case types.success:
        return waiting('subscription', sendOf(producer, wall, payload()));
      case types.sendReceipt:
        return waiting('receipt for a message');
      case types.message:
        return waiting(
          packet.subarray(-payloadBytes).equals(payload()) ? 'delivery of a message' : undefined,
        );
      case types.error:
        return kinds.length > 0 ? subscribing() : errorOf(command, 2, token);
      case types.sendError:
        return errorOf(command, 3, token);
      case types.closeProducer:
      case types.closeConsumer:
        return { kind: 'refused', because: 'it has closed the topic' };
      default:
        return waiting();
    }
  };
};

export const messageCanary = (
  lines: Lines,
  { name, behind, ...place }: Broker,
  { wall, token }: { readonly wall: number; readonly token: Secret | undefined },
  ctx: CallContext,
): Promise<Canary> => {
  const hear = dialogue(topicOf(name), wall, token, behind === undefined);
  return runCanary(
    lines,
    {
      ...place,
      service: 'broker',
      login: connectWith(token, behind),
      send: Buffer.alloc(0),
      awaits: 'greeting',
      hear,
    },
    ctx,
  );
};
