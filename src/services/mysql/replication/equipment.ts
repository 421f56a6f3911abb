/** Reads the server's plugins, time zones and variables. INSTALL PLUGIN and SET GLOBAL do not replicate. */

import type { Sql } from '../../../host/sql/port.ts';
import { Refreshed } from '../../../lib/refreshed.ts';
import { limitVariables, meaningVariables } from '../../../model/mysql-variables.ts';
import { perServer } from '../../common/per-server.ts';
import type { Equipment } from '../../common/replication/equipment.ts';
import { column, number, text } from '../dialect/rows.ts';

/** The scheduler runs only on the primary. Two variables have other names in a server than in an option file. */
const compared = [
  ...meaningVariables,
  ...limitVariables,
  'time_zone',
  'tx_isolation',
  'max_connections',
].filter((name) => name !== 'event_scheduler');

/** The agent itself loads the plugins for replication and copies, each host at its next restart. */
const questions = [
  `SELECT CONCAT('plugin ', plugin_name) AS item FROM information_schema.plugins
    WHERE plugin_status = 'ACTIVE' AND plugin_library IS NOT NULL AND plugin_type NOT IN ('REPLICATION', 'CLONE')`,
  "SELECT CONCAT('component ', component_urn) AS item FROM mysql.component",
  'SELECT COUNT(*) AS zones FROM mysql.time_zone_name',
  `SHOW GLOBAL VARIABLES WHERE variable_name IN ('${compared.join("', '")}')`,
];

const noSuchTable = 1146;
const everyMs = 15_000;

const read = async (sql: Sql, socket: string): Promise<Equipment> => {
  const ctx = { signal: new AbortController().signal, deadlineMs: 5_000 };
  const statements = ['SET SESSION lock_wait_timeout = 1', ...questions].map((one) => [one]);
  const [, plugins, components, [zones] = [], variables = []] = await sql.query({ socket }, statements, ctx, [
    noSuchTable,
  ]);
  const items = [...column(plugins, 'item'), ...column(components, 'item')];
  const settings = Object.fromEntries(
    variables.map((row) => [text(row, 'Variable_name'), text(row, 'Value')]),
  );
  return { offers: items, needs: items, missing: [], zones: number(zones, 'zones'), settings };
};

const memoryOf = perServer(() => new Refreshed<Equipment>());

/** As of the last reading. `now`: ms since boot. */
export const observeEquipment = (sql: Sql, socket: string, now: number): Equipment | undefined =>
  memoryOf(sql, socket).get(now, everyMs, () => read(sql, socket));
