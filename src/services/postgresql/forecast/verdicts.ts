/** Turns a PostgreSQL server's outlook into the verdicts of its forecasting checks. Pure. */
import type { CheckVerdict } from '../../common/check-verdict.ts';
import type { Limits } from '../../common/forecast/limits.ts';
import { sqlCommand } from '../../common/forecast/text.ts';
import {
  connectionsVerdict,
  type Refusal,
  transactionsVerdict,
  writeSettingsVerdict,
} from '../../common/forecast/verdicts.ts';
import { commandIn, openCulprit, preparedCulprit, sqlName, sqlText } from './cures.ts';
import type { Outlook } from './outlook.ts';
import { wraparoundVerdict } from './verdict-wraparound.ts';

export interface Subject {
  readonly service: string;
  /** The databases that the configuration names. */
  readonly configured: readonly string[];
}

const setting = 'default_transaction_read_only';
const writing = `SET ${setting} = off`;

const reload = 'SELECT pg_catalog.pg_reload_conf()';

const serverRefusal = (service: string, { source, isAltered }: Outlook['readOnly']): Refusal => {
  if (source === 'global')
    return {
      setting: `${setting} is on for all roles`,
      command: sqlCommand(service, [writing, `ALTER ROLE ALL RESET ${setting}`]),
      caution: 'clients have to connect again',
    };
  if (isAltered)
    return {
      setting: `${setting} is on`,
      command: sqlCommand(service, [`ALTER SYSTEM RESET ${setting}`, reload]),
    };
  return {
    setting: `${setting} is on`,
    command: sqlCommand(service, [`ALTER SYSTEM SET ${setting} = off`, reload]),
    caution: 'or remove it from the option settings, or from postgresql.conf',
  };
};

/** A database that the configuration does not name may be read-only on purpose, as long as another one takes writes. */
const refusalsOf = (
  { service, configured }: Subject,
  { readOnly, isWritable, isClosed }: Outlook,
): readonly Refusal[] => {
  if (isClosed) return [];
  // From other sources, the value is that of the agent's own role or database.
  const isServerWide = readOnly.isOn && !/^(database|user)/.test(readOnly.source);
  const refusing = readOnly.databases.filter(({ isOn }) => isOn ?? isServerWide);
  const isPartial = readOnly.hasExemptRole || refusing.length < readOnly.databases.length;
  const named = refusing.filter(({ name }) => !isPartial || configured.includes(name));
  // Replicas get the catalog's settings from the primary, which reports them.
  const ofServer = named.some(({ isOn }) => isOn === null) && (isWritable || readOnly.source !== 'global');
  const ofDatabases = named.filter(({ isOn }) => isOn === true && isWritable);
  return [
    ...(ofServer ? [serverRefusal(service, readOnly)] : []),
    ...ofDatabases.map(({ name }) => ({
      setting: `${setting} is on for the database ${name}`,
      command: commandIn(service, 'postgres', writing, `ALTER DATABASE ${sqlName(name)} RESET ${setting}`),
      caution: 'clients have to connect again',
    })),
  ].map((refusal) => ({ ...refusal, isPartial }));
};

const ownerRefusals = (
  { service, configured }: Subject,
  { readOnly, isWritable, isClosed }: Outlook,
): readonly Refusal[] =>
  readOnly.owners
    .filter(({ database }) => isWritable && !isClosed && configured.includes(database))
    .map(({ name, database, isInDatabase }) => {
      const scope = isInDatabase ? ` IN DATABASE ${sqlName(database)}` : '';
      return {
        setting: `${setting} is on for the role ${name}, which owns the database ${database}`,
        command: commandIn(
          service,
          'postgres',
          writing,
          `ALTER ROLE ${sqlName(name)}${scope} RESET ${setting}`,
        ),
        caution: 'clients have to connect again',
        isPartial: true,
      };
    });

const connections = (service: string, outlook: Outlook, limits: Limits): CheckVerdict => {
  const { used, limit } = outlook.connections;
  const [largest] = outlook.connections.largest;
  const idle = `usename = ${sqlText(largest?.user ?? '')} AND state = 'idle' AND backend_type = 'client backend'`;
  const statement = `SELECT pg_catalog.pg_terminate_backend(pid) FROM pg_catalog.pg_stat_activity WHERE ${idle}`;
  return connectionsVerdict(
    outlook.isWritable,
    {
      used,
      limit,
      largest: largest && { ...largest, client: `${largest.user} at ${largest.address ?? 'the socket'}` },
    },
    {
      command: commandIn(service, 'postgres', statement),
      caution:
        "this ends that role's idle sessions; then make its pools smaller, or raise max_connections in the option settings",
    },
    limits,
  );
};

/** What replicas get from the primary is checked only there. */
export const outlookVerdicts = (
  subject: Subject,
  outlook: Outlook,
  limits: Limits,
): readonly CheckVerdict[] => {
  const { service } = subject;
  const { isWritable } = outlook;
  const open = outlook.open.map((one) => ({ ...openCulprit(service, one), seconds: one.seconds }));
  const prepared = outlook.prepared.map((one) => ({
    ...preparedCulprit(service, one),
    seconds: one.seconds,
  }));
  return [
    writeSettingsVerdict(isWritable, [...refusalsOf(subject, outlook), ...ownerRefusals(subject, outlook)]),
    ...(isWritable ? [wraparoundVerdict(service, outlook, limits)] : []),
    transactionsVerdict(
      { open, prepared: isWritable ? prepared : [] },
      'it keeps its locks, and may keep VACUUM from removing dead rows',
      limits,
    ),
    connections(service, outlook, limits),
  ];
};
