// Keys of the real program that the stand-in only checks for their type: a wrong one is fatal there too.
package config

import (
	"encoding/json"
	"fmt"
	"strings"
)

var passiveKeys = map[string]string{
	"bool": `EnableSyslog SkipOrchestratorDatabaseUpdate PanicIfDifferentDatabaseDeploy ExpectFailureAnalysisConcensus
		MySQLOrchestratorSSLSkipVerify MySQLOrchestratorUseMutualTLS MySQLOrchestratorRejectReadOnly BufferInstanceWrites SkipMaxScaleCheck
		SkipBinlogServerUnresolveCheck VerifyReplicationFilters AuditToSyslog SupportFuzzyPoolHostnames ServeAgentsHttp AgentsUseSSL
		AgentsUseMutualTLS AgentSSLSkipVerify UseMutualTLS StatusOUVerify AutoPseudoGTID PseudoGTIDPatternIsFixedSubstring
		ReduceReplicationAnalysisCount CoMasterRecoveryMustPromoteOtherCoMaster DetachLostSlavesAfterMasterFailover
		PreventCrossRegionMasterFailover MasterFailoverDetachSlaveMasterHost MasterFailoverDetachReplicaMasterHost
		GraphiteConvertHostnameDotsToUnderscores ConsulCrossDataCenterDistribution EnforceExactSemiSyncReplicas RecoverLockedSemiSyncMaster`,
	"string": `ListenSocket AgentsServerPort MySQLOrchestratorHost MySQLOrchestratorDatabase MySQLOrchestratorUser MySQLOrchestratorPassword
		MySQLOrchestratorCredentialsConfigFile MySQLOrchestratorSSLPrivateKeyFile MySQLOrchestratorSSLCertFile MySQLOrchestratorSSLCAFile
		SlaveLagQuery ReplicationLagQuery RejectHostnameResolvePattern AuditLogFile RemoveTextFromHostnameDisplay OAuthClientId
		OAuthClientSecret DetectInstanceAliasQuery DataCenterPattern RegionPattern PhysicalEnvironmentPattern DetectRegionQuery
		DetectPhysicalEnvironmentQuery DetectSemiSyncEnforcedQuery AgentSSLPrivateKeyFile AgentSSLCertFile AgentSSLCAFile
		PseudoGTIDPattern PseudoGTIDMonotonicHint DetectPseudoGTIDQuery GraphiteAddr GraphitePath ConsulAddress
		ConsulScheme ConsulAclToken ConsulKVStoreProvider ZkAddress WebMessage`,
	"int": `MySQLOrchestratorMaxPoolConnections MySQLOrchestratorReadTimeoutSeconds MySQLConnectionLifetimeSeconds InstanceWriteBufferSize
		InstanceFlushIntervalMilliseconds DiscoveryQueueMaxStatisticsSize ExpiryHostnameResolvesMinutes ReasonableMaintenanceReplicationLagSeconds
		BinlogEventsChunkSize RecoveryPeriodBlockMinutes GraphitePollSeconds ConsulMaxKVsPerTransaction MaxConcurrentReplicaOperations`,
	"uint": `TLSCacheTTLFactor MySQLOrchestratorPort SnapshotTopologiesIntervalHours DiscoveryMaxConcurrency
		DiscoveryQueueCapacity DiscoveryCollectionRetentionSeconds InstanceBulkOperationsWaitTimeoutSeconds AuditPurgeDays
		AccessTokenUseExpirySeconds AccessTokenExpiryMinutes InstancePoolExpiryMinutes AgentPollMinutes UnseenAgentForgetHours
		StaleSeedFailMinutes FailMasterPromotionOnLagMinutes PostponeSlaveRecoveryOnLagMinutes PostponeReplicaRecoveryOnLagMinutes
		ReasonableLockedSemiSyncMasterSeconds`,
	"int64": `SeedAcceptableBytesDiff SeedWaitSecondsBeforeSend`,
	"[]string": `ProblemIgnoreHostnameFilters OAuthScopes PowerAuthGroups PromotionIgnoreHostnameFilters AgentSSLValidOUs SSLValidOUs
		SkipBinlogEventsContaining OSCIgnoreHostnameFilters DiscoveryIgnoreMasterHostnameFilters
		DiscoveryIgnoreHostnameFilters`,
}

// kindOf maps a lower-cased key to the type it must have (encoding/json matches keys without regard to case).
var kindOf = func() map[string][2]string {
	kinds := map[string][2]string{}
	for kind, names := range passiveKeys {
		for _, name := range strings.Fields(names) {
			kinds[strings.ToLower(name)] = [2]string{name, kind}
		}
	}
	return kinds
}()

// checkPassive reports the first passive key whose value has another type.
func checkPassive(raw map[string]json.RawMessage) error {
	for key, value := range raw {
		known, ok := kindOf[strings.ToLower(key)]
		if !ok {
			continue
		}
		if err := json.Unmarshal(value, targetOf(known[1])); err != nil {
			return fmt.Errorf("json: cannot unmarshal %s into Go struct field Configuration.%s of type %s", jsonKind(value), known[0], known[1])
		}
	}
	return nil
}

func targetOf(kind string) any {
	switch kind {
	case "bool":
		return new(bool)
	case "string":
		return new(string)
	case "int", "int64":
		return new(int64)
	case "uint":
		return new(uint64)
	default:
		return new([]string)
	}
}

func jsonKind(value json.RawMessage) string {
	switch value[0] {
	case '"':
		return "string"
	case '{':
		return "object"
	case '[':
		return "array"
	case 't', 'f':
		return "bool"
	default:
		return "number"
	}
}
