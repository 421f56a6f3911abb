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
  'nothing of yours runs before the writes move: /primary of the old writer is 503 as soon as it is closed, and';

/** For hooks that cannot become an action: what to use instead. */
const instead: { readonly [key: string]: string } = {
  OnFailureDetectionProcesses: `nothing of yours runs when a failure is seen, which may come to nothing: ${alert}`,
  PreGracefulTakeoverProcesses: `${before} agent pause --cluster stops a takeover where hooks.veto.graceful is true here`,
  PreFailoverProcesses: `${before} agent pause --cluster stops a failover where hooks.veto.failover is true here`,
  PostIntermediateMasterFailoverProcesses:
    'nothing of yours runs when a replica was replaced: the writes have not moved, and /replica tells who may be read',
  PostUnsuccessfulFailoverProcesses: `nothing of yours runs when nobody could take over: ${alert}, which names it (last-recovery)`,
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
    `${subject}; what is to run once the writes have moved are the actions of ${servers}, on the new writer (${docPage('failover')}):`,
    ...[...lines, ...commands.map((command) => `        ${actionOf(command, port)}`)].map(
      (line) => `      ${line}`,
    ),
  ].join('\n');
};
