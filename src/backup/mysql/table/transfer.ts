/**
 * Moves tables from a private server on restored data into the live primary. Each arrives under a working name and is compared with
 * its origin there. Only when all are equal do they get their names.
 */
import { OperatorError } from '../../../model/errors.ts';
import type { RestoredTable } from '../../report/backup.ts';
import { attachmentsOf, orphansAround, withoutAttachments } from './attachments.ts';
import { checksumsOf, definitionDifferences, valueDifference } from './compare.ts';
import {
  columnsOf,
  isOf,
  pinning,
  quoted,
  type Session,
  sessionOn,
  showName,
  sqlName,
  type TableName,
  typeOf,
} from './definition.ts';
import { createStatement, type Definition, definitionOf } from './exact-definition.ts';
import { copyRows } from './rows.ts';
import { type Replacement, type Swap, swapTables } from './swap.ts';
import { refuseMisfit, untilUnused } from './swap-checks.ts';

export interface WantedTable {
  readonly name: TableName;
  /** The other name in the same database: of the restored table, or with `replaces` of the live one. */
  readonly aside: TableName;
}

export interface Transfer extends Swap {
  readonly tables: readonly WantedTable[];
  readonly replaces: boolean;
}

interface Origin extends Replacement {
  /** Without the attachments. */
  readonly definition: Definition;
  readonly hasHistory: boolean;
}

interface Servers {
  readonly restored: Session;
  readonly live: Session;
}

const byHand = 'restore it with --into DIR, and dump it by hand';

/** A copy of a MERGE, FEDERATED or CONNECT table would write to the data that the table points at. */
const enginesWithRows = /^(InnoDB|MyISAM|Aria|MEMORY|ARCHIVE|CSV|BLACKHOLE|RocksDB)$/i;

const progressMs = 30_000;

const originOf = async (
  restored: Session,
  { dialect }: Transfer,
  wanted: WantedTable,
  n: number,
): Promise<Origin> => {
  const { name } = wanted;
  const [found] = await restored(
    `SELECT table_type AS type, engine AS engine FROM information_schema.tables WHERE ${isOf(name)}`,
  );
  if (found === undefined)
    throw new OperatorError(
      'refused',
      `there was no table ${showName(name)} then`,
      'check its name, or choose an earlier time with --to',
    );
  const type = String(found['type']);
  const engine = String(found['engine']);
  if (type !== 'BASE TABLE' && type !== 'SYSTEM VERSIONED')
    throw new OperatorError('refused', `${showName(name)} was a ${type.toLowerCase()}, not a table`, byHand);
  if (!enginesWithRows.test(engine))
    throw new OperatorError(
      'refused',
      `${showName(name)} had the engine ${engine}, which cannot be copied`,
      byHand,
    );
  const whole = await definitionOf(restored, name, dialect);
  return {
    ...wanted,
    working: { ...name, table: `hostkeel_restoring${n === 0 ? '' : `_${n + 1}`}` },
    definition: withoutAttachments(whole, dialect),
    attachments: await attachmentsOf(restored, name, whole, dialect),
    floatDefaults: whole.floatDefaults,
    hasHistory: type === 'SYSTEM VERSIONED',
  };
};

/** Returns the number of rows. */
const load = async (transfer: Transfer, { restored, live }: Servers, origin: Origin): Promise<number> => {
  const { dialect, doing } = transfer;
  const { name, working, definition } = origin;
  const [database] = await restored(`SHOW CREATE DATABASE IF NOT EXISTS ${quoted(name.schema)}`);
  const columns = await columnsOf(restored, name);
  const checksums = await checksumsOf(restored, name, columns);
  const create = createStatement(definition, working);
  doing(`loading the rows of ${showName(name)} into the primary: ${checksums.rows}`);
  await live(String(database?.['Create Database']), `DROP TABLE IF EXISTS ${sqlName(working)}`, create);
  let loaded = 0;
  let told = performance.now();
  const onBatch = (rows: number): void => {
    loaded += rows;
    if (performance.now() - told < progressMs) return;
    told = performance.now();
    doing(`${loaded} of ${checksums.rows} rows are loaded`);
  };
  await copyRows({ ...transfer, client: transfer.clients.load, name, working, create, onBatch }, live);
  doing(`comparing ${showName(name)} with its origin`);
  const parts = definitionDifferences(definition, await definitionOf(live, working, dialect));
  const difference =
    parts.length > 0
      ? `the primary has another definition of ${parts.join(', ')}`
      : valueDifference(checksums, await checksumsOf(pinning(live, working), working, columns));
  if (difference === undefined) return checksums.rows;
  throw new OperatorError(
    'failed',
    `${showName(name)} did not arrive as it was, so no table is changed: ${difference}`,
    byHand,
  );
};

/** Returns the number of rows of each. After a failure, none of them is left. */
const loadAll = async (transfer: Transfer, servers: Servers, origins: readonly Origin[]) => {
  const { live } = servers;
  try {
    const counts: number[] = [];
    for (const origin of origins) counts.push(await load(transfer, servers, origin));
    for (const { name } of transfer.replaces ? origins : [])
      if ((await typeOf(live, name)) !== undefined) await untilUnused(live, name, transfer);
    return counts;
  } catch (error) {
    const cleanup = sessionOn(transfer.sql, transfer.sockets.live, AbortSignal.timeout(60_000));
    const names = origins.map(({ working }) => sqlName(working));
    await cleanup(`DROP TABLE IF EXISTS ${names.join(', ')}`).catch(() => undefined);
    throw error;
  }
};

export const transferTables = async (transfer: Transfer): Promise<readonly RestoredTable[]> => {
  const { tables, replaces, sockets, sql, signal } = transfer;
  const restored = sessionOn(sql, sockets.restored, signal);
  const live = sessionOn(sql, sockets.live, signal);
  const origins: Origin[] = [];
  for (const [n, wanted] of tables.entries()) origins.push(await originOf(restored, transfer, wanted, n));
  if (replaces) await refuseMisfit(restored, live, origins);
  const counts = await loadAll(transfer, { restored, live }, origins);
  const history = ({ hasHistory }: Origin) => (hasHistory ? ['the earlier versions of its rows'] : []);
  if (!replaces) {
    const renames = origins.map(({ working, aside }) => `${sqlName(working)} TO ${sqlName(aside)}`);
    await live(`RENAME TABLE ${renames.join(', ')}`);
    return origins.map((origin, n) => ({
      name: showName(origin.aside),
      rows: counts[n] ?? 0,
      leftOut: [...origin.attachments.map(({ what }) => what), ...history(origin)],
      orphans: [],
    }));
  }
  const present = await swapTables(transfer, { restored, live }, origins);
  const done: RestoredTable[] = [];
  for (const [n, origin] of origins.entries()) {
    const told = done.flatMap(({ orphans }) => orphans);
    done.push({
      name: showName(origin.name),
      rows: counts[n] ?? 0,
      ...(present.includes(origin) && { former: showName(origin.aside) }),
      leftOut: history(origin),
      orphans: (await orphansAround(live, origin.name)).filter((line) => !told.includes(line)),
    });
  }
  return done;
};
