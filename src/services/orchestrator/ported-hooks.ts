/**
 * Helps an operator who brings Orchestrator hooks of their own. The agent owns the hook settings, so the error message
 * suggests a replacement: commands to run after a failover become `actions` of the MySQL service. Pure.
 */
import type { Json } from '../../model/json.ts';
import { docPage } from '../../model/remedies.ts';
import type { OrchestratorOptions } from './options.ts';

const afterwards: ReadonlySet<string> = new Set([
  'PostMasterFailoverProcesses',
  'PostFailoverProcesses',
  'PostGracefulTakeoverProcesses',
  'PostTakeMasterProcesses',
]);

const alert = 'alert on hostkeel_check_outcome, or on agent check orchestrator';
const before =
  'custom commands cannot run before the primary changes: /primary of the old primary is 503 as soon as it is fenced, and';

/** For hooks that cannot become an action: what to use instead. */
const instead: { readonly [key: string]: string } = {
  OnFailureDetectionProcesses: `custom commands cannot run when a failure is detected, which may be a false alarm: ${alert}`,
  PreGracefulTakeoverProcesses: `${before} agent pause --cluster stops a switchover where hooks.veto.graceful is true here`,
  PreFailoverProcesses: `${before} agent pause --cluster stops a failover where hooks.veto.failover is true here`,
  PostIntermediateMasterFailoverProcesses:
    'custom commands cannot run when a replica was replaced: the primary has not changed, and /replica shows which hosts serve reads',
  PostUnsuccessfulFailoverProcesses: `custom commands cannot run when no successor was found: ${alert}, which reports it (last-recovery)`,
};

/** Rows of Orchestrator's placeholder, its environment variable, and the equivalent in an action. */
const counterparts = (port: number): readonly (readonly [string, string, string])[] => [
  ['successorHost', 'SUCCESSOR_HOST', '$HOSTKEEL_WRITER_ADDRESS'],
  ['successorAlias', 'SUCCESSOR_ALIAS', '$HOSTKEEL_WRITER_INSTANCE'],
  ['successorPort', 'SUCCESSOR_PORT', String(port)],
  ['failedHost', 'FAILED_HOST', '$HOSTKEEL_OLD_WRITER_ADDRESS'],
  ['failedPort', 'FAILED_PORT', String(port)],
  ['failureClusterAlias', 'FAILURE_CLUSTER_ALIAS', '$HOSTKEEL_CLUSTER'],
  ['failureCluster', 'FAILURE_CLUSTER', '$HOSTKEEL_CLUSTER'],
  ['recoveryUID', 'RECOVERY_UID', '$HOSTKEEL_KEY'],
];

const translate = (command: string, port: number): string =>
  counterparts(port).reduce(
    (text, [placeholder, variable, value]) =>
      text
        .replaceAll(`{${placeholder}}`, value)
        .replaceAll(`\${ORC_${variable}}`, value)
        .replaceAll(new RegExp(`\\$ORC_${variable}\\b`, 'g'), () => value),
    command,
  );

/** One line of `actions`. Uses a shell only if the command needs one; `$${` is a literal `${` in the configuration. */
const actionOf = (command: string, port: number): string => {
  const text = translate(command.trim(), port);
  const isPlain = /^\/[\w./:=@%+-]*( +[\w./:=@%+-]+)*$/.test(text);
  const argv = isPlain ? text.split(/ +/) : ['/bin/sh', '-c', text.replaceAll('${', () => '$${')];
  const program = /([^/\s]+)(\s|$)/.exec(text)?.[1] ?? '';
  const name = program
    .toLowerCase()
    .replace(/\.\w+$/, '')
    .replaceAll(/[^a-z0-9]+/g, '-')
    .replace(/^[^a-z]+/, '')
    .slice(0, 32);
  return `- { name: ${JSON.stringify(name || 'moved')}, argv: ${JSON.stringify(argv)} }`;
};

/** `servers`: the name of the service that has the actions. */
export const portedHook = (
  key: string,
  value: Json,
  { mysql_port: port }: Pick<OrchestratorOptions, 'mysql_port'>,
  servers: string,
): string => {
  const subject = `settings.${key}: managed by the agent: Orchestrator calls the agent there`;
  if (!afterwards.has(key)) return `${subject}; ${instead[key] ?? alert}`;
  const texts = (Array.isArray(value) ? value : [value]).filter((text) => typeof text === 'string');
  const commands = texts.length === 0 ? ['/usr/local/bin/move'] : texts;
  const lines = ['services:', `  ${servers}:`, '    options:', '      actions:'];
  return [
    `${subject}; to run commands after the primary has changed, make them actions of ${servers}, which run on the new primary (${docPage('failover')}):`,
    ...[...lines, ...commands.map((command) => `        ${actionOf(command, port)}`)].map(
      (line) => `      ${line}`,
    ),
  ].join('\n');
};
