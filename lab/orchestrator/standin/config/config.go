// Package config reads /etc/orchestrator.conf.json the way the real program does: known keys are typed, unknown keys are ignored.
package config

// Configuration holds the keys the stand-in acts on. Its name appears in the message about a wrong-typed value, so it is the real one's.
type Configuration struct {
	Debug                 bool
	ListenAddress         string
	HTTPAdvertise         string
	BackendDB             string
	SQLite3DataFile       string
	ReadOnly              bool
	URLPrefix             string
	StatusEndpoint        string
	AuditToBackendDB      bool
	ProcessesShellCommand string

	AuthenticationMethod string
	HTTPAuthUser         string
	HTTPAuthPassword     string
	AuthUserHeader       string
	PowerAuthUsers       []string

	UseSSL            bool
	SSLSkipVerify     bool
	SSLCAFile         string
	SSLCertFile       string
	SSLPrivateKeyFile string

	RaftEnabled     bool
	RaftBind        string
	RaftAdvertise   string
	RaftDataDir     string
	DefaultRaftPort int
	RaftNodes       []string

	MySQLTopologyUser                  string
	MySQLTopologyPassword              string
	MySQLTopologyCredentialsConfigFile string
	MySQLTopologySSLCAFile             string
	MySQLTopologySSLCertFile           string
	MySQLTopologySSLPrivateKeyFile     string
	MySQLTopologySSLSkipVerify         bool
	MySQLTopologyUseMutualTLS          bool
	MySQLTopologyUseMixedTLS           bool
	MySQLConnectTimeoutSeconds         int
	MySQLConnectionLifetimeSeconds     int
	MySQLDiscoveryReadTimeoutSeconds   int
	MySQLTopologyReadTimeoutSeconds    int
	DefaultInstancePort                int

	InstancePollSeconds             uint
	ReasonableInstanceCheckSeconds  uint
	DiscoverByShowSlaveHosts        bool
	DiscoverySeeds                  []string
	HostnameResolveMethod           string
	MySQLHostnameResolveMethod      string
	UnseenInstanceForgetHours       uint
	ReasonableReplicationLagSeconds int
	CandidateInstanceExpireMinutes  uint
	UseSuperReadOnly                bool
	DetectClusterAliasQuery         string
	DetectClusterDomainQuery        string
	DetectDataCenterQuery           string
	DetectPromotionRuleQuery        string
	ReplicationCredentialsQuery     string
	ClusterNameToAlias              map[string]string

	FailureDetectionPeriodBlockMinutes         int
	RecoveryPeriodBlockSeconds                 int
	DiscoveryIgnoreReplicaHostnameFilters      []string
	RecoveryIgnoreHostnameFilters              []string
	RecoverMasterClusterFilters                []string
	RecoverIntermediateMasterClusterFilters    []string
	RecoverNonWriteableMaster                  bool
	ApplyMySQLPromotionAfterMasterFailover     bool
	DetachLostReplicasAfterMasterFailover      bool
	MasterFailoverLostInstancesDowntimeMinutes uint
	FailMasterPromotionIfSQLThreadNotUpToDate  bool
	DelayMasterPromotionIfSQLThreadNotUpToDate bool
	PreventCrossDataCenterMasterFailover       bool
	KVClusterMasterPrefix                      string

	OnFailureDetectionProcesses             []string
	PreGracefulTakeoverProcesses            []string
	PreFailoverProcesses                    []string
	PostMasterFailoverProcesses             []string
	PostIntermediateMasterFailoverProcesses []string
	PostFailoverProcesses                   []string
	PostUnsuccessfulFailoverProcesses       []string
	PostGracefulTakeoverProcesses           []string
	PostTakeMasterProcesses                 []string
}

// defaults are the real program's, for the keys above that do not default to zero.
func defaults() *Configuration {
	return &Configuration{
		ListenAddress:                          ":3000",
		StatusEndpoint:                         "/api/status",
		ProcessesShellCommand:                  "bash",
		AuthUserHeader:                         "X-Forwarded-User",
		PowerAuthUsers:                         []string{"*"},
		RaftBind:                               "127.0.0.1:10008",
		DefaultRaftPort:                        10008,
		MySQLTopologyUseMixedTLS:               true,
		MySQLConnectTimeoutSeconds:             2,
		MySQLDiscoveryReadTimeoutSeconds:       10,
		MySQLTopologyReadTimeoutSeconds:        600,
		DefaultInstancePort:                    3306,
		InstancePollSeconds:                    5,
		ReasonableInstanceCheckSeconds:         1,
		HostnameResolveMethod:                  "default",
		MySQLHostnameResolveMethod:             "@@hostname",
		UnseenInstanceForgetHours:              240,
		ReasonableReplicationLagSeconds:        10,
		CandidateInstanceExpireMinutes:         60,
		FailureDetectionPeriodBlockMinutes:     60,
		RecoveryPeriodBlockSeconds:             3600,
		ApplyMySQLPromotionAfterMasterFailover: true,
		DetachLostReplicasAfterMasterFailover:  true,
		KVClusterMasterPrefix:                  "mysql/master",
	}
}
