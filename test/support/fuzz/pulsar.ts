/** Fuzz targets: what comes from ZooKeeper, bookies, brokers and proxies. */
import type { LineAnswer, Lines } from '../../../src/host/tcp/port.ts';
import { isFields, parseJson } from '../../../src/lib/json.ts';
import { packetOf } from '../../../src/services/common/canary.ts';
import { addressIn, storeCanary } from '../../../src/services/pulsar/bookkeeper/canary.ts';
import { evaluateClientPort } from '../../../src/services/pulsar/bookkeeper/client-port.ts';
import { parseCookie } from '../../../src/services/pulsar/bookkeeper/cookie.ts';
import { shareOf } from '../../../src/services/pulsar/bookkeeper/ledger.ts';
import { placed, rackOf, racksIn, racksPath } from '../../../src/services/pulsar/bookkeeper/racks.ts';
import { messageCanary } from '../../../src/services/pulsar/broker/canary.ts';
import { commandOf, types } from '../../../src/services/pulsar/broker/commands.ts';
import { ensemblesIn } from '../../../src/services/pulsar/broker/namespaces.ts';
import { brokerIn, brokerPath } from '../../../src/services/pulsar/broker/observed.ts';
import {
  backlogsIn,
  policyTopicsIn,
  progressIn,
  suspectsIn,
} from '../../../src/services/pulsar/broker/topic-stats.ts';
import { withoutLedgers } from '../../../src/services/pulsar/loss/topic-metadata.ts';
import { decodeMessage, encodeMessage } from '../../../src/services/pulsar/protobuf.ts';
import { routeThrough } from '../../../src/services/pulsar/proxy/canary.ts';
import { readPolicies } from '../../../src/services/pulsar/tenants/read.ts';
import { readConf, readMntr, readSrvr } from '../../../src/services/pulsar/zookeeper/four-letter-commands.ts';
import { int, sized } from '../../../src/services/pulsar/zookeeper/session.ts';
import { type Walk, walkAt } from '../../../src/services/pulsar/zookeeper/walk.ts';
import { evaluateWrite } from '../../../src/services/pulsar/zookeeper/write-probe.ts';
import { readZnodes, type Znodes } from '../../../src/services/pulsar/zookeeper/znodes.ts';
import { ctx, type Targets } from './target.ts';

const answerOf = (input: Buffer): LineAnswer => ({ kind: 'answer', text: input.toString('latin1') });

/** A server that sends these packets, whatever it is asked. */
const sending = (input: Buffer): Lines => ({
  ask: async ({ reply }) => {
    for (let at = 0; at + 4 <= input.length;) {
      const end = at + 4 + input.readUInt32BE(at);
      if (reply?.(input.subarray(at + 4, end)) === undefined) break;
      at = end;
    }
    return answerOf(input);
  },
});

const znode = (path: string, input: Buffer): Znodes => ({ data: { [path]: String(input) }, children: {} });
const fieldsIn = (input: Buffer) => [parseJson(String(input))].find(isFields) ?? {};
const server = { host: '10.0.0.1', port: 6650, tlsPort: undefined };
const caller = { wall: 0, token: undefined };

const paths = { data: ['/a'], children: ['/b'], versions: true } as const;
function* oneStep(): Walk<Znodes> {
  return yield paths;
}
const session = Buffer.concat([
  packetOf(Buffer.alloc(37)),
  packetOf(int(1), Buffer.alloc(12), sized(Buffer.from('data')), Buffer.alloc(68)),
  packetOf(int(2), Buffer.alloc(12), int(2), sized(Buffer.from('x')), sized(Buffer.from('y'))),
]);

const ledger = encodeMessage([1, 2], [4, 9], [5, 3], [6, encodeMessage([1, 'a'], [1, 'b'], [2, 0])]);
const stored = packetOf(encodeMessage([2, 0], [100, encodeMessage([4, 'entry'])]));

const greeted = [
  commandOf(types.connected, [[3, 5_000_000]]),
  commandOf(types.lookupResponse, [
    [1, 'pulsar://10.0.0.1:6650'],
    [3, 1],
  ]),
  commandOf(types.producerSuccess, [[2, 'p']]),
  commandOf(types.success, []),
  commandOf(types.sendReceipt, []),
  commandOf(types.message, [], Buffer.from('payload')),
];
const subscriptions = { s: { msgBacklog: 3, msgRateOut: 0, consumers: [{ availablePermits: 1 }] } };

export const pulsarTargets: Targets = {
  'zookeeper: session': {
    samples: [session],
    read: async (input) => {
      evaluateWrite(answerOf(input));
      await walkAt(sending(input), server, oneStep(), ctx);
      return readZnodes(answerOf(input), paths).kind === 'read';
    },
  },
  'zookeeper: four-letter commands': {
    samples: [
      'Zookeeper version: 3.9.3-abc, built\nZxid: 0x1f\nMode: leader\n',
      'zk_version\t3.9.3\nzk_server_state\tleader\nzk_synced_followers\t2\n',
      'clientPort=2181\ndataDir=/data/version-2\nserverId=1\nserver.1=10.0.0.1:2888:3888\n',
    ],
    read: (input) =>
      [readSrvr, readMntr, readConf].map((read) => read(answerOf(input)).kind).includes('said'),
  },
  'bookie: protocol buffers': { samples: [ledger], read: decodeMessage, refusal: RangeError },
  'bookie: answers': {
    samples: [Buffer.concat([stored, stored]), stored],
    read: async (input) => {
      await storeCanary(sending(input), server, 0, ctx);
      return evaluateClientPort(answerOf(input.subarray(0, stored.length)), 3181).outcome === 'pass';
    },
  },
  'bookie: ledger': {
    samples: [Buffer.concat([Buffer.of(ledger.length), ledger])],
    read: (input) => shareOf(`BookieMetadataFormatVersion\t3\n${input.toString('latin1')}`, 'b'),
  },
  'broker: list of ledgers': {
    samples: [encodeMessage([1, encodeMessage([1, 7])], [1, encodeMessage([1, 8])], [3, 'more'])],
    read: (input) => {
      try {
        return withoutLedgers(input, new Set(['7'])).length < input.length;
      } catch (error) {
        if (error instanceof RangeError) return undefined;
        throw error;
      }
    },
  },
  'bookie: registration': {
    samples: [encodeMessage([6, encodeMessage([2, 3181], [3, '10.0.0.1'], [4, 'bookie-rpc'])])],
    read: (input) => addressIn(input.toString('latin1')),
  },
  'bookie: cookie': {
    samples: ['5\nbookieHost: "b"\njournalDir: "/j"\nledgerDirs: "1\\t/l"\ninstanceId: "c"\n'],
    read: (input) => parseCookie(String(input)),
  },
  'bookie: racks': {
    samples: [{ default: { a: { rack: '/zone-a' } } }],
    read: (input) => {
      const racks = racksIn(znode(racksPath, input));
      return racks && rackOf(JSON.parse(JSON.stringify(placed(racks, 'b', 'zone-b', []))), 'a');
    },
  },
  'broker: answers, also through a proxy': {
    samples: [
      Buffer.concat([
        ...greeted,
        commandOf(types.sendError, [
          [3, 2],
          [4, 'a.Exception: full'],
        ]),
      ]),
    ],
    read: async (input) => {
      await routeThrough(sending(input), server, 'b', caller, ctx);
      const canary = await messageCanary(sending(input), { ...server, name: 'b' }, caller, ctx);
      return canary.kind === 'refused' && canary.because === 'full';
    },
  },
  'broker: registration': {
    samples: [{ pulsarServiceUrl: 'pulsar://10.0.0.1:6650', pulsarServiceUrlTls: 'pulsar+ssl://[::1]:6651' }],
    read: (input) => brokerIn(znode(brokerPath('b'), input), 'b'),
  },
  'broker: policies': {
    samples: [{ persistence: { bookkeeperEnsemble: 3 } }],
    read: async (input) =>
      ensemblesIn((await readPolicies(async () => znode('/admin/policies/a/b', input), ['a/b'])) ?? new Map())
        .size,
  },
  'broker: statistics': {
    samples: [
      { 'a/b': { bundle: { persistent: { 'persistent://a/b/c': { backlogSize: 9, subscriptions } } } } },
    ],
    read: (input) =>
      [suspectsIn, backlogsIn, policyTopicsIn].map((read) => read(fieldsIn(input)).length).some(Boolean),
  },
  'broker: statistics of a topic': {
    samples: [
      {
        lastConfirmedEntry: '8:3',
        pendingAddEntriesCount: 1,
        ledgers: [{ ledgerId: 7, entries: 5 }, { ledgerId: 8 }],
        cursors: { s: { readPosition: '7:2' } },
      },
    ],
    read: (input) =>
      [{}, { subscription: 's' }]
        .map((more) => progressIn(fieldsIn(input), { topic: 't', isAwaited: true, ...more }))
        .every(Boolean),
  },
};
