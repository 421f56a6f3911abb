/** The lease while its agent restarts: who renews it, for how long, and what the next agent makes of that. */
import { describe, expect, it } from 'vitest';
import { afterRenewal, renewalMs, renewForRestart, withoutVote } from '../../../src/guard/restart-renewal.ts';
import type { Guarded } from '../../../src/model/lease.ts';
import { defaultTerms } from '../../../src/model/lease.ts';
import { emptyState } from '../../../src/model/state.ts';
import { type RenewalResult, renewalFromVoters } from '../../../src/protocol/lease/decide.ts';
import * as by from '../../support/builders/mysql.ts';
import { runGuard } from '../../support/failover/run-guard.ts';
import { FakeClock } from '../../support/fakes/clock.ts';
import { FakeKernel } from '../../support/fakes/gate.ts';
import { FakeLeaseFile, guardedServer, guardIn, proved, unproved } from '../../support/fakes/guard.ts';

const { leaseMs, pollMs } = defaultTerms;
const settle = () => new Promise((resolve) => setImmediate(resolve));

const host = () => {
  const clock = new FakeClock();
  return { clock, kernel: new FakeKernel(clock) };
};

/** `answer` gives the nth proof, which takes 300 ms. */
const renew = async (
  answer: (n: number, file: FakeLeaseFile) => RenewalResult,
  more: Partial<Guarded> = {},
  { clock, kernel } = host(),
) => {
  const file = new FakeLeaseFile();
  const began = clock.now().mono;
  file.record = { guarded: guardedServer(more), end: began + 1_000, pid: 1 };
  let asked = 0;
  let readyAfter = 0;
  const prove = async (): Promise<RenewalResult> => {
    clock.advance(300);
    return answer(++asked, file);
  };
  const ready = (): void => {
    readyAfter ||= asked;
  };
  const because = await renewForRestart(
    { clock, terms: defaultTerms, file, gate: kernel.keptBy('renewer'), prove, ready },
    new AbortController().signal,
  );
  const end = file.renewal()?.end;
  return { because, asked, readyAfter, endsAfter: end && end - began, written: file.ends };
};

describe('the renewer', () => {
  it('counts from before each renewal, leaves the lease itself alone, and ends when the next agent has one', async () => {
    const seen = await renew((n, file) => {
      if (n === 3 && file.record) file.record = { ...file.record, pid: 2 };
      return proved;
    });
    const because = 'the next agent has renewed the lease';
    expect(seen).toEqual({ because, asked: 3, readyAfter: 1, endsAfter: 2 * pollMs + leaseMs, written: [] });
  });

  it('gives up on an agent that does not come', async () => {
    expect(await renew(() => proved)).toMatchObject({ endsAfter: renewalMs - pollMs + leaseMs });
  });

  it('renews nothing without a renewal, and lets the restart go on', async () => {
    const because = expect.stringContaining(unproved.because);
    expect(await renew(() => unproved)).toMatchObject({ because, readyAfter: 3, endsAfter: undefined });
  });

  it('ends for good at a higher epoch', async () => {
    const higher: RenewalResult = { kind: 'higher', epoch: 4, because: 'i-2 has acknowledged epoch 4' };
    expect(await renew((n) => (n === 2 ? higher : proved))).toMatchObject({ asked: 2, endsAfter: leaseMs });
  });

  it.each([{ open: false }, { until: 200_000 }])('asks nothing for a server with %j', async (more) => {
    expect(await renew(() => proved, more)).toMatchObject({ asked: 0, endsAfter: undefined });
  });

  it.each([
    ['begins no gate for an agent that has none', {}, false, true],
    ["keeps the agent's gate, also after a flush", {}, true, false],
    ['writes a gate that is gone, if the terms need it', { needsGate: true }, false, false],
  ] as const)('%s', async (_, terms, hasTable, passesAfterwards) => {
    const { clock, kernel } = host();
    const gate = { ports: [3306], replicas: [] };
    if (hasTable) kernel.gate('agent').write(gate);
    const flushing = (): RenewalResult => {
      kernel.flush();
      return proved;
    };
    await renew(flushing, { gate, ...terms }, { clock, kernel });
    clock.advance(leaseMs);
    expect(kernel.passes(3306)).toBe(passesAfterwards);
  });

  it('remembers that the agent had a gate, if the ruleset is flushed between two rounds', () => {
    const { kernel } = host();
    const gate = { ports: [3306], replicas: [] };
    const guarded = guardedServer({ gate });
    const renewer = kernel.keptBy('renewer');
    kernel.gate('agent').write(gate);
    renewer.asAgentKept(guarded);
    kernel.flush();
    expect(renewer.asAgentKept(guarded).gate).toEqual(gate);
  });

  it("needs a majority without its own host, whose vote is the agent's", () => {
    const [list] = by.record().voters;
    const { cluster, incarnation } = by.peerStatus('i-2');
    const { acknowledged } = withoutVote({
      ...emptyState,
      acknowledged: { incarnation, epoch: 1, voters: 1 },
    });
    const proofBy = (...ids: readonly string[]) => {
      const answers = ids.map((instance) => ({
        instance,
        address: by.addressOf(instance),
        status: { ...by.peerStatus(instance), acknowledged: 1, voters: 1 },
      }));
      return (
        list &&
        renewalFromVoters({ epoch: 1, self: 'i-1', cluster, incarnation, list, acknowledged, answers }).kind
      );
    };
    expect([proofBy('i-2'), proofBy('i-2', 'i-3')]).toEqual(['none', 'proved']);
  });
});

describe('the next agent', () => {
  /** The lease that it finds is over. */
  const started = async (renewed: Partial<Guarded> = {}) => {
    const given = guardIn({ present: () => undefined });
    const now = given.clock.now().mono;
    given.file.record = { guarded: guardedServer(), end: now - 5_000, pid: 1 };
    const renewal = (ms: number) =>
      given.file.leaveRenewal({ guarded: guardedServer(renewed), end: given.clock.now().mono + ms, pid: 1 });
    renewal(2_000);
    await runGuard(given.guard, AbortSignal.abort());
    given.guard.checkLease();
    return { ...given, renewal };
  };

  it('keeps the server writable to the end of the last renewal, and leaves the fencing unit waiting', async () => {
    const { guard, clock, climbed, file, kept, renewal } = await started();
    clock.advance(1_000);
    renewal(leaseMs);
    clock.advance(leaseMs - 1);
    guard.checkLease();
    expect([guard.view.kind, climbed, file.ends, kept.includes(true)]).toEqual(['held', [], [], false]);
    clock.advance(1);
    guard.checkLease();
    expect(climbed).toHaveLength(1);
  });

  it.each([{ epoch: 2 }, { start: 'start-0' }])('takes no renewal for %j', async (other) => {
    expect((await started(other)).climbed).toHaveLength(1);
  });
});

describe('an agent that is asked to stop', () => {
  const stopped = async (restarts: boolean, more: Partial<Guarded> = {}) => {
    const stop = new AbortController();
    const file = new FakeLeaseFile();
    const renewer = Promise.withResolvers<void>();
    file.record = { guarded: guardedServer(more), end: 0, pid: 1 };
    const failures: unknown[] = [];
    const signal = afterRenewal(stop.signal, {
      file,
      restarts: async () => restarts,
      startRenewer: () => renewer.promise,
      failed: (error) => void failures.push(error),
    });
    stop.abort();
    await settle();
    return { signal, renewer, failures };
  };

  it('works on in a restart until the renewer is ready', async () => {
    const { signal, renewer } = await stopped(true);
    expect(signal.aborted).toBe(false);
    renewer.resolve();
    await settle();
    expect(signal.aborted).toBe(true);
  });

  it('stops even if the renewer does not start', async () => {
    const { signal, renewer, failures } = await stopped(true);
    renewer.reject('it is masked');
    await settle();
    expect([signal.aborted, failures]).toEqual([true, ['it is masked']]);
  });

  it('does not wait in a plain stop, or if its server is read-only', async () => {
    expect((await stopped(false)).signal.aborted).toBe(true);
    expect((await stopped(true, { open: false })).signal.aborted).toBe(true);
  });
});
