/**
 * Has a broker answer a lookup, take a message and deliver it, in the protocol of its clients (PulsarApi.proto).
 * The subscription is not durable, so nothing is retained.
 */

import type { Lines } from '../../../host/tcp/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { type Secret, withoutSecrets } from '../../../model/secret.ts';
import type { Dialogue } from '../../common/canary.ts';
import { type Canary, type CanaryStep, runCanary } from '../../common/canary.ts';
import type { Message } from '../protobuf.ts';
import type { Server } from '../zookeeper/servers.ts';
import { commandIn, handshake, lookupOf, producerOf, sendOf, subscribeOf, types } from './commands.ts';

/** Of ServerError: AuthenticationError and AuthorizationError. */
const accessErrors = [3n, 4n];
const topicNotFound = 11n;
/** Of LookupType. */
const lookupConnect = 1n;
const lookupFailed = 2n;
/** Exclusive, Shared, Failover and Key_Shared. */
const subscriptionKinds = [0, 1, 2, 3];
/** As much as a small message of an application. */
const payloadBytes = 1_024;

const errorOf = (
  command: Message,
  codeField: number,
  token: Secret | undefined,
  isHeartbeat: boolean,
): Canary => {
  const code = command.integer(codeField) ?? 0n;
  if (accessErrors.includes(code)) return { kind: 'barred' };
  if (code === topicNotFound && isHeartbeat)
    return {
      kind: 'barred',
      why: 'it creates no topic for the agent: turn on systemTopicEnabled or allowAutoTopicCreation',
    };
  const message = command
    .bytes(codeField + 1)
    .toString()
    // The cause comes after the names of the exceptions that wrap it.
    .replace(/^(?:[\w.$]+Exception: )+/, '')
    .replaceAll(/\s+/g, ' ')
    .slice(0, 200);
  const because = withoutSecrets(message, token === undefined ? [] : [token]);
  return { kind: 'refused', because };
};

export interface Broker extends Server {
  /** Its name in ZooKeeper: "10.0.0.1:8080". */
  readonly name: string;
  /** Host and port are a proxy's, which is to connect to this address of the broker. */
  readonly behind?: string;
  readonly tlsPort?: number | undefined;
}

/** In the broker's heartbeat namespace, which no other broker ever owns, and which needs no policies. */
export const topicOf = (name: string): string => `persistent://pulsar/${name}/hostkeel`;

const isOwner = ({ host, port, tlsPort }: Broker, answer: Message): boolean =>
  answer.integer(3) === lookupConnect &&
  [port, tlsPort].some((own, at) =>
    answer
      .bytes(at + 1)
      .toString()
      .replaceAll(/[[\]]/g, '')
      .endsWith(`//${host}:${own}`),
  );

/** Clients keep to the limit in the broker's greeting. The broker itself would take a little more. */
const tooSmall = (greeting: Message): Canary | undefined => {
  const limit = greeting.integer(3) ?? payloadBytes;
  return limit < payloadBytes
    ? { kind: 'refused', because: `it allows messages of only ${limit} bytes (maxMessageSize)` }
    : undefined;
};

/** A rate limit holds back only what follows the first message. */
const answers = [
  'producer',
  'subscription',
  'receipt for a message',
  'delivery of a message',
  'receipt for a second message',
];

interface Trial {
  readonly wall: number;
  readonly token: Secret | undefined;
  /** It uses the first of these that the broker gets to own, and else the heartbeat topic. */
  readonly topics?: readonly string[];
}

const dialogue = (broker: Broker, { wall, token, topics = [] }: Trial): ((packet: Buffer) => CanaryStep) => {
  // A proxy has answered the lookup on another connection.
  const looksUp = broker.behind === undefined;
  const left = [...topics];
  const topic = (): string => left[0] ?? topicOf(broker.name);
  const error = (command: Message, field: number): Canary =>
    errorOf(command, field, token, left.length === 0);
  // The broker gives each producer a name of its own.
  let producer = '';
  /** The kinds of subscription that are left to try: a broker may allow only some. */
  let kinds: number[] = [];
  const payload = (): Buffer => Buffer.alloc(payloadBytes, `${producer} `);
  const open = new Set([...(looksUp ? ['answer to a lookup'] : []), ...answers]);
  const waiting = (had = '', send: Buffer = Buffer.alloc(0)): CanaryStep => {
    open.delete(had);
    const [awaits] = open;
    return awaits === undefined ? { kind: 'done' } : { send, awaits };
  };
  const subscribing = (): CanaryStep =>
    waiting('producer', subscribeOf(topic(), producer, kinds.shift() ?? 0));
  const lookedUp = (answer: Message): CanaryStep => {
    if (left.length === 0 || isOwner(broker, answer))
      return waiting('answer to a lookup', producerOf(topic()));
    left.shift();
    return waiting('', lookupOf(topic(), true));
  };
  return (packet) => {
    const { type, command } = commandIn(packet);
    switch (type) {
      case types.connected:
        return tooSmall(command) ?? waiting('', looksUp ? lookupOf(topic(), true) : producerOf(topic()));
      case types.lookupResponse:
        return command.integer(3) === lookupFailed ? error(command, 6) : lookedUp(command);
      case types.producerSuccess:
        producer = command.bytes(2).toString();
        kinds = [...subscriptionKinds];
        return subscribing();
      case types.success:
        return waiting('subscription', sendOf(producer, wall, 0, payload()));
      case types.sendReceipt:
        return open.has('receipt for a message')
          ? waiting('receipt for a message', sendOf(producer, wall, 1, payload()))
          : waiting('receipt for a second message');
      case types.message:
        return waiting(
          packet.subarray(-payloadBytes).equals(payload()) ? 'delivery of a message' : undefined,
        );
      case types.error:
        return kinds.length > 0 ? subscribing() : error(command, 2);
      case types.sendError:
        return error(command, 3);
      case types.closeProducer:
      case types.closeConsumer:
        return { kind: 'refused', because: 'it has closed the topic' };
      default:
        return waiting();
    }
  };
};

/** Greets the broker, and hands its answers to `onPacket`. */
export const talkTo = (
  lines: Lines,
  { name: _, behind, ...place }: Broker,
  token: Secret | undefined,
  onPacket: Dialogue['onPacket'],
  ctx: CallContext,
): Promise<Canary> =>
  runCanary(lines, { ...place, service: 'broker', ...handshake(token, behind), onPacket }, ctx);

export const messageCanary = async (
  lines: Lines,
  broker: Broker | undefined,
  trial: Trial,
  ctx: CallContext,
): Promise<Canary> => {
  if (broker === undefined) return { kind: 'none', because: 'its address could not be read from ZooKeeper' };
  return talkTo(lines, broker, trial.token, dialogue(broker, trial), ctx);
};
