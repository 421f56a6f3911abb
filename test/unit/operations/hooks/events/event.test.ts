/** An event is made of whatever Orchestrator passes: recorded environments, and the worst that can come. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  makeEvent,
  maxTotal,
  maxValue,
  maxValues,
  parseEvent,
} from '../../../../../src/operations/hooks/events/event.ts';
import { phases } from '../../../../../src/operations/hooks/events/phases.ts';

const complete = {
  ORC_FAILURE_TYPE: 'DeadMaster',
  ORC_FAILED_HOST: '10.0.0.1',
  ORC_FAILED_PORT: '3306',
  ORC_FAILURE_CLUSTER: '10.0.0.1:3306',
  ORC_RECOVERY_UID: '1700000000000000000:abc',
};

describe('a hook event', () => {
  it('keeps the values without their prefix and nothing else of the environment', () => {
    const event = makeEvent('pre', { ...complete, PATH: '/bin', MYSQL_PWD: 'x' }, 5, 6);
    expect(event).toEqual({
      v: 1,
      phase: 'pre',
      at: 5,
      pid: 6,
      values: {
        FAILED_HOST: '10.0.0.1',
        FAILED_PORT: '3306',
        FAILURE_CLUSTER: '10.0.0.1:3306',
        FAILURE_TYPE: 'DeadMaster',
        RECOVERY_UID: '1700000000000000000:abc',
      },
      invalid: [],
    });
  });

  it('names what is missing, literal, too long or not text, and is kept all the same', () => {
    const event = makeEvent(
      'post-master',
      {
        ...complete,
        ORC_SUCCESSOR_HOST: '{successorHost}',
        ORC_FAILURE_DESCRIPTION: 'x'.repeat(maxValue + 1),
        ORC_COMMAND: 'a\nb',
        ORC_RECOVERY_UID: '',
      },
      1,
      2,
    );
    expect(event.invalid).toEqual([
      'COMMAND holds control characters or bytes that are not UTF-8',
      `FAILURE_DESCRIPTION was cut from ${maxValue + 1} characters`,
      'SUCCESSOR_HOST is a literal placeholder',
      'RECOVERY_UID is missing or empty',
      'SUCCESSOR_PORT is missing or empty',
    ]);
    expect(event.values['FAILURE_DESCRIPTION']).toHaveLength(maxValue);
  });

  it('has no UID before a graceful takeover, and that is no fault', () => {
    const env = { ...complete, ORC_RECOVERY_UID: '', ORC_SUCCESSOR_HOST: 'b', ORC_SUCCESSOR_PORT: '3306' };
    expect(makeEvent('pre-graceful', env, 1, 2).invalid).toEqual([]);
  });

  it('names hosts and ports that are none, in take-master too, where both are one value', () => {
    const faults = (phase: string, env: Record<string, string>) =>
      makeEvent(phase, { ...complete, ...env }, 1, 2).invalid;
    expect(faults('pre', { ORC_FAILED_HOST: 'db 1', ORC_FAILED_PORT: '70000' })).toEqual([
      'FAILED_HOST is not a host: "db 1"',
      'FAILED_PORT is not a port: "70000"',
    ]);
    expect(faults('post', { ORC_SUCCESSOR_HOST: 'a', ORC_SUCCESSOR_PORT: '0' })).toEqual([
      'SUCCESSOR_PORT is not a port: "0"',
    ]);
    expect(faults('take-master', { ORC_FAILED_HOST: 'a:3306', ORC_SUCCESSOR_HOST: 'b' })).toEqual([
      'SUCCESSOR_HOST is not host:port: "b"',
    ]);
  });

  it.each([
    ['post-master', ['SUCCESSOR_HOST', 'SUCCESSOR_PORT']],
    ['pre-graceful', ['SUCCESSOR_HOST', 'SUCCESSOR_PORT']],
    ['post-unsuccessful', []],
    ['take-master', ['SUCCESSOR_HOST']],
  ] as const)('of %s misses its successor where there must be one', (phase, missing) => {
    const { invalid } = makeEvent(phase, complete, 1, 2);
    expect(invalid.filter((words) => words.endsWith('is missing or empty'))).toEqual(
      missing.map((name) => `${name} is missing or empty`),
    );
  });

  it('of an unknown phase is kept as unknown', () => {
    const event = makeEvent('pst\n', complete, 1, 2);
    expect(event.phase).toBe('unknown');
    expect(event.invalid).toEqual(['the phase "pst?" is unknown']);
    expect(event.values['FAILED_HOST']).toBe('10.0.0.1');
  });

  it('is never cut in the middle of a character, nor longer than all values may be together', () => {
    const env = Object.fromEntries(
      Array.from({ length: 40 }, (_, i) => [`ORC_V${i}`, '\u{1f600}'.repeat(10_000)]),
    );
    const event = makeEvent('pre', env, 1, 2);
    const all = Object.values(event.values);
    expect(all.reduce((sum, value) => sum + value.length, 0)).toBeLessThanOrEqual(maxTotal);
    expect(all.every((value) => /^(\u{1f600})*$/u.test(value))).toBe(true);
    expect(makeEvent('pre', { ORC_V: `x${'\u{1f600}'.repeat(maxValue)}` }, 1, 2).values['V']).toHaveLength(
      maxValue - 1,
    );
    expect(event.invalid).toContain('V39 was cut from 20000 characters');
  });

  it('stays bounded and serialisable whatever is in the environment', async () => {
    const any = fc.nat({ max: 0xff_ff }).map((code) => String.fromCharCode(code));
    const unit = fc.oneof(fc.constantFrom('"', '\\', '\n', '\u{1f600}'), any);
    await fc.assert(
      fc.property(
        fc.constantFrom(...phases.map((p) => p.name)),
        fc.dictionary(
          fc.string({ maxLength: 20 }).map((s) => `ORC_${s.toUpperCase()}`),
          fc.string({ unit, maxLength: 400 }),
        ),
        (phase, env) => {
          const event = makeEvent(phase, env, 1, 2);
          expect(parseEvent('1-2-ab.json', JSON.stringify(event))).toEqual({ ...event, id: '1-2-ab.json' });
          expect(Object.keys(event.values).length).toBeLessThanOrEqual(maxValues);
        },
      ),
    );
  });
});
