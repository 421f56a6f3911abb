/** `agent drain`: ordered of the daemon with an end, and watched until the host may go. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { controlRoutes } from '../../../../src/daemon/http/routes.ts';
import { OperatorError } from '../../../../src/model/errors.ts';
import type { DrainRecord } from '../../../../src/model/state.ts';
import { snapshotOf } from '../../../support/builders/daemon.ts';
import { type TestHost, testHost } from '../../../support/builders/host.ts';
import { controlSample, viewSample } from '../../../support/builders/view.ts';
import { outcomeOf, result, waiting } from '../../status/reports/sample.ts';

let host: TestHost;
beforeEach(() => {
  host = testHost();
});
afterEach(() => host.remove());

/** A daemon whose cycles come to this, one after the other, and the last one again and again. */
const daemon = async (outcomes: readonly ReturnType<typeof outcomeOf>[], drained = true) => {
  let count = 0;
  const cycle = async () => snapshotOf(outcomes[Math.min(count++, outcomes.length - 1)]);
  const control = controlSample({ cycle, drained: () => drained && count >= outcomes.length });
  await host.daemon(controlRoutes(viewSample(), control));
  return () => control.calls.flatMap(([, record]) => (typeof record === 'object' ? [record] : []));
};

const done = outcomeOf(result('bookkeeper'));
const spanOf = ({ since, until }: Partial<DrainRecord>): number => (until ?? 0) - (since ?? 0);

describe('agent drain', () => {
  it('says for whom it waits, and ends when the host may go', async () => {
    const asked = await daemon([outcomeOf(waiting), done]);
    const { code, stderr } = await host.agent(['drain', '--reason', 'new disks']);
    expect({ code, stderr }).toEqual({ code: 0, stderr: expect.stringMatching(/^waiting: /) });
    const [record, ...more] = asked();
    expect(more).toEqual([]);
    expect(record).toMatchObject({ by: 'ada', reason: 'new disks' });
    expect(spanOf(record ?? {})).toBe(4 * 3_600_000);
  }, 20_000);

  it('ends by saying that the host may go, whatever else waits there', async () => {
    await daemon([outcomeOf(waiting)]);
    expect(await host.agent(['drain'])).toEqual({
      code: 0,
      stdout: 'drained: this host can be removed\n',
      stderr: '',
    });
    expect(await host.json(['drain'])).toMatchObject({ schema: 'hostkeel/once/1' });
  });

  it('fails after its timeout, even though no stage is waiting any more', async () => {
    const asked = await daemon([outcomeOf(waiting), done], false);
    const { code, stderr } = await host.agent(['drain', '--timeout', '1500ms']);
    expect({ code, stderr }).toEqual({
      code: 75,
      stderr: expect.stringMatching(/^agent: the drain timed out after 1\.5 ?s.*do not remove the host/ms),
    });
    expect(asked().map(spanOf)).toEqual([1500]);
  }, 20_000);

  it('is cancelled by a drain request that expires now', async () => {
    const asked = await daemon([done]);
    expect(await host.agent(['drain', '--cancel'])).toEqual({
      code: 0,
      stdout: 'the drain is cancelled: this host stays\n',
      stderr: '',
    });
    expect(asked().map(spanOf)).toEqual([0]);
    expect(await host.json(['drain', '--cancel'])).toEqual({ schema: 'hostkeel/drain/1', drained: false });
  });

  it('is refused on a host with nothing to drain', async () => {
    const nothing = new OperatorError('refused', 'no service of this host has to be drained', 'go');
    const control = controlSample({ drain: () => Promise.reject(nothing) });
    await host.daemon(controlRoutes(viewSample(), control));
    expect(await host.agent(['drain'])).toMatchObject({ code: 4, stdout: '' });
    expect(control.calls).toEqual([]);
  });
});
