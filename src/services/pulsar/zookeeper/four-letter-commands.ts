/** Parses a server's answers to ZooKeeper's four-letter commands, and classifies the ways it can fail to answer. Pure. */
import type { LineAnswer, LineQuestion } from '../../../host/tcp/port.ts';

export type FourLetterCommand = 'srvr' | 'mntr' | 'conf';

export const commandRequest = (line: FourLetterCommand): Pick<LineQuestion, 'line' | 'service'> => ({
  line,
  service: 'zookeeper',
});

/** Each kind has a different cause, and needs a different action from the operator. */
export type CommandReply<T> =
  /** The server answered. */
  | { readonly kind: 'said'; readonly value: T }
  /** The server runs without a quorum. */
  | { readonly kind: 'not-serving' }
  /** The server runs, but this command is not in its whitelist. */
  | { readonly kind: 'not-listed' }
  /** Something other than ZooKeeper answers. */
  | { readonly kind: 'strange'; readonly text: string }
  /** The process hangs behind its open port, or its backlog is full. */
  | { readonly kind: 'half-open'; readonly afterMs: number }
  | { readonly kind: 'refused' }
  | { readonly kind: 'unreachable'; readonly because: string };

export interface Srvr {
  readonly version: string;
  readonly mode: 'leader' | 'follower' | 'observer' | 'standalone';
  /** The last transaction that it processed, in the server's notation. */
  readonly zxid: string;
}

/** Values are parsed as numbers, because 3.9 writes 2.0 where 3.8 writes 2. */
export interface Mntr {
  readonly state: string;
  /** Only the leader reports this. */
  readonly syncedFollowers?: number;
}

export interface Conf {
  readonly slot: number;
  readonly data: string;
  /** `server.N` lines as the server reads them: slot → address. */
  readonly peers: { readonly [slot: string]: string };
}

const refusal = /^\w{4} is not executed because it is not in the whitelist\./;
const withoutQuorum = /^This ZooKeeper instance is not currently serving requests/;

/** The start of the text's first line, made printable. */
const excerpt = (text: string): string =>
  (text.split('\n')[0] ?? '').slice(0, 60).replaceAll(/[^\x20-\x7e]/g, '?');

/** How ZooKeeper's answers begin. An answer that the timeout cuts off is still recognized as ZooKeeper's. */
const beginning = /^(Zookeeper version: |zk_version\t|clientPort=)/;

const unanswered = (answer: Exclude<LineAnswer, { kind: 'answer' }>): CommandReply<never> => {
  switch (answer.kind) {
    case 'refused':
      return { kind: 'refused' };
    case 'unreachable':
      return { kind: 'unreachable', because: answer.because };
    case 'unconnected':
    case 'silent':
      return { kind: 'half-open', afterMs: answer.afterMs };
    case 'unfinished':
      return beginning.test(answer.text)
        ? { kind: 'half-open', afterMs: answer.afterMs }
        : { kind: 'strange', text: excerpt(answer.text) };
    case 'closed':
      return { kind: 'strange', text: '' };
    default:
      return { kind: 'strange', text: excerpt(answer.text) };
  }
};

const read = <T>(answer: LineAnswer, parse: (text: string) => T | undefined): CommandReply<T> => {
  if (answer.kind !== 'answer') return unanswered(answer);
  if (refusal.test(answer.text)) return { kind: 'not-listed' };
  if (withoutQuorum.test(answer.text)) return { kind: 'not-serving' };
  const value = parse(answer.text);
  return value === undefined ? { kind: 'strange', text: excerpt(answer.text) } : { kind: 'said', value };
};

const modes: readonly string[] = ['leader', 'follower', 'observer', 'standalone'];
const isMode = (mode: string | undefined): mode is Srvr['mode'] => mode !== undefined && modes.includes(mode);

export const readSrvr = (answer: LineAnswer): CommandReply<Srvr> =>
  read(answer, (text) => {
    const version = /^Zookeeper version: ([^-,\s]+)/m.exec(text)?.[1];
    const zxid = /^Zxid: (0x[0-9a-f]+)/m.exec(text)?.[1];
    const mode = /^Mode: (\w+)/m.exec(text)?.[1];
    return version === undefined || zxid === undefined || !isMode(mode) ? undefined : { version, zxid, mode };
  });

const numberOf = (text: string, key: string): number | undefined => {
  const value = new RegExp(`^${key}\\t(\\S+)`, 'm').exec(text)?.[1];
  return value === undefined || !Number.isFinite(Number(value)) ? undefined : Number(value);
};

export const readMntr = (answer: LineAnswer): CommandReply<Mntr> =>
  read(answer, (text) => {
    const state = /^zk_server_state\t(\S+)/m.exec(text)?.[1];
    if (state === undefined) return undefined;
    const synced = numberOf(text, 'zk_synced_followers');
    return { state, ...(synced === undefined ? {} : { syncedFollowers: synced }) };
  });

/** Parses `server.1=10.0.0.1:2888:3888:participant;0.0.0.0:2181`. Older versions omit what follows the ports. */
const peersIn = (text: string): Conf['peers'] =>
  Object.fromEntries(
    [...text.matchAll(/^server\.(\d+)=\[?([^:\]\n]+)\]?:/gm)].map(([, slot = '', address = '']) => [
      slot,
      address,
    ]),
  );

export const readConf = (answer: LineAnswer): CommandReply<Conf> =>
  read(answer, (text) => {
    const slot = /^serverId=(\d+)$/m.exec(text)?.[1];
    const data = /^dataDir=(.+)$/m.exec(text)?.[1];
    if (slot === undefined || data === undefined) return undefined;
    return { slot: Number(slot), data: data.replace(/\/version-2$/, ''), peers: peersIn(text) };
  });
