/** A pause of the cluster holds the bookies' own recovery, and any agent ends it. */
import { describe, expect, it } from 'vitest';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { bookkeeperProfile } from '../../../../../src/services/pulsar/bookkeeper/index.ts';
import type { Observed } from '../../../../../src/services/pulsar/bookkeeper/observed.ts';
import * as by from '../../../../support/builders/bookkeeper.ts';
import { facts, formed } from '../../../../support/builders/zookeeper.ts';
import { instant } from '../../../../support/membership/build.ts';

const at = instant(0);
const tree = (recovers: boolean) => {
  const whole = by.register(by.initialised(), 1, 2, 3);
  return by.reached(recovers ? whole : whole.put('/ledgers/underreplication/disable'));
};
const paused = (endsIn: number) => {
  const until = new Date(at.wall + endsIn).toISOString();
  const pauses = [{ number: 3, by: 'ada', reason: 'kernels', instance: 'i-2', at: until, until }];
  return facts(1, { at, roles: known(formed({ pauses }), at) });
};
const stepOf = (endsIn: number, recovers: boolean, more: Partial<Observed> = {}) => {
  const seen = by.observed({ zookeeper: tree(recovers), ...more });
  const stages = bookkeeperProfile.desired(by.input(), paused(endsIn), seen);
  const recovery = stages.find(({ name }) => name === 'bookkeeper/recovery');
  return recovery?.wants.map((w) => (w.kind === 'do' ? w.step : w))[0];
};
const status = 'http://127.0.0.1:8000/api/v1/autorecovery/status';

describe('autorecovery', () => {
  it('is turned off by any bookie’s agent, itself paused or not, and on again when the time is over', () => {
    const put = { method: 'PUT', evenPaused: true };
    expect(stepOf(1, true)).toMatchObject({ ...put, url: `${status}?enabled=false` });
    expect(stepOf(1, false)).toBeUndefined();
    expect(stepOf(0, false)).toMatchObject({ ...put, url: `${status}?enabled=true` });
    expect(stepOf(-600_000, true)).toMatchObject({ key: 'pause-lifted/3', contested: true });
  });

  it('is left alone by an agent that cannot switch it or read it', () => {
    expect(stepOf(1, true, { state: unknown('refused') })).toBeUndefined();
    expect(stepOf(1, true, { zookeeper: { problems: ['nothing listens'] } })).toBeUndefined();
  });

  it('is reported to the operator who requests a pause', () => {
    const told = (seen: Partial<Observed>) =>
      bookkeeperProfile.data?.recovers?.(by.input(), facts(), by.observed(seen));
    expect(told({ zookeeper: tree(true) })).toMatchObject({ value: true });
    expect(told({ zookeeper: tree(false) })).toMatchObject({ value: false });
    expect(told({ zookeeper: { problems: ['nothing listens'] } })).toMatchObject({ kind: 'unknown' });
  });
});

describe("a restart's hold on autorecovery", () => {
  const callsOf = (hold: object | undefined, seen = facts(1, { at })) => {
    const text =
      hold && JSON.stringify({ bookie: by.idOf(1), invocation: 'old', until: at.wall + 1, ...hold });
    const zookeeper = by.reached(
      by.register(by.initialised(), 1, 2).put('/ledgers/underreplication/disable', text),
    );
    return bookkeeperProfile
      .desired(by.input(), seen, by.observed({ zookeeper }))
      .flatMap(({ wants }) => wants)
      .flatMap((w) => (w.kind === 'do' && w.step.kind === 'api.call' ? w.step.url.split('/').slice(-1) : []));
  };

  it('is ended by its own agent once the new process is registered', () => {
    expect(callsOf({})).toEqual(['status?enabled=true']);
    expect(callsOf({ invocation: by.unit().invocation })).toEqual([]);
    expect(callsOf({ bookie: by.idOf(2) })).toEqual([]);
  });

  it('is ended by any agent when its time is over, with an audit at once', () => {
    expect(callsOf({ bookie: by.idOf(3), until: at.wall })).toEqual(['status?enabled=true', 'trigger_audit']);
  });

  it("ends no pause, and leaves an operator's switch alone", () => {
    expect(callsOf({}, paused(1))).toEqual([]);
    expect(callsOf(undefined)).toEqual([]);
  });
});
