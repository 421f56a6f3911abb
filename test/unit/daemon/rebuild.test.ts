/** A rebuild in the daemon: an order stands until the old data is put aside, is spoken against for a while, or is too old. */
import { describe, expect, it } from 'vitest';
import { busy, GiB, plan, refused, setUp, untouched, wish } from '../../support/builders/rebuilding.ts';

describe('a rebuild', () => {
  it('is only planned unless confirmed, and searches for a donor meanwhile', async () => {
    const { rebuild, asked } = setUp();
    expect(await rebuild.ask(wish, false)).toMatchObject({
      decision: 'plan',
      keeps: true,
      dataBytes: 40 * GiB,
    });
    expect(asked).toEqual(['look', '/data']);
    expect(rebuild.order()).toBeUndefined();
    expect(() => rebuild.progress()).toThrow('no rebuild is under way');
  });

  it('is published to the peers before it proceeds', async () => {
    const { rebuild, world, asked, clock } = setUp();
    expect((await rebuild.ask(wish, true)).begun).toMatchObject({ steps: [], waiting: 'a copy comes' });
    expect(asked).toContain('retry');
    expect(rebuild.order()).toEqual({ kind: 'go', server: 'old', discards: false });
    world.rebuilds = true;
    expect(rebuild.order()).toMatchObject({ toldSince: clock.now().mono });
  });

  it('keeps the copy that its plan requires, because the stopped server no longer shows why', async () => {
    const { rebuild, world } = setUp();
    world.view = { ...untouched, decision: { ...plan, copy: 'equal' } };
    await rebuild.ask(wish, true);
    expect(rebuild.order()).toMatchObject({ kind: 'go', copy: 'equal' });
  });

  it('does not go without room for both, unless the old data is given up', async () => {
    const { rebuild, world } = setUp();
    world.dataBytes = 56 * GiB;
    // Who only asks is not told that it could begin.
    for (const go of [false, true])
      expect(await rebuild.ask(wish, go)).toMatchObject({
        decision: 'refuse',
        reasons: [{ remedy: expect.stringContaining('--discard') }],
      });
    expect(rebuild.order()).toBeUndefined();
    await rebuild.ask({ ...wish, discards: true }, true);
    expect(rebuild.order()).toMatchObject({ kind: 'go', discards: true });
  });

  it('assumes that unmeasured data fills all the used disk space', async () => {
    const { rebuild, world } = setUp();
    world.dataBytes = undefined;
    expect(await rebuild.ask(wish, false)).toMatchObject({ keeps: true });
    world.view = { ...untouched, decision: { ...plan, freeBytes: 50 * GiB } };
    expect(await rebuild.ask(wish, false)).toMatchObject({ keeps: false });
  });

  it('does not begin where something is mounted inside, which nobody can move', async () => {
    const { rebuild, world } = setUp();
    world.mounts = ['/data/binlogs'];
    expect(await rebuild.ask(wish, true)).toMatchObject({
      decision: 'refuse',
      reasons: [{ because: expect.stringContaining('/data/binlogs is mounted inside') }],
    });
    expect(rebuild.order()).toBeUndefined();
  });

  it('does not begin where nothing could fill the data directory again', async () => {
    const { rebuild, world } = setUp();
    world.link = '/mnt/data';
    expect(await rebuild.ask(wish, true)).toMatchObject({
      decision: 'refuse',
      reasons: [{ because: expect.stringContaining('/data is a link to /mnt/data') }],
    });
    expect(rebuild.order()).toBeUndefined();
  });

  it('needs room for what comes, which may be more than what was there', async () => {
    const { rebuild, world } = setUp();
    world.view = { ...untouched, decision: { ...plan, comingBytes: 56 * GiB } };
    expect(await rebuild.ask(wish, true)).toMatchObject({ decision: 'refuse', keeps: false });
    expect(await rebuild.ask({ ...wish, discards: true }, false)).toMatchObject({ decision: 'plan' });
    world.view = { ...untouched, decision: { ...plan, comingBytes: 96 * GiB } };
    expect(await rebuild.ask({ ...wish, discards: true }, true)).toMatchObject({
      decision: 'refuse',
      reasons: [{ because: expect.stringContaining('no room for the new data, even without the old') }],
    });
    expect(rebuild.order()).toBeUndefined();
  });

  it('can be repeated if the new server failed, and shows only its own steps', async () => {
    const { rebuild, world } = setUp();
    const going = { of: 'older', at: 0, steps: ['aside', 'filled'] } as const;
    world.view = { ...untouched, going };
    expect(await rebuild.ask(wish, true)).toMatchObject({ decision: 'going' });
    expect(rebuild.order()).toBeUndefined();
    world.view = { ...untouched, going: { ...going, broken: true } };
    expect((await rebuild.ask(wish, true)).begun).toMatchObject({ steps: [] });
    expect(rebuild.order()).toMatchObject({ kind: 'go', server: 'old' });
  });

  it('of a healthy server needs an extra confirmation', async () => {
    const { rebuild } = setUp({ ...untouched, decision: { kind: 'well', plan } });
    expect(await rebuild.ask(wish, true)).toMatchObject({ decision: 'well' });
    expect(rebuild.order()).toBeUndefined();
    await rebuild.ask({ ...wish, anyway: true }, true);
    expect(rebuild.order()).toMatchObject({ kind: 'go' });
  });

  it('is canceled after ten seconds of objections, and not before', async () => {
    const { rebuild, world, clock } = setUp();
    await rebuild.ask(wish, true);
    world.view = refused;
    expect(rebuild.order()).toBeDefined();
    clock.advance(9_999);
    expect(rebuild.order()).toBeDefined();
    world.view = untouched;
    expect(rebuild.order()).toBeDefined();
    world.view = refused;
    clock.advance(1);
    expect(rebuild.order()).toBeDefined();
    clock.advance(10_000);
    expect(rebuild.order()).toBeUndefined();
    expect(rebuild.progress()).toMatchObject({
      decision: 'refuse',
      reasons: [busy],
      begun: { result: 'dropped' },
    });
  });

  it('is dropped after half an hour, which begins again when a shutdown of hours has ended', async () => {
    const { rebuild, world, clock } = setUp();
    await rebuild.ask(wish, true);
    world.view = { ...untouched, stopping: true };
    clock.advance(3 * 3_600_000);
    expect(rebuild.order()).toBeDefined();
    world.view = untouched;
    clock.advance(29 * 60_000);
    expect(rebuild.order()).toBeDefined();
    clock.advance(60_000);
    expect(rebuild.order()).toBeUndefined();
    expect(rebuild.progress().begun).toMatchObject({ result: 'dropped' });
  });

  it('needs no order once the old data is aside, and is tracked until the new server replicates', async () => {
    const { rebuild, world } = setUp();
    await rebuild.ask(wish, true);
    const { server: _, ...emptied } = untouched;
    // A data directory that cannot be read says nothing.
    world.view = { ...emptied, seen: false };
    expect(rebuild.order()).toBeDefined();
    expect(rebuild.progress().begun).not.toHaveProperty('result');
    world.view = { ...emptied, going: { of: 'old', at: 0, steps: ['aside'] } };
    expect(rebuild.order()).toBeUndefined();
    expect(rebuild.progress().begun).toMatchObject({ steps: ['aside'] });
    world.view = { ...untouched, server: 'new', going: { of: 'old', at: 0, steps: ['aside', 'filled'] } };
    expect(rebuild.progress().begun).not.toHaveProperty('result');
    world.view = { ...untouched, server: 'new' };
    expect(rebuild.progress().begun).toMatchObject({ result: 'done', steps: ['aside', 'filled', 'follows'] });
  });

  it('that an earlier agent began is watched when it is asked for again', async () => {
    const { rebuild, world } = setUp();
    world.view = { ...refused, server: 'new', going: { of: 'old', at: 0, steps: ['aside', 'filled'] } };
    expect(await rebuild.ask(wish, true)).toMatchObject({
      decision: 'going',
      begun: { steps: ['aside', 'filled'] },
    });
    expect(rebuild.order()).toBeUndefined();
    world.view = { ...untouched, server: 'new' };
    expect(() => rebuild.progress()).toThrow('no rebuild is under way');
  });
});
