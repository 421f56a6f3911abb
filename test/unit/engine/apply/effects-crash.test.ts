/**
 * The agent is killed at each boundary of what follows from an epoch: tags, DNS, an action, Orchestrator's acknowledgement and the
 * end of a downtime. The next one does the rest, and an action at most once more.
 */

import { describe, expect, it } from 'vitest';
import { isEmpty } from '../../../../src/model/plan.ts';
import { known } from '../../../../src/model/reading.ts';
import type { DesiredStage } from '../../../../src/model/want.ts';
import { effectStages } from '../../../../src/services/common/replication/effects.ts';
import { serverViewOf } from '../../../../src/services/mysql/replication/desired/role-input.ts';
import { leaderStage } from '../../../support/builders/leader.ts';
import * as by from '../../../support/builders/mysql.ts';
import { inputOf } from '../../../support/builders/mysql-stages.ts';
import { lost, recovery, topologyServer } from '../../../support/builders/topology.ts';
import { EngineHost } from '../../../support/engine/host.ts';
import { passOrDie } from '../../../support/engine/kill.ts';

const options = {
  tags: true,
  route53: { zone_id: 'Z1', name: 'db.orders.internal' },
  actions: [{ name: 'dns', argv: ['/bin/move-dns'] }],
};
const api = 'GET http://127.0.0.1:3000/api';

/** i-2 writes in epoch 2 and has raft's leader beside it; i-1 is back below it. */
class World {
  readonly host = new EngineHost();
  #acknowledged = false;
  #downtimed = true;

  constructor() {
    const { cloud, http } = this.host;
    cloud.list = by.members();
    http.on(`${api}/ack-recovery/uid/u-1`, () => {
      this.#acknowledged = true;
      return {};
    });
    http.on(`${api}/end-downtime/10.0.0.1/3306`, () => {
      this.#downtimed = false;
      return {};
    });
  }

  /** From what is seen now, as a new pass does. */
  desired(): readonly DesiredStage[] {
    const { cloud, clock, state } = this.host;
    const writers = [by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-2')];
    const facts = by.facts('i-2', {
      state,
      members: known(cloud.list, clock.now()),
      roles: known(by.record({ writers, opened: [by.openedEntry(1), by.openedEntry(2)] }), by.now),
    });
    const open = by.observed('i-2', { server: by.server('i-2', { readOnly: false }) });
    const input = { ...inputOf(options), config: by.config(options, { provider: 'aws-asg' }) };
    const old = topologyServer(1, 2, this.#downtimed ? lost : {});
    const leader = leaderStage('recoveries', {
      recoveries: [recovery({ acknowledged: this.#acknowledged })],
      servers: [topologyServer(2, 0, { ReadOnly: false }), old],
    });
    return [...effectStages(input, facts, serverViewOf(open)), { ...leader, dependsOn: [] }];
  }

  get tags(): readonly string[] {
    return this.host.cloud.list.members.map(({ id, tags }) => `${id} ${tags['hostkeel:role']}`).toSorted();
  }
}

/** Where it was killed; undefined when there was no such boundary. */
const liveThrough = async (at: number): Promise<string | undefined> => {
  const world = new World();
  const { host } = world;
  const first = await passOrDie(host, world.desired(), { at });
  await host.pass(world.desired());
  expect(world.tags).toEqual(['i-1 replica', 'i-2 writer', 'i-3 replica']);
  expect(host.state.effects?.epochs['2']?.['action dns']?.result).toBe('done');
  expect(host.zone.names.get('db.orders.internal')?.[0]?.values).toEqual(['10.0.0.2']);
  const runs = host.processes.calls.filter((line) => line === '/bin/move-dns').length;
  expect([1, 2]).toContain(runs);
  // Tags, acknowledgement and downtime are seen as they should be, whatever was noted of them.
  expect(isEmpty(await host.plan(world.desired()))).toBe(true);
  return 'killed' in first ? first.killed : undefined;
};

const steps = [
  ...['i-1', 'i-2', 'i-3'].map((id) => `mysql/effects/cloud.tag/${id}`),
  'mysql/route53/dns.point/db.orders.internal',
  'mysql/route53/state.note/written',
  'mysql/effects/dns/command.run/dns',
  'orchestrator/recoveries/api.call/acknowledge/u-1',
  'orchestrator/recoveries/api.call/end-downtime/10.0.0.1',
];

describe('the follow-up of an epoch', () => {
  it('completes after a crash at any step boundary', async () => {
    const killed: string[] = [];
    for (let point = await liveThrough(0); point !== undefined; point = await liveThrough(killed.length))
      killed.push(point);
    const all = steps.flatMap((step) => ['before', 'between', 'after'].map((at) => `${at} ${step}`));
    expect(killed.toSorted()).toEqual(all.toSorted());
  });
});
