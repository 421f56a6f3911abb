/** The stages that change a role belong to the roles' loop, and the cycle's stages beside them change none. */
import { describe, expect, it } from 'vitest';
import { isRoleStage } from '../../../../src/engine/roles/stages.ts';
import type { CutoverOrder } from '../../../../src/model/cutover-order.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import { coordinatorStages } from '../../../../src/services/common/replication/coordinator.ts';
import { mysqlProfile } from '../../../../src/services/mysql/index.ts';
import type { ServerState } from '../../../../src/services/mysql/observed.ts';
import { leaderStage } from '../../../support/builders/leader.ts';
import * as by from '../../../support/builders/mysql.ts';
import { inputOf, living, replicating, stateWith, told } from '../../../support/builders/mysql-stages.ts';

describe('the primary of a standby', () => {
  const input = inputOf({ source: { hosts: ['source'] }, failover: 'agents' });
  const state = stateWith({ notes: { 'mysql.opening': { epoch: 1, start: 'start-1', phase: 'open' } } });
  const standby = { ownAccounts: false, takesWrites: false };
  const cutover = { v: 1, epoch: 1, until: 0, standby: false, executed: '0-1-9' } as const;

  const stagesOf = (more: Partial<ServerState>, order?: CutoverOrder, facts: Partial<Facts> = {}) => {
    const server = by.server('i-1', { readOnly: false, blank: false, executed: '0-1-9', ...more });
    const observed = { ...by.observed('i-1', { server }), ...(order && { outside: { order } }) };
    return mysqlProfile.desired(input, living('i-1', { state, ...facts }), observed);
  };

  const changes = [
    ['cutover', { leads: true, standby }, cutover],
    ['open', { leads: true }, undefined],
    ['demote', {}, { ...cutover, standby: true }],
    ['read-only', { standby: { ...standby, takesWrites: true } }, undefined],
  ] as const;

  it.each(changes)(
    "takes the step %s in the roles' loop, and only under a lease",
    (subject, server, order) => {
      const changing = (facts: Partial<Facts>) =>
        stagesOf(server, order, facts).flatMap((stage) =>
          stage.wants.flatMap((want) =>
            want.kind === 'do' && /SET GLOBAL (read_only|init_slave)/.test(JSON.stringify(want.step))
              ? [[want.step.id, isRoleStage(stage)]]
              : [],
          ),
        );
      expect(changing({})).toEqual([[`mysql/standby-role/server.activate/${subject}`, true]]);
      expect(changing({ lease: { kind: 'none', because: '' } })).toEqual([]);
    },
  );

  it('is left alone by the cycle while a cutover is ordered', () => {
    const server = { leads: true, standby: { ...standby, link: replicating({ io: 'stopped' }) } } as const;
    const names = (order?: CutoverOrder) => stagesOf(server, order).map(({ name }) => name);
    expect(names()).toContain('mysql/source');
    expect(names(cutover)).not.toContain('mysql/source');
  });

  it('does not cut over at another position than that of the order', () => {
    const stages = stagesOf({ leads: true, standby }, { ...cutover, executed: '0-1-8' });
    expect(told(stages.find(({ name }) => name === 'mysql/standby-role')?.wants ?? [])).toEqual([
      "wait until the order has this server's position",
    ]);
  });
});

it("the voters change in the roles' loop, with and without Orchestrator", () => {
  const stages = [leaderStage('voters'), ...coordinatorStages(inputOf(), living('i-1'))];
  expect(stages.filter(isRoleStage).map(({ name }) => name)).toEqual(['orchestrator/voters', 'mysql/voters']);
});
