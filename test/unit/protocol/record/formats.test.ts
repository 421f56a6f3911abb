/**
 * Every format that one version writes and another may read: a field that is added is left alone, and a raised version
 * is taken for unknown, which nobody acts upon.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  decodeFenced,
  decodeLease,
  encodeFenced,
  encodeLease,
} from '../../../../src/guard/lease-file/codec.ts';
import { decodeState } from '../../../../src/host/state/decode.ts';
import { fileStateStore } from '../../../../src/host/state/file.ts';
import { stateHolder } from '../../../../src/host/state/holder.ts';
import { emptyState } from '../../../../src/model/state.ts';
import { makeEvent, parseEvent } from '../../../../src/operations/hooks/events/event.ts';
import { decideVeto } from '../../../../src/operations/hooks/events/veto.ts';
import { decodeRecord, encode } from '../../../../src/protocol/record/entries.ts';
import { decodeStatus } from '../../../../src/providers/peers/status.ts';
import { encodeMarker, parseInit, parseMarker } from '../../../../src/services/mysql/datadir/marker.ts';
import * as by from '../../../support/builders/mysql.ts';
import { guardedServer } from '../../../support/fakes/guard.ts';

type Fields = { readonly [name: string]: unknown };

interface Format {
  readonly text: string;
  /** What of it is acted upon; undefined when it is not understood. */
  readonly read: (text: string) => unknown;
  /** Version and fields in another form than one JSON object. */
  readonly change?: (text: string, change: Fields) => string;
}

const guarded = guardedServer();
const { note } = guarded;
const closed = { epoch: 3, start: 'start-1', since: 5, because: 'over', note };
const holder = { instance: 'i-1', server: by.serverOf('i-1') };

const entryFormat = ({ key, value }: { readonly key: string; readonly value: string }): Format => ({
  text: value,
  read: (text) => {
    const { foreign, ...record } = decodeRecord([{ key, value: text }]);
    return foreign.length > 0 ? undefined : known(record);
  },
});

/** Only what this version knows: an addition is carried along. */
const known = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value, (key, inner: unknown) => (key.startsWith('added') ? undefined : inner)));

const ticket = { key: 'ticket/1', value: JSON.stringify({ v: 1, number: 1, instance: 'i-1', unit: 'm' }) };
const done = { key: 'ticket-done/1', value: JSON.stringify({ v: 1, number: 1, result: 'done' }) };
const pause = { number: 1, by: 'anna', reason: 'disks', instance: 'i-1', at: by.openedEntry(1).at };
const veto = { v: 1, reason: 'disks', by: 'anna', until: 60_000 };
const init = { v: 1, phase: 'making', server: 's' } as const;

const formats: { readonly [name: string]: Format } = {
  'state.json': {
    text: JSON.stringify({ ...emptyState, acknowledged: { incarnation: 'inc-1', epoch: 2, voters: 1 } }),
    read: (text) => {
      const read = decodeState(text);
      return read.kind === 'state' ? known(read.state) : undefined;
    },
  },
  '/peer': {
    text: JSON.stringify(by.peerStatus('i-1', { acknowledged: 2 })),
    read: (text) => {
      const read = decodeStatus(text);
      return 'v' in read ? known(read) : undefined;
    },
  },
  writer: entryFormat(encode.writer(by.writerEntry(2, 'i-1'))),
  opened: entryFormat(encode.opened(by.openedEntry(2))),
  returned: entryFormat(encode.returned({ v: 1, epoch: 2, lacks: '0-1-5', at: pause.at })),
  voters: entryFormat(encode.voters(by.votersEntry())),
  'server-id': entryFormat(encode.serverId(1, holder)),
  ticket: entryFormat(ticket),
  'ticket-done': entryFormat(done),
  pause: entryFormat(encode.pause({ ...pause, until: pause.at })),
  'pause-lifted': entryFormat(encode.pauseLifted(1)),
  'what this version does not know': entryFormat({ key: 'other/1', value: '{"v":1}' }),
  'the lease': {
    text: encodeLease({ guarded, end: 9, pid: 1 }),
    read: (text) => {
      const read = decodeLease(text);
      return read && known(read);
    },
    change: (text, { v, ...rest }) =>
      `${text.replace('v=1', `v=${v === undefined ? 1 : JSON.stringify(v)}`)}${Object.entries(rest)
        .map(([name, value]) => `${name}=${JSON.stringify(value)}\n`)
        .join('')}`,
  },
  'what the closing unit did': { text: encodeFenced(closed), read: (text) => decodeFenced(text) },
  'the veto': {
    text: JSON.stringify(veto),
    read: (text) => decideVeto({ phase: 'pre', values: { COMMAND: '' } }, text, 1),
  },
  'the marker': {
    text: encodeMarker(by.marker()),
    read: (text) => {
      const read = parseMarker(text);
      return read.kind === 'ok' ? known(read.value) : undefined;
    },
  },
  'an initialisation': {
    text: encodeMarker(init),
    read: (text) => {
      const read = parseInit(text);
      return read.kind === 'ok' ? known(read.value) : undefined;
    },
  },
};

const changed = ({ text, change }: Format, fields: Fields): string =>
  change?.(text, fields) ?? JSON.stringify({ ...JSON.parse(text), ...fields });

const additions = fc.dictionary(
  fc.stringMatching(/^added[a-z]{1,8}$/),
  fc.oneof(fc.string(), fc.integer(), fc.jsonValue()),
  { minKeys: 1, maxKeys: 3 },
);

describe.each(Object.entries(formats))('%s', (_, format) => {
  it('is read as before when a field is added', async () => {
    const before = format.read(format.text);
    expect(before).toBeDefined();
    await fc.assert(
      fc.property(additions, (fields) => {
        expect(format.read(changed(format, fields))).toEqual(before);
      }),
      { numRuns: 30 },
    );
  });

  it('is not understood with another version, or none', () => {
    for (const v of [0, 2, '1', null]) expect(format.read(changed(format, { v })), String(v)).toBeUndefined();
  });
});

describe('a state of the next version', () => {
  const file = () => join(mkdtempSync(join(tmpdir(), 'hostkeel-state-')), 'state.json');

  it('is left as it is, and nothing is acted upon', async () => {
    const path = file();
    const text = JSON.stringify({ ...emptyState, v: 2 });
    writeFileSync(path, text);
    await expect(fileStateStore(path).load()).rejects.toMatchObject({ exit: 'refused' });
    expect(readFileSync(path, 'utf8')).toBe(text);
    rmSync(path);
  });

  it('keeps what it added through what this version saves, for the way back up', async () => {
    const path = file();
    const added = { sealed: { by: 'the next version' } };
    writeFileSync(path, JSON.stringify({ ...emptyState, ...added }));
    const store = fileStateStore(path);
    const state = stateHolder(store, await store.load());
    await state.update((s) => ({ ...s, acknowledged: { incarnation: 'inc-1', epoch: 1, voters: 1 } }));
    expect(JSON.parse(readFileSync(path, 'utf8'))).toMatchObject({ ...added, acknowledged: { epoch: 1 } });
    rmSync(path);
  });
});

describe('a hook of another version', () => {
  const event = makeEvent('post', { ORC_FAILED_HOST: '10.0.0.1' }, 1, 2);

  it('is an event all the same, which says so: it only wakes', () => {
    const read = parseEvent('1-2-a.json', JSON.stringify({ ...event, v: 2, added: 1 }));
    expect(read).toMatchObject({ v: 1, phase: 'post', values: event.values });
    expect(read.invalid).toContain('the file has format version 2');
    expect(parseEvent('1-2-a.json', JSON.stringify({ ...event, added: 1 })).invalid).toEqual(event.invalid);
  });
});
