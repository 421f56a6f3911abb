/** Puts loaded tables in the place of the live ones, all with one RENAME TABLE. */
import { replaceFile } from '../../../host/files/atomic.ts';
import { rm } from '../../../host/files/guarded.ts';
import type { Sql } from '../../../host/sql/port.ts';
import { messageOf } from '../../../lib/message.ts';
import { shellWord } from '../../../lib/shell.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { ServerKind } from '../full/kind.ts';
import type { DialectName } from '../full/manifest.ts';
import { type Attachment, attachmentsOf, pointedAt, referencesTo } from './attachments.ts';
import { type Session, sessionOn, showName, sqlName, type TableName, typeOf } from './definition.ts';
import { counterOf, definitionOf } from './exact-definition.ts';

export interface Swap {
  readonly dialect: DialectName;
  readonly clients: ServerKind['clients'];
  readonly sockets: { readonly restored: string; readonly live: string };
  /** Holds the statements of a replacement while they run. */
  readonly scriptPath: string;
  readonly sql: Sql;
  readonly signal: AbortSignal;
  readonly doing: (words: string) => void;
}

export interface Replacement {
  readonly name: TableName;
  readonly working: TableName;
  /** The live table's new name. */
  readonly aside: TableName;
  /** What the restored table gets once it has its name. */
  readonly attachments: readonly Attachment[];
  readonly floatDefaults: readonly string[];
}

/** Each statement either does nothing or fails when it is run a second time. Their order lets a second run finish the first. */
const scriptOf = (statements: readonly string[]): string =>
  [
    "SET NAMES utf8mb4, SESSION sql_mode = '', foreign_key_checks = 0;",
    'DELIMITER $hostkeel$',
    ...statements.map((one) => `${one}\n$hostkeel$`),
    '',
  ].join('\n');

export const finishByHand = (
  { clients, scriptPath }: Pick<Swap, 'clients' | 'scriptPath'>,
  socket: string,
): string =>
  `fix the cause and finish the replacement, ignoring errors from steps that already ran: ${clients.load[0]} --socket=${shellWord(socket)} --force < ${scriptPath}; then remove that file`;

/** The statements that give the loaded tables their attachments. The private server rewrites them for the working names. */
const underWorkingNames = async (
  restored: Session,
  tables: readonly Replacement[],
  dialect: DialectName,
): Promise<readonly string[]> => {
  await restored(
    `DROP TABLE IF EXISTS ${tables.map(({ working }) => sqlName(working)).join(', ')}`,
    `RENAME TABLE ${tables.map(({ name, working }) => `${sqlName(name)} TO ${sqlName(working)}`).join(', ')}`,
  );
  const found: Attachment[] = [];
  for (const { working } of tables)
    found.push(
      ...(await attachmentsOf(restored, working, await definitionOf(restored, working, dialect), dialect)),
    );
  return found.flatMap(({ create }) => create);
};

/**
 * Triggers and foreign keys follow a renamed table. So they move to the loaded tables before the swap, and no write reaches a restored
 * table that lacks them. Returns the tables that had a live one.
 */
export const swapTables = async (
  swap: Swap,
  { restored, live }: { readonly restored: Session; readonly live: Session },
  tables: readonly Replacement[],
): Promise<readonly Replacement[]> => {
  const { scriptPath, dialect } = swap;
  const names = tables.map(({ name }) => name);
  const present: Replacement[] = [];
  const former: Attachment[] = [];
  const references: Attachment[] = [];
  const repointing: string[] = [];
  for (const table of tables) {
    const { name, working } = table;
    if ((await typeOf(live, name)) === undefined) continue;
    present.push(table);
    former.push(...(await attachmentsOf(live, name, await definitionOf(live, name, dialect), dialect)));
    for (const reference of await referencesTo(live, name, names)) {
      references.push(reference);
      repointing.push(reference.drop, ...reference.create.map((statement) => pointedAt(statement, working)));
    }
    // Other tables may refer to ids that were given out since.
    const counter = await counterOf(live, name);
    if (counter > (await counterOf(live, working)))
      await live(`ALTER TABLE ${sqlName(working)} AUTO_INCREMENT = ${counter}`);
  }
  const renames = [
    ...present.map(({ name, aside }) => `${sqlName(name)} TO ${sqlName(aside)}`),
    ...tables.map(({ name, working }) => `${sqlName(working)} TO ${sqlName(name)}`),
  ];
  const rename = `RENAME TABLE ${renames.join(', ')}`;
  const floatDefaults = tables.flatMap((table) => table.floatDefaults);
  const statements = [
    ...former.map(({ drop }) => drop),
    ...(await underWorkingNames(restored, tables, dialect)),
    ...repointing,
    rename,
    ...floatDefaults,
  ];
  // Wherever those have stopped, the tables may have either name. So the script attaches after the swap.
  const finishing = [
    ...[...former, ...references].map(({ drop }) => drop),
    rename,
    ...[...tables.flatMap(({ attachments }) => attachments), ...references].flatMap(({ create }) => create),
    ...floatDefaults,
  ];
  await replaceFile(scriptPath, scriptOf(finishing), { mode: 0o600, uid: 0, gid: 0 });
  // An interruption must not end this halfway.
  const unstoppable = sessionOn(swap.sql, swap.sockets.live, new AbortController().signal);
  const subject = `${names.map(showName).join(', ')} ${names.length === 1 ? 'is' : 'are'}`;
  await unstoppable(...statements).catch((error: unknown) => {
    throw new OperatorError(
      'failed',
      `${subject} only partly replaced: ${messageOf(error)}`,
      finishByHand(swap, swap.sockets.live),
    );
  });
  await rm(scriptPath);
  const kept = present.map(({ aside }) => `, and the former table is ${aside.table}`).join('');
  if (swap.signal.aborted) swap.doing(`${subject} replaced${kept}: do not run this again`);
  return present;
};
