/** The variables of MariaDB and MySQL with which members come to differ, or commits miss the disk. Pure. */
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import { shellWord } from '../../../lib/shell.ts';
import type { BreachName, BrokenPremise } from '../../../model/premise.ts';
import { docPage } from '../../../model/remedies.ts';
import { formingRefusal } from '../../common/premises/option.ts';
import type { Part } from '../../common/premises/state.ts';
import type { DialectName } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { variableName } from '../settings/reserved.ts';

type Input = Pick<ProfileInput<MysqlOptions>, 'service' | 'options'>;

/** By name in lower case. */
export type Variables = ReadonlyMap<string, string>;

interface Rule {
  readonly name: BreachName;
  readonly part: Part['kind'];
  readonly variable: string;
  readonly harmless: RegExp;
  readonly effect: string;
  /** What ends it on a running server. Absent if that takes a restart. */
  readonly statements?: (dialect: DialectName) => string;
}

const setGlobal = (variable: string, value: string) => () => `SET GLOBAL ${variable} = ${value}`;

/** The receiver goes on, so the replica keeps its relay log and stays a witness. */
const withoutApplier = (statement: string): string =>
  `STOP REPLICA SQL_THREAD; ${statement}; START REPLICA SQL_THREAD`;

const withoutReplication = (statement: string): string => `STOP REPLICA; ${statement}; START REPLICA`;

const filter = (variable: string): Rule => ({
  name: 'replication-filters',
  part: 'replica',
  variable,
  harmless: /^$/,
  effect: "it does not apply all of the primary's changes",
  statements: (dialect) =>
    withoutApplier(
      dialect === 'mariadb' ? `SET GLOBAL ${variable} = ""` : `CHANGE REPLICATION FILTER ${variable} = ()`,
    ),
});

/** Options of CHANGE MASTER, which the status of replication shows. */
const sourceFilter = (option: string): Rule => ({
  ...filter(`replicate_${option}`),
  statements: (dialect) =>
    withoutReplication(`CHANGE ${dialect === 'mariadb' ? 'MASTER' : 'REPLICATION SOURCE'} TO ${option} = ()`),
});

const withoutStatements = ({ statements: _, ...rule }: Rule): Rule => rule;

const unlogged = (variable: string): Rule => ({
  name: 'unlogged-changes',
  part: 'primary',
  variable,
  harmless: /^$/,
  effect: 'the changes to some databases are in no binary log, so no replica has them',
});

const unsynced = (variable: string, harmless: RegExp): Rule => ({
  name: 'unsynced-commits',
  part: 'primary',
  variable,
  harmless,
  effect: 'a power loss takes commits from its disk',
  statements: setGlobal(variable, '1'),
});

/** MySQL has each under both names, and MariaDB under the older one. */
const skipping = (word: string): readonly Rule[] => {
  const rule = { name: 'skipped-errors', part: 'replica' } as const;
  return [
    {
      ...rule,
      variable: `${word}_skip_errors`,
      harmless: /^(OFF|false)?$/i,
      effect: 'it drops the changes that it fails to apply',
    },
    {
      ...rule,
      variable: `${word}_exec_mode`,
      harmless: /^(STRICT|0)$/i,
      effect: 'it hides missing and duplicate rows',
      statements: setGlobal(`${word}_exec_mode`, 'STRICT'),
    },
    {
      ...rule,
      variable: `${word}_type_conversions`,
      harmless: /^(?!.*ALL_LOSSY)/i,
      effect: 'it cuts off the values that do not fit its columns',
      statements: setGlobal(`${word}_type_conversions`, '""'),
    },
  ];
};

const rules: readonly Rule[] = [
  unlogged('binlog_do_db'),
  unlogged('binlog_ignore_db'),
  {
    ...unlogged('binlog_error_action'),
    harmless: /^(ABORT_SERVER|1)$/i,
    effect: 'it goes on committing when it cannot write its binary log',
    statements: setGlobal('binlog_error_action', 'ABORT_SERVER'),
  },
  {
    name: 'statement-logging',
    part: 'primary',
    variable: 'binlog_format',
    harmless: /^ROW$/i,
    effect: 'replicas run statements again, and may get other rows',
    statements: setGlobal('binlog_format', 'ROW'),
  },
  unsynced('sync_binlog', /^1$/),
  // MariaDB's 3 flushes more often than 1.
  unsynced('innodb_flush_log_at_trx_commit', /^[13]$/),
  ...['do', 'ignore'].flatMap((way) =>
    [`replicate_${way}_db`, `replicate_${way}_table`, `replicate_wild_${way}_table`].map(filter),
  ),
  withoutStatements(filter('replicate_rewrite_db')),
  ...['ignore_server_ids', 'do_domain_ids', 'ignore_domain_ids'].map(sourceFilter),
  {
    ...filter('replicate_events_marked_for_skip'),
    harmless: /^(REPLICATE|0)$/i,
    statements: () => withoutReplication('SET GLOBAL replicate_events_marked_for_skip = REPLICATE'),
  },
  ...skipping('replica'),
  ...skipping('slave'),
];

export const watchedVariables: readonly string[] = rules.map(({ variable }) => variable);

const configuredVariables = ({ settings }: MysqlOptions): Variables =>
  new Map(
    Object.entries(settings).map(([key, value]) => [variableName(key).replace(/^loose_/, ''), String(value)]),
  );

const newerName = (variable: string): string => variable.replace(/^slave_/, 'replica_');

const brokenRules = (variables: Variables): readonly Rule[] =>
  rules
    .filter(
      ({ variable, harmless }) => variables.has(variable) && !harmless.test(variables.get(variable) ?? ''),
    )
    .filter(
      ({ variable }, index, all) =>
        all.findIndex((one) => newerName(one.variable) === newerName(variable)) === index,
    );

const longestValue = 80;

const causeOf = ({ variable, effect }: Rule, variables: Variables): string =>
  `${effect} (${variable} = ${variables.get(variable)?.slice(0, longestValue)})`;

const remedyOf = (
  { name, variable, statements }: Rule,
  { service, options }: Input,
  dialect: DialectName,
): string => {
  const isConfigured = [...configuredVariables(options).keys()].some(
    (key) => newerName(key) === newerName(variable),
  );
  if (!isConfigured && statements !== undefined)
    return `agent sql -e ${shellWord(statements(dialect))} # and remove it from any option file`;
  const removal = isConfigured
    ? `remove ${variable} from settings on every host, then: systemctl reload --no-block hostkeel`
    : `remove ${variable} from the server's option files, then: agent restart ${service}`;
  // The primary restarts only after a switchover, which would leave those databases behind.
  return name === 'unlogged-changes' && statements === undefined
    ? `first copy those databases to the replicas, as ${docPage('premises')} shows; ${removal}`
    : removal;
};

/** `variables`: those of the running server. */
export const brokenByVariables = (
  variables: Variables,
  part: Part['kind'],
  input: Input,
  dialect: DialectName,
): readonly BrokenPremise[] =>
  brokenRules(variables)
    .filter((rule) => rule.part === part)
    .map((rule) => ({
      name: rule.name,
      because: causeOf(rule, variables),
      remedy: remedyOf(rule, input, dialect),
    }));

export const brokenBySettings = (options: MysqlOptions): readonly BrokenPremise[] => {
  const variables = configuredVariables(options);
  return brokenRules(variables).map((rule) => ({
    name: rule.name,
    because: causeOf(rule, variables),
    remedy: `remove ${rule.variable} from settings`,
  }));
};

export const refusalToForm = (options: MysqlOptions) => formingRefusal(brokenBySettings(options), options);
