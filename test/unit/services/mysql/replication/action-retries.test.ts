/** An action that fails is tried again for a night at most, whatever happens to its agent, and the end of that is told. */

import { beforeEach, describe, expect, it } from 'vitest';
import { withoutBackoff } from '../../../../../src/engine/apply/record.ts';
import type { Outcome, StageResult } from '../../../../../src/model/plan.ts';
import { known } from '../../../../../src/model/reading.ts';
import { effectStages } from '../../../../../src/services/common/replication/effects.ts';
import { serverViewOf } from '../../../../../src/services/mysql/replication/desired/role-input.ts';
import { cycleSentence } from '../../../../../src/status/reports/sentence.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { inputOf } from '../../../../support/builders/mysql-stages.ts';
import { EngineHost } from '../../../../support/engine/host.ts';

const minute = 60_000;
const name = 'mysql/effects/page';
const failing = { code: 1, stderr: 'no route' };

let host: EngineHost;
let epoch: number;
beforeEach(() => {
  host = new EngineHost();
  host.processes.on('/bin/page', failing);
  epoch = 2;
});

/** One pass on i-2, which writes in `epoch`. */
const pass = (more: { readonly retry_seconds?: number } = {}): Promise<Outcome> => {
  const epochs = Array.from({ length: epoch }, (_, i) => i + 1);
  const roles = by.record({
    writers: epochs.map((e) => by.writerEntry(e, e === 1 ? 'i-1' : 'i-2')),
    opened: epochs.map((e) => by.openedEntry(e)),
  });
  const at = host.clock.now();
  const facts = by.facts('i-2', { at, state: host.state, roles: known(roles, at) });
  const open = by.observed('i-2', { server: by.server('i-2', { readOnly: false }) });
  const input = inputOf({ actions: [{ name: 'page', argv: ['/bin/page'], ...more }] });
  return host.pass(effectStages(input, facts, serverViewOf(open)));
};

/** A pass a minute, each by a new agent; the number of tries. */
const triesIn = async (minutes: number, more?: Parameters<typeof pass>[0]): Promise<number> => {
  const before = host.processes.calls.length;
  for (let i = 0; i < minutes; i += 1) {
    await pass(more);
    host.reborn();
    host.clock.advance(minute);
  }
  return host.processes.calls.length - before;
};

const result = ({ stages }: Outcome): StageResult | undefined => stages.find((s) => s.name === name);

describe('an action that fails', () => {
  it('is tried again for an hour, then no more, and the agent says so', async () => {
    expect(await triesIn(600)).toBe(61);
    const outcome = await pass();
    expect(result(outcome)).toMatchObject({
      result: 'failed',
      exit: 'failed',
      remedy: `do the action's work by hand, or fix it and retry: agent resume --retry ${name}`,
    });
    expect(cycleSentence(outcome)).toContain(
      `failed: ${name}: action page is not tried again in this epoch, after 1h of failures: /bin/page: exit code 1: no route`,
    );
  });

  it('is retried for retry_seconds', async () => {
    expect(await triesIn(10, { retry_seconds: 0 })).toBe(1);
    expect(await triesIn(200, { retry_seconds: 7200 })).toBe(111);
  });

  it('has its hour although this host was paused or off after the first failure', async () => {
    expect(await triesIn(1)).toBe(1);
    host.clock.advance(120 * minute);
    expect(await triesIn(10)).toBe(1);
  });

  it('gets a new retry period in the next epoch', async () => {
    await triesIn(100);
    epoch = 3;
    expect(await triesIn(100)).toBe(61);
  });

  it('is tried once more when a person asks for it', async () => {
    await triesIn(100);
    const retry = () => host.holder.update((state) => withoutBackoff(state, name));
    await retry();
    expect(await triesIn(10)).toBe(1);
    await retry();
    host.processes.on('/bin/page', { code: 0 });
    expect(result(await pass())).toMatchObject({ result: 'completed' });
  });
});
