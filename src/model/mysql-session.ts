/** The settings of the agent's sessions with root's rights on MariaDB and MySQL. */

const yearSeconds = 31_536_000;
const hourSeconds = 3_600;

/** Assignments for SET that lift the time-outs which are meant for applications. Each server skips the other's comment. */
export const withoutTimeouts = [
  `SESSION wait_timeout = ${yearSeconds}, SESSION net_read_timeout = ${hourSeconds}, SESSION net_write_timeout = ${hourSeconds}`,
  '/*M! , SESSION max_statement_time = 0, SESSION idle_transaction_timeout = 0,',
  'SESSION idle_readonly_transaction_timeout = 0, SESSION idle_write_transaction_timeout = 0 */',
  '/*!80000 , SESSION max_execution_time = 0 */',
].join(' ');
