// Reading a server's replication: its own as a replica, and who replicates from it.
package topology

import (
	"database/sql"
	"errors"
	"fmt"
	"net"
	"regexp"
	"strings"

	"github.com/go-sql-driver/mysql"

	"standin/config"
	"standin/model"
)

func readReplication(db *sql.DB, i *model.Instance) error {
	r, err := one(db, inWordsOf(i.Version, "show slave status"))
	if err != nil || len(r) == 0 {
		return err
	}
	i.MasterKey = model.Key{Hostname: r["master_host"], Port: int(r.number("master_port"))}
	i.MasterUUID = "No" // what the recordings show for a server that has no such column
	if uuid := r["master_uuid"]; uuid != "" {
		i.MasterUUID = uuid
	}
	i.HasReplicationCredentials = r["master_user"] != ""
	i.Slave_IO_Running, i.Slave_SQL_Running = r["slave_io_running"] == "Yes", r["slave_sql_running"] == "Yes"
	i.ReplicationIOThreadRuning, i.ReplicationSQLThreadRuning = i.Slave_IO_Running, i.Slave_SQL_Running
	i.ReplicationIOThreadState, i.ReplicationSQLThreadState = threadState(r["slave_io_running"]), threadState(r["slave_sql_running"])
	i.ReadBinlogCoordinates = model.Coordinates{LogFile: r["master_log_file"], LogPos: r.number("read_master_log_pos")}
	i.ExecBinlogCoordinates = model.Coordinates{LogFile: r["relay_master_log_file"], LogPos: r.number("exec_master_log_pos")}
	i.RelaylogCoordinates = model.Coordinates{LogFile: r["relay_log_file"], LogPos: r.number("relay_log_pos"), Type: model.RelayLog}
	i.LastIOError, i.LastSQLError = r["last_io_error"], r["last_sql_error"]
	i.SecondsBehindMaster = r.nullable("seconds_behind_master")
	i.SlaveLagSeconds, i.ReplicationLagSeconds = i.SecondsBehindMaster, i.SecondsBehindMaster
	i.SQLDelay = uint(r.number("sql_delay"))
	i.UsingMariaDBGTID = r["using_gtid"] != "" && r["using_gtid"] != "No"
	i.UsingOracleGTID = r["auto_position"] == "1"
	i.AllowTLS = r.on("master_ssl_allowed")
	i.HasReplicationFilters = r.first("replicate_do_db", "replicate_ignore_db", "replicate_do_table", "replicate_ignore_table") != ""
	return nil
}

// threadState is 1 running, 0 stopped, 2 for anything between, such as Connecting.
func threadState(text string) int {
	switch text {
	case "Yes":
		return 1
	case "No":
		return 0
	}
	return 2
}

// readReplicas asks SHOW SLAVE HOSTS first and falls back to the process list, which knows no ports.
func (t *Topology) readReplicas(db *sql.DB, c *config.Configuration, i *model.Instance) error {
	if c.DiscoverByShowSlaveHosts {
		rows, err := query(db, inWordsOf(i.Version, "show slave hosts"))
		var refused *mysql.MySQLError
		if err != nil && !errors.As(err, &refused) {
			return err
		}
		for _, r := range rows {
			if r["host"] != "" {
				i.Replicas = append(i.Replicas, model.Key{Hostname: r["host"], Port: int(r.number("port"))})
			}
		}
	}
	if len(i.Replicas) == 0 {
		if err := fromProcessList(db, c, i); err != nil {
			return err
		}
	}
	i.Replicas = unfiltered(i.Replicas, c.DiscoveryIgnoreReplicaHostnameFilters)
	i.SlaveHosts = i.Replicas
	return nil
}

// unfiltered keeps the servers whose host:port no pattern matches.
func unfiltered(keys []model.Key, patterns []string) []model.Key {
	kept := []model.Key{}
next:
	for _, key := range keys {
		for _, pattern := range patterns {
			if matches, _ := regexp.MatchString(pattern, key.String()); matches {
				continue next
			}
		}
		kept = append(kept, key)
	}
	return kept
}

func fromProcessList(db *sql.DB, c *config.Configuration, i *model.Instance) error {
	rows, err := query(db, "select host from information_schema.processlist where command in ('Binlog Dump', 'Binlog Dump GTID')")
	if err != nil {
		return fmt.Errorf("processlist: %w", err)
	}
	for _, r := range rows {
		host, _, err := net.SplitHostPort(r["host"])
		if err != nil {
			host = r["host"]
		}
		if host = strings.TrimSpace(host); host != "" && host != "localhost" {
			i.Replicas = append(i.Replicas, model.Key{Hostname: host, Port: c.DefaultInstancePort})
		}
	}
	return nil
}
