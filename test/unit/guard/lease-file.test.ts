/** The lease's file: whole or not there, readable by a shell, and nobody's when it cannot be understood. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { decodeLease, encodeLease } from '../../../src/guard/lease-file/codec.ts';
import { tmpfsLease } from '../../../src/guard/lease-file/tmpfs.ts';
import { guardedServer } from '../../support/fakes/guard.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'hostkeel-lease-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const record = {
  guarded: guardedServer({ closing: [['SET a = "x=y"'], ['BEGIN\nEND']] }),
  end: 12_345,
  pid: 7,
};
const { epoch, start, note } = record.guarded;
const closed = { epoch, start, note, since: 99, because: 'over' };

describe("the lease's file", () => {
  it('is read as it was written, in lines that a shell takes apart', () => {
    const file = tmpfsLease(join(folder, 'run'));
    expect(file.read()).toBeUndefined();
    file.write(record);
    expect(file.read()).toEqual(record);
    const lines = readFileSync(join(folder, 'run/lease'), 'utf8').split('\n');
    expect(lines.slice(0, 5)).toEqual(['v=1', 'end=12345', 'unit=mariadb.service', 'start=start-1', 'pid=7']);
    expect(lines).toHaveLength(7);
    expect(readdirSync(join(folder, 'run'))).toEqual(['lease']);
    file.remove();
    file.remove();
    expect(file.read()).toBeUndefined();
  });

  it('is renewed in place if no second file can be made, but not changed otherwise', () => {
    const file = tmpfsLease(folder);
    file.write(record);
    mkdirSync(join(folder, 'lease.new'));
    file.write({ ...record, end: 15_345 });
    expect(() => file.write({ ...record, guarded: guardedServer() })).toThrow();
    expect(file.read()).toEqual({ ...record, end: 15_345 });
  });

  it('is nothing to act upon when a part of it is missing or of another version', () => {
    const text = encodeLease(record);
    expect(decodeLease(text)).toEqual(record);
    for (const broken of [
      '',
      'v=1',
      text.replace('v=1', 'v=2'),
      text.replace('end=12345', 'end=soon'),
      text.replace('"closing":', '"other":'),
      text.replace('"epoch":3', '"epoch":"3"'),
      text.replace('"epoch":3', '"epoch":3,"until":"soon"'),
      text.slice(0, -20),
    ])
      expect(decodeLease(broken)).toBeUndefined();
  });

  it('gives the expiry of an undecodable lease, so that its server is fenced in time', () => {
    const file = tmpfsLease(folder);
    const text = encodeLease(record);
    expect(file.left()).toBeUndefined();
    for (const [left, end] of [
      [text, undefined],
      [text.replace('v=1', 'v=2'), 12_345],
      [text.replace('v=1', 'v=2').replace('end=12345', 'until=12345'), 0],
      ['', 0],
    ] as const) {
      writeFileSync(join(folder, 'lease'), left);
      expect(file.left()).toBe(end);
    }
    rmSync(join(folder, 'lease'));
  });

  it('keeps what the fencing unit did until the agent has recorded it', () => {
    const file = tmpfsLease(folder);
    expect(file.closed()).toBeUndefined();
    file.leaveClosed(closed);
    expect([file.closed(), file.closed()]).toEqual([closed, closed]);
    writeFileSync(join(folder, 'closed'), '{"v":1,"epoch":3}');
    expect(file.closed()).toBeUndefined();
    file.removeClosed();
    file.removeClosed();
    expect(readdirSync(folder)).toEqual([]);
  });
});
