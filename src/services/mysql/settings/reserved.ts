/** The server variables that the agent manages itself, and why an operator may not set them. */

const reasons: readonly { readonly pattern: RegExp; readonly because: string }[] = [
  { pattern: /^server_(id|uuid)$/, because: 'it is allocated once and never used twice' },
  { pattern: /^report_(host|port)$/, because: 'other hosts find this server by it' },
  {
    pattern: /^(super_|transaction_|tx_)?read_only$/,
    because: 'only its own agent makes a server writable, according to the role record',
  },
  {
    pattern: /^(gtid_|enforce_gtid_consistency$)/,
    because: 'failover compares GTIDs to choose a successor',
  },
  {
    pattern:
      /^(log_bin(?!_trust_function_creators$)|disable_log_bin|binlog_format|log_(slave|replica)_updates|sync_binlog|sql_log_bin)/,
    because: 'every member must be able to act as a replication source',
  },
  {
    pattern: /^(relay_log_recovery|relay_log|(slave|replica)_net_timeout|skip_(slave|replica)_start)$/,
    because: 'the agent configures replication',
  },
  {
    pattern: /^(innodb_flush_log_at_trx_commit|innodb_doublewrite)$/,
    because: 'acknowledged commits must survive a crash',
  },
  {
    pattern: /^(skip_networking|bind_address|port|socket|datadir|pid_file|user)$/,
    because: 'there is an option of the service for it, or the agent decides it',
  },
  { pattern: /^rpl_semi_sync_/, because: 'use the option durability' },
  {
    pattern: /^plugin_(load(?!_add$)|dir)/,
    because: 'it would drop the plugins that the agent loads: use plugin_load_add',
  },
  {
    pattern: /^(init_file|init_connect|init_slave|init_replica|skip_grant_tables|bootstrap|offline_mode)$/,
    because: "it would run statements or change access without the agent's knowledge",
  },
  { pattern: /^(master|source)_/, because: 'the agent configures replication' },
];

/** Normalises a variable's name: the server accepts dashes for underscores. */
export const variableName = (key: string): string => key.trim().toLowerCase().replaceAll('-', '_');

/** The name with its prefixes removed one by one. `skip_read_only` also sets read_only, and prefixes can be chained. */
export const spellings = (name: string): readonly string[] => {
  const bare = name.replace(/^(loose|maximum|skip|enable|disable)_/, '');
  return bare === name ? [name] : [name, ...spellings(bare)];
};

/** Why the agent manages this variable; undefined when an operator may set it. */
export const reservedBecause = (key: string): string | undefined => {
  const names = spellings(variableName(key));
  return reasons.find(({ pattern }) => names.some((name) => pattern.test(name)))?.because;
};
