/** Fuzz targets: what comes from other agents, the role store, the secret and the instance metadata. */
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { dataHead, encodeMessage, framesIn } from '../../../src/backup/mysql/seed/frames.ts';
import { messageOf } from '../../../src/lib/message.ts';
import { plain } from '../../../src/lib/style.ts';
import { ProviderError } from '../../../src/model/errors.ts';
import { known } from '../../../src/model/reading.ts';
import { decodeRecord, encode, type RecordEntry } from '../../../src/protocol/record/entries.ts';
import { verdictOf } from '../../../src/protocol/record/verdict.ts';
import { readNotice } from '../../../src/providers/cloud/aws-asg/notices.ts';
import { decodeStatus } from '../../../src/providers/peers/status.ts';
import { nextKeys } from '../../../src/providers/role-store/next-keys.ts';
import { parseBundle } from '../../../src/providers/secrets/parse.ts';
import { overviewLines } from '../../../src/status/overview/text.ts';
import * as by from '../builders/mysql.ts';
import { errant, full, overviewIn, statusIn, stopped } from '../overview/states.ts';
import { ctx, inPieces, type Target, type Targets } from './target.ts';

const stage = { name: 'mysql' };
const check = { service: 'mysql', check: 'tables', outcome: 'fail' };
const reasons = {
  stages: [{ ...stage, reason: 'a', remedy: 'b' }],
  verdicts: [{ ...check, found: 'c', because: 'd' }],
  refused: 'e',
};
const explained = {
  about: { stages: [{ ...stage, result: 'failed' }], checks: [{ ...check, level: 'self' }], refused: true },
  status: { signs: true, reasons },
} as const;

const { at } = by.openedEntry(1);
const own = { v: 1, service: 'zk', epoch: 1, instance: 'i-1', at } as const;
const entries: readonly RecordEntry[] = [
  encode.writer(by.writerEntry(2, 'i-2', { recoveryUid: '1:a', recoveries: ['1:a'], lossless: { acks: 1 } })),
  encode.opened({ ...by.openedEntry(2), handover: { kind: 'unproved', why: 'async', lacks: '0-1-5' } }),
  encode.returned({ v: 1, epoch: 2, lacks: '0-1-5', saved: '/var/lib/x', at }),
  encode.voters(by.votersEntry()),
  encode.serverId(1, { instance: 'i-1', server: by.serverOf('i-1') }),
  encode.slot({ ...own, slot: 1, address: '10.0.0.1', volume: 'vol-1', founding: true }),
  encode.once(own),
  encode.pause({ number: 1, by: 'ada', reason: 'disks', instance: 'i-1', at, until: at }),
  encode.pauseLifted(1),
  { key: 'ticket/1', value: '{"v":1,"number":1,"instance":"i-1","unit":"a.service"}' },
  { key: 'ticket-done/1', value: '{"v":1,"number":1,"result":"done"}' },
];
const firstEpoch = [encode.writer(by.writerEntry(1, 'i-1')), encode.opened(by.openedEntry(1))];

const entryTarget = ({ key, value }: RecordEntry): Target => ({
  samples: [value],
  read: (input) => {
    const others = entries.filter((entry) => entry.key !== key);
    const record = decodeRecord([...firstEpoch, ...others, { key, value: String(input) }]);
    for (const { address } of [...(record.slots ?? []), ...record.voters.flatMap(({ members }) => members)])
      assert.match(address, /^[\w.-]*$/);
    // An epoch that cannot be read must not look like no epoch.
    assert(record.writers.length === 2 || record.foreign.includes(key));
    for (const claim of record.writers)
      assert.equal(typeof (verdictOf(record, claim)?.because ?? ''), 'string');
    if (record.foreign.length > 0) return false;
    return overviewIn({ facts: { roles: known(record, by.now) } });
  },
});

export const clusterTargets: Targets = {
  ...Object.fromEntries(entries.map((entry) => [`record: ${entry.key}`, entryTarget(entry)])),
  'record: keys': {
    samples: ['writer/2', 'slots/zk/1/1', '__proto__/1'],
    read: (input) => {
      nextKeys(new Map([[String(input), '']]));
      return decodeRecord([{ key: String(input), value: '{"v":1}' }]);
    },
  },
  'agents: status': {
    samples: [
      statusIn('i-1'),
      ...[errant, full, stopped, explained].map((forced) => statusIn('i-2', forced)),
    ],
    read: (input) => {
      const status = decodeStatus(String(input));
      if (!('v' in status)) return false;
      const peers = ['i-1', 'i-2'].map((id) => ({
        ...by.peer(id),
        status: id === status.instance ? status : statusIn(id),
      }));
      return overviewLines(overviewIn({ self: 'i-3', facts: { peers } }), plain);
    },
  },
  'agents: frames of a copy': {
    samples: [
      Buffer.concat([encodeMessage({}), dataHead(4), Buffer.from('rows'), encodeMessage({ done: true })]),
    ],
    read: (input) =>
      Readable.from(framesIn(inPieces(input)))
        .toArray()
        .catch((error: unknown) => assert.match(messageOf(error), /not in the copy protocol/)),
  },
  'aws: the secret': {
    samples: [{ peer: 'S3cret-a', replication: { username: 'copier', password: 'S3cret-b' } }],
    read: (input) => parseBundle(String(input), 'orders/mysql', '1'),
    refusal: ProviderError,
  },
  'aws: notices': {
    samples: [{ action: 'stop', time: at }, [{ Code: 'system-reboot', State: 'active', NotBefore: at }]],
    read: (input) => readNotice({ get: async () => String(input) }, () => ctx),
  },
};
