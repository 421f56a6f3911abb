/** A doubt about a bookie's copies is raised, kept on record, and ended only by the verification of a later process. */
import { describe, expect, it } from 'vitest';
import { mayWait } from '../../../../../src/engine/plan/pause.ts';
import type { ServicePorts } from '../../../../../src/engine/profile/profile.ts';
import type { LogSearch, Units } from '../../../../../src/host/units/port.ts';
import { withNotes } from '../../../../../src/model/note.ts';
import { known } from '../../../../../src/model/reading.ts';
import { emptyState } from '../../../../../src/model/state.ts';
import {
  doubtStages,
  unmendableLedgers,
} from '../../../../../src/services/pulsar/bookkeeper/doubt/desired.ts';
import {
  doubtPath,
  searchedNote,
  type Verification,
  verificationPath,
} from '../../../../../src/services/pulsar/bookkeeper/doubt/doubt.ts';
import { LogWatch } from '../../../../../src/services/pulsar/bookkeeper/doubt/log-watch.ts';
import { observeDamage } from '../../../../../src/services/pulsar/bookkeeper/doubt/observe.ts';
import { fullJournalOf } from '../../../../../src/services/pulsar/bookkeeper/exit-cause.ts';
import { bookkeeperProfile } from '../../../../../src/services/pulsar/bookkeeper/index.ts';
import { evaluateDisk } from '../../../../../src/services/pulsar/bookkeeper/verdicts.ts';
import * as by from '../../../../support/builders/bookkeeper.ts';
import { facts } from '../../../../support/builders/zookeeper.ts';
import { within } from '../../../../support/contract/limits.ts';
import { instant } from '../../../../support/membership/build.ts';

/** A host whose ledger disk had no byte left in its first pass. */
const damaged = async (isPaused = false) => {
  const files = new Map<string, string>();
  const ports = { files: { read: async (path: string) => files.get(path) }, units: {} } as ServicePorts;
  const now = { ms: 0, startedAt: 1, freeBytes: 0, state: emptyState, run: '', isOtherAway: false };
  const pass = async () => {
    now.ms += 1_000;
    const at = instant(now.ms);
    const base = facts(1, { at, state: now.state });
    const tree = by
      .register(by.initialised(), 1, 2, ...(now.isOtherAway ? [] : [3]))
      .put(`/ledgers/cookies/${by.idOf(3)}`);
    const seen = by.observed({
      unit: known(by.unit({ startedAt: now.startedAt, invocation: String(now.startedAt) }), at),
      volumes: known([by.volume(by.ledgers, 1, { freeBytes: now.freeBytes }), by.volume(by.journal, 1)], at),
      zookeeper: by.reached(tree),
    });
    const damage = await observeDamage('bookkeeper', base, seen, ports, within(1_000), async () => undefined);
    const given = [by.input(), base, { ...seen, ...(damage && { damage }) }] as const;
    const wants = doubtStages(...given).flatMap((stage) => stage.wants);
    for (const want of wants) {
      const step = want.kind === 'do' ? want.step : undefined;
      if (isPaused && (step === undefined || mayWait(step))) continue;
      if (step?.kind === 'state.note') now.state = withNotes(now.state, step.notes);
      if (step?.kind === 'file.write') files.set(step.path, step.content.join(''));
      if (want.kind === 'absent') files.delete(want.path);
      if (want.kind === 'file')
        now.run = /verification.json (\S+)/.exec(want.content.join(''))?.[1] ?? now.run;
    }
    return {
      isInDoubt: damage?.doubt !== undefined,
      restart: bookkeeperProfile.desired(...given)[0]?.wants.find((want) => want.kind === 'unit')?.again
        ?.restart,
      verifies: wants.some((want) => want.kind === 'unit' && want.running),
      unmendable: unmendableLedgers(...given),
    };
  };
  const settle = () => pass().then(pass);
  await settle();
  const restart = () => {
    Object.assign(now, { freeBytes: 50, startedAt: instant(now.ms + 1).wall });
    return settle();
  };
  const report = (more: Partial<Verification> = {}) => {
    const whole = {
      run: now.run,
      done: true,
      ledgers: 1,
      verified: 1,
      rewritten: 0,
      corrupt: false,
      unreadable: [],
    };
    files.set(verificationPath(by.ledgers), JSON.stringify({ ...whole, ...more }));
    return settle();
  };
  return { now, files, settle, restart, report };
};

describe('a doubt', () => {
  it('that arises while the agent is paused outlasts the full disk', async () => {
    const { now, settle } = await damaged(true);
    now.freeBytes = 50;
    expect(await settle()).toMatchObject({ isInDoubt: true });
  });

  it('waits for room and for the other bookies, then for a restart, then for the verifier', async () => {
    const { now, files, settle, restart, report } = await damaged();
    expect(await settle()).toMatchObject({ isInDoubt: true, restart: undefined, verifies: false });
    Object.assign(now, { freeBytes: 50, isOtherAway: true });
    expect(await settle()).toMatchObject({ isInDoubt: true, restart: 'held', verifies: false });
    now.isOtherAway = false;
    expect(await settle()).toMatchObject({ restart: 'governed', verifies: false });
    expect(await restart()).toMatchObject({ isInDoubt: true, restart: undefined, verifies: true });
    expect(await report({ run: 'earlier' })).toMatchObject({ isInDoubt: true });
    expect(await report({ done: false })).toMatchObject({ isInDoubt: true });
    expect(await report()).toMatchObject({ isInDoubt: false, restart: undefined, verifies: false });
    expect(files.has(doubtPath(by.journal))).toBe(false);
  });

  it('moves with the volumes to a host that has no note of it', async () => {
    const { now, restart } = await damaged();
    now.state = emptyState;
    expect(await restart()).toMatchObject({ isInDoubt: true, verifies: true });
  });

  it('begins again if the disk fills during the verification', async () => {
    const { now, settle, restart, report } = await damaged();
    await restart();
    now.freeBytes = 0;
    await settle();
    now.freeBytes = 50;
    expect(await report()).toMatchObject({ isInDoubt: true, restart: 'governed', verifies: false });
  });

  it("needs another restart if the bookie's cache may have a corrupt entry", async () => {
    const { restart, report } = await damaged();
    await restart();
    expect(await report({ corrupt: true })).toMatchObject({ isInDoubt: true, restart: 'governed' });
  });

  it('calls no ledger unmendable while a bookie may come back', async () => {
    const { now, settle, restart, report } = await damaged();
    await restart();
    expect(await report({ done: false, unreadable: ['7'] })).toMatchObject({ unmendable: ['7'] });
    now.isOtherAway = true;
    expect(await settle()).toMatchObject({ unmendable: [] });
  });
});

it.each([
  ['doubts a bookie', 7, true],
  ['does not doubt blank disks', 8, false],
])('%s for a failed write of an earlier process', async (_, number, isInDoubt) => {
  const at = instant(600_000);
  const failedAt = instant(60_000).wall;
  const searched = searchedNote('bookkeeper').write({ bookie: by.idOf(7), until: instant(0).wall });
  const lastLogged = async (_unit: string, { since }: LogSearch) =>
    since <= failedAt ? failedAt : undefined;
  const damage = await observeDamage(
    'bookkeeper',
    facts(1, { at, state: withNotes(emptyState, searched) }),
    {
      unit: known(by.unit({ startedAt: instant(300_000).wall }), at),
      volumes: known([by.volume(by.ledgers, number), by.volume(by.journal, number)], at),
    },
    { files: { read: async () => undefined }, units: { lastLogged } } as unknown as ServicePorts,
    within(1_000),
    async () => undefined,
  );
  expect(damage?.doubt !== undefined).toBe(isInDoubt);
});

it('searches a log that is too long for one search in parts, and skips none', async () => {
  const hour = 3_600_000;
  const at = 40_000_000;
  const lastLogged = async (_unit: string, { since, until }: LogSearch) => {
    if (until - since > 2 * hour) throw new Error('timed out');
    return since <= at && at <= until ? at : undefined;
  };
  const watch = new LogWatch(0);
  for (let pass = 0; pass < 50; pass += 1)
    await watch.advance({ lastLogged } as unknown as Units, 24 * hour, within(1_000));
  expect(watch).toMatchObject({ searched: 24 * hour, sign: { at } });
});

it('gives a full journal its own cause and advice', () => {
  const volumes = [by.volume(by.ledgers, 1), by.volume(by.journal, 1, { freeBytes: 0, device: 2 })];
  const { outcome, because } = evaluateDisk(known(volumes, instant(0)), 0.95);
  expect(outcome).toBe('fail');
  expect(because).toMatch(/exits.*journalMaxBackups/);
  expect(because).not.toMatch(/read-only|compaction/);
  expect(fullJournalOf(volumes)).toContain(by.journal);
  expect(fullJournalOf(volumes.toReversed())).toBeUndefined();
});
