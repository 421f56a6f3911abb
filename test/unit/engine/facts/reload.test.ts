/** A reload of the configuration while everything outside is silent: what was read goes on to count. */
import { describe, expect, it } from 'vitest';
import { Collector } from '../../../../src/engine/facts/collect.ts';
import type { AgentConfig } from '../../../../src/model/config.ts';
import { emptyState } from '../../../../src/model/state.ts';
import { encode } from '../../../../src/protocol/record/entries.ts';
import { serverReport } from '../../../../src/protocol/terms/server-report.ts';
import { agentConfig, boundService } from '../../../support/builders/daemon.ts';
import { votersEntry, writerEntry } from '../../../support/builders/mysql.ts';
import { type Collecting, collecting } from '../../../support/fakes/collector.ts';

const ctx = { signal: new AbortController().signal, deadlineMs: 50 };
const fresh = { membersMs: 60_000, secretsMs: 60_000, rolesMs: 60_000 };
const ours = { incarnation: 'first', epoch: 2, voters: 1 };

const base = (collector: Collector) => collector.base(emptyState, fresh, false, ctx);

/** Read once, and silent from then on. */
const silenced = async (): Promise<Collecting> => {
  const world = collecting();
  for (const { key, value } of [encode.voters(votersEntry(['i-a'])), encode.writer(writerEntry(2, 'i-a'))])
    world.roles.entries.set(key, value);
  world.collector.markPublished({ ...emptyState, acknowledged: ours });
  await base(world.collector);
  world.clock.advance(30_000);
  world.cloud.trouble = 'unavailable';
  world.secrets.trouble = 'unavailable';
  world.roles.reading = { list: 'unavailable' };
  return world;
};

const reloaded = ({ ports, collector }: Collecting, config: AgentConfig = agentConfig()) =>
  new Collector(ports, config, emptyState, collector);

describe('a reload', () => {
  it('keeps the last readings, and refreshes all of them', async () => {
    const world = await silenced();
    const seen = await base(reloaded(world));
    for (const reading of [seen.members, seen.secrets, seen.roles]) expect(reading.kind).toBe('unknown');
    expect(seen.members).toMatchObject({ lastGood: { value: { incarnation: 'first' } } });
    expect(seen.secrets).toMatchObject({ lastGood: { value: { version: 'v1' } } });
    expect(seen.roles).toMatchObject({ lastGood: { value: { writers: [{ epoch: 2 }] } } });
    // The peers are asked with the key that was read.
    expect(seen.peers[0]).toHaveProperty('status');
  });

  it('resets no timer: stability, t_claim, since when a server is writable', async () => {
    const world = await silenced();
    const service = boundService('mysql', { publish: () => serverReport.write({ readOnly: false }) });
    const before = await base(world.collector);
    await world.collector.observe(before, [service], ctx);
    world.clock.advance(5_000);
    const next = reloaded(world);
    const seen = await base(next);
    expect(seen.claimed).toEqual(before.claimed);
    expect(before.claimed).toMatchObject({ epoch: 2 });
    expect(seen.stability.digest).toBe(before.stability.digest);
    const { writability } = await next.observe(seen, [service], ctx);
    expect(writability?.['mysql']).toEqual({ open: true, since: before.at.mono });
  });

  it('drops the readings whose source has changed', async () => {
    const world = await silenced();
    const config = agentConfig();
    const elsewhere: AgentConfig = {
      ...config,
      secrets: { ...config.secrets, credentials: 'another' },
      roles: { ...config.roles, path: '/another' },
    };
    const seen = await base(reloaded(world, elsewhere));
    for (const reading of [seen.secrets, seen.roles]) expect(reading).not.toHaveProperty('lastGood');
    expect(seen.members).toHaveProperty('lastGood');
    for (const other of [{ incarnation: 'second' }, { groupTags: { component: 'zookeeper' } }]) {
      const moved = { ...config, cluster: { ...config.cluster, ...other } };
      expect((await base(reloaded(world, moved))).members).not.toHaveProperty('lastGood');
    }
  });
});
