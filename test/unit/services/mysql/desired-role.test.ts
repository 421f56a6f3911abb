/** What follows from a server's role, said by its stage over facts by hand. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../src/model/json.ts';
import { known } from '../../../../src/model/reading.ts';
import type { Observed } from '../../../../src/services/mysql/observed.ts';
import * as by from '../../../support/builders/mysql.ts';
import {
  besideSemiSync,
  living,
  replicating,
  stagesOf,
  stateWith,
  told,
  undecided,
} from '../../../support/builders/mysql-stages.ts';

const role = (facts: Facts, observed: Observed, options?: JsonObject) =>
  told(stagesOf(facts, observed, options)[1].wants);

const { serverId: _none, ...withoutId } = by.marker();

describe('the stage of a role', () => {
  it('says which keys the secret lacks', () => {
    const { orchestrator: _o, monitor: _m, ...credentials } = by.bundle().credentials;
    const [, stage] = stagesOf(
      by.facts('i-1', { secrets: known({ ...by.bundle(), credentials }, by.now) }),
      by.observed(),
    );
    expect(stage.prerequisites).toEqual([
      {
        missing: 'key "monitor" in secret orders',
        remedy: 'add it: the checks log in with this password',
        exit: 'config',
      },
    ]);
  });

  it('allocates a server_id that nobody had', () => {
    const observed = by.observed('i-1', {
      datadir: by.datadir({ marker: { kind: 'ok', value: { ...withoutId, decided: false } } }),
    });
    const taken = known(
      by.record({ serverIds: [{ serverId: 7, holder: { instance: 'i-9', server: 'x' } }] }),
      by.now,
    );
    const facts = by.facts('i-1', { roles: taken });
    expect(role(facts, observed)).toContain('mysql/role/store.create/server-id/8');
  });

  it('claims the first epoch, when its turn is first', () => {
    expect(role(by.facts(), undecided)).toEqual([
      'mysql/role/store.create/writer/1',
      'wait until writer/1 is read back',
    ]);
  });

  it('makes the server writable only after noting the activation', () => {
    expect(role(living('i-1'), by.observed())).toEqual([
      'mysql/role/state.note/opening-opening',
      'mysql/role/server.activate/open',
      'wait until the server is writable',
    ]);
  });

  it('waits for a replica from the first write on, where durability says so', () => {
    const [, stage] = stagesOf(besideSemiSync(), by.observed(), { durability: 'semi-sync' });
    const runs = stage.wants.flatMap((w) =>
      w.kind === 'do' && 'statements' in w.step ? w.step.statements : [],
    );
    expect(runs.slice(-2)).toEqual([
      ['SET GLOBAL rpl_semi_sync_master_enabled = 1'],
      ['SET GLOBAL read_only = 0'],
    ]);
  });

  it('becomes writable and serves without semi-sync until a restart has loaded its plugin', () => {
    const runsOf = (readOnly: boolean) => {
      const notes = { 'mysql.opening': { epoch: 1, start: 'start-1', phase: readOnly ? 'opening' : 'open' } };
      const observed = by.observed('i-1', { server: by.server('i-1', { readOnly, lacksSemiSync: true }) });
      const [, stage] = stagesOf(living('i-1', { state: stateWith({ notes }) }), observed, {
        durability: 'semi-sync',
      });
      return stage.wants.flatMap((w) => (w.kind === 'do' && 'statements' in w.step ? [w.step.id] : []));
    };
    expect(runsOf(true)).toEqual(['mysql/role/server.activate/open']);
    expect(runsOf(false)).toEqual(['mysql/role/sql.run/accounts']);
  });

  it('does not make a server writable while it replicates', () => {
    const replication = replicating({ host: '10.0.0.2' });
    const [want] = role(living('i-1'), by.observed('i-1', { server: by.server('i-1', { replication }) }));
    expect(want).toBe(
      'refuse: this server is the recorded primary of epoch 1, but it replicates from 10.0.0.2',
    );
  });

  it('writes identity and accounts on the writable primary', () => {
    const opening = { 'mysql.opening': { epoch: 1, start: 'start-1', phase: 'open' } };
    const open = by.observed('i-1', { server: by.server('i-1', { readOnly: false }) });
    expect(role(living('i-1', { state: stateWith({ notes: opening }) }), open)).toEqual([
      'mysql/role/sql.run/accounts',
    ]);
  });

  it('lets a blank server replicate without comparing GTIDs', () => {
    const quiet = living('i-2', { peers: [by.silent('i-1'), by.silent('i-3')] });
    expect(role(quiet, by.observed('i-2'))[0]).toBe('mysql/role/sql.run/follow');
  });

  it('does not let a server with transactions of its own replicate before they are compared', () => {
    const own = by.observed('i-2', { server: by.server('i-2', { blank: false, executed: '0-2-1' }) });
    const quiet = living('i-2', { peers: [by.silent('i-1'), by.silent('i-3')] });
    expect(role(quiet, own)).toEqual(['wait until the agent of i-1 reports its executed GTIDs']);
    expect(role(living('i-2'), own)[1]).toMatch(
      /^refuse: this server has transactions that the primary i-1 lacks: 0-2-1; /,
    );
  });

  it('forgets what SET PERSIST left of the agent’s settings', () => {
    const server = by.server('i-1', { persisted: ['read_only', 'max_connections'], superReadOnly: true });
    const observed = by.observed('i-1', {
      dialect: 'mysql',
      server,
      datadir: by.marked('i-1', { dialect: 'mysql' }),
    });
    const wants = stagesOf(living('i-1'), observed)[1].wants;
    expect(wants[0]).toMatchObject({ step: { statements: [['RESET PERSIST IF EXISTS `read_only`']] } });
  });

  it('refuses data whose table of identity names another cluster', () => {
    const server = by.server('i-1', { identity: { cluster: 'billing', incarnation: 'x' } });
    expect(role(living('i-1'), by.observed('i-1', { server }))).toEqual([
      'refuse: hostkeel.identity says that this data belongs to billing/x, this host to orders/inc-1',
    ]);
  });
});
