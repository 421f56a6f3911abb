/** The file by which a paused cluster stops a takeover, as the hook reads it. */
import { describe, expect, it } from 'vitest';
import { vetoPath } from '../../../../../src/model/places.ts';
import { known } from '../../../../../src/model/reading.ts';
import { decideVeto } from '../../../../../src/operations/hooks/events/veto.ts';
import { keepVeto } from '../../../../../src/operations/hooks/inbox/veto-file.ts';
import { FakeClock } from '../../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../../support/fakes/files.ts';
import { record } from '../../../../support/membership/build.ts';

const setUp = () => {
  const clock = new FakeClock();
  const files = new FakeFiles(clock);
  const began = clock.now().wall;
  const pause = {
    number: 1,
    by: 'ada',
    reason: 'new disks',
    instance: 'i-1',
    at: new Date(began).toISOString(),
    until: new Date(began + 200_000).toISOString(),
  };
  const cycle = (pauses = [pause]) => {
    const at = clock.now();
    return keepVeto({ clock, files }, { at, roles: known({ ...record(), pauses }, at) });
  };
  const stops = () =>
    decideVeto(
      { phase: 'pre', values: { COMMAND: '' } },
      files.tree.get(vetoPath)?.content ?? '',
      clock.now().mono,
    );
  return { clock, files, cycle, stops };
};

describe('the veto of a paused cluster', () => {
  it('is renewed by each cycle, ends with the pause, and is readable by the hook alone', async () => {
    const { clock, files, cycle, stops } = setUp();
    await cycle();
    expect(files.tree.get(vetoPath)).toMatchObject({ mode: 0o644, owner: 'root', group: 'root' });
    clock.advance(110_000);
    await cycle();
    clock.advance(80_000);
    expect(stops()).toBe('ada: new disks');
    clock.advance(10_000);
    expect(stops()).toBeUndefined();
    await cycle();
    expect(files.tree.has(vetoPath)).toBe(false);
  });

  it('is taken away when the pause is ended, and is not there without one', async () => {
    const { files, cycle } = setUp();
    await cycle();
    await cycle([]);
    expect(files.tree.has(vetoPath)).toBe(false);
    await cycle([]);
    expect(files.tree.has(vetoPath)).toBe(false);
  });
});
