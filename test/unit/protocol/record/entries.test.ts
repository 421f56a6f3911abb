import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ActivationEntry, ClaimEntry, VotersEntry } from '../../../../src/model/roles.ts';
import { fenceEnd, holderTerms, termsOf } from '../../../../src/protocol/lease/terms.ts';
import { decodeRecord, encode } from '../../../../src/protocol/record/entries.ts';
import { whyUnreadable } from '../../../../src/protocol/record/unreadable.ts';
import { doubtOf } from '../../../../src/protocol/succession/acknowledge.ts';
import { sealAt } from '../../../../src/providers/role-store/removable.ts';

const at = '2026-01-02T03:04:05.000Z';
const holder = { instance: 'i-1', server: 'uuid-1' };
const writer = (epoch: number, more: Partial<ClaimEntry> = {}): ClaimEntry => ({
  v: 1,
  epoch,
  holder,
  recoveryUid: null,
  recoveries: [],
  reason: 'first epoch',
  terms: holderTerms(),
  baseGtid: '',
  voters: 1,
  at,
  ...more,
});
const opened = (epoch: number): ActivationEntry => ({ v: 1, epoch, previousClosed: 'none', at });
const voters = (number: number): VotersEntry => ({
  v: 1,
  number,
  members: [{ instance: 'i-1', address: '10.0.0.11' }],
  at,
});

const slot = (number: number, epoch: number) =>
  ({
    v: 1,
    service: 'zk',
    slot: number,
    epoch,
    instance: 'i-1',
    address: '10.0.0.1',
    volume: 'vol-1',
    founding: false,
    at,
  }) as const;

const pause = (number: number) => ({ number, by: 'ada', reason: 'disks', instance: 'i-1', at, until: at });

describe('decodeRecord', () => {
  it('reads what encode wrote, sorted by number and not by letters', () => {
    const entries = [
      encode.writer(writer(10, { recoveryUid: 'r', recoveries: ['a', 'b'], baseGtid: '0-1-5' })),
      encode.writer(writer(2)),
      encode.opened(opened(2)),
      encode.voters(voters(1)),
      encode.serverId(11, holder),
      encode.serverId(2, holder),
      encode.pause(pause(10)),
      encode.pause(pause(2)),
      encode.pauseLifted(2),
    ];
    expect(decodeRecord(entries)).toEqual({
      writers: [writer(2), writer(10, { recoveryUid: 'r', recoveries: ['a', 'b'], baseGtid: '0-1-5' })],
      opened: [opened(2)],
      voters: [voters(1)],
      serverIds: [
        { serverId: 2, holder },
        { serverId: 11, holder },
      ],
      pauses: [{ ...pause(2), lifted: true }, pause(10)],
      foreign: [],
    });
  });

  it.each([
    ['takeover from i-2 (10.0.0.12)', {}, true],
    ['orphaned takeover from i-2 (10.0.0.12)', {}, true],
    ['recovery of i-2 (10.0.0.12)', {}, undefined],
    ['takeover from i-2 (10.0.0.12)', { takeover: false }, false],
  ])('completes a claim without terms whose reason is "%s", with %j', (reason, more, takeover) => {
    const stored = {
      v: 1,
      epoch: 2,
      holder,
      recoveryUid: 'r',
      recoveries: [],
      reason,
      baseGtid: '',
      voters: 1,
      at,
    };
    const { writers } = decodeRecord([{ key: 'writer/2', value: JSON.stringify({ ...stored, ...more }) }]);
    expect(writers).toMatchObject([stored]);
    expect(writers.map((claim) => [claim.takeover, claim.terms.named, fenceEnd(0, termsOf(claim))])).toEqual([
      [takeover, undefined, 12_007],
    ]);
  });

  it('is the same whatever the order of the entries', async () => {
    const entries = [1, 2, 3, 4].flatMap((n) => [
      encode.writer(writer(n)),
      encode.opened(opened(n)),
      encode.voters(voters(n)),
    ]);
    const expected = decodeRecord(entries);
    await fc.assert(
      fc.property(fc.shuffledSubarray(entries, { minLength: entries.length }), (shuffled) => {
        expect(decodeRecord(shuffled)).toEqual(expected);
      }),
    );
  });

  it('is empty for an empty store', () => {
    expect(decodeRecord([])).toEqual({ writers: [], opened: [], voters: [], serverIds: [], foreign: [] });
  });

  it.each([
    ['a newer version', 'writer/1', JSON.stringify({ ...writer(1), v: 2 })],
    ['no JSON', 'writer/1', 'half of {'],
    ['a number that is not its key’s', 'writer/2', JSON.stringify(writer(1))],
    ['a key with another way to write its number', 'writer/01', JSON.stringify(writer(1))],
    ['a holder that is an address', 'writer/1', JSON.stringify({ ...writer(1), holder: '10.0.0.1' })],
    [
      'a word for closing that is not known',
      'opened/1',
      JSON.stringify({ ...opened(1), previousClosed: 'hope' }),
    ],
    [
      'a voter without an address',
      'voters/1',
      JSON.stringify({ ...voters(1), members: [{ instance: 'i-1' }] }),
    ],
    ['a server id that is no number', 'server-id/7', JSON.stringify({ v: 1, serverId: '7', holder })],
    ['a kind of a newer version', 'lease/1', '{"v":2}'],
    ['a kind without a version', 'lease/1', '{}'],
  ])('calls an entry foreign that has %s', (_, key, value) => {
    const record = decodeRecord([{ key, value }, encode.voters(voters(3))]);
    expect(record.foreign).toEqual([key]);
    expect(record).toMatchObject({ writers: [], opened: [], voters: [voters(3)], serverIds: [] });
  });

  it.each([
    ['ticket/1', '{"v":1}'],
    ['pause/1', JSON.stringify({ v: 1, ...pause(1), until: 'tomorrow' })],
    ['pause/2', JSON.stringify({ v: 1, ...pause(1) })],
  ])('leaves %s alone that is of this version and not about who writes: %s', (key, value) => {
    const { foreign, pauses } = decodeRecord([{ key, value }]);
    expect([foreign, pauses]).toEqual([[], undefined]);
  });

  it('keeps what a newer agent added to an entry of this version', () => {
    const value = JSON.stringify({ ...writer(1), note: 'more' });
    expect(decodeRecord([{ key: 'writer/1', value }]).writers).toMatchObject([{ epoch: 1, note: 'more' }]);
  });
});

describe('the shape of an entry', () => {
  const voter = (instance: string, address: string) =>
    encode.voters({ ...voters(1), members: [{ instance, address }] });

  it.each([
    ['a line end in an address', encode.slot({ ...slot(1, 1), address: '10.0.0.1\nskipACL=yes' })],
    ['an address with a port', encode.slot({ ...slot(1, 1), address: '10.0.0.1:1' })],
    ['an address with a path', voter('i-1', '10.0.0.1/a?')],
    ['an option for an address', voter('i-1', '--help')],
    ['a line end in an id', voter('i-1\nmore', '10.0.0.1')],
    ['no id', voter('', '10.0.0.1')],
    ['a NUL in a server id', encode.serverId(1, { ...holder, server: 'a\0' })],
    ['an escape in a position', encode.writer(writer(1, { baseGtid: '\u001b[2J' }))],
    ['a path for a service', encode.once({ v: 1, service: '../a', epoch: 1, instance: 'i-1', at })],
    [
      'a list for a word',
      { key: 'opened/1', value: JSON.stringify({ ...opened(1), previousClosed: ['none'] }) },
    ],
  ])('with %s is malformed, and stops claims', (_, entry) => {
    const record = decodeRecord([entry]);
    expect(record).toEqual({ ...decodeRecord([]), foreign: [entry.key], malformed: [entry.key] });
    expect(
      doubtOf(
        { cluster: 'orders', incarnation: 'a', peers: [], acknowledged: { epoch: 0, voters: 0 } },
        record,
      ),
    ).toMatchObject({
      kind: 'refuse',
      because: `${entry.key} in the role store is malformed`,
    });
  });

  it.each([
    ['any name of a static member', voter('db "one"\t(Zürich)', '010.0.0.1')],
    ['a machine id with its line end', voter('5f3a\n', '10.0.0.1')],
    ['a task below a service', encode.once({ v: 1, service: 'zk/leaving', epoch: 1, instance: 'i-1', at })],
    ['a voter without an address', voter('i-1', '')],
    ["MySQL's set of two servers", encode.writer(writer(1, { baseGtid: 'a-b:1-5:tag:2,\nc-d:7' }))],
    ['a reason of several lines', encode.pause({ ...pause(1), reason: 'new\r\ndisks' })],
  ])('allows %s, as released agents did', (_, entry) => {
    const { writers, voters: lists, pauses = [], once = [] } = decodeRecord([entry]);
    expect([...writers, ...lists, ...pauses, ...once].map((read) => ({ ...read, v: 1 }))).toEqual([
      JSON.parse(entry.value),
    ]);
  });

  it('is not judged in a seal, which nobody should be told to delete', () => {
    expect(decodeRecord([sealAt(2, at)])).toEqual({ ...decodeRecord([]), foreign: ['voters/2'] });
  });

  it('is not judged in another version', () => {
    expect(whyUnreadable(decodeRecord([{ key: 'writer/1', value: '{"v":2}' }])).remedy).toMatch(/^upgrade/);
  });

  it.each(['__proto__', 'constructor', 'valueOf'])('is not looked up for the kind %s', (kind) => {
    const value = JSON.stringify({ v: 1, kind: 'writer', entry: { epoch: 9 } });
    expect(decodeRecord([{ key: `${kind}/1`, value }])).toEqual(decodeRecord([]));
  });
});

describe('slots', () => {
  it('are read by slot and epoch, as numbers', () => {
    const entries = [slot(10, 1), slot(2, 10), slot(2, 9)].map(encode.slot);
    expect(decodeRecord(entries).slots).toEqual([slot(2, 9), slot(2, 10), slot(10, 1)]);
  });

  it.each([
    ['a newer version', { v: 2 }],
    ['nobody', { instance: '' }],
    ['no volume', { volume: '' }],
    ['slot 0', { slot: 0 }],
    ['another place', { epoch: 4 }],
  ])('of %s have no holder', (_, more) => {
    const { key, value } = encode.slot(slot(2, 3));
    const changed = { key, value: JSON.stringify({ ...JSON.parse(value), ...more }) };
    expect(decodeRecord([changed])).toMatchObject({ foreign: ['slots/zk/2/3'] });
    expect(decodeRecord([changed]).slots).toBeUndefined();
  });
});
