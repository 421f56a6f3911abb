/** How `agent keys` reaches the agents and the secret: on a member, or from an operator's machine. */

import { systemClock } from '../../host/clock/system.ts';
import { codeOf } from '../../host/files/errors.ts';
import { createHttp } from '../../host/http/node.ts';
import { systemProcesses } from '../../host/processes/system.ts';
import { isFields, parseJson } from '../../lib/json.ts';
import { hasFault, OperatorError, ProviderError } from '../../model/errors.ts';
import { docPage } from '../../model/remedies.ts';
import { createAws } from '../../providers/aws/client.ts';
import { awsEditor, fileEditor, type SecretEditor } from '../../providers/secrets/editors.ts';
import { regionFinder } from '../../providers/secrets/region.ts';
import type { KeysReport } from '../../status/reports/keys.ts';
import { type CommandContext, optionList } from '../command.ts';
import { needDaemon } from '../commands/daemon-client.ts';
import { needFromMember } from '../remote/ask.ts';

/** Of each call to AWS, and of each command of the operator's, ms. */
const deadlineMs = 120_000;

/** Runs a command line that the operator gave, in the operator's environment. Returns its output. */
export const runGiven = async (
  { env: given, signal }: CommandContext,
  line: string,
  remedy: string,
): Promise<string> => {
  const env = Object.fromEntries(
    Object.entries(given).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
  );
  const argv = ['/bin/sh', '-c', `cd "$0" || exit\n${line}`, process.cwd()];
  const { code, stdout, stderr, timedOut } = await systemProcesses().run(
    argv,
    { env },
    { signal, deadlineMs },
  );
  if (code === 0) return stdout;
  throw new OperatorError(
    'unavailable',
    `${line}: ${timedOut ? 'timed out' : stderr.trim() || stdout.trim() || `exit ${code}`}`,
    remedy,
  );
};

const isReport = (value: unknown): value is KeysReport =>
  isFields(value) &&
  value.schema === 'hostkeel/keys/1' &&
  isFields(value.secret) &&
  [value.weak, value.passwords].every(Array.isArray) &&
  Array.isArray(value.members) &&
  value.members.length > 0;

const askVia = async (ctx: CommandContext, via: string): Promise<KeysReport> => {
  const line = `${via} agent keys status --format json`;
  const remedy =
    "give a command that runs its arguments as root on a member, without a prompt: --via 'ssh HOST sudo'";
  const report = parseJson(await runGiven(ctx, line, remedy));
  if (isReport(report)) return report;
  throw new OperatorError('unavailable', `${line} printed something else than its report`, remedy);
};

const askRemote = async (ctx: CommandContext, group: string | undefined): Promise<KeysReport> => {
  const report = await needFromMember(ctx, ['keys', 'status'], { group });
  if (isReport(report)) return report;
  throw new OperatorError(
    'unavailable',
    "a member's report of its keys is not understood",
    "use the hosts' release of agent",
  );
};

/** One report for each `--group` and `--via`, or else one host's. */
export const askReports = (ctx: CommandContext): Promise<readonly [KeysReport, ...KeysReport[]]> => {
  const own = () =>
    ctx.options['host'] === undefined
      ? needDaemon<KeysReport>(ctx, 'GET', '/keys')
      : askRemote(ctx, undefined);
  const [first = own(), ...more] = [
    ...optionList(ctx.options, 'group').map((group) => askRemote(ctx, group)),
    ...optionList(ctx.options, 'via').map((via) => askVia(ctx, via)),
  ];
  return Promise.all([first, ...more]);
};

const explaining = (editor: SecretEditor, explain: (error: unknown) => never): SecretEditor => ({
  read: () => editor.read().catch(explain),
  write: (before, after) => editor.write(before, after).catch(explain),
});

export const editorOf = async (
  { env, signal }: CommandContext,
  { secret }: KeysReport,
): Promise<SecretEditor> => {
  const { provider, credentials } = secret;
  if (provider === 'file')
    return explaining(fileEditor(credentials), (error) => {
      if (!codeOf(error)) throw error;
      const remedy = `run this as root, or change the file where it is made: see By hand in ${docPage('keys')}`;
      throw new OperatorError('unavailable', `${credentials} cannot be rewritten (${codeOf(error)})`, remedy);
    });
  const limits = { signal, deadlineMs };
  const region =
    secret.region ??
    (await regionFinder(credentials, { clock: systemClock(), http: createHttp(), env })(limits));
  // The usual remedy names the hosts' policy, which must not get these rights.
  return explaining(
    awsEditor(
      credentials,
      createAws(env).source(region, () => limits),
    ),
    (error) => {
      if (!hasFault(error, 'denied')) throw error;
      const remedy = `hosts may not write the secret: use an operator's credentials with the policy of agent iam-policy --keys, and --group or --via (${docPage('keys')})`;
      throw new ProviderError(error.fault, error.message, remedy);
    },
  );
};
