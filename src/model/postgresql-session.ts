/** The settings of the agent's sessions as PostgreSQL's superuser, on a live or a private server. */

const settings = [
  // By these, a database's owner would choose what a name means, who runs a statement, and which library is loaded.
  'search_path=pg_catalog',
  'role=none',
  'local_preload_libraries=',
  'standard_conforming_strings=on',
  'default_transaction_read_only=off',
  String.raw`default_transaction_isolation=read\ committed`,
  'statement_timeout=0',
  'idle_session_timeout=0',
  'idle_in_transaction_session_timeout=0',
  // Statements may hold a password's verifier.
  'log_statement=none',
  'log_min_error_statement=panic',
  'log_min_duration_statement=-1',
  'log_min_duration_sample=-1',
  'log_transaction_sample_rate=0',
];

/** As PGOPTIONS. They override what people have set for the server, a database or the role. */
export const superuserSession: string = settings.map((setting) => `-c ${setting}`).join(' ');
