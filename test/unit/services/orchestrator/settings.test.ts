/** orchestrator.conf.json: what is rendered, what may be passed through, what is refused and why. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { phases } from '../../../../src/operations/hooks/events/phases.ts';
import { hookSettings, renderSettings } from '../../../../src/services/orchestrator/desired-settings.ts';
import { fitsType, settingsTable } from '../../../../src/services/orchestrator/settings-table.ts';
import { voters } from '../../../support/membership/build.ts';
import { options } from '../../../support/membership/orchestrator.ts';

const render = (given: object = {}, extra: Partial<Parameters<typeof renderSettings>[0]> = {}) =>
  renderSettings({
    options: options(given),
    cluster: 'orders',
    address: '10.0.0.1',
    voters: voters([1, 2, 3]).members,
    raft: true,
    ...extra,
  });

describe('the rendered file', () => {
  it('joins the raft of the voters at the private address', () => {
    expect(render()).toMatchObject({
      RaftEnabled: true,
      RaftBind: '10.0.0.1:10008',
      RaftAdvertise: '10.0.0.1:10008',
      RaftDataDir: '/var/lib/orchestrator/raft',
      DefaultRaftPort: 10008,
      RaftNodes: ['10.0.0.1:10008', '10.0.0.2:10008', '10.0.0.3:10008'],
      ListenAddress: ':3000',
      HTTPAdvertise: 'http://10.0.0.1:3000',
    });
  });

  it('follows the ports of the options', () => {
    expect(render({ http_port: 3100, raft_port: 10108, mysql_port: 3307 })).toMatchObject({
      RaftBind: '10.0.0.1:10108',
      RaftNodes: ['10.0.0.1:10108', '10.0.0.2:10108', '10.0.0.3:10108'],
      HTTPAdvertise: 'http://10.0.0.1:3100',
      DefaultInstancePort: 3307,
    });
  });

  it('lets the agents make the successor writable', () => {
    expect(render()).toMatchObject({
      ApplyMySQLPromotionAfterMasterFailover: false,
      RecoverNonWriteableMaster: false,
      MasterFailoverDetachReplicaMasterHost: false,
    });
  });

  it('knows servers by their private addresses and the cluster by its name', () => {
    expect(render({}, { cluster: "o'brien" })).toMatchObject({
      HostnameResolveMethod: 'none',
      MySQLHostnameResolveMethod: '@@report_host',
      DetectClusterAliasQuery: "SELECT 'o''brien'",
    });
  });

  it('asks for a password and holds none', () => {
    const rendered = render();
    expect(rendered['AuthenticationMethod']).toBe('basic');
    expect(rendered['MySQLTopologyCredentialsConfigFile']).toBe('/etc/orchestrator-topology.cnf');
    const secret = [
      'HTTPAuthUser',
      'HTTPAuthPassword',
      'MySQLTopologyPassword',
      'ReplicationCredentialsQuery',
    ];
    expect(secret.filter((key) => key in rendered)).toEqual([]);
  });

  it('takes the options for polling, blocking and recovery', () => {
    const given = {
      poll_seconds: 1,
      block_seconds: 30,
      recover: { masters: ['orders'], intermediate_masters: [] },
    };
    expect(render(given)).toMatchObject({
      InstancePollSeconds: 1,
      RecoveryPeriodBlockSeconds: 30,
      RecoverMasterClusterFilters: ['orders'],
      RecoverIntermediateMasterClusterFilters: [],
    });
  });

  it('has no raft for a single server', () => {
    const alone = render({}, { raft: false, voters: voters([1]).members });
    expect(alone['RaftEnabled']).toBe(false);
    expect(Object.keys(alone).filter((k) => /^Raft(?!Enabled)/.test(k))).toEqual([]);
  });

  it('takes further settings, over the defaults and under what the agent manages', () => {
    expect(render({ settings: { UnseenInstanceForgetHours: 6, AuditToSyslog: true } })).toMatchObject({
      UnseenInstanceForgetHours: 6,
      AuditToSyslog: true,
    });
    expect(render({ settings: { ListenAddress: ':1' } })['ListenAddress']).toBe(':3000');
  });

  it('always has every hot key, because one that vanishes keeps its old value at SIGHUP', () => {
    const rendered = new Set(Object.keys(render()));
    const hot = [...settingsTable].filter(([, s]) => s.taken === 'hot').map(([key]) => key);
    const elsewhere = ['ReplicationCredentialsQuery'];
    expect(hot.filter((key) => !rendered.has(key))).toEqual(elsewhere);
  });

  it('is of the right type in every key, whatever the options: a wrong one ends Orchestrator', async () => {
    const anyOptions = fc.record({
      poll_seconds: fc.integer({ min: 1, max: 60 }),
      block_seconds: fc.integer({ min: 0, max: 86_400 }),
      http_port: fc.integer({ min: 1, max: 65_535 }),
      hooks: fc.record({ veto: fc.record({ graceful: fc.boolean(), failover: fc.boolean() }) }),
    });
    await fc.assert(
      fc.property(anyOptions, (given) => {
        const wrong = Object.entries(render(given)).filter(([key, value]) => {
          const setting = settingsTable.get(key);
          return setting === undefined || !fitsType(setting.type, value);
        });
        expect(wrong).toEqual([]);
      }),
    );
  });

  it('is the same text whenever it is rendered: keys are sorted', () => {
    const keys = Object.keys(render({ settings: { Debug: true, AuditPurgeDays: 3 } }));
    expect(keys).toEqual([...keys].toSorted());
  });
});

describe('hooks', () => {
  it('call the agent for every list that Orchestrator has, with the phase as argument', () => {
    const lists = hookSettings({ failover: true });
    expect(Object.keys(lists).toSorted()).toEqual(phases.map((p) => p.list).toSorted());
    for (const phase of phases) {
      expect(lists[phase.list]).toEqual([
        expect.stringContaining(`/usr/bin/agent failover-hook --phase ${phase.name}`),
      ]);
    }
  });

  it('are bare commands: no placeholder reaches a shell', () => {
    const all = Object.values(hookSettings({ failover: true })).flat();
    expect(all.filter((command) => String(command).includes('{'))).toEqual([]);
  });
});
