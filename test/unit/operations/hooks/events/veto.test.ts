/**
 * A veto is the one thing by which a hook stops anything, so everything that is not quite right is none (the veto rule in
 * docs/internals/protocol.md).
 */
import { describe, expect, it } from 'vitest';
import { phases } from '../../../../../src/operations/hooks/events/phases.ts';
import {
  decideVeto,
  type Maintenance,
  takeoverVeto,
  vetoContent,
  vetoLifeMs,
} from '../../../../../src/operations/hooks/events/veto.ts';

const at = { wall: 1_700_000_000_000, mono: 5_000_000 };
const maintenance: Maintenance = { reason: 'moving to new disks', by: 'ada' };
const declared = vetoContent(maintenance, at) ?? '';

const pre = { phase: 'pre', values: { COMMAND: '' } };

it.each([
  ['pre-graceful', 'graceful-master-takeover', true],
  ['pre-graceful', '', true],
  ['pre', 'graceful-master-takeover', true],
  ['pre', 'force-master-takeover', true],
  ['pre', 'force-master-failover', false],
  ['pre', '', false],
  ['detection', 'graceful-master-takeover', false],
])('phase %s of the command "%s" vetoes a takeover: %s', (phase, COMMAND, vetoes) => {
  expect(takeoverVeto({ phase, values: { COMMAND } })?.endsWith('run: agent switchover') ?? false).toBe(
    vetoes,
  );
});

describe('a declared maintenance', () => {
  it('stops a recovery, and says whose it is', () => {
    expect(decideVeto(pre, declared, at.mono)).toBe('ada: moving to new disks');
  });

  it('stops nothing else', () => {
    const stopped = phases.filter(
      ({ name }) => decideVeto({ ...pre, phase: name }, declared, at.mono) !== undefined,
    );
    expect(stopped.map((p) => p.name)).toEqual(['pre']);
    expect(decideVeto({ ...pre, phase: 'unknown' }, declared, at.mono)).toBeUndefined();
  });

  it('runs out by itself, on the clock that nobody can set', () => {
    expect(decideVeto(pre, declared, at.mono + vetoLifeMs - 1)).toBeDefined();
    expect(decideVeto(pre, declared, at.mono + vetoLifeMs)).toBeUndefined();
  });

  it('never holds for longer than it was declared', () => {
    const short = vetoContent({ ...maintenance, until: at.wall + 3_000 }, at) ?? '';
    expect(decideVeto(pre, short, at.mono + 2_999)).toBeDefined();
    expect(decideVeto(pre, short, at.mono + 3_000)).toBeUndefined();
    const long = vetoContent({ ...maintenance, until: at.wall + 86_400_000 }, at) ?? '';
    expect(decideVeto(pre, long, at.mono + vetoLifeMs)).toBeUndefined();
  });

  it.each([
    [undefined],
    [{ ...maintenance, until: at.wall }],
    [{ ...maintenance, until: 0 }],
    [{ ...maintenance, until: Number.NaN }],
  ])('that is over or was never declared is no file: %j', (none) => {
    expect(vetoContent(none, at)).toBeUndefined();
  });

  it('is said in one printable line, however it was worded', () => {
    const content = vetoContent({ reason: `a\nb\u001b[2J${'x'.repeat(5_000)}`, by: 'eve\r' }, at) ?? '';
    expect(decideVeto(pre, content, at.mono)).toMatch(/^eve\?: a\?b\?\[2Jx+$/);
    expect(content.length).toBeLessThan(1_000);
  });
});

it.each([
  ['nothing', ''],
  ['no JSON', 'veto'],
  ['null', 'null'],
  ['a list', '[]'],
  ['another version', declared.replace('"v":1', '"v":2')],
  ['no reason', declared.replace('reason', 'cause')],
  ['no name', declared.replace('"by"', '"who"')],
  ['an end that is a text', declared.replace(/"until":(\d+)/, '"until":"$1"')],
  ['an end that nobody would have written', declared.replace(/"until":\d+/, '"until":99999999999')],
])('a file with %s stops nothing', (_what, content) => {
  expect(decideVeto(pre, content, at.mono)).toBeUndefined();
});
