/** The journal forgets whole recoveries, the oldest first, and never one that may still go on. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { JournaledEvent } from '../../../../../src/operations/hooks/events/event.ts';
import { journalLimits, toDrop } from '../../../../../src/operations/hooks/events/retention.ts';

const day = 86_400_000;
const now = 1_000 * day;

const event = (at: number, phase: string, uid = '', veto?: string): JournaledEvent => ({
  v: 1,
  id: `${at}-${phase}`,
  phase,
  at,
  pid: 1,
  values: { RECOVERY_UID: uid },
  invalid: [],
  ...(veto !== undefined && { veto }),
});

const ids = (events: readonly JournaledEvent[]): readonly string[] => events.map((e) => e.id);

describe('the journal forgets', () => {
  it('what is older than it keeps', () => {
    const old = [event(now - 91 * day, 'post-master', 'u'), event(now - 91 * day + 1, 'post', 'u')];
    const young = [event(now - 89 * day, 'post-master', 'v'), event(now - 89 * day + 1, 'post', 'v')];
    expect(toDrop([...old, ...young], now, { ...journalLimits, fewest: 0 })).toEqual(ids(old));
  });

  it('nothing of the last that are left, however old they are or seem', () => {
    const old = Array.from({ length: 5 }, (_, i) => event(i, 'detection', `u${i}`));
    expect(toDrop(old, now, { count: 10, ageMs: day, fewest: 3 })).toEqual(ids(old.slice(0, 2)));
    expect(toDrop(old.slice(2), now, journalLimits)).toEqual([]);
  });

  it('no part of a recovery whose last event is recent', () => {
    const long = [event(now - 91 * day, 'post-master', 'u'), event(now - 89 * day, 'post', 'u')];
    expect(toDrop(long, now, { ...journalLimits, fewest: 0 })).toEqual([]);
  });

  it('the oldest when there are too many, and a tenth more', () => {
    const many = Array.from({ length: 21 }, (_, i) => event(now - 100 + i, 'detection', `u${i}`));
    expect(toDrop(many, now, { count: 20, ageMs: day, fewest: 0 })).toEqual(ids(many.slice(0, 3)));
    expect(toDrop(many.slice(1), now, { count: 20, ageMs: day, fewest: 0 })).toEqual([]);
  });

  it('a recovery without an end only when it has said nothing for a day', () => {
    const limits = { count: 0, ageMs: day, fewest: 0 };
    const open = [event(now - 10, 'pre', 'u'), event(now - 9, 'post-master', 'u')];
    expect(toDrop(open, now, limits)).toEqual([]);
    expect(toDrop(open, now + day, limits)).toEqual(ids(open));
    expect(toDrop([...open, event(now - 8, 'post', 'u')], now, limits)).toHaveLength(3);
  });

  it.each([
    ['post-unsuccessful', undefined],
    ['post-graceful', undefined],
    ['pre', 'ada: new disks'],
  ])('one that ended with %s (veto: %s)', (phase, veto) => {
    const events = [event(now - 10, 'pre', 'u'), event(now - 9, phase, 'u', veto)];
    expect(toDrop(events, now, { count: 0, ageMs: day, fewest: 0 })).toEqual(ids(events));
  });

  it('one that a clock gone wrong has dated into the future', () => {
    const events = [event(now + 30 * day, 'post-master', 'u')];
    expect(toDrop(events, now, { count: 0, ageMs: day, fewest: 0 })).toEqual(ids(events));
  });
});

it('never a running recovery or half of one, and otherwise keeps to its limit', async () => {
  const phase = fc.constantFrom('detection', 'pre', 'post-master', 'post', 'post-unsuccessful', 'unknown');
  const spec = fc.record({
    phase,
    uid: fc.constantFrom('', 'a', 'b', 'c', 'd'),
    ago: fc.integer({ min: 0, max: 3 * day }),
  });
  await fc.assert(
    fc.property(fc.array(spec, { maxLength: 40 }), fc.integer({ min: 1, max: 20 }), (specs, count) => {
      const events = specs.map((s, i) => ({ ...event(now - s.ago, s.phase, s.uid), id: `${i}` }));
      const dropped = new Set(toDrop(events, now, { count, ageMs: 2 * day, fewest: 0 }));
      const kept = events.filter((e) => !dropped.has(e.id));
      const uids = (list: readonly JournaledEvent[]) =>
        new Set(list.map((e) => e.values['RECOVERY_UID'] || e.id));
      const gone = uids(events.filter((e) => dropped.has(e.id)));
      expect([...uids(kept)].filter((uid) => gone.has(uid))).toEqual([]);
      const open = (uid: string): boolean => {
        const group = events.filter((e) => e.values['RECOVERY_UID'] === uid);
        const begun = group.some((e) => e.phase === 'pre' || e.phase === 'post-master');
        return (
          begun &&
          !group.some((e) => /^post(-unsuccessful)?$/.test(e.phase)) &&
          group.some((e) => now - e.at < day)
        );
      };
      const isOpen = (e: JournaledEvent): boolean =>
        e.values['RECOVERY_UID'] !== '' && open(e.values['RECOVERY_UID'] ?? '');
      const alone = (e: JournaledEvent): boolean =>
        e.values['RECOVERY_UID'] === '' && /^(pre|post-master)$/.test(e.phase) && now - e.at < day;
      const going = events.filter((e) => isOpen(e) || alone(e));
      expect(going.filter((e) => dropped.has(e.id))).toEqual([]);
      expect(kept.length).toBeLessThanOrEqual(Math.max(count, going.length));
    }),
  );
});
