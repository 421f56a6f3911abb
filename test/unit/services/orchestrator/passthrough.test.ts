import { describe, expect, it } from 'vitest';
import { settingsProblems } from '../../../../src/services/orchestrator/desired-settings.ts';
import { orchestratorProfile } from '../../../../src/services/orchestrator/index.ts';
import { fitsType, settingsTable } from '../../../../src/services/orchestrator/settings-table.ts';
import { input, options } from '../../../support/membership/orchestrator.ts';
import { configOf } from '../../../support/recordings/read.ts';

const problems = (settings: object): readonly string[] => settingsProblems(options({ settings }));

describe('settings that are passed through', () => {
  it('are refused when Orchestrator has no such key, with the nearest', () => {
    expect(problems({ ReasonableReplicationLagSecond: 5 })).toEqual([
      'settings.ReasonableReplicationLagSecond: Orchestrator has no such key that may be set here, did you mean "ReasonableReplicationLagSeconds"?',
    ]);
    expect(problems({ Frobnicate: 5 })).toEqual([
      'settings.Frobnicate: Orchestrator has no such key that may be set here',
    ]);
  });

  it("may be those of Percona's build", () => {
    const percona = {
      LowerReplicaVersionAllowed: true,
      MySQLTopologyMaxAllowedPacket: -1,
      MySQLOrchestratorMaxAllowedPacket: 1024,
      DeadInstancePollSecondsMultiplyFactor: 1.5,
      DeadInstancePollSecondsMax: 5,
      DeadInstanceDiscoveryMaxConcurrency: 2,
      DeadInstanceDiscoveryLogsEnabled: true,
      DiscoveryIgnoreReplicationUsernameFilters: ['^debezium$'],
      EnableDiscoveryFiltersLogs: false,
      PrependMessagesWithOrcIdentity: 'custom',
      CustomOrcIdentity: 'orders',
    };
    expect(problems(percona)).toEqual([]);
    const fatal = {
      MySQLTopologyMaxAllowedPacket: 2 ** 31,
      DeadInstancePollSecondsMultiplyFactor: 0.5,
      DeadInstancePollSecondsMax: 4,
    };
    expect(problems(fatal)).toEqual([
      'settings.MySQLTopologyMaxAllowedPacket: expected a whole number below 2147483648, found number 2147483648',
      'settings.DeadInstancePollSecondsMultiplyFactor: Orchestrator does not start with 0.5: at least 1',
      'settings.DeadInstancePollSecondsMax: Orchestrator does not start with 4: at least 5',
    ]);
  });

  it('are refused with a wrong type, which would end Orchestrator at SIGHUP', () => {
    expect(
      problems({
        Debug: 'yes',
        UnseenInstanceForgetHours: -1,
        MySQLConnectTimeoutSeconds: 1.5,
        WebMessage: null,
        PowerAuthUsers: 'root',
        ClusterNameToAlias: { a: 1 },
      }),
    ).toEqual([
      'settings.Debug: expected true or false, found string "yes"',
      'settings.UnseenInstanceForgetHours: expected a whole number that is not negative, found number -1',
      'settings.MySQLConnectTimeoutSeconds: expected a whole number, found number 1.5',
      'settings.WebMessage: expected a text, found null',
      'settings.PowerAuthUsers: expected a list of texts, found string "root"',
      'settings.ClusterNameToAlias: expected an object with texts as values, found an object',
    ]);
  });

  it.each([
    ['RaftNodes', ['10.0.0.9'], 'they are the voters that the role store records'],
    ['MySQLTopologyPassword', 'x', 'it comes from the secret'],
    ['HTTPAuthPassword', 'x', 'it comes from the secret'],
    ['ListenAddress', ':1', 'use http_port'],
    [
      'DelayMasterPromotionIfSQLThreadNotUpToDate',
      true,
      'with it no replica is promoted after a master died',
    ],
  ])('are refused where the agent manages them: %s', (key, value, why) => {
    expect(problems({ [key]: value })).toEqual([`settings.${key}: managed by the agent: ${why}`]);
  });

  it('are refused if they would make a server writable without the agents', () => {
    const settings = { ApplyMySQLPromotionAfterMasterFailover: true, RecoverNonWriteableMaster: true };
    expect(problems(settings)).toEqual([
      'settings.ApplyMySQLPromotionAfterMasterFailover: managed by the agent: the agents make the successor writable',
      'settings.RecoverNonWriteableMaster: managed by the agent: a read-only master was fenced on purpose',
    ]);
  });

  it('are refused in combinations with which Orchestrator does not start', () => {
    expect(problems({ FailMasterPromotionOnLagMinutes: 5 })).toEqual([
      'settings.FailMasterPromotionOnLagMinutes: Orchestrator does not start with it unless ReplicationLagQuery is set',
    ]);
    expect(problems({ FailMasterPromotionOnLagMinutes: 5, ReplicationLagQuery: 'SELECT 1' })).toEqual([]);
  });

  it('are found by validate, all in one run', () => {
    const given = input({ settings: { Debug: 1, RaftNodes: [] } });
    expect(orchestratorProfile.validate(given)).toHaveLength(2);
    expect(orchestratorProfile.validate(input())).toEqual([]);
  });

  it('know every key that the recorded Orchestrator was configured with, and its type', () => {
    const recorded = Object.entries(configOf('raft-auth'));
    expect(recorded.length).toBeGreaterThan(20);
    const unfit = recorded.filter(([key, value]) => {
      const setting = settingsTable.get(key);
      return setting === undefined || !fitsType(setting.type, value as never);
    });
    expect(unfit).toEqual([]);
  });
});

describe('the options', () => {
  it('refuse an unknown key', () => {
    expect(() => options({ http_prot: 3000 })).toThrow(/http_prot/);
  });

  it('prefer the maintained package', () => {
    expect(options().packages).toEqual(['percona-orchestrator', 'orchestrator']);
  });
});
