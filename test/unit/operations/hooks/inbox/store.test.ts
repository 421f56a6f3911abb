/** An event finds room though the disk is full: written over what was kept for it. */
import {
  chownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { makeEvent } from '../../../../../src/operations/hooks/events/event.ts';
import { phases } from '../../../../../src/operations/hooks/events/phases.ts';
import { keepReserve } from '../../../../../src/operations/hooks/inbox/intake.ts';
import { reserveBytes, reserveValue, storeEvent } from '../../../../../src/operations/hooks/inbox/store.ts';

let inbox = '';
beforeEach(() => {
  inbox = mkdtempSync(join(tmpdir(), 'hostkeel-store-'));
});
afterEach(() => rmSync(inbox, { recursive: true, force: true }));

const reserves = (): readonly string[] => readdirSync(inbox).filter((name) => name.startsWith('.reserve-'));

/** A disk that is full until the second try, as far as the writer can tell. */
const full = (content: string) => {
  let asked = 0;
  return (): string => {
    asked += 1;
    if (asked === 1) throw Object.assign(new Error('ENOSPC: no space left'), { code: 'ENOSPC' });
    return content;
  };
};

describe('the reserve', () => {
  it("is sixteen files of the inbox's owner, made once", async () => {
    chownSync(inbox, 65_534, 0);
    await keepReserve(inbox);
    expect(reserves()).toHaveLength(16);
    const before = reserves().map((name) => statSync(join(inbox, name)));
    for (const { size, uid, mode, blocks } of before) {
      expect({ size, uid, mode: mode & 0o777 }).toEqual({ size: reserveBytes, uid: 65_534, mode: 0o600 });
      expect(blocks * 512).toBeGreaterThanOrEqual(reserveBytes);
    }
    await keepReserve(inbox);
    expect(reserves().map((name) => statSync(join(inbox, name)).ino)).toEqual(before.map((s) => s.ino));
  });

  it('is repaired where a file is missing, truncated or of another type', async () => {
    await keepReserve(inbox);
    rmSync(join(inbox, '.reserve-01'));
    writeFileSync(join(inbox, '.reserve-02'), 'short');
    rmSync(join(inbox, '.reserve-03'));
    mkdirSync(join(inbox, '.reserve-03/deep'), { recursive: true });
    await keepReserve(inbox);
    expect(reserves().map((name) => statSync(join(inbox, name)).size)).toEqual(
      Array.from({ length: 16 }, () => reserveBytes),
    );
  });

  it('is not made where there is no inbox', async () => {
    await keepReserve(join(inbox, 'none'));
    expect(readdirSync(inbox)).toEqual([]);
  });

  it('becomes the event, whole and nothing else, on a full disk', async () => {
    await keepReserve(inbox);
    storeEvent(inbox, '1-2-ab.json', full('{"v":1}\n'));
    expect(readFileSync(join(inbox, '1-2-ab.json'), 'utf8')).toBe('{"v":1}\n');
    expect(reserves()).toHaveLength(15);
  });

  it('serves sixteen events, and then says what the disk said', async () => {
    await keepReserve(inbox);
    for (let i = 0; i < 16; i += 1) storeEvent(inbox, `${i}-2-ab.json`, full('{}'));
    expect(() => storeEvent(inbox, '16-2-ab.json', full('{}'))).toThrow('ENOSPC');
    expect(readdirSync(inbox)).toHaveLength(16);
  });

  it('is not touched by any other error', async () => {
    await keepReserve(inbox);
    const broken = (): string => {
      throw Object.assign(new Error('EIO'), { code: 'EIO' });
    };
    expect(() => storeEvent(inbox, '1-2-ab.json', broken)).toThrow('EIO');
    expect(reserves()).toHaveLength(16);
    expect(readdirSync(inbox)).toHaveLength(16);
  });

  it('holds the longest event that has to fit, whatever Orchestrator says', () => {
    const values = Array.from({ length: 64 }, (_, i) => [
      `ORC_${String(i).padStart(64, 'N')}`,
      '\u0001'.repeat(9_999),
    ]);
    for (const phase of [...phases.map((p) => p.name), 'x'.repeat(9_999)]) {
      const event = makeEvent(phase, Object.fromEntries(values), 1e14, 1e9, reserveValue);
      const text = JSON.stringify({ ...event, veto: '\\'.repeat(300) });
      expect(Buffer.byteLength(text)).toBeLessThan(reserveBytes);
    }
  });

  it('takes an event cut down only where the whole one is too long for it', async () => {
    await keepReserve(inbox);
    const limits: (number | undefined)[] = [];
    storeEvent(inbox, '1-2-ab.json', (limit) => {
      limits.push(limit);
      if (limits.length === 1) throw Object.assign(new Error('EDQUOT'), { code: 'EDQUOT' });
      return limit === undefined ? 'x'.repeat(reserveBytes + 1) : 'short';
    });
    expect(limits).toEqual([undefined, undefined, reserveValue]);
    expect(readFileSync(join(inbox, '1-2-ab.json'), 'utf8')).toBe('short');
  });
});

it('an event never takes the place of another one that is being written under its name', () => {
  writeFileSync(join(inbox, '.1-2-ab.json.tmp'), 'another');
  expect(() => storeEvent(inbox, '1-2-ab.json', () => '{}')).toThrow('EEXIST');
});
